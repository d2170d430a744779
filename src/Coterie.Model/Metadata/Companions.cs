using Coterie.Model.Feeds;
using Coterie.Model.Formats;
using Coterie.Model.Items;
using Coterie.Model.Schema;
using static Coterie.Model.Metadata.ChangeOutcome;

namespace Coterie.Model.Metadata;

/// <summary>
/// Defines a table's companions, which are the data stored beside its rows, and how they follow the table. Drop, undrop, TRUNCATE, backup
/// and restore handle only the table itself, and ask this class about the companions. Pure.
/// </summary>
/// <remarks>
/// There are two kinds. An <i>index</i>, of CQL or of DynamoDB's API, can be rebuilt from the rows. A <i>history</i>, which is a feed or a
/// stream, cannot be rebuilt. It stays with the table's id, and a copy of the rows begins a new history.
/// </remarks>
public static class Companions
{
    /// <summary>
    /// Whether the table is internal and exists only to support other tables, as the table of an index does. Such a table is not listed,
    /// backed up or dropped on its own.
    /// </summary>
    public static bool IsCompanion(this TableSchema table) =>
        table.PartOf is not null || table.Options.Items is ItemEntries or ItemTable { Name: ItemSchema.Transactions };

    /// <summary>Returns "feed" or "stream" if the table records its changes; otherwise null.</summary>
    public static string? HistoryOf(TableSchema table) =>
        table.Feeds is not [.., { Options.IsOn: true }] ? null : table.Feed is null ? "stream" : "feed";

    /// <summary>Returns the options for a copy of a table: the same options without the feed, the streams and the restore marker.</summary>
    public static TableOptions WithoutHistory(TableOptions options) =>
        options with
        {
            Feed = null,
            Restore = null,
            Items = options.Items is ItemTable items ? items with { Streams = [] } : options.Items,
        };

    /// <summary>The next change that a copy of a table needs before its rows are written; null if there is none.</summary>
    public static MetadataChange? BeforeRows(TableSchema original, TableSchema copy, KeyspaceSchema keyspace)
    {
        // Remove the copy's stream, which an interrupted attempt may have started. Leaders would refuse the copied rows, because those
        // writes have no stream records.
        if (copy.Options.Items is ItemTable { OpenStream: not null } items)
        {
            return Change(copy, items with { Streams = [] });
        }

        if (original.Indexes.Values.FirstOrDefault(index => !copy.Indexes.Values.Any(index.IsLike)) is not { } missing)
        {
            return null;
        }

        // Index names are unique in a keyspace, and the original may still be there. The index then gets a default name.
        var name = IndexChanges.Find(keyspace, missing.Name) is null ? missing.Name : "";
        return new CreateIndex(copy.Keyspace, copy.Name, missing with { Name = name }, IfNotExists: true);
    }

    /// <summary>The next change that rebuilds indexes whose entries are not written with the rows; null if there is none.</summary>
    /// <param name="filled">The copy as it was when its last row had been written.</param>
    public static MetadataChange? AfterRows(TableSchema filled, TableSchema copy) =>
        (filled.Options.Items, copy.Options.Items) is (ItemTable then, ItemTable items)
        && items.Indexes.Any(index => index.Generation <= then.Generation)
            ? Change(copy, items with { Indexes = [.. items.Indexes.Select(static index => index with { Generation = ItemIndex.New })] })
            : null;

    /// <summary>The change that gives a filled copy a new history with the original's settings; null if it needs none.</summary>
    public static MetadataChange? StartHistory(TableSchema original, TableSchema copy, DateTimeOffset now, FormatLevel level)
    {
        if (HistoryOf(original) is null || HistoryOf(copy) is not null)
        {
            return null;
        }

        var feed = original.Feeds[^1].Options with { Id = default, Period = 0, Offset = 0 };
        if ((original.Options.Items, copy.Options.Items) is (ItemTable { OpenStream: { } stream }, ItemTable items))
        {
            // Make the creation time later than that of the original's stream, because it serves as the stream's name and must be new.
            var created = Math.Max(now.ToUnixTimeMilliseconds(), stream.CreatedAt.ToUnixTimeMilliseconds() + 1);
            var next = new ItemStream(DateTimeOffset.FromUnixTimeMilliseconds(created), stream.Images) { Feed = feed };
            return Change(copy, items with { Streams = items.Streams.Add(next) });
        }

        // The numbers begin above the original's, so that its cursors are refused, and do not skip the copy's first records.
        feed = level >= FeedOptions.FirstOffsetSince ? feed.AfterRollback(now) : feed;
        return new AlterTable(copy.Keyspace, copy.Name, IfExists: false, new SetTableOptions(new() { Feed = feed }, GivenOptions.None));
    }

    /// <summary>The table, and the pending and log tables of its feeds, which the metadata does not list.</summary>
    internal static IEnumerable<TableSchema> WithDerived(TableSchema table) =>
        [table, .. table.Feeds.SelectMany(static feed => new[] { feed.Pending, feed.Log })];

    /// <summary>After any change of the schema, adds the companions that tables lack, and removes those without a table.</summary>
    /// <param name="before">The metadata before the change, which is returned if the change is refused.</param>
    internal static ChangeOutcome Complete(ClusterMetadata before, ChangeOutcome outcome, MetadataChange change)
    {
        outcome = before.FormatLevel >= ItemRole.Since ? WithItemIndexes(before, outcome.Metadata, change) : outcome;
        if (!outcome.Changed)
        {
            return outcome;
        }

        var (complete, problem) = FeedTransition.Complete(outcome.Metadata);
        return problem is null ? outcome with { Metadata = complete } : Refused(before, problem);
    }

    /// <summary>Updates the tables behind DynamoDB indexes, which count toward the table limit.</summary>
    private static ChangeOutcome WithItemIndexes(ClusterMetadata before, ClusterMetadata changed, MetadataChange change)
    {
        var followed = ItemTransition.SyncIndexes(changed, change);
        if (followed.NextStorageId < changed.NextStorageId)
        {
            return NoStorageIds(before);
        }

        if (ItemTransition.SharedName(followed) is { } name)
        {
            return Refused(before, ChangeRefusal.TableExists, $"Table '{name}' already exists in DynamoDB's API");
        }

        return followed.Keyspaces.Values.Sum(static keyspace => keyspace.Tables.Count) <= Limits.TablesMax ? Done(followed) : Refused(
            before,
            ChangeRefusal.LimitReached,
            $"The cluster would have more than {Limits.TablesMax} tables and indexes of items, the most there can be");
    }

    private static ChangeItemTable Change(TableSchema table, ItemTable next) => new(table.Keyspace, table.Name, table.Id, next);
}
