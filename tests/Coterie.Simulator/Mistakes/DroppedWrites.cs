using Coterie.Simulator.Cluster;
using Coterie.Storage;

namespace Coterie.Simulator.Mistakes;

/// <summary>Planted mistake: nothing is stored in one area, such as that of the rows or of index entries.</summary>
public sealed class DroppedWrites(IStorageEngine inner, StorageArea area) : WrappedEngine(inner)
{
    public override ValueTask CommitAsync(StorageBatch batch)
    {
        var kept = new StorageBatch();
        foreach (var item in batch)
        {
            if (item.Area != area)
            {
                Append(kept, item);
            }
        }

        return Inner.CommitAsync(kept);
    }
}
