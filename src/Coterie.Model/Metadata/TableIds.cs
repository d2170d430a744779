using System.IO.Hashing;
using System.Text;
using Coterie.Model.Formats;
using Coterie.Model.Schema;

namespace Coterie.Model.Metadata;

/// <summary>Decides which ids tables may have. Readers tie their cursors to a table's id, so one id never names two feeds.</summary>
public sealed class TableIds(ClusterMetadata metadata)
{
    private readonly HashSet<Guid> _live =
        [.. metadata.Keyspaces.Values.SelectMany(static keyspace => keyspace.Tables.Values).Select(static table => table.Id)];
    private readonly HashSet<Guid> _retired = [.. metadata.RetiredTableIds];
    private readonly ILookup<Guid, StorageId> _feeds =
        WithFeeds(metadata).ToLookup(static table => table.Id, static table => table.Feed!.Options.Id);

    /// <summary>The format level from which the metadata log enforces these rules. Below it, only a change's proposer does.</summary>
    public static FormatLevel Since { get; } = new(10);

    /// <summary>Whether the id is that of a dropped or forgotten table with a feed, and of no live table.</summary>
    public bool IsOfDroppedFeed(Guid id) => !_live.Contains(id) && (_retired.Contains(id) || _feeds.Contains(id));

    /// <summary>Whether a dropped table can come back with its id.</summary>
    public bool CanKeep(TableSchema dropped) => !_live.Contains(dropped.Id) && Problem(dropped) is null;

    /// <summary>Returns why the table cannot be created, or get a feed, with its id; null if it can.</summary>
    public string? Problem(TableSchema table) => _retired.Contains(table.Id) || _feeds[table.Id].Any(feed => feed != table.Feed?.Options.Id)
        ? $"The id {table.Id} belongs to another table's feed, whose readers would skip records of {table.Keyspace}.{table.Name}. "
            + "Create the table without ID, or bring a dropped one back with coterie undrop"
        : null;

    /// <summary>Records the ids of the tables with feeds that a change has removed for good.</summary>
    internal static ClusterMetadata Retire(ClusterMetadata before, ClusterMetadata after)
    {
        if (before.FormatLevel < Since || ReferenceEquals(before.Stored, after.Stored))
        {
            return after;
        }

        var gone = WithFeeds(before).Select(static table => table.Id).Except(WithFeeds(after).Select(static table => table.Id)).ToList();
        return gone.Count == 0
            ? after
            : after with { RetiredTableIds = [.. after.RetiredTableIds.Concat(gone).TakeLast(Limits.RetiredTableIdsMax)] };
    }

    /// <summary>Returns an undropped table with its id if it can keep that, and otherwise with a new one that every node derives.</summary>
    internal TableSchema Undropped(TableSchema table)
    {
        if (metadata.FormatLevel < Since || CanKeep(table))
        {
            return table;
        }

        // Derive a UUID of version 4, because version 8 marks the tables that a restore has created.
        var id = XxHash128.Hash(Encoding.UTF8.GetBytes($"{table.Id} {table.StorageId.Value} {metadata.Epoch.Value}"));
        (id[6], id[8]) = ((byte)((id[6] & 0x0F) | 0x40), (byte)((id[8] & 0x3F) | 0x80));
        return table.WithId(new Guid(id, bigEndian: true));
    }

    private static IEnumerable<TableSchema> WithFeeds(ClusterMetadata metadata) =>
        metadata.StoredTables.Where(static table => table.Feed is not null);
}
