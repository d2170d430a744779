using Coterie.Cluster.Consensus.Partitions;
using Coterie.Replica.Paxos.State;
using Coterie.Storage;
using Coterie.Storage.Writer;

namespace Coterie.Replica.Paxos;

/// <summary>
/// Stores a partition's Paxos state as recovered from other replicas, unless this replica has gained state for it meanwhile. Also writes
/// the last proposals' rows, which may have been committed after this replica recovered its data.
/// </summary>
internal sealed class RecallWrite(PaxosHandler owner, Partition partition, PartitionOrders recalled) : AwaitedWrite
{
    private PartitionOrders _state = PartitionOrders.Initial;

    public override int Bytes => sizeof(long) + partition.Key.Length;

    public override void AppendTo(StorageBatch batch)
    {
        _state = partition.IsUnknown ? recalled : partition.State;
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
        base.Completed(result);
    }
}
