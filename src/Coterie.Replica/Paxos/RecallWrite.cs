using Coterie.Cluster.Consensus.Partitions;
using Coterie.Replica.Paxos.State;
using Coterie.Storage;
using Coterie.Storage.Writer;

namespace Coterie.Replica.Paxos;

/// <summary>
/// Adds a partition's Paxos state as recovered from other replicas to what this replica has, unless it was recovered meanwhile. Also writes
/// the last proposals' rows, which may have been committed after this replica recovered its data.
/// </summary>
internal sealed class RecallWrite(PaxosHandler owner, Partition partition, PartitionOrders recalled) : AwaitedWrite
{
    private PartitionOrders _state = PartitionOrders.Initial;

    public override int Bytes => sizeof(long) + partition.Key.Length;

    public override void AppendTo(StorageBatch batch)
    {
        _state = partition.IsRecalled ? partition.State : partition.IsUnknown ? recalled : partition.State.Merged(recalled);
        foreach (var proposal in new[] { _state.Global.Committed, _state.Local?.Committed }.OfType<Proposal>())
        {
            owner.AddRows(batch, proposal, wasAccepted: false);
        }

        // The recovered promises must not be lost again.
        batch.RequireSync();
        owner.States.Put(partition, _state, batch);
    }

    public override void Completed(WriteResult result)
    {
        owner.States.CompleteWrite(partition, _state, result == WriteResult.Durable);
        partition.IsRecalled |= result == WriteResult.Durable;
        base.Completed(result);
    }
}
