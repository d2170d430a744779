using Coterie.Clients.Connections;
using Coterie.Clients.Feeds;
using Coterie.Model.Time;

namespace Coterie.Clients.Events;

/// <summary>
/// Hands the events of all streams to a handler: those of each stream in order and without gaps, and each at least once. Instances with
/// the same name share the work. A stream whose next event fails is parked and tried again later, while the others continue.
/// </summary>
/// <typeparam name="T">The base type of the events.</typeparam>
/// <param name="store">The events.</param>
/// <param name="name">Identifies the subscription among those of the table. All its instances must choose the same events.</param>
public sealed class EventSubscription<T>(EventStore<T> store, string name)
{
    private static readonly TimeSpan RetryPollMax = TimeSpan.FromMilliseconds(500);
    private static readonly Backoff Polls = new(TimeSpan.FromMilliseconds(5), TimeSpan.FromMilliseconds(200));

    /// <summary>The subscription's name.</summary>
    public string Name => name;

    /// <summary>
    /// Empties the projection. It is called on one instance, before all events are handled: at first, and in each rebuild.
    /// </summary>
    public Func<CancellationToken, Task>? Reset { get; init; }

    /// <summary>
    /// Called in a stream's order when it was erased or masked, or an event was skipped. It must be safe to repeat. Without it, an erasure
    /// or a masking parks its stream.
    /// </summary>
    public Func<StreamMarker, CancellationToken, Task>? OnMarker { get; init; }

    /// <summary>Chooses streams by their names. The default is all. After choosing more than before, request a rebuild.</summary>
    public Func<string, bool>? Streams { get; init; }

    /// <summary>
    /// Chooses events by their types. All others are passed over, unknown ones too, so the handler sees gaps. The default is all.
    /// </summary>
    public IReadOnlyCollection<Type>? Types { get; init; }

    /// <summary>
    /// Whether a new subscription passes over the events from before its first run, also in later rebuilds. It has no effect on one that
    /// has run without it.
    /// </summary>
    public bool StartsFromNow { get; init; }

    /// <summary>The greatest <see cref="SubscriptionStatus.Lag"/> that its health check accepts. The default is a minute.</summary>
    public TimeSpan MaxLag { get; init; } = TimeSpan.FromMinutes(1);

    /// <summary>How often an event is tried before its stream is parked. The default is 3.</summary>
    public int MaxAttempts { get; init; } = 3;

    /// <summary>The pause between those attempts. The default is 200 ms.</summary>
    public TimeSpan RetryDelay { get; init; } = TimeSpan.FromMilliseconds(200);

    /// <summary>
    /// The longest pause before a parked stream is tried again. The pauses double from <see cref="RetryDelay"/>. The default is 30 seconds.
    /// </summary>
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

    internal SkipTable Skips => field ??= new SkipTable(Db, Processor.Feed.Table, name);

    internal TimeProvider Time => Db.Runner.Topology.Environment.Time;

    /// <summary>The most records of the feed, or streams of the table, that are handled at once.</summary>
    internal int BatchSize { get; init; } = 300;

    internal Backoff ResumePauses => new(RetryDelay, ResumeInterval);

    /// <summary>How often an instance looks for parked streams that are due.</summary>
    internal TimeSpan RetryPoll => ResumeInterval < RetryPollMax ? ResumeInterval : RetryPollMax;

    private FeedProcessor<EventRow> Processor =>
        field ??= new(store.Feed, name) { Interval = Interval, LeaseDuration = LeaseDuration, RetryDelay = RetryDelay };

    /// <summary>Creates the tables for leases, positions, parked streams and skips, unless they exist. Subscriptions share them.</summary>
    public async Task CreateTablesAsync(CancellationToken cancellationToken = default)
    {
        await Scheduling.LeaveContext();
        await Processor.CreateTableAsync(cancellationToken);
        foreach (var definition in Tables.Definitions.Append(Skips.Definition))
        {
            await Db.ExecuteAsync(definition, cancellationToken);
        }
    }

    /// <summary>Runs one instance until it is cancelled. The first run begins with the events that are stored already.</summary>
    /// <param name="handle">Called for one event of a stream at a time, and for several streams at once. It must be safe to repeat.</param>
    /// <param name="cancellationToken">Stops the instance. The task then completes without an error.</param>
    public Task RunAsync(Func<StoredEvent<T>, CancellationToken, Task> handle, CancellationToken cancellationToken) =>
        RunWithAsync(new EventHandlers<T>(this, handle, OnMarker, Reset), EventTable.Now(Time), cancellationToken);

    /// <summary>Waits until a stream's events up to a version have been handled, by any instance.</summary>
    /// <param name="stream">The stream's name.</param>
    /// <param name="version">The version, such as the result of an append.</param>
    /// <param name="cancellationToken">Ends the wait, which otherwise lasts while the stream is parked or no instance runs.</param>
    public Task WaitAsync(string stream, long version, CancellationToken cancellationToken) =>
        WaitAsync(stream, version, throwIfParked: false, cancellationToken);

