using Coterie.Clients.Connections;
using Coterie.Clients.Feeds;
using Coterie.Model.Time;

namespace Coterie.Clients.Events;

internal delegate Task EventCallback<T>(StoredEvent<T> stored, CancellationToken stop);

/// <summary>
/// Hands the events of all streams to a handler: those of each stream in order and without gaps, and each at least once. Instances with
/// the same name share the work. A stream whose next event fails is parked and tried again later, while the others continue.
/// </summary>
/// <typeparam name="T">The base type of the events.</typeparam>
/// <param name="store">The events.</param>
/// <param name="name">Identifies the subscription among those of the store.</param>
public sealed class EventSubscription<T>(EventStore<T> store, string name)
{
    private const int RowsOfBatch = 300;

    private static readonly Backoff Polls = new(TimeSpan.FromMilliseconds(5), TimeSpan.FromMilliseconds(200));

    /// <summary>The subscription's name.</summary>
    public string Name => name;

    /// <summary>
    /// Empties the projection. It is called on one instance, before all events are handled: at first, and in each rebuild.
    /// </summary>
    public Func<CancellationToken, Task>? Reset { get; init; }

    /// <summary>How often an event is tried before its stream is parked. The default is 3.</summary>
    public int MaxAttempts { get; init; } = 3;

    /// <summary>The pause between those attempts. The default is 200 ms.</summary>
    public TimeSpan RetryDelay { get; init; } = TimeSpan.FromMilliseconds(200);

    /// <summary>How often parked streams are tried again. The default is 30 seconds.</summary>
    public TimeSpan ResumeInterval { get; init; } = TimeSpan.FromSeconds(30);

    /// <summary>
    /// The largest number of parked streams in one shard. At that limit, another failed event is not parked, and holds up its whole shard.
    /// The default is 1,000.
    /// </summary>
    public int MaxParked { get; init; } = 1_000;

    /// <inheritdoc cref="FeedProcessor{T}.Interval"/>
    public TimeSpan Interval { get; init; } = TimeSpan.FromSeconds(2);

    /// <inheritdoc cref="FeedProcessor{T}.LeaseDuration"/>
    public TimeSpan LeaseDuration { get; init; } = TimeSpan.FromSeconds(20);

    internal EventStore<T> Store => store;

    internal EventTable Events => store.Table;

    internal CoterieClient Db => Processor.Feed.Db;

    internal SubscriptionTables Tables => field ??= new SubscriptionTables(Db, Processor.Feed.Table, name);

    private FeedProcessor<EventRow> Processor =>
        field ??= new(store.Feed, name) { Interval = Interval, LeaseDuration = LeaseDuration, RetryDelay = RetryDelay };

    private TimeProvider Time => Db.Runner.Topology.Environment.Time;

    /// <summary>Creates the tables for leases, positions and parked streams, unless they exist. Subscriptions share them.</summary>
    public async Task CreateTablesAsync(CancellationToken cancellationToken = default)
    {
        await Scheduling.LeaveContext();
        await Processor.CreateTableAsync(cancellationToken);
        foreach (var definition in Tables.Definitions)
        {
            await Db.ExecuteAsync(definition, cancellationToken);
        }
    }

    /// <summary>Runs one instance until it is cancelled. The first run begins with the events that are stored already.</summary>
    /// <param name="handle">Called for one event of a stream at a time, and for several streams at once. It must be safe to repeat.</param>
    /// <param name="cancellationToken">Stops the instance. The task then completes without an error.</param>
    public Task RunAsync(Func<StoredEvent<T>, CancellationToken, Task> handle, CancellationToken cancellationToken) =>
        RunWithAsync(handle.Invoke, Reset, cancellationToken);

    /// <summary>Waits until a stream's events up to a version have been handled, by any instance.</summary>
    /// <param name="stream">The stream's name.</param>
    /// <param name="version">The version, such as the result of an append.</param>
    /// <param name="cancellationToken">Ends the wait, which otherwise lasts while the stream is parked or no instance runs.</param>
    public async Task WaitAsync(string stream, long version, CancellationToken cancellationToken)
    {
        await Scheduling.LeaveContext();
        for (var pauses = 0; !await Db.RetryAsync(IsHandledAsync, cancellationToken); pauses++)
        {
            await Task.Delay(Polls.After(pauses), Time, cancellationToken);
        }

        async Task<bool> IsHandledAsync() => await Tables.PositionAsync(stream, cancellationToken) is var position
            && (position.Version ?? 0) >= version && position.VersionIn(await Tables.GenerationAsync(cancellationToken)) >= version;
    }

