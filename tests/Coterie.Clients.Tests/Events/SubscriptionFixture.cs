using System.Collections.Concurrent;
using Coterie.Clients.Events;

namespace Coterie.Clients.Tests.Events;

/// <summary>Runs one instance of a subscription at a time, and records what it is given.</summary>
public abstract class SubscriptionFixture(Database database, bool isLeaderBased) : EventFixture(database, isLeaderBased)
{
    private static readonly TimeSpan Often = TimeSpan.FromMilliseconds(25);

    private CancellationTokenSource _stop = new(TimeSpan.FromMinutes(3));
    private Task _run = Task.CompletedTask;
    private int _resets;

    /// <summary>The events since the last reset.</summary>
    protected ConcurrentQueue<(string Stream, long Version)> Handled { get; } = [];

    protected ConcurrentQueue<StreamMarker> Markers { get; } = [];

    /// <summary>The amounts whose payments fail, and how often each has failed.</summary>
    protected ConcurrentDictionary<int, int> Failing { get; } = [];

    protected EventSubscription<AccountEvent> Subscription { get; private set; } = null!;

    protected int Resets => Volatile.Read(ref _resets);

    protected CancellationToken Stop => _stop.Token;

    public override async ValueTask DisposeAsync()
    {
        await StopAsync();
        _stop.Dispose();
        await base.DisposeAsync();
        GC.SuppressFinalize(this);
    }

    protected async Task StartAsync(Settings? settings = null)
    {
        settings ??= new();
        Subscription = new EventSubscription<AccountEvent>(Store, "s")
        {
            Interval = Often,
            LeaseDuration = TimeSpan.FromDays(1),
            MaxAttempts = settings.RetryDelay is null ? 3 : 1,
            RetryDelay = settings.RetryDelay ?? TimeSpan.FromMilliseconds(1),
            ResumeInterval = settings.ResumeInterval ?? settings.RetryDelay ?? Often,
            MaxParked = settings.MaxParked,
            BatchSize = settings.BatchSize,
            Streams = settings.Streams,
            Types = settings.Types,
            StartsFromNow = settings.StartsFromNow,
            OnMarker = settings.TakesMarkers ? HandleMarkerAsync : null,
            Reset = stop =>
            {
                Handled.Clear();
                Interlocked.Increment(ref _resets);
                return settings.Reset?.Invoke(stop) ?? Task.CompletedTask;
            },
        };
        await Subscription.CreateTablesAsync();
        _run = Subscription.RunAsync(settings.Handle ?? HandleAsync, Stop);
    }

    protected async Task StopAsync()
    {
        await _stop.CancelAsync();
        await _run;
        _stop.Dispose();
        _stop = new(TimeSpan.FromMinutes(3));
    }

    protected Task HandleAsync(StoredEvent<AccountEvent> stored, CancellationToken stop)
    {
        if (stored.Data is Paid { Amount: var amount } && Failing.TryGetValue(amount, out var failures))
        {
            Failing.TryUpdate(amount, failures + 1, failures);
            throw new FormatException("unlucky");
        }

        Handled.Enqueue((stored.Stream, stored.Version));
        return Task.CompletedTask;
    }

    protected IEnumerable<long> VersionsOf(string stream) => Handled.Where(one => one.Stream == stream).Select(static one => one.Version);

    protected async Task WaitAsync(string stream, long version) =>
        await await Task.WhenAny(Subscription.WaitAsync(stream, version, Stop), _run);

    protected Task UntilRebuiltAsync() => UntilAsync(async () => !(await Subscription.StatusAsync()).IsRebuilding);

    protected Task UntilAsync(Func<bool> condition) => UntilAsync(() => Task.FromResult(condition()));

    protected async Task UntilAsync(Func<Task<bool>> condition)
    {
        while (!await condition())
        {
            await Task.Delay(Often, Stop);
            await (_run.IsFaulted ? _run : Task.CompletedTask);
        }
    }

    private Task HandleMarkerAsync(StreamMarker marker, CancellationToken stop)
    {
        Markers.Enqueue(marker);
        return Task.CompletedTask;
    }

    /// <param name="RetryDelay">If it is given, an event is tried once, and its stream is then parked for this long.</param>
    protected sealed record Settings(
        int MaxParked = 10,
        int BatchSize = 300,
        TimeSpan? RetryDelay = null,
        TimeSpan? ResumeInterval = null,
        Func<string, bool>? Streams = null,
        IReadOnlyCollection<Type>? Types = null,
        bool StartsFromNow = false,
        bool TakesMarkers = true,
        Func<CancellationToken, Task>? Reset = null,
        Func<StoredEvent<AccountEvent>, CancellationToken, Task>? Handle = null);
}
