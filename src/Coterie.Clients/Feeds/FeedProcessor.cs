using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;
using Coterie.Clients.Connections;
using Coterie.Clients.Mapping;
using Coterie.Clients.Nodes;
using Coterie.Clients.Requests;
using Coterie.Model.Schema;
using Coterie.Model.Time;

namespace Coterie.Clients.Feeds;

/// <summary>
/// Shares a feed's shards among the instances of a service, and hands each record to one of them at least once. Leases and checkpoints are
/// stored in a table, in either kind of keyspace.
/// </summary>
/// <typeparam name="T">The type of the rows.</typeparam>
/// <param name="feed">The feed.</param>
/// <param name="name">Instances with the same name share the shards and the checkpoints.</param>
/// <param name="table">The name of the table for leases and checkpoints. Processors can share it.</param>
/// <param name="keyspace">That table's keyspace; null for the feed's.</param>
public sealed class FeedProcessor<[DynamicallyAccessedMembers(TypeShape.Members)] T>(
    FeedReader<T> feed, string name, string table = "feed_leases", string? keyspace = null)
{
    private readonly string _keyspace = keyspace ?? feed.Keyspace;

    /// <summary>Gives the first checkpoint of a shard that has none. The default is 0, which is valid only while no record has expired.</summary>
    public Func<FeedShard, long> Start { get; init; } = static _ => 0;

    /// <summary>How often an instance renews its leases, stores its checkpoints, and takes or releases shards. The default is 2 seconds.</summary>
    public TimeSpan Interval { get; init; } = TimeSpan.FromSeconds(2);

    /// <summary>
    /// How long leases last without a renewal: from two intervals to one day, and the same in all instances. The default is 20 seconds.
    /// </summary>
    public TimeSpan LeaseDuration { get; init; } = TimeSpan.FromSeconds(20);

    /// <summary>What happens when the handler throws. The default is to stop, and in a hosted service to retry.</summary>
    public FeedFailurePolicy? OnFailure { get; init; }

    /// <summary>The pause before a record is repeated. It doubles with each failure, up to 30 seconds. The default is 200 ms.</summary>
    public TimeSpan RetryDelay { get; init; } = TimeSpan.FromMilliseconds(200);

    /// <summary>How often a record is tried before it becomes a dead letter. The default is 5.</summary>
    public int MaxAttempts { get; init; } = 5;

    /// <summary>The name of the table for dead letters, which is beside the leases. Processors can share it.</summary>
    public string DeadLetterTable { get; init; } = "feed_dead_letters";

    /// <summary>The most records for one call of a batch handler. The default is 100. The processor never waits to fill a batch.</summary>
    public int BatchSize { get; init; } = 100;

    /// <summary>
    /// Replaces everything that the processor derives, by using these rows of the table. It is called at the first start, in place of
    /// <see cref="Start"/>, and whenever the feed cannot be followed. It runs on one instance, while no records are handled.
    /// </summary>
    public Func<IAsyncEnumerable<T>, CancellationToken, Task>? Rebuild { get; init; }

    internal string Name => name;

    internal FeedReader<T> Feed => feed;

    internal DeadLetterTable DeadLetters => new(feed.Db, new CqlName(_keyspace, DeadLetterTable), name, Followed);

    private Topology Topology => feed.Db.Runner.Topology;

    private CqlName Leases => new(_keyspace, table);

    private string Followed => CqlText.Name(feed.Keyspace, feed.Table);

    /// <summary>Creates the table for leases and checkpoints, and that for dead letters if the policy needs it, unless they exist.</summary>
    public async Task CreateTableAsync(CancellationToken cancellationToken = default)
    {
        await Scheduling.LeaveContext();
        await feed.Db.ExecuteAsync(LeaseTable.Definition(Leases), cancellationToken);
        if (OnFailure == FeedFailurePolicy.DeadLetter)
        {
            await feed.Db.ExecuteAsync(DeadLetters.Definition, cancellationToken);
        }
    }

    /// <summary>Lists the records that processors with this name have set aside, by shard and number.</summary>
    public async IAsyncEnumerable<DeadLetter<T>> DeadLettersAsync([EnumeratorCancellation] CancellationToken cancellationToken = default)
    {
        var letters = DeadLetters;
        await foreach (var row in letters.ReadAsync(cancellationToken).ConfigureAwait(Scheduling.IsOwn))
        {
            yield return new DeadLetter<T>(letters, row);
        }
    }

    /// <summary>Runs one instance until it is cancelled or fails. In both cases, it then stores its checkpoints and releases its shards.</summary>
    /// <param name="handle">
    /// Called for one record of a shard at a time, and for several shards at once. Its token is cancelled when the instance gives up the shard.
    /// After a <see cref="NotAppliedException"/> or an <see cref="UnknownOutcomeException"/>, the record comes again.
    /// Any other exception ends the run, unless <see cref="OnFailure"/> says otherwise.
    /// </param>
    /// <param name="cancellationToken">Stops the instance. The task then completes without an error.</param>
    /// <exception cref="FeedCursorException">
    /// A start is not valid; or the checkpoints were deleted, have expired, are at a break, or belong to an earlier table with this name.
    /// </exception>
    public Task RunAsync(Func<FeedRecord<T>, CancellationToken, Task> handle, CancellationToken cancellationToken) =>
        RunWithAsync(Handling((records, stop) => handle(records[0], stop), batchSize: 1), cancellationToken);

    /// <summary>Like <see cref="RunAsync"/>, with up to <see cref="BatchSize"/> consecutive records of a shard in each call.</summary>
    /// <param name="handle">If it throws and the policy is not to stop, it gets smaller batches until the failing record is alone.</param>
    /// <param name="cancellationToken">Stops the instance. The task then completes without an error.</param>
    public Task RunBatchesAsync(Func<IReadOnlyList<FeedRecord<T>>, CancellationToken, Task> handle, CancellationToken cancellationToken) =>
        RunWithAsync(Handling((records, stop) => handle(records, stop), BatchSize), cancellationToken);

    /// <summary>Makes the instances that can rebuild do so, as after a break. A processor without checkpoints rebuilds anyway.</summary>
    internal async Task RequestRebuildAsync(CancellationToken cancellationToken)
    {
        await Scheduling.LeaveContext();
        var tableId = await feed.KnownTableIdAsync(cancellationToken);
        await new LeaseTable(feed.Db, Leases, name, tableId, Guid.Empty).RequestRebuildAsync(cancellationToken);
    }

    /// <summary>
    /// Returns the age of the oldest record after the stored checkpoints, or for how long a rebuild has been due. It is null if there are
    /// no checkpoints, or the feed refuses one or is off.
    /// </summary>
    internal async Task<(bool NeedsRebuild, TimeSpan? Lag)> LagAsync(CancellationToken cancellationToken)
    {
        var tableId = await feed.KnownTableIdAsync(cancellationToken);
        var stored = await new LeaseTable(feed.Db, Leases, name, tableId, Guid.Empty).CheckpointsAsync(cancellationToken);
        var due = stored.FindAll(static shard => shard.Checkpoint == Lease.NeedsRebuild);
        if (stored.Count == 0 || due.Count > 0)
        {
            return (true, due.Max(shard => (TimeSpan?)AgeOf(shard.Written)));
        }

        if (await feed.StateAsync(tableId, cancellationToken) is { IsOn: false })
        {
            return (false, null);
        }

        try
        {
            var singly = new FeedReader<T>(feed.Db, feed.Table, feed.Keyspace, new() { PageSize = 1 }).Unmapped();
            var pages = await Task.WhenAll(stored.ConvertAll(shard => singly.ReadAsync(shard.Shard, shard.Checkpoint, cancellationToken)));
            return (false, pages.Max(page => page.Records is [var next, ..] ? AgeOf(next.Timestamp) : TimeSpan.Zero));
        }
        catch (FeedCursorException)
        {
            return (false, null);
        }

        TimeSpan AgeOf(long timestamp) => TimeSpan.FromMicroseconds(Math.Max(0, Topology.Environment.Time.Microseconds() - timestamp));
    }

    /// <summary>Returns a rebuild that hands all rows of the table to the application; null if that has no code for them.</summary>
    internal Rebuilder? RebuilderOf(Func<IAsyncEnumerable<T>, CancellationToken, Task>? load) => load is null ? null : async (_, stop) =>
    {
        var shards = await feed.LoadAsync(load, stop);

        // The application may have returned early.
        stop.ThrowIfCancellationRequested();
        return [.. shards.Select(static shard => shard.Newest)];
    };

    internal async Task RunWithAsync(FeedHandling<T> handling, CancellationToken cancellationToken)
    {
        Validate();
        await Scheduling.LeaveContext();
        using var metrics = new ProcessorMetrics(name, feed.Keyspace, feed.Table, Topology.Environment.Time);
        using var ended = new CancellationTokenSource();
        var watching = metrics.WatchAsync(feed.ShardsAsync, Interval, ended.Token);
        try
        {
            await RunInstancesAsync(handling, metrics, cancellationToken);
        }
        catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
        {
            // This is the orderly stop.
        }
        finally
        {
            ended.Cancel();
            await Scheduling.IgnoreErrors(watching);
        }
    }

    private FeedHandling<T> Handling(BatchHandler<T> handle, int batchSize) =>
        new(handle, batchSize, RebuilderOf(Rebuild), OnFailure ?? FeedFailurePolicy.Stop);

    private void Validate()
    {
        ArgumentException.ThrowIfNullOrEmpty(name);
        ArgumentOutOfRangeException.ThrowIfLessThan(Interval, TimeSpan.FromMilliseconds(1));
        ArgumentOutOfRangeException.ThrowIfGreaterThan(LeaseDuration, TimeSpan.FromDays(1));
        ArgumentOutOfRangeException.ThrowIfLessThan(LeaseDuration, 2 * Interval);
        ArgumentOutOfRangeException.ThrowIfLessThan(RetryDelay, TimeSpan.FromMilliseconds(1));
        ArgumentOutOfRangeException.ThrowIfGreaterThan(RetryDelay, TimeSpan.FromDays(1));
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(MaxAttempts);
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(BatchSize);
    }

    /// <summary>A processor that can rebuild starts again as a new instance if its checkpoints or its table are gone.</summary>
    private async Task RunInstancesAsync(FeedHandling<T> handling, ProcessorMetrics metrics, CancellationToken stop)
    {
        var (rebuilds, followed) = (handling.Rebuild is not null, default(Guid?));
        while (true)
        {
            metrics.NoteStalled(true);
            try
            {
                var leases = await feed.Db.RetryAsync(() => OpenAsync(rebuilds, hasRun: followed is not null, stop), stop);
                followed = leases.TableId;
                var delivery = new RecordDelivery<T>(this, handling, leases.TableId, metrics);
                await new ProcessorInstance<T>(Topology, leases, LeaseDuration, delivery, metrics).RunAsync(Interval, stop);
            }
            catch (CoterieException e) when (rebuilds && followed is not null && e is FeedCursorException or InvalidRequestException)
            {
                if (e is not FeedCursorException && await feed.Db.RetryAsync(() => feed.TableIdAsync(stop), stop) == followed)
                {
                    throw;
                }

                Topology.Log.Rebuilding(e.Message);
                await Task.Delay(Interval, Topology.Environment.Time, stop);
            }
        }
    }

    /// <summary>Gives each shard a checkpoint, unless it has one. None is stored unless all are valid, since a stored one overrides the start.</summary>
    private async Task<LeaseTable> OpenAsync(bool rebuilds, bool hasRun, CancellationToken cancellationToken)
    {
        var shards = await feed.ShardsAsync(cancellationToken);
        var id = Topology.Environment.NewId();
        var leases = new LeaseTable(feed.Db, Leases, name, await feed.KnownTableIdAsync(cancellationToken), id);
        var stored = await leases.ReadAsync(cancellationToken);
        var hasNames = await HasNamesAsync(cancellationToken);
        var earlier = stored.Count == 0 ? await leases.FindEarlierAsync(Followed, hasNames, cancellationToken) : null;
        if (rebuilds && stored.Count == 0 && (hasRun || earlier is not null))
        {
            // Other instances may still handle records under the former leases, which the new ones do not exclude.
            await Task.Delay(LeaseDuration, Topology.Environment.Time, cancellationToken);
        }
        else if (earlier is not null)
        {
            throw new FeedCursorException(
                $"The processor {name} has checkpoints for an earlier table, so {Followed} was restored or created again. "
                + "Rebuild what it derives. Then give it another name, or remove them: "
                + $"DELETE FROM {CqlText.Name(_keyspace, table)} WHERE processor = {CqlText.Text(name)} AND table_id = {earlier}");
        }

        var missing = shards.ExceptBy(stored.Select(static lease => lease.Shard), static shard => shard.Shard);
        foreach (var (shard, start) in missing.Select(shard => rebuilds ? (shard.Shard, Lease.NeedsRebuild) : StartOf(shard)).ToList())
        {
            await leases.AddAsync(shard, start);
        }

        if (hasNames)
        {
            await leases.NameAsync(Followed);
        }

        return leases;
    }

    /// <summary>Whether the lease table has the column for the names of tables. One that version 0.10.0 has created does not.</summary>
    private async Task<bool> HasNamesAsync(CancellationToken cancellationToken) => await feed.Db.QueryFirstOrDefaultAsync<string>(
        $"""
        SELECT kind FROM system_schema.columns
        WHERE keyspace_name = {_keyspace} AND table_name = {table} AND column_name = 'table_name'
        """,
        cancellationToken) is not null;

    private (int Shard, long Start) StartOf(FeedShard shard) => Start(shard) is var start && start >= shard.Oldest - 1 && start <= shard.Newest
        ? (shard.Shard, start)
        : throw new FeedCursorException(
            $"The processor {name} cannot start at {start} in shard {shard.Shard} of {feed.Keyspace}.{feed.Table}: {nameof(Start)} must return {shard.Oldest - 1} to {shard.Newest}");
}
