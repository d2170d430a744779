using Coterie.Simulator.Cluster;
using Coterie.Storage;

namespace Coterie.Simulator.Mistakes;

/// <summary>Planted mistake: does not persist a Merkle leaf's dirty mark, so after a restart the leaf seems clean but has a stale hash.</summary>
public sealed class LostMarks(IStorageEngine inner) : WrappedEngine(inner)
{
    // A dirty leaf's record is a single byte. A clean leaf's record has its hash and count.
    private const int DirtyRecordBytes = 1;

    public override ValueTask CommitAsync(StorageBatch batch)
    {
        var kept = new StorageBatch();
        foreach (var item in batch)
        {
            var isMark = item.Area == StorageArea.Trees && item.Operation == BatchOperation.Put && item.Value.Length == DirtyRecordBytes;
            if (!isMark || Inner.Get(item.Area, item.Key, new System.Buffers.ArrayBufferWriter<byte>(), cachedOnly: false) != GetResult.Found)
            {
                Append(kept, item);
            }
        }

        return Inner.CommitAsync(kept);
    }
}
