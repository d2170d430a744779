using Coterie.Cluster.Consensus.Partitions;
using Coterie.Storage;
using Coterie.Storage.Writer;

namespace Coterie.Replica.Paxos;

/// <summary>
/// What the others remember of a partition, where this replica has lost its store: unless it has heard of it meanwhile. With the rows of the last decree, which may have been decided since it got its rows back.
/// </summary>
internal sealed class RecallWrite(AgreementHandler owner, Partition partition, PartitionState recalled) : AwaitedWrite
{
    private PartitionState _state = PartitionState.Initial;

    public override int Bytes => sizeof(long) + partition.Key.Length;

    public override void AppendTo(StorageBatch batch)
    {
        _state = partition.IsUnknown ? recalled : partition.State;
        if (_state.Settled is { } decree)
        {
            owner.AddRows(batch, decree, wasAccepted: false);
        }

        // What it may have promised must not be forgotten again.
        batch.RequireSync();
        owner.States.Put(partition, _state, batch);
    }

    public override void Completed(WriteResult result)
    {
        owner.States.Ended(partition, _state, result == WriteResult.Durable);
        base.Completed(result);
    }
}
