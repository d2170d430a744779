using Coterie.Model.Formats;
using Coterie.Model.Keys;
using Coterie.Replica.Paxos.State;
using Coterie.Storage;
using Coterie.Storage.Writer;

namespace Coterie.Replica.Merkle;

/// <summary>
/// Deletes a dropped or truncated table's rows, Merkle tree leaves and Paxos state. Storage ids are never reused, so no write can follow.
/// </summary>
internal sealed class TableRemoval(uint table, FormatLevel format) : AwaitedWrite
{
    public override int Bytes => 4 * sizeof(uint);

    public override bool MayUseReserve => true;

    public override void AppendTo(StorageBatch batch)
    {
        var range = KeyRange.Of(new StorageId(table));
        batch.DeleteRange(StorageArea.Data, range.Lower, range.Upper);
        batch.DeleteRange(StorageArea.Trees, range.Lower, range.Upper);
        if (format >= StorageAreas.PaxosSince)
        {
            PartitionStates.Remove(range, batch);
        }
    }
}
