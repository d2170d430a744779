using Coterie.Simulator.Cluster;
using Coterie.Storage;

namespace Coterie.Simulator.Mistakes;

/// <summary>
/// Planted mistake: a Raft member that fetches a snapshot keeps its old rows, so rows that the source has deleted and swept survive. See
/// docs/formats.md for the record that marks a fetch.
/// </summary>
public sealed class KeptRows(IStorageEngine inner) : WrappedEngine(inner)
{
    private const int GroupBytes = sizeof(ulong);
    private const byte FetchKind = 4;

    public override ValueTask CommitAsync(StorageBatch batch)
    {
        var beginsFetch = false;
        foreach (var item in batch)
        {
            beginsFetch |= item.Area == StorageArea.Raft && item.Operation == BatchOperation.Put && item.Key.Length == GroupBytes + 1 && item.Key[GroupBytes] == FetchKind;
        }

        if (!beginsFetch)
        {
            return Inner.CommitAsync(batch);
        }

        return CommitOnlyAsync(batch, static item => item.Area != StorageArea.Data || item.Operation != BatchOperation.DeleteRange);
    }
}
