using System.Globalization;
using Coterie.Cluster.Metadata.View;
using Coterie.Model.Metadata;
using Coterie.Model.Schema;

namespace Coterie.Backups.Exports;

/// <summary>
/// Stores an import's position in the comment of its table, so that any node can resume the import without writing to the export.
/// </summary>
/// <remarks>A position is the number of items that are written, in the order of the files manifest.</remarks>
internal sealed class ImportMark(TableClient table, string digest, IMetadataChanger changer, TimeProvider time)
{
    /// <summary>How often the position is recorded. Each record is a schema change, which is sent to every node and driver.</summary>
    public static readonly TimeSpan Interval = TimeSpan.FromSeconds(15);

    private readonly string _prefix = $"the import of {digest}{PositionComments.BeforeItems(table.Table.Schema)}";
    private long _passedAt = time.GetTimestamp();
    private long? _passed;

    /// <summary>The recorded position. Null unless an import of this export has begun and not ended.</summary>
    public long? Position =>
        table.Current().Options.Comment.Split(_prefix) is ["", var items]
        && long.TryParse(items, CultureInfo.InvariantCulture, out var done)
            ? done
            : null;

    public Task BeginAsync(CancellationToken cancellationToken) => SetAsync($"{_prefix}0", cancellationToken);

    /// <summary>Removes the position from the table's comment, unless the comment belongs to another import.</summary>
    public Task EndAsync(CancellationToken cancellationToken) => Position is null ? Task.CompletedTask : SetAsync("", cancellationToken);

    /// <returns>The recorded position.</returns>
    /// <exception cref="BackupException">Another run has ended the import, so clients may be writing newer items.</exception>
    public long Check() => Position ?? throw new BackupException($"another import into {table.Table.Name} has begun or ended meanwhile");

    /// <summary>
    /// Reports the import's progress. Once per interval, this records the position of one interval ago, because replicas have synced those
    /// items by now in every sync mode.
    /// </summary>
    public async Task PassAsync(long position, CancellationToken cancellationToken)
    {
        var recorded = Check();
        if (time.GetElapsedTime(_passedAt) < Interval)
        {
            return;
        }

        (var due, _passed, _passedAt) = (_passed, position, time.GetTimestamp());
        try
        {
            await (due > recorded ? SetAsync($"{_prefix}{due}", cancellationToken) : Task.CompletedTask);
        }
        catch (MetadataUnavailableException)
        {
            // The earlier position stays valid.
        }
    }

    private async Task SetAsync(string comment, CancellationToken cancellationToken)
    {
        var (schema, options) = (table.Current(), new SetTableOptions(new TableOptions { Comment = comment }, GivenOptions.Comment));
        var result = await changer.ChangeAsync(new AlterTable(schema.Keyspace, schema.Name, IfExists: false, options), cancellationToken);
        if (result.Outcome.Refusal != ChangeRefusal.None)
        {
            throw new BackupException(result.Outcome.Message);
        }
    }
}
