using Coterie.Cluster.Metadata;
using Coterie.Coordinator;
using Coterie.Model.Schema;

namespace Coterie.Server;

/// <summary>
/// Knows when a request has met a TRUNCATE. The table is stored elsewhere from then on, and replicas that know it refuse what is meant for the old place; so
/// what was refused can be asked for once more, at the new one. That does nothing twice: whatever was done at the old place is gone with it.
/// </summary>
/// <remarks>A table that was dropped is another one than a later one of its name: what was meant for it fails with it.</remarks>
/// <param name="catchUp">Gets what a peer has shown to know of the metadata before this node.</param>
internal sealed class Truncations(IMetadataView metadata, Func<ValueTask> catchUp)
{
    /// <summary>The table as it is now; null: that is not why the request failed, if it did.</summary>
    public ValueTask<TableSchema?> MetAsync(TableSchema table, in RequestOutcome outcome) =>

        // Where some replicas refuse and others do not answer, that is a timeout.
        outcome.Result is RequestResult.Failure or RequestResult.Timeout ? new ValueTask<TableSchema?>(FindAsync(table)) : default;

    /// <summary>Fetches the metadata that replicas have shown to have, by refusing a table or otherwise.</summary>
    public ValueTask CatchUpAsync() => catchUp();

    private async Task<TableSchema?> FindAsync(TableSchema table)
    {
        await catchUp();
        return metadata.Current.Table(table.Keyspace, table.Name) is { } now && now.Id == table.Id && now.StorageId != table.StorageId ? now : null;
    }
}
