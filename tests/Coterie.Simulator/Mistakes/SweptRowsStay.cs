using Coterie.Simulator.Cluster;
using Coterie.Storage;

namespace Coterie.Simulator.Mistakes;

/// <summary>Planted mistake: swept rows stay on disk.</summary>
public sealed class SweptRowsStay(IStorageEngine inner) : WrappedEngine(inner)
{
    public override ValueTask CommitAsync(StorageBatch batch) =>
        CommitOnlyAsync(batch, static item => item.Area != StorageArea.Data || item.Operation != BatchOperation.Delete);
}
