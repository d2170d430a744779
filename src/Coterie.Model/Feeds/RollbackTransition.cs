using System.Collections.Immutable;
using Coterie.Model.Items;
using Coterie.Model.Metadata;
using Coterie.Model.Schema;

namespace Coterie.Model.Feeds;

/// <summary>Applies <see cref="BreakFeeds"/>. Pure and total.</summary>
internal sealed class RollbackTransition(BreakFeeds change, int feedsLeft)
{
    private int _feedsLeft = feedsLeft;

    public static ClusterMetadata Apply(ClusterMetadata metadata, BreakFeeds change)
    {
        var transition = new RollbackTransition(change, Limits.FeedsMax - Feed.AllOf(metadata).Count());
        return metadata with
        {
            Keyspaces = Map(metadata.Keyspaces, keyspace => transition.Broken(keyspace, isLive: true)),
            DroppedKeyspaces = Map(metadata.DroppedKeyspaces, keyspace => transition.Broken(keyspace, isLive: false)),
        };
    }

    private static ImmutableSortedDictionary<string, T> Map<T>(ImmutableSortedDictionary<string, T> all, Func<T, T> change) =>
        all.SetItems([.. all.Select(pair => KeyValuePair.Create(pair.Key, change(pair.Value)))]);

    private KeyspaceSchema Broken(KeyspaceSchema keyspace, bool isLive) => keyspace with
    {
        Tables = Map(keyspace.Tables, table => Broken(table, isLive)),
        Dropped = Map(keyspace.Dropped, dropped => dropped with { Table = Broken(dropped.Table, isLive: false) }),
    };

    private TableSchema Broken(TableSchema table, bool isLive) => table.Options switch
    {
        { Feed: { } feed } when IsNamed(feed) => table.WithOptions(table.Options with { Feed = feed.AfterRollback(change.Time) }),
        { Items: ItemTable { OpenStream: { } open } items } when IsNamed(open.Feed) =>
            table.WithOptions(table.Options with { Items = items with { Streams = Replaced(items.Streams, open, isLive) } }),
        _ => table,
    };

    private bool IsNamed(FeedOptions feed) => change.Feeds.Contains((feed.Id, feed.Offset));

    /// <summary>
    /// Closes the open stream, and adds a new one if the table is live and the limits allow. Streams cannot have breaks, so the new
    /// stream marks the rollback instead.
    /// </summary>
    private ImmutableArray<ItemStream> Replaced(ImmutableArray<ItemStream> streams, ItemStream open, bool isLive)
    {
        var closed = streams.SetItem(streams.Length - 1, open with { Feed = open.Feed with { IsOn = false }, SettledAt = null });
        if (!isLive || streams.Length >= Limits.ItemStreamsMax || _feedsLeft <= 0)
        {
            return closed;
        }

        _feedsLeft--;
        var created = change.Time > open.CreatedAt ? change.Time : open.CreatedAt.AddMilliseconds(1);
        return closed.Add(new ItemStream(created, open.Images) { Feed = open.Feed with { Id = default } });
    }
}
