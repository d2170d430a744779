using Coterie.Model.Keys;
using Coterie.Replica.Paxos.State;
using Coterie.Storage;
using Coterie.Storage.Writer;

namespace Coterie.Replica.Ranges;

/// <summary>Deletes a range's rows and Paxos state. The writer updates the Merkle trees; index entries are swept later.</summary>
internal sealed class RangeRemoval(KeyRange range, Action<KeyRange> evict) : AwaitedWrite
{
    public override int Bytes => range.Lower.Length + range.Upper.Length;

    public override bool MayUseReserve => true;

    public override void AppendTo(StorageBatch batch)
    {
        batch.DeleteRange(StorageArea.Data, range.Lower, range.Upper);
        PartitionStates.Remove(range, batch);
    }

    public override void Completed(WriteResult result)
    {
        evict(range);
        base.Completed(result);
    }
}
