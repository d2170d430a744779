using System.Collections.Concurrent;
using Coterie.Clients.Feeds;
using Coterie.Clients.Nodes;
using Coterie.Clients.Requests;

namespace Coterie.Clients.Events;

/// <summary>
/// Hands events to the application in the order of their streams, and parks a stream whose next event fails. It lives while an instance
/// holds one shard, or rebuilds. One call runs at a time.
/// </summary>
internal sealed class StreamDelivery<T>(EventSubscription<T> subscription, EventHandlers<T> handlers, long generation, int shards)
{
    private const int KnownPositionsMax = 10_000;

    /// <summary>A long stream's position is stored after this many events, so that a crash repeats no more.</summary>
    private const int EventsOfStep = 1_000;

    /// <summary>Older events are read from the table, because the feed keeps them as they were before an erasure or a masking.</summary>
    private static readonly TimeSpan RecordAgeMax = TimeSpan.FromSeconds(5);

    private readonly SubscriptionTables _tables = subscription.Tables;
    private readonly Topology _topology = subscription.Db.Runner.Topology;

    /// <summary>Positions that were stored from here, to save their reads. One that is outdated only makes events repeat.</summary>
    private readonly ConcurrentDictionary<string, StreamPosition> _known = [];

    /// <summary>For parked streams, the version up to which their maskings have been announced.</summary>
    private readonly Dictionary<string, long> _announced = [];

    public ParkedStreams Parked { get; } = new(shards, subscription.MaxParked, subscription.ResumePauses, subscription.Time);

    /// <inheritdoc cref="RebuildRecord.Since"/>
    public DateTimeOffset? Since { get; init; }

    /// <summary>Handles records of the feed. They may be in any order, and may repeat.</summary>
    /// <exception cref="InvalidOperationException">An event has failed, and its shard has too many parked streams.</exception>
    public Task DeliverAsync(IEnumerable<EventRow> rows, CancellationToken stop) => Task.WhenAll(
        rows.Where(row => row is { Data: not null, Version: > 0 } && IsFollowed(row.Stream)).GroupBy(static row => row.Stream)
            .Select(same => DeliverStreamAsync(same.Key, same, stop))
            .ToList());

    /// <summary>Handles what these streams have in the table after their positions.</summary>
    /// <exception cref="InvalidOperationException">An event has failed, and its shard has too many parked streams.</exception>
    public Task CatchUpAsync(IEnumerable<StreamHead> streams, CancellationToken stop) => Task.WhenAll(
        streams.Where(head => IsFollowed(head.Stream)).ToList().ConvertAll(head => CatchUpStreamAsync(head, stop)));

    /// <summary>Tries a parked stream's next event once. If it succeeds, the stream catches up and is no longer parked.</summary>
    public async Task ResumeAsync(string stream, CancellationToken stop)
    {
        // A stream that the filter has come to exclude is only removed from the list.
        var position = await PositionAsync(stream, stop);
        var handled = subscription.Includes(stream)
            ? await HandleAsync(stream, position, Unhandled(stream, position, knownVersion: 0, stop), attemptsMax: 1, stop)
            : long.MaxValue;
        if (handled is null)
        {
            await AnnounceMaskingsAsync(stream, stop);
            return;
        }

        // Stop skipping the stream's records before its row in the table of parked streams is deleted. If the delete fails, the stream
        // is merely resumed once more.
        Parked.Remove(stream);
        _announced.Remove(stream);
        await _tables.UnparkAsync(stream, handled.Value, generation, stop);
    }

    /// <summary>
    /// Tells the handler of maskings that lie behind a parked event, so that a projection does not keep the data until that is mended. Such
    /// a marker has the last handled version. With its own, a handler that stores versions would ignore the events before it.
    /// </summary>
    private async Task AnnounceMaskingsAsync(string stream, CancellationToken stop)
    {
        var handled = (await PositionAsync(stream, stop)).VersionIn(generation);
        var after = Math.Max(handled, _announced.GetValueOrDefault(stream));
        await foreach (var row in subscription.Events.RowsAfterAsync(stream, after, stop))
        {
            // The handler may have copied from the event at which it then failed.
            if (row.ToMarker() is { } marker && marker.MaskedVersions.Where(masked => masked <= handled + 1).ToList() is [_, ..] versions
                && await TryAsync(() => handlers.HandleAsync(marker with { Version = handled, MaskedVersions = versions }, stop), 1, stop)
                    is not null)
            {
                return;
            }

            _announced[stream] = row.Version!.Value;
        }
    }

    private bool IsFollowed(string stream) => subscription.Includes(stream) && !Parked.Contains(stream);

