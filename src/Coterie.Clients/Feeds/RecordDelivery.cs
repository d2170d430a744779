using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;
using Coterie.Clients.Mapping;
using Coterie.Clients.Nodes;
using Coterie.Clients.Requests;
using Coterie.Model.Time;

namespace Coterie.Clients.Feeds;

/// <summary>Calls the application's code for a processor, and applies the failure policy.</summary>
internal sealed class RecordDelivery<[DynamicallyAccessedMembers(TypeShape.Members)] T>(
    FeedProcessor<T> processor, FeedHandling<T> handling, Guid tableId, ProcessorMetrics metrics)
{
    private static readonly TimeSpan DelayMax = TimeSpan.FromSeconds(30);

    private readonly ResultLayouts _layouts = new();
    private readonly FeedReader<T> _feed = processor.Feed;
    private readonly Topology _topology = processor.Feed.Db.Runner.Topology;

    public bool CanRebuild => handling.Rebuild is not null;

    /// <summary>Handles a shard's records until it is stopped. The worker advances past those that are handled or set aside.</summary>
    /// <remarks>
    /// A policy that continues after failures keeps each row's bytes, and maps them at delivery. A row that does not fit its type then
    /// fails only its own record, and can be set aside.
    /// </remarks>
    public Task FollowAsync(ShardWorker worker, CancellationToken stop) => handling.Hold(
        worker.Shard,
        (handle, catchUp, end) => handling.OnFailure == FeedFailurePolicy.Stop
            ? FollowAsync(_feed, handle, catchUp, worker, end)
            : FollowAsync(_feed.Unmapped(), (batch, token) => handle(Map(batch), token), catchUp, worker, end),
        stop);

    /// <inheritdoc cref="FeedReader{T}.CheckTableAsync"/>
    public Task CheckTableAsync(CancellationToken stop) => _feed.CheckTableAsync(tableId, stop);

    /// <summary>Repeats the rebuild until it succeeds, and returns the numbers from which to follow the feed.</summary>
    public async Task<IReadOnlyList<long>> RebuildAsync(CancellationToken stop)
    {
        for (var failures = 0; ; failures++)
        {
            try
            {
                return await handling.Rebuild!(tableId, stop);
            }
            catch (Exception e) when (IsTolerated(e))
            {
                stop.ThrowIfCancellationRequested();
                metrics.CountFailure();
                _topology.Log.RebuildFailed(e, processor.Name);
                await BackOffAsync(failures, stop);
            }
        }
    }

    private async Task FollowAsync<[DynamicallyAccessedMembers(TypeShape.Members)] TRow>(
        FeedReader<TRow> feed, BatchHandler<TRow> handle, ExpiryHandler? catchUp, ShardWorker worker, CancellationToken stop)
    {
        using var lag = metrics.Track(worker);
        while (true)
        {
            try
            {
                await DeliverPagesAsync(feed, handle, worker, lag, stop);
            }
            catch (FeedCursorException e) when (e.HasExpired && catchUp is not null)
            {
                if (await catchUp(tableId, stop) is not { } cursor)
                {
                    throw;
                }

                worker.Handled = cursor;
            }
        }
    }

    private async Task DeliverPagesAsync<[DynamicallyAccessedMembers(TypeShape.Members)] TRow>(
        FeedReader<TRow> feed, BatchHandler<TRow> handle, ShardWorker worker, ProcessorMetrics.ShardLag lag, CancellationToken stop)
    {
        await foreach (var page in feed.PagesAsync([(worker.Shard, worker.Handled)], tableId, stop))
        {
            lag.NoteNewest(page[^1].Number);
            for (var at = 0; at < page.Length;)
            {
                var batch = new ArraySegment<FeedRecord<TRow>>(page, at, Math.Min(handling.BatchSize, page.Length - at));
                lag.Timestamp = batch[0].Timestamp;
                await DeliverAsync(batch, handle, worker, stop);
                at += batch.Count;
            }

            lag.Timestamp = 0;
        }
    }

    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder))]
    private async ValueTask DeliverAsync<TRow>(
        ArraySegment<FeedRecord<TRow>> batch, BatchHandler<TRow> handle, ShardWorker worker, CancellationToken stop)
    {
        for (var (failures, attempts) = (0, 0); await TryHandleAsync(batch, handle, stop) is { } error; failures++)
        {
            if (!error.IsOutage() && batch.Count > 1)
            {
                // Halving finds the record that fails, and lets those before it pass.
                await DeliverAsync(batch[..(batch.Count / 2)], handle, worker, stop);
                await DeliverAsync(batch[(batch.Count / 2)..], handle, worker, stop);
                return;
            }

            if (!error.IsOutage() && handling.OnFailure == FeedFailurePolicy.DeadLetter && ++attempts >= processor.MaxAttempts)
            {
                await SetAsideAsync((FeedRecord<RawRow>)(object)batch[0], error, stop);
                break;
            }

            await BackOffAsync(failures, stop);
        }

        worker.Handled = batch[^1].Number;
    }

    /// <returns>The error, if the policy tolerates it; null after a success.</returns>
    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    private async ValueTask<Exception?> TryHandleAsync<TRow>(
        ArraySegment<FeedRecord<TRow>> batch, BatchHandler<TRow> handle, CancellationToken stop)
    {
        stop.ThrowIfCancellationRequested();
        try
        {
            await handle(batch, stop);
            return null;
        }
        catch (Exception e) when (IsTolerated(e))
        {
            stop.ThrowIfCancellationRequested();
            metrics.CountFailure();
            _topology.Log.HandlerFailed(e, processor.Name, batch[0].Shard, batch[0].Number);
            return e;
        }
    }

    private FeedRecord<T>[] Map(ArraySegment<FeedRecord<RawRow>> batch)
    {
        var records = new FeedRecord<T>[batch.Count];
        for (var i = 0; i < records.Length; i++)
        {
            var raw = batch[i];
            records[i] = new FeedRecord<T>(raw.Shard, raw.Number, raw.Id, raw.Operation, raw.Timestamp, raw.Row.As<T>(_layouts));
        }

        return records;
    }

    private async Task SetAsideAsync(FeedRecord<RawRow> record, Exception error, CancellationToken stop)
    {
        await _feed.Db.RetryAsync(() => processor.DeadLetters.AddAsync(record, error, stop), stop);
        metrics.CountDeadLetter();
        _topology.Log.SetAside(processor.Name, record.Shard, record.Number);
    }

    private bool IsTolerated(Exception error) => handling.OnFailure != FeedFailurePolicy.Stop || error.IsOutage();

    private Task BackOffAsync(int failures, CancellationToken stop)
    {
        var first = processor.RetryDelay;
        var backoff = new Backoff(first, first > DelayMax ? first : DelayMax);
        return Task.Delay(backoff.After(failures), _topology.Environment.Time, stop);
    }
}
