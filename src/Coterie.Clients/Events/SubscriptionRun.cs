using Coterie.Clients.Feeds;
using Coterie.Clients.Requests;
using Coterie.Model.Feeds;
using Microsoft.Extensions.Logging;

namespace Coterie.Clients.Events;

/// <summary>One instance of a subscription: what it does with the shards and the rebuilds that its feed processor gives it.</summary>
/// <param name="began">The time that a new subscription takes for now.</param>
internal sealed class SubscriptionRun<T>(EventSubscription<T> subscription, EventHandlers<T> handlers, DateTimeOffset began)
{
    private readonly CoterieClient _db = subscription.Db;
    private readonly FeedReader<EventRow> _feed = subscription.Store.Feed;
    private readonly SubscriptionTables _tables = subscription.Tables;
    private readonly ILogger _log = subscription.Db.Runner.Topology.Log;

    /// <summary>Continues the unfinished rebuild, or begins one. Returns the numbers from which to follow the feed.</summary>
    public async Task<IReadOnlyList<long>> RebuildAsync(Guid tableId, CancellationToken stop)
    {
        var (generation, record) = await _db.RetryAsync(() => FindOrBeginAsync(tableId, stop), stop);
        if (!record.IsReset)
        {
            await handlers.ResetAsync(stop);
            await SaveAsync(record with { IsReset = true });
        }

        var delivery = new StreamDelivery<T>(subscription, handlers, generation, record.Numbers.Length) { Since = record.Since };
        using var loop = new DeliveryLoop<T>(subscription, delivery, shard: null);
        var first = record.NextToken!.Value;
        await loop.RunAsync(end => loop.ScanAsync(first, long.MaxValue, token => SaveAsync(record with { NextToken = token }), end), stop);
        await SaveAsync(record with { NextToken = null });
        _log.RebuildEnded(subscription.Name);
        return record.Numbers;

        async Task SaveAsync(RebuildRecord next)
        {
            stop.ThrowIfCancellationRequested();
            if (!await _db.RetryAsync(() => _tables.TrySaveRebuildAsync(generation, next), stop))
            {
                throw new OperationCanceledException("Another rebuild was requested meanwhile");
            }

            if ((int)(100 * next.Progress()) is var percent && percent > 100 * record.Progress())
            {
                _log.RebuildProgressed(subscription.Name, percent);
            }

            record = next;
        }
    }

    /// <summary>Follows a shard, and catches up from the table whenever its next records have expired.</summary>
    /// <exception cref="FeedCursorException">The subscription must rebuild.</exception>
    public async Task HoldShardAsync(int shard, ShardFollower<EventRow> follow, CancellationToken stop)
    {
        var state = await _db.RetryAsync(() => _tables.RebuildStateAsync(stop), stop);
        if (state.IsDue)
        {
            throw new FeedCursorException($"A rebuild of {subscription.Name} was requested or begun while the last one ended");
        }

        var shards = (await _db.RetryAsync(() => _feed.ShardsAsync(stop), stop)).Count;
        using var loop = new DeliveryLoop<T>(subscription, new StreamDelivery<T>(subscription, handlers, state.Generation, shards), shard);
        await loop.RunAsync(
            end => follow((records, token) => loop.DeliverAsync(records.Select(static one => one.Row), token), CatchUpAsync, end), stop);

        async Task<long?> CatchUpAsync(Guid tableId, CancellationToken end)
        {
            // The expired records may include a break. The period shows every break up to the number that was read before it.
            var newest = (await _db.RetryAsync(() => _feed.ShardsAsync(end), end)).ElementAtOrDefault(shard)?.Newest;
            var period = (await _db.RetryAsync(() => _feed.StateAsync(tableId, end), end))?.Period;
            if (period != (state.Record?.TableId == tableId ? state.Record.Period : 0))
            {
                return null;
            }

            _log.CatchingUp(subscription.Name, shard);
            var (after, last) = Feed.TokensOf(shard, shards);
            await loop.ScanAsync(after.Value + 1, last.Value, onPage: null, end);
            return newest;
        }
    }

    private async Task<(long Generation, RebuildRecord Record)> FindOrBeginAsync(Guid tableId, CancellationToken stop)
    {
        while (true)
        {
            var state = await _tables.RebuildStateAsync(stop);
            var period = (await _feed.StateAsync(tableId, stop))?.Period ?? 0;
            if (state.Unfinished is { IsReset: true } unfinished && unfinished.TableId == tableId && unfinished.Period == period)
            {
                return (state.Generation, unfinished);
            }

            var since = !subscription.StartsFromNow ? null : state.Generation == 0 ? began : state.Record?.Since;
            long[] numbers = [.. (await _feed.ShardsAsync(stop)).Select(static shard => shard.Newest)];
            var record = new RebuildRecord(tableId, period, numbers, since, IsReset: false, NextToken: long.MinValue);
            if (await _tables.TryBeginRebuildAsync(state.Generation, record, stop))
            {
                return (state.Generation + 1, record);
            }
        }
    }
}