    private async Task DeliverStreamAsync(string stream, IEnumerable<EventRow> received, CancellationToken stop)
    {
        var position = await PositionAsync(stream, stop);
        var version = position.VersionIn(generation);
        var rows = received.Where(row => row.Version > version)
            .DistinctBy(static row => row.Version).OrderBy(static row => row.Version).ToList();
        if (rows is [.., { Version: { } last }])
        {
            // A leaderless feed may give later events first.
            var hasGap = last != version + rows.Count;
            var mayBeErased = (subscription.Time.GetUtcNow() - rows[0].Time)?.Duration() > RecordAgeMax
                || rows.Exists(static row => row.ToMarker() is not null);
            var events = hasGap || mayBeErased ? Unhandled(stream, position, last, stop) : rows.ToAsyncEnumerable();
            await HandleAsync(stream, position, events, subscription.MaxAttempts, stop);
        }
    }

    private async Task CatchUpStreamAsync(StreamHead head, CancellationToken stop)
    {
        var position = await PositionAsync(head.Stream, stop);
        if (head.StreamVersion is { } last && (last == EventTable.Erased || last > position.VersionIn(generation)))
        {
            await HandleAsync(head.Stream, position, Unhandled(head.Stream, position, last, stop), subscription.MaxAttempts, stop);
        }
    }

    private async Task<StreamPosition> PositionAsync(string stream, CancellationToken stop) =>
        _known.GetValueOrDefault(stream) ?? await _tables.PositionAsync(stream, stop);

    private async Task<StreamPosition> AdvanceAsync(string stream, StreamPosition seen, long version)
    {
        if (!_known.TryRemove(stream, out _) && _known.Count >= KnownPositionsMax)
        {
            _known.Clear();
        }

        return _known[stream] = await _tables.AdvanceAsync(stream, seen, generation, version);
    }

    private IAsyncEnumerable<EventRow> Unhandled(string stream, StreamPosition position, long knownVersion, CancellationToken stop)
    {
        var slice = new StreamSlice(stream, position.VersionIn(generation) + 1) { KnownVersion = knownVersion };
        return subscription.Events.ReadAsync(slice, subscription.Events.Serial, stop);
    }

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
                failure = row.Time < Since ? null : await HandleOrSkipAsync(row, attemptsMax, stop);
                if (failure is not null)
                {
                    break;
                }

                version = row.Version!.Value;
                position = version % EventsOfStep == 0 ? await AdvanceAsync(stream, position, version) : position;
            }
        }
        catch (InvalidDataException missing)
        {
            failure = missing;
        }
        finally
        {
            await AdvanceAsync(stream, position, version);
        }

        if (failure is not null)
        {
            await ParkAsync(new ParkedStream(stream, version, failure.ToString()), failure, stop);
        }

        return failure is null ? version : null;
    }

    /// <returns>The last attempt's error; null if the event was handled or skipped.</returns>
    private async Task<Exception?> HandleOrSkipAsync(EventRow row, int attemptsMax, CancellationToken stop)
    {
        var failure = await TryAsync(() => handlers.HandleAsync(row, stop), attemptsMax, stop);
        if (failure is null || !await subscription.Skips.ContainsAsync(row, stop))
        {
            return failure;
        }

        var skipped = new StreamMarker(row.Stream, row.Version!.Value, MarkerKind.Skipped);
        _topology.Log.EventSkipped(failure, subscription.Name, skipped.Version, skipped.Stream);
        return await TryAsync(() => handlers.HandleAsync(skipped, stop), attemptsMax, stop);
    }

    /// <returns>The last attempt's error; null after a success. An outage is thrown, since it is not the event's fault.</returns>
    private async Task<Exception?> TryAsync(Func<Task> handle, int attemptsMax, CancellationToken stop)
    {
        for (var attempt = 1; ; attempt++)
        {
            stop.ThrowIfCancellationRequested();
            try
            {
                await handle();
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

            await Task.Delay(subscription.RetryDelay, subscription.Time, stop);
        }
    }

    private async Task ParkAsync(ParkedStream parked, Exception failure, CancellationToken stop)
    {
        if (!Parked.TryAddFailure(parked.Stream))
        {
            throw new InvalidOperationException(
                $"The stream {parked.Stream} cannot be parked, because its shard has {subscription.MaxParked} parked streams. "
                + "If they belong to another store on this table, leave them out with the subscription's Streams or Types",
                failure);
        }

        // Retry until the parked stream is stored. Its records are skipped from now on, so no checkpoint may pass them before that.
        await subscription.Db.RetryAsync(() => _tables.ParkAsync(parked, generation, stop), stop);
        _topology.Log.StreamParked(failure, subscription.Name, parked.Stream, parked.Version);
    }
}
