using Coterie.Model.Formats;
using Coterie.Model.Time;
using Coterie.Model.Types;

namespace Coterie.Model.Schema;

/// <summary>
/// An add-wins table is an observed-remove set of rows. Its last key column is a unique tag, so a row is inserted once and deleted once.
/// All inserts have one timestamp and all deletions a greater one, so the ordinary merge lets a row's deletion win, whatever the clocks
/// say. See docs/decisions/0031-add-wins-tables.md.
/// </summary>
public static class AddWins
{
    /// <summary>The format level that introduced add-wins tables.</summary>
    public static FormatLevel Since { get; } = new(9);

    /// <summary>The timestamp of every insert. Part of the storage format.</summary>
    public static WriteTimestamp Inserted => new(1);

    /// <summary>The timestamp of every deletion. Part of the storage format.</summary>
    public static WriteTimestamp Deleted => new(2);

    /// <summary>Returns why the table cannot be an add-wins table in the keyspace; null if it can, or is an ordinary table.</summary>
    internal static string? Problem(KeyspaceSchema keyspace, TableSchema table)
    {
        if (!table.IsAddWins)
        {
            return null;
        }

        var tag = table.Clustering.IsEmpty ? table.PartitionKey[^1] : table.Clustering[^1];
        var problem = keyspace.IsLeaderBased
                ? $"needs a leaderless keyspace: in {keyspace.Name}, a leader orders the writes and sets their timestamps"
            : !tag.Type.Equals(NativeType.Uuid) && !tag.Type.Equals(NativeType.TimeUuid)
                ? $"needs a uuid or timeuuid as its last key column, and {Quoted.Of(tag.Name)} is {tag.Type.CqlName}: "
                    + "a deleted key cannot be inserted again, so each row needs a new tag"
            : table.Options.Timestamps == TimestampSource.Server
                ? "cannot have timestamps = 'server': its timestamps are constants, so that no clock decides a conflict"
            : table.Options.MaxTimeToLiveSeconds > 0
                ? "cannot have max_ttl: a retried insert starts its TTL again, so it could outlive its deletion"
            : table.SweepsEarly
                ? "cannot have sweep_expired = 'early': an insert may be retried for the whole grace period"
            : table.Statics.Concat(table.Regulars).Select(ColumnProblem).FirstOrDefault(static problem => problem is not null);
        return problem is null ? null : $"Add-wins table {table.Keyspace}.{table.Name} {problem}";
    }

    private static string? ColumnProblem(ColumnSchema column) =>
        column.Kind == ColumnKind.Static
            ? $"cannot have static column {Quoted.Of(column.Name)}: it belongs to no tagged row, so it could not be changed or removed"
        : column.IsCounter
            ? $"cannot have counter {Quoted.Of(column.Name)}: a row never changes. Insert a row for each amount, and read their sum"
        : column.Type.IsMultiCell
            ? $"cannot have column {Quoted.Of(column.Name)} of type {column.Type.CqlName}, which is not frozen: "
                + $"a row never changes, and a retry could add elements twice. Use frozen<{column.Type.CqlName}>"
        : null;
}