    /// <summary>Waits until a stream's events up to a version have been handled, and can give up if the stream is parked.</summary>
    /// <exception cref="StreamParkedException">The stream is parked before that version.</exception>
    /// <exception cref="ArgumentException"><see cref="Streams"/> excludes the stream.</exception>
    public async Task WaitAsync(string stream, long version, bool throwIfParked, CancellationToken cancellationToken)
    {
        if (!Includes(stream))
        {
            throw new ArgumentException($"The subscription {name} does not follow the stream {stream}", nameof(stream));
        }

        await Scheduling.LeaveContext();
        for (var pauses = 0; !await Db.RetryAsync(IsHandledAsync, cancellationToken); pauses++)
        {
            await Task.Delay(Polls.After(pauses), Time, cancellationToken);
        }

        async Task<bool> IsHandledAsync()
        {
            var parked = throwIfParked ? await Tables.FindParkedAsync(stream, cancellationToken) : null;
            var position = await Tables.PositionAsync(stream, cancellationToken);

            // A stream that has resumed stays listed until it has caught up.
            return parked?.Version < version && parked.Version >= position.Version
                ? throw new StreamParkedException(parked)
                : (position.Version ?? 0) >= version && position.VersionIn(await Tables.GenerationAsync(cancellationToken)) >= version;
        }
    }

    /// <summary>Returns the lag, the progress of a rebuild and the number of parked streams. No instance needs to run.</summary>
    public async Task<SubscriptionStatus> StatusAsync(CancellationToken cancellationToken = default)
    {
        await Scheduling.LeaveContext();
        var (needsRebuild, lag) = await Processor.LagAsync(cancellationToken);
        var state = await Tables.RebuildStateAsync(cancellationToken);
        var isRebuilding = needsRebuild || state.IsDue;
        return new SubscriptionStatus
        {
            IsRebuilding = isRebuilding,
            RebuildProgress = isRebuilding ? state.Unfinished?.Progress() ?? 0 : 1,
            Lag = lag,
            ParkedStreams = await ParkedAsync(cancellationToken).CountAsync(cancellationToken),
        };
    }

    /// <summary>Lists the parked streams, by name.</summary>
    public IAsyncEnumerable<ParkedStream> ParkedAsync(CancellationToken cancellationToken = default) =>
        Tables.ParkedAsync(cancellationToken);

    /// <summary>Asks the running instances to try all parked streams now. They look for that every half second.</summary>
    public Task RetryParkedAsync(CancellationToken cancellationToken = default) => Skips.RequestRetryAsync(cancellationToken);

    /// <summary>
    /// Lets this subscription skip an event whenever it fails, also in later rebuilds, and retries the parked streams.
    /// <see cref="OnMarker"/> is called in its place.
    /// </summary>
    /// <param name="stream">The stream's name.</param>
    /// <param name="version">The event's version, which is one above that of its <see cref="ParkedStream"/>.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <exception cref="ArgumentException">The stream has no event with this version, or is parked after it.</exception>
    public async Task SkipAsync(string stream, long version, CancellationToken cancellationToken = default)
    {
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(version);
        await Scheduling.LeaveContext();
        var rows = Events.ReadAsync(new StreamSlice(stream, version, 1), Events.Serial, cancellationToken);
        if (await rows.FirstOrDefaultAsync(cancellationToken) is not { } row || !row.IsEvent())
        {
            throw new ArgumentException(
                $"The stream {stream} has no event with the version {version}. A marker cannot be skipped, and needs a handler",
                nameof(version));
        }

        if (await Tables.FindParkedAsync(stream, cancellationToken) is { } parked && parked.Version >= version)
        {
            throw new ArgumentException(
                $"Version {version} of the stream {stream} was handled. The event that fails is {parked.Version + 1}", nameof(version));
        }

        await Skips.AddAsync(row, cancellationToken);
        await RetryParkedAsync(cancellationToken);
    }

    /// <summary>
    /// Asks the running instances, or the next that starts, to call <see cref="Reset"/> and handle all events again. That also clears the
    /// parked streams. It returns at once. An unfinished rebuild starts over.
    /// </summary>
    public async Task RequestRebuildAsync(CancellationToken cancellationToken = default)
    {
        await Scheduling.LeaveContext();
        await Tables.RequestRebuildAsync(cancellationToken);
        await Processor.RequestRebuildAsync(cancellationToken);
    }

    internal bool Includes(string stream) => Streams?.Invoke(stream) != false;

    internal Task RunWithAsync(EventHandlers<T> handlers, DateTimeOffset began, CancellationToken cancellationToken)
    {
        ArgumentOutOfRangeException.ThrowIfGreaterThan(name.Length, EventStore<T>.NameLengthMax);
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(MaxAttempts);
        ArgumentOutOfRangeException.ThrowIfNegative(MaxParked);
        ArgumentOutOfRangeException.ThrowIfLessThan(ResumeInterval, TimeSpan.FromMilliseconds(1));
        ArgumentOutOfRangeException.ThrowIfGreaterThan(ResumeInterval, TimeSpan.FromDays(1));
        var run = new SubscriptionRun<T>(this, handlers, began);
        var handling = new FeedHandling<EventRow>(run.HoldShardAsync, BatchSize, run.RebuildAsync, FeedFailurePolicy.Retry);
        return Processor.RunWithAsync(handling, cancellationToken);
    }
}
