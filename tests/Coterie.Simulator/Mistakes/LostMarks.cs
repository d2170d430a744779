using Coterie.Simulator.Cluster;
using Coterie.Storage;
using Coterie.Storage.Merkle;

namespace Coterie.Simulator.Mistakes;

/// <summary>Planted mistake: a write does not store its Merkle leaf's record, so after a restart the leaf has a stale hash.</summary>
public sealed class LostMarks(IStorageEngine inner) : WrappedEngine(inner)
{
    public override ValueTask CommitAsync(StorageBatch batch)
    {
        var kept = new StorageBatch();
        foreach (var item in batch)
        {
            var isMark = item.Area == StorageArea.Trees && item.Operation == BatchOperation.Put
                && LeafRecord.Read(item.Value).State != LeafState.Clean;
            if (!isMark || Inner.Get(item.Area, item.Key, new System.Buffers.ArrayBufferWriter<byte>(), cachedOnly: false) != GetResult.Found)
            {
                Append(kept, item);
            }
        }

        return Inner.CommitAsync(kept);
    }
}
