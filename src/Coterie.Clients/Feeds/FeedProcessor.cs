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
    private readonly string _keyspace = keyspace ?? feed.Keyspace;

    /// <summary>Gives the first checkpoint of a shard that has none. The default is 0, which is valid only while no record has expired.</summary>
    public Func<FeedShard, long> Start { get; init; } = static _ => 0;

    /// <summary>How often an instance renews its leases, stores its checkpoints, and takes or releases shards. The default is 2 seconds.</summary>
    public TimeSpan Interval { get; init; } = TimeSpan.FromSeconds(2);

    /// <summary>
    /// How long leases last without a renewal: from two intervals to one day, and the same in all instances. The default is 20 seconds.
    /// </summary>
    public TimeSpan LeaseDuration { get; init; } = TimeSpan.FromSeconds(20);

    private string Leases => CqlText.Name(_keyspace, table);

    /// <summary>Creates the table for leases and checkpoints if it does not exist.</summary>
    public Task CreateTableAsync(CancellationToken cancellationToken = default) => feed.Db.ExecuteAsync(LeaseTable.Definition(Leases), cancellationToken);

    /// <summary>Runs one instance until it is cancelled or fails. In both cases, it then stores its checkpoints and releases its shards.</summary>
    /// <param name="handle">
    /// Called for one record of a shard at a time, and for several shards at once. Its token is cancelled when the instance gives up the shard.
    /// After a <see cref="NotAppliedException"/> or an <see cref="UnknownOutcomeException"/>, the record comes again. Any other exception ends the run.
    /// </param>
    /// <param name="cancellationToken">Stops the instance. The task then completes without an error.</param>
    /// <exception cref="FeedCursorException">
    /// A start is not valid; or the checkpoints were deleted, have expired, are at a break, or belong to an earlier table with this name.
    /// </exception>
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
        var leases = new LeaseTable(feed.Db, Leases, name, await TableIdAsync(cancellationToken), new Guid(id));
        var stored = await leases.ReadAsync(cancellationToken);
        var (followed, hasNames) = (CqlText.Name(feed.Keyspace, feed.Table), await HasNamesAsync(cancellationToken));
        if (stored.Count == 0 && await leases.FindEarlierAsync(followed, hasNames, cancellationToken) is { } earlier)
        {
            throw new FeedCursorException(
                $"The processor {name} has checkpoints for an earlier table, so {followed} was restored or created again. "
                + "Rebuild what it derives. Then give it another name, or remove them: "
                + $"DELETE FROM {Leases} WHERE processor = {CqlText.Text(name)} AND table_id = {earlier}");
        }

        foreach (var (shard, start) in shards.ExceptBy(stored.Select(static lease => lease.Shard), static shard => shard.Shard).Select(StartOf).ToList())
        {
            await leases.AddAsync(shard, start);
        }

        if (hasNames)
        {
            await leases.NameAsync(followed);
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

    /// <exception cref="NotAppliedException">The table is dropped, or the node does not have its schema yet.</exception>
    private async Task<Guid> TableIdAsync(CancellationToken cancellationToken) => await feed.TableIdAsync(cancellationToken)
        ?? throw new NotAppliedException($"The node does not know the table {feed.Keyspace}.{feed.Table}");
}
