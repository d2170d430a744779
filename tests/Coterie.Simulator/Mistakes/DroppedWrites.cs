using Coterie.Simulator.Cluster;
using Coterie.Storage;

namespace Coterie.Simulator.Mistakes;

/// <summary>Planted mistake: nothing is stored in one area, such as that of the rows or of index entries.</summary>
public sealed class DroppedWrites(IStorageEngine inner, StorageArea area) : WrappedEngine(inner)
{
    public override ValueTask CommitAsync(StorageBatch batch) =>
        CommitOnlyAsync(batch, item => item.Area != area);
}
