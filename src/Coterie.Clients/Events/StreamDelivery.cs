using System.Text;
using Coterie.Clients.Feeds;
using Coterie.Clients.Nodes;
using Coterie.Clients.Requests;
using Coterie.Model.Feeds;
using Coterie.Model.Keys;

namespace Coterie.Clients.Events;

/// <summary>
/// Hands events to the application in the order of their streams, and parks a stream whose next event fails. It lives while an instance
/// holds one shard, or rebuilds. One call runs at a time.
/// </summary>
internal sealed class StreamDelivery<T>(EventSubscription<T> subscription, EventCallback<T> handle, long generation, int shards)
{
    private readonly SubscriptionTables _tables = subscription.Tables;
    private readonly Topology _topology = subscription.Db.Runner.Topology;

    /// <summary>The parked streams of each shard. Access locks the array, because several streams are handled concurrently.</summary>
    private readonly HashSet<string>[] _parked = [.. Enumerable.Range(0, shards).Select(static _ => new HashSet<string>())];

    /// <summary>Handles rows of the table or the feed. They may be in any order, and may repeat.</summary>
    /// <exception cref="InvalidOperationException">An event has failed, and its shard has too many parked streams.</exception>
    public Task DeliverAsync(IEnumerable<EventRow> rows, CancellationToken stop) => Task.WhenAll(
        rows.Where(row => row.Data is not null && !IsParked(row.Stream)).GroupBy(static row => row.Stream)
            .Select(same => DeliverStreamAsync(same.Key, same, stop))
            .ToList());

    /// <summary>Adds the shard's stored parked streams to those that are known, and returns them all.</summary>
    public async Task<List<string>> LoadParkedAsync(int shard, CancellationToken stop)
    {
        var stored = await _tables.ParkedAsync(stop).Select(static one => one.Stream).ToListAsync(stop);
        lock (_parked)
        {
            _parked[shard].UnionWith(stored.Where(stream => ShardOf(stream) == shard));
            return [.. _parked[shard].Order(StringComparer.Ordinal)];
        }
    }

    /// <summary>Tries a parked stream's next event once. If it succeeds, the stream catches up and is no longer parked.</summary>
    public async Task ResumeAsync(string stream, CancellationToken stop)
    {
        var position = await _tables.PositionAsync(stream, stop);
        if (await HandleAsync(stream, position, Unhandled(stream, position, stop), attemptsMax: 1, stop) is { } handled)
        {
            // Stop skipping the stream's records before its row in the table of parked streams is deleted. If the delete fails, the stream
            // is merely resumed once more.
            lock (_parked)
            {
                _parked[ShardOf(stream)].Remove(stream);
            }

            await _tables.UnparkAsync(stream, handled, generation, stop);
        }
    }

    private async Task DeliverStreamAsync(string stream, IEnumerable<EventRow> received, CancellationToken stop)
    {
        var position = await _tables.PositionAsync(stream, stop);
        var version = position.VersionIn(generation);
        var rows = received.Where(row => row.Version > version)
            .DistinctBy(static row => row.Version).OrderBy(static row => row.Version).ToList();
        if (rows.Count > 0)
        {
            // A leaderless feed may give later events first.
            var hasGap = rows[^1].Version != version + rows.Count;
            var events = hasGap ? Unhandled(stream, position, stop) : rows.ToAsyncEnumerable();
            await HandleAsync(stream, position, events, subscription.MaxAttempts, stop);
        }
    }

    private IAsyncEnumerable<EventRow> Unhandled(string stream, StreamPosition position, CancellationToken stop) =>
        subscription.Events.ReadAsync(stream, position.VersionIn(generation) + 1, isBackwards: false, subscription.Events.Serial, stop);

    /// <summary>Handles consecutive events until one fails, and stores the position.</summary>
    /// <returns>The last handled version; null if the stream is parked.</returns>
    private async Task<long?> HandleAsync(
        string stream, StreamPosition position, IAsyncEnumerable<EventRow> events, int attemptsMax, CancellationToken stop)
    {
        var (version, failure) = (position.VersionIn(generation), default(Exception));
        try
        {
            await foreach (var row in events)
            {
                failure = await TryHandleAsync(row, attemptsMax, stop);
                if (failure is not null)
                {
                    break;
                }

                version = row.Version!.Value;
            }
        }
        catch (InvalidDataException missing)
        {
            failure = missing;
        }
        finally
        {
            await _tables.AdvanceAsync(stream, position, generation, version);
        }

        if (failure is not null)
        {
            await ParkAsync(new ParkedStream(stream, version, failure.ToString()), failure, stop);
        }

        return failure is null ? version : null;
    }

    /// <returns>The last attempt's error; null after a success. An outage is thrown, since it is not the event's fault.</returns>
    private async Task<Exception?> TryHandleAsync(EventRow row, int attemptsMax, CancellationToken stop)
    {
        for (var attempt = 1; ; attempt++)
        {
            stop.ThrowIfCancellationRequested();
            try
            {
                await handle(subscription.Store.Map(row), stop);
                return null;
            }
            catch (Exception e) when (!e.IsOutage())
            {
                stop.ThrowIfCancellationRequested();
                if (attempt >= attemptsMax)
                {
                    return e;
                }
            }

            await Task.Delay(subscription.RetryDelay, _topology.Environment.Time, stop);
        }
    }

    private async Task ParkAsync(ParkedStream parked, Exception failure, CancellationToken stop)
    {
        lock (_parked)
        {
            var others = _parked[ShardOf(parked.Stream)];
            if (others.Count >= subscription.MaxParked && !others.Contains(parked.Stream))
            {
                throw new InvalidOperationException(
                    $"The stream {parked.Stream} cannot be parked, because its shard has {others.Count} parked streams", failure);
            }

            others.Add(parked.Stream);
        }

        // Retry until the parked stream is stored. Its records are skipped from now on, so no checkpoint may pass them before that.
        await subscription.Db.RetryAsync(() => _tables.ParkAsync(parked, generation, stop), stop);
        _topology.Log.StreamParked(failure, subscription.Name, parked.Stream, parked.Version);
    }

    private bool IsParked(string stream)
    {
        lock (_parked)
        {
            return _parked[ShardOf(stream)].Contains(stream);
        }
    }

    private int ShardOf(string stream) => Feed.ShardOf(Partitioner.TokenOf(Encoding.UTF8.GetBytes(stream)), shards);
}
