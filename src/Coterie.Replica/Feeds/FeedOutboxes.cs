using Coterie.Cluster;
using Coterie.Model.Feeds;
using Coterie.Model.Keys;
using Coterie.Model.Metadata;
using Coterie.Storage;
using Coterie.Storage.Writer;

namespace Coterie.Replica.Feeds;

/// <summary>Keeps a <see cref="ShardOutbox"/> for each shard of each feed, and passes it the pending rows that are stored, whatever wrote them.</summary>
/// <param name="start">Starts and supervises a loop.</param>
/// <param name="bytesMax">The memory for all outboxes together.</param>
public sealed class FeedOutboxes(ClusterContext cluster, IStorageEngine engine, Action<BackgroundLoop> start, long bytesMax)
    : BackgroundLoop, IWriteListener
{
    /// <summary>Replaced whole, because the writer loop reads it without a lock.</summary>
    private volatile Dictionary<StorageId, Outboxes> _feeds = [];
    private int _shards;

    /// <summary>The backlog of each feed on this node.</summary>
    public IReadOnlyList<FeedBacklog> Backlogs() => [.. _feeds.Values.Select(BacklogOf)];

    /// <summary>A shard's outbox, and the storage id of its feed's table. Null if this node does not know the shard.</summary>
    internal (ShardOutbox Outbox, StorageId Table)? Find(StorageId feed, int shard) =>
        _feeds.GetValueOrDefault(feed) is { } of && shard < of.Shards.Length ? (of.Shards[shard], of.Feed.Table.StorageId) : null;

    public void BeginWrite(StorageBatch batch)
    {
    }

    public void EndWrite(StorageBatch batch, bool isApplied)
    {
        var feeds = _feeds;
        if (feeds.Count == 0 || !isApplied)
        {
            return;
        }

        foreach (var item in batch)
        {
            if (item is { Area: StorageArea.Data, Operation: not (BatchOperation.Delete or BatchOperation.DeleteRange) }
                && feeds.TryGetValue(DataKey.TableOf(item.Key), out var of))
            {
                of.Shards[of.Feed.ShardOf(DataKey.TokenOf(item.Key))].Stored(item.Key, item.Value, item.IsDerived);
            }
        }
    }

    protected override async Task RunAsync()
    {
        cluster.Metadata.Changed += Wake;
        try
        {
            while (!Stopping.IsCancellationRequested)
            {
                await FollowAsync(Feed.AllOf(cluster.Metadata.Current));
                await WaitAsync(null);
            }
        }
        finally
        {
            cluster.Metadata.Changed -= Wake;
            await FollowAsync([]);
        }

        void Wake(ClusterMetadata before, ClusterMetadata after) => Signal();
    }

    /// <summary>Starts the outboxes of new or undropped feeds, and stops those of dropped ones.</summary>
    private async Task FollowAsync(IEnumerable<Feed> feeds)
    {
        var before = _feeds;
        var after = feeds.ToDictionary(static feed => feed.Options.Id, feed => new Outboxes(feed, ShardsOf(feed)));
        _shards = after.Values.Sum(static of => of.Shards.Length);

        // An outbox must be notified of writes before its first scan begins.
        _feeds = after;
        foreach (var outbox in All(after).Except(All(before)))
        {
            start(outbox);
        }

        foreach (var outbox in All(before).Except(All(after)))
        {
            await outbox.DisposeAsync();
        }

        ShardOutbox[] ShardsOf(Feed feed) => before.GetValueOrDefault(feed.Options.Id) is { } known && known.Feed.Table.Keyspace == feed.Table.Keyspace
            ? known.Shards
            : [.. Enumerable.Range(0, feed.Options.Shards).Select(shard => new ShardOutbox(feed, shard, cluster, engine, ShareOfShard))];

        static IEnumerable<ShardOutbox> All(Dictionary<StorageId, Outboxes> feeds) => feeds.Values.SelectMany(static of => of.Shards);
    }

    /// <summary>Each shard has its own share, so that one that cannot make progress leaves room for the others.</summary>
    private long ShareOfShard() => bytesMax / Math.Max(1, _shards);

    private FeedBacklog BacklogOf(Outboxes of)
    {
        var shards = Array.ConvertAll(of.Shards, static outbox => outbox.Backlog());
        var age = shards.Min(static shard => shard.Since) is { } since ? cluster.Time.GetElapsedTime(since) : TimeSpan.Zero;
        return new FeedBacklog(of.Feed.Table.Keyspace, of.Feed.Table.Name, shards.Sum(static shard => shard.Writes), age);
    }

    private sealed record Outboxes(Feed Feed, ShardOutbox[] Shards);
}

/// <summary>The writes that a node has stored and that are not in their table's feed yet.</summary>
/// <param name="Age">How long the oldest has waited, at most since the node's start.</param>
public sealed record FeedBacklog(string Keyspace, string Table, long Writes, TimeSpan Age);
