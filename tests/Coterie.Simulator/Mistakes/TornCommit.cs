using Coterie.Simulator.Cluster;
using Coterie.Storage;

namespace Coterie.Simulator.Mistakes;

/// <summary>Planted mistake: commits a batch in two separately visible parts, split after its first row.</summary>
public sealed class TornCommit(IStorageEngine inner) : WrappedEngine(inner)
{
    public override async ValueTask CommitAsync(StorageBatch batch)
    {
        var (first, rest) = Parts(batch);
        await Inner.CommitAsync(first);
        if (rest.Count > 0)
        {
            await Inner.CommitAsync(rest);
        }
    }

    private static (StorageBatch First, StorageBatch Others) Parts(StorageBatch batch)
    {
        var (first, rest) = (new StorageBatch(), new StorageBatch());
        var hasRow = false;
        foreach (var item in batch)
        {
            Append(hasRow ? rest : first, item);
            hasRow |= item.Area == StorageArea.Data;
        }

        return (first, rest);
    }
}