    /// <summary>Lists the parked streams, by name.</summary>
    public IAsyncEnumerable<ParkedStream> ParkedAsync(CancellationToken cancellationToken = default) =>
        Tables.ParkedAsync(cancellationToken);

    /// <summary>
    /// Asks the running instances, or the next that starts, to call <see cref="Reset"/> and handle all events again. That also clears the
    /// parked streams. It returns at once, and does nothing while a rebuild is running.
    /// </summary>
    public Task RequestRebuildAsync(CancellationToken cancellationToken = default) => Processor.RequestRebuildAsync(cancellationToken);

    internal Task RunWithAsync(EventCallback<T> handle, Func<CancellationToken, Task>? reset, CancellationToken cancellationToken)
    {
        ArgumentOutOfRangeException.ThrowIfGreaterThan(name.Length, EventStore<T>.NameLengthMax);
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(MaxAttempts);
        ArgumentOutOfRangeException.ThrowIfNegative(MaxParked);
        ArgumentOutOfRangeException.ThrowIfLessThan(ResumeInterval, TimeSpan.FromMilliseconds(1));
        ArgumentOutOfRangeException.ThrowIfGreaterThan(ResumeInterval, TimeSpan.FromDays(1));
        var handling = new FeedHandling<EventRow>(
            (shard, follow, stop) => HoldShardAsync(shard, follow, handle, stop),
            RowsOfBatch,
            (rows, stop) => RebuildAsync(rows, handle, reset, stop),
            FeedFailurePolicy.Retry);
        return Processor.RunWithAsync(handling, cancellationToken);
    }

    private async Task RebuildAsync(
        IAsyncEnumerable<EventRow> rows, EventCallback<T> handle, Func<CancellationToken, Task>? reset, CancellationToken stop)
    {
        var delivery = await OpenAsync(handle, await Tables.RestartAsync(stop), stop);
        await (reset?.Invoke(stop) ?? Task.CompletedTask);
        await foreach (var batch in rows.Chunk(RowsOfBatch).WithCancellation(stop))
        {
            await Db.RetryAsync(() => delivery.DeliverAsync(batch, stop), stop);
        }
    }

    /// <summary>Follows a shard, and resumes its parked streams between batches.</summary>
    private async Task HoldShardAsync(int shard, ShardFollower<EventRow> follow, EventCallback<T> handle, CancellationToken stop)
    {
        var delivery = await OpenAsync(handle, await Db.RetryAsync(() => Tables.GenerationAsync(stop), stop), stop);
        var parked = await Db.RetryAsync(() => delivery.LoadParkedAsync(shard, stop), stop);
        using var turn = new SemaphoreSlim(1);
        using var ended = CancellationTokenSource.CreateLinkedTokenSource(stop);
        Task[] both =
        [
            follow(
                (records, _) => InTurnAsync(() => delivery.DeliverAsync(records.Select(static one => one.Row), ended.Token)), ended.Token),
            ResumeAsync(ended.Token),
        ];
        var first = await Task.WhenAny(both);
        ended.Cancel();
        await Scheduling.IgnoreErrors(Task.WhenAll(both));
        await first;

        async Task ResumeAsync(CancellationToken end)
        {
            while (true)
            {
                foreach (var stream in parked)
                {
                    await Db.RetryAsync(() => InTurnAsync(() => delivery.ResumeAsync(stream, end)), end);
                }

                await Task.Delay(ResumeInterval, Time, end);
                parked = await Db.RetryAsync(() => delivery.LoadParkedAsync(shard, end), end);
            }
        }

        async Task InTurnAsync(Func<Task> work)
        {
            await turn.WaitAsync(CancellationToken.None);
            try
            {
                await work();
            }
            finally
            {
                turn.Release();
            }
        }
    }

    private async Task<StreamDelivery<T>> OpenAsync(EventCallback<T> handle, long generation, CancellationToken stop) =>
        new(this, handle, generation, (await Db.RetryAsync(() => Processor.Feed.ShardsAsync(stop), stop)).Count);
}
