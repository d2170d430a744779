using Coterie.Clients.Connections;
using Coterie.Clients.Feeds;
using Coterie.Clients.Requests;

namespace Coterie.Clients.Events;

/// <summary>Gives a <see cref="StreamDelivery{T}"/> one job at a time: records of the feed, a page of streams, or a parked one.</summary>
/// <param name="shard">The shard whose parked streams are resumed; null for all, as in a rebuild.</param>
internal sealed class DeliveryLoop<T>(EventSubscription<T> subscription, StreamDelivery<T> delivery, int? shard) : IDisposable
{
    private readonly CoterieClient _db = subscription.Db;
    private readonly SemaphoreSlim _turn = new(1);

    /// <summary>Runs the work, and resumes parked streams between its steps.</summary>
    public async Task RunAsync(Func<CancellationToken, Task> work, CancellationToken stop)
    {
        await LoadParkedAsync(stop);
        using var ended = CancellationTokenSource.CreateLinkedTokenSource(stop);
        Task[] both = [work(ended.Token), ResumeParkedAsync(ended.Token)];
        var first = await Task.WhenAny(both);
        ended.Cancel();
        await Scheduling.IgnoreErrors(Task.WhenAll(both));
        await first;
    }

    public Task DeliverAsync(IEnumerable<EventRow> rows, CancellationToken stop) => InTurnAsync(() => delivery.DeliverAsync(rows, stop));

    /// <summary>Brings each stream in a range of tokens from its position to its end, or parks it.</summary>
    /// <param name="onPage">Called after each page but the last, with the token of its last stream.</param>
    public async Task ScanAsync(long first, long last, Func<long, Task>? onPage, CancellationToken stop)
    {
        string? next = null;
        do
        {
            var page = await _db.RetryAsync(
                () => subscription.Events.StreamsAsync(first, last, subscription.BatchSize, next, stop), stop);
            await CatchUpAsync(page.Rows, stop);
            next = page.NextToken;
            if (next is not null && onPage is not null && page.Rows is [.., var head])
            {
                await onPage(ParkedStreams.TokenOf(head.Stream).Value);
            }
        }
        while (next is not null);
    }

    public void Dispose() => _turn.Dispose();

    /// <summary>Repeats a page until it succeeds. At the limit of parked streams, that waits for some of them to resume.</summary>
    private async Task CatchUpAsync(IReadOnlyList<StreamHead> streams, CancellationToken stop)
    {
        for (var failures = 0; ; failures++)
        {
            try
            {
                await _db.RetryAsync(() => InTurnAsync(() => delivery.CatchUpAsync(streams, stop)), stop);
                return;
            }
            catch (Exception e) when (e is not CoterieException)
            {
                stop.ThrowIfCancellationRequested();
                _db.Runner.Topology.Log.ScanHeldUp(e, subscription.Name);
            }

            await Task.Delay(subscription.ResumePauses.After(failures), subscription.Time, stop);
        }
    }

    private async Task ResumeParkedAsync(CancellationToken stop)
    {
        var (loaded, lastRequest) = (subscription.Time.GetTimestamp(), default(Guid?));
        while (true)
        {
            if (!delivery.Parked.IsEmpty)
            {
                var request = await _db.RetryAsync(() => subscription.Skips.LastRetryAsync(stop), stop);
                foreach (var stream in delivery.Parked.Due(all: request != lastRequest))
                {
                    await _db.RetryAsync(() => InTurnAsync(() => delivery.ResumeAsync(stream, stop)), stop);
                }

                lastRequest = request;
            }

            await Task.Delay(subscription.RetryPoll, subscription.Time, stop);
            if (subscription.Time.GetElapsedTime(loaded) >= subscription.ResumeInterval)
            {
                // A former holder of the shard may have parked a stream late.
                await LoadParkedAsync(stop);
                loaded = subscription.Time.GetTimestamp();
            }
        }
    }

    private async Task LoadParkedAsync(CancellationToken stop)
    {
        var stored = await _db.RetryAsync(() => subscription.ParkedAsync(stop).ToListAsync(stop).AsTask(), stop);
        foreach (var parked in stored.Where(one => shard is null || delivery.Parked.ShardOf(one.Stream) == shard))
        {
            delivery.Parked.AddStored(parked.Stream);
        }
    }

    private async Task InTurnAsync(Func<Task> work)
    {
        await _turn.WaitAsync(CancellationToken.None);
        try
        {
            await work();
        }
        finally
        {
            _turn.Release();
        }
    }
}
