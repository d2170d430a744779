using Coterie.Model.Formats;
using Coterie.Model.Items;
using Coterie.Model.Metadata;
using Coterie.Model.Schema;

namespace Coterie.Model.Feeds;

/// <summary>Checks the feeds after a change of the schema, and gives new ones their defaults and storage ids. Pure and total.</summary>
internal static class FeedTransition
{
    /// <returns>The metadata with complete feeds, or why the change must be refused.</returns>
    public static (ClusterMetadata Metadata, string? Problem) Complete(ClusterMetadata metadata)
    {
        var feeds = 0;
        foreach (var keyspace in metadata.Keyspaces.Values)
        {
            foreach (var table in keyspace.Tables.Values.Where(static table => !table.Feeds.IsEmpty))
            {
                if (table.Feed is not null && Problem(keyspace, table) is { } problem)
                {
                    return (metadata, $"Table {table.Keyspace}.{table.Name} cannot have a feed{problem}");
                }

                if ((feeds += table.Feeds.Length) > Limits.FeedsMax || metadata.NextStorageId >= uint.MaxValue - 2)
                {
                    return (metadata, $"The cluster would have more than {Limits.FeedsMax} feeds and streams, counting those that are turned off, the most allowed");
                }

                metadata = table.Feeds[^1].Options.Id == default ? WithNewFeed(metadata, table) : metadata;
            }
        }

        return (metadata, null);
    }

    /// <summary>Begins a new period if the alteration has turned the table's feed on again.</summary>
    public static TableSchema WithPeriod(TableSchema before, TableSchema altered, FormatLevel level) =>
        level >= FeedOptions.BreaksSince && before.Options.Feed is { IsOn: false } && altered.Options.Feed is { IsOn: true } feed
            ? altered.WithOptions(altered.Options with { Feed = feed with { Period = feed.Period + 1 } })
            : altered;

    /// <summary>
    /// Invalidates every cursor of a keyspace that may have lost acknowledged writes, since its shards would give numbers again that
    /// readers have passed. Streams have no breaks, so they are turned off.
    /// </summary>
    public static ClusterMetadata AfterLoss(ClusterMetadata metadata, string name) => AfterLoss(metadata, name, static _ => true);

    /// <inheritdoc cref="AfterLoss(ClusterMetadata, string)"/>
    /// <param name="isAffected">Selects the tables by name.</param>
    public static ClusterMetadata AfterLoss(ClusterMetadata metadata, string name, Func<string, bool> isAffected)
    {
        if (!metadata.Keyspaces.TryGetValue(name, out var keyspace))
        {
            return metadata;
        }

        var changed = keyspace.Tables.Values.Where(table => !table.Feeds.IsEmpty && isAffected(table.Name))
            .Select(static table => KeyValuePair.Create(table.Name, table.WithOptions(Interrupted(table.Options))));
        return metadata with { Keyspaces = metadata.Keyspaces.SetItem(name, keyspace with { Tables = keyspace.Tables.SetItems(changed) }) };
    }

    private static TableOptions Interrupted(TableOptions options)
    {
        if (options.Items is not ItemTable { Streams: [.. var earlier, { Feed.IsOn: true } open] } items)
        {
            return options with { Feed = options.Feed?.AfterTakeOver() };
        }

        var closed = open with { Feed = open.Feed with { IsOn = false }, SettledAt = null };
        return options with { Items = items with { Streams = [.. earlier, closed] } };
    }

    private static string? Problem(KeyspaceSchema keyspace, TableSchema table)
    {
        if (table.IsCounter)
        {
            return ": it has counters, whose increments cannot be replayed";
        }

        if (table.Columns.FirstOrDefault(static column => column.Name.StartsWith(FeedNames.Prefix, StringComparison.Ordinal)) is { } column)
        {
            return $" and a column {Quoted.Of(column.Name)}: names that begin with {FeedNames.Prefix} are reserved for the feed";
        }

        string[] names = [table.Name + FeedNames.RecordsSuffix, table.Name + FeedNames.ShardsSuffix];
        return Array.Find(names, keyspace.Tables.ContainsKey) is { } taken ? $" beside a table {taken}: the feed needs that name" : null;
    }

    private static ClusterMetadata WithNewFeed(ClusterMetadata metadata, TableSchema table)
    {
        var feed = new FeedOptions(IsOn: true, FeedOptions.DefaultShards, FeedOptions.DefaultKeepSeconds).With(table.Feeds[^1].Options) with
        {
            Id = new StorageId(metadata.NextStorageId),
            Period = table.Options.Feed?.Period ?? 0,
            Offset = table.Options.Feed?.Offset ?? 0,
        };
        table = table.WithOptions(table.Options.Items is ItemTable { Streams: [.. var earlier, var stream] } items
            ? table.Options with { Items = items with { Streams = [.. earlier, stream with { Feed = feed }] } }
            : table.Options with { Feed = feed });
        var keyspace = metadata.Keyspaces[table.Keyspace];
        return metadata with
        {
            Keyspaces = metadata.Keyspaces.SetItem(keyspace.Name, keyspace with { Tables = keyspace.Tables.SetItem(table.Name, table) }),
            NextStorageId = metadata.NextStorageId + 2,
        };
    }
}
