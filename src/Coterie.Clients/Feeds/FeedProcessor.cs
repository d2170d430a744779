using System.Diagnostics.CodeAnalysis;
using Coterie.Clients.Connections;
using Coterie.Clients.Mapping;
using Coterie.Model.Schema;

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
    private readonly string _table = CqlText.Name(keyspace ?? feed.Keyspace, table);

    /// <summary>Gives the first checkpoint of a shard that has none. The default is 0, which is valid only while no record has expired.</summary>
    public Func<FeedShard, long> Start { get; init; } = static _ => 0;

    /// <summary>How often an instance renews its leases, stores its checkpoints, and takes or releases shards. The default is 2 seconds.</summary>
    public TimeSpan Interval { get; init; } = TimeSpan.FromSeconds(2);

    /// <summary>
    /// How long leases last without a renewal: from two intervals to one day, and the same in all instances. The default is 20 seconds.
    /// </summary>
    public TimeSpan LeaseDuration { get; init; } = TimeSpan.FromSeconds(20);

    /// <summary>Creates the table for leases and checkpoints if it does not exist.</summary>
    public Task CreateTableAsync(CancellationToken cancellationToken = default) => feed.Db.ExecuteAsync(LeaseTable.Definition(_table), cancellationToken);

    /// <summary>Runs one instance until it is cancelled or fails. In both cases, it then stores its checkpoints and releases its shards.</summary>
    /// <param name="handle">
    /// Called for one record of a shard at a time, and for several shards at once. Its token is cancelled when the instance gives up the shard.
    /// After a <see cref="NotAppliedException"/> or an <see cref="UnknownOutcomeException"/>, the record comes again. Any other exception ends the run.
    /// </param>
    /// <param name="cancellationToken">Stops the instance. The task then completes without an error.</param>
    /// <exception cref="FeedCursorException">A start is not valid, the checkpoints were deleted, the records after one have expired, or the table was replaced.</exception>
    public async Task RunAsync(Func<FeedRecord<T>, CancellationToken, Task> handle, CancellationToken cancellationToken)
    {
        ArgumentException.ThrowIfNullOrEmpty(name);
        ArgumentOutOfRangeException.ThrowIfLessThan(Interval, TimeSpan.FromMilliseconds(1));
        ArgumentOutOfRangeException.ThrowIfGreaterThan(LeaseDuration, TimeSpan.FromDays(1));
        ArgumentOutOfRangeException.ThrowIfLessThan(LeaseDuration, 2 * Interval);
        await Scheduling.LeaveContext();
        try
        {
            var leases = await feed.Db.RetryAsync(() => OpenAsync(cancellationToken), cancellationToken);
            await new ProcessorInstance(feed.Db.Runner.Topology, leases, LeaseDuration, WorkAsync).RunAsync(Interval, cancellationToken);

            async Task WorkAsync(ShardWorker worker, CancellationToken stop)
            {
                await foreach (var record in feed.MergeAsync([(worker.Shard, worker.Handled)], leases.TableId, stop))
                {
                    await handle(record, stop);
                    worker.Handled = record.Number;
                }
            }
        }
        catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
        {
            // This is the orderly stop.
        }
    }

    /// <summary>Gives each shard a checkpoint, unless it has one. None is stored unless all are valid, since a stored one overrides the start.</summary>
    private async Task<LeaseTable> OpenAsync(CancellationToken cancellationToken)
    {
        var shards = await feed.ShardsAsync(cancellationToken);
        var id = new byte[16];
        feed.Db.Runner.Topology.Environment.Random.NextBytes(id);
        var leases = new LeaseTable(feed.Db, _table, name, await TableIdAsync(cancellationToken), new Guid(id));
        var stored = await leases.ReadAsync(cancellationToken);
        foreach (var (shard, start) in shards.ExceptBy(stored.Select(static lease => lease.Shard), static shard => shard.Shard).Select(StartOf).ToList())
        {
            await leases.AddAsync(shard, start);
        }

        return leases;
    }

    private (int Shard, long Start) StartOf(FeedShard shard) => Start(shard) is var start && start >= shard.Oldest - 1 && start <= shard.Newest
        ? (shard.Shard, start)
        : throw new FeedCursorException(
            $"The processor {name} cannot start at {start} in shard {shard.Shard} of {feed.Keyspace}.{feed.Table}: {nameof(Start)} must return {shard.Oldest - 1} to {shard.Newest}");

    /// <exception cref="NotAppliedException">The table is dropped, or the node does not have its schema yet.</exception>
    private async Task<Guid> TableIdAsync(CancellationToken cancellationToken) => await feed.Db.QueryFirstOrDefaultAsync<Guid?>(
        $"SELECT id FROM system_schema.tables WHERE keyspace_name = {feed.Keyspace} AND table_name = {feed.Table}", cancellationToken)
        ?? throw new NotAppliedException($"The node does not know the table {feed.Keyspace}.{feed.Table}");
}
