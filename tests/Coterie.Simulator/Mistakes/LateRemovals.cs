using Coterie.Simulator.Cluster;
using Coterie.Storage;

namespace Coterie.Simulator.Mistakes;

/// <summary>Planted mistake: stale index entries are deleted late and without a recheck, so an entry that was rewritten meanwhile is deleted too.</summary>
public sealed class LateRemovals(IStorageEngine inner) : WrappedEngine(inner)
{
    private const int BatchesLate = 8;

    private readonly Queue<List<byte[]>> _removed = [];

    public override ValueTask CommitAsync(StorageBatch batch)
    {
        var changed = new StorageBatch();
        var removed = new List<byte[]>();
        foreach (var item in batch)
        {
            Append(changed, item);
            if (item.Area == StorageArea.Indexes && item.Operation == BatchOperation.Delete)
            {
                removed.Add(item.Key.ToArray());
            }
        }

        _removed.Enqueue(removed);
        if (_removed.Count > BatchesLate)
        {
            foreach (var entry in _removed.Dequeue())
            {
                changed.Delete(StorageArea.Indexes, entry);
            }
        }

        return Inner.CommitAsync(changed);
    }
}
