using System.ComponentModel.DataAnnotations.Schema;
using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;
using Coterie.Clients.Connections;
using Coterie.Clients.Mapping;
using Coterie.Clients.Nodes;
using Coterie.Clients.Requests;
using Coterie.Model.Feeds;

namespace Coterie.Clients.Feeds;

/// <summary>Follows the changes of a table that has a feed. It is thread-safe, and needs Coterie.</summary>
/// <remarks>
/// An enumeration has no end. While the cluster is unavailable or overloaded, it logs a warning and keeps trying. It holds at most two pages
/// of each shard.
/// </remarks>
/// <typeparam name="T">
/// A row type with members for the wanted columns of the table, and for any <c>feed_</c> columns. A record has only the values that were
/// written, so all members outside the partition key should accept null.
/// </typeparam>
/// <param name="db">The client.</param>
/// <param name="table">The table's name, without quotes.</param>
/// <param name="keyspace">The table's keyspace, without quotes; null for the client's default keyspace.</param>
/// <param name="options">The options of all reads, such as a consistency level or a page size.</param>
public sealed class FeedReader<[DynamicallyAccessedMembers(TypeShape.Members)] T>(
    CoterieClient db, string table, string? keyspace = null, RequestOptions? options = null)
{
    private readonly RequestOptions _options = options ?? RequestOptions.Default;
    private readonly ResultLayouts _heads = new();

    /// <summary>
    /// The level at which the table is read before its feed is followed. The default is <see cref="Consistency.Quorum"/>, and a lower
    /// level can miss writes. In a leaderless keyspace below format level 11 it is <see cref="Consistency.All"/>, because a write can have
    /// its record there while only one replica has its row.
    /// </summary>
    public Consistency? TableConsistency { get; init; }

    internal CoterieClient Db => db;

    internal string Table => table;

    internal string Keyspace { get; } = keyspace ?? db.Runner.Topology.Keyspace
        ?? throw new ArgumentException("The client has no default keyspace, so the table's must be given", nameof(keyspace));

    internal ResponseParser<(T[] Rows, byte[]? PagingState)> RowsParser { get; init; } = ResultReader<T>.Rows;

    /// <summary>Returns the oldest and the newest number of each shard, in the order of the shards.</summary>
    /// <exception cref="InvalidRequestException">The table does not exist, or has no feed.</exception>
    public async Task<IReadOnlyList<FeedShard>> ShardsAsync(CancellationToken cancellationToken = default)
    {
        var rows = db.QueryAsync<(int Shard, long Oldest, long Newest)>(
            $"SELECT feed_shard, oldest, newest FROM {new CqlName(Keyspace)}.{new CqlName(table + FeedNames.ShardsSuffix)}", _options, cancellationToken);
        var shards = await rows.ToListAsync(cancellationToken).ConfigureAwait(Scheduling.IsOwn);
        return [.. shards.Order().Select(static row => new FeedShard(row.Shard, row.Oldest, row.Newest))];
    }

    /// <summary>Returns the records of one shard in their order, as they come.</summary>
    /// <param name="shard">The shard, from 0.</param>
    /// <param name="after">The number of the last record that was handled, or 0. Null starts at the oldest record that is kept.</param>
    /// <param name="cancellationToken">Ends the enumeration.</param>
    /// <exception cref="FeedCursorException">The cursor has expired, is at a break or beyond the newest, or of a former table.</exception>
    public IAsyncEnumerable<FeedRecord<T>> FollowAsync(int shard, long? after, CancellationToken cancellationToken = default) =>
        MergeAsync([(shard, after)], tableId: null, cancellationToken);

    /// <summary>Returns the records of all shards as they come. Those of one shard are in their order.</summary>
    /// <param name="after">
    /// Gives each shard's cursor when the enumeration begins: <c>shard => shard.Newest</c> for new changes only, null for all that are kept, or
    /// a number that you have stored.
    /// </param>
    /// <param name="cancellationToken">Ends the enumeration.</param>
    /// <exception cref="FeedCursorException">A cursor has expired, is at a break or beyond the newest, or of a former table.</exception>
    public async IAsyncEnumerable<FeedRecord<T>> FollowAsync(Func<FeedShard, long?> after, [EnumeratorCancellation] CancellationToken cancellationToken = default)
    {
        var shards = await db.RetryAsync(() => ShardsAsync(cancellationToken), cancellationToken).ConfigureAwait(Scheduling.IsOwn);
        var records = MergeAsync([.. shards.Select(shard => (shard.Shard, after(shard)))], tableId: null, cancellationToken);
        await foreach (var record in records.ConfigureAwait(Scheduling.IsOwn))
        {
            yield return record;
        }
    }

    /// <summary>Reads the table, and then returns the records of all later changes. After a break, it reads the table again.</summary>
    /// <param name="load">
    /// Replaces everything that was derived from the table, by using these rows. They may include some of the changes that follow.
    /// </param>
    /// <param name="cancellationToken">Ends the enumeration.</param>
    public async IAsyncEnumerable<FeedRecord<T>> ReadThenFollowAsync(
        Func<IAsyncEnumerable<T>, CancellationToken, Task> load, [EnumeratorCancellation] CancellationToken cancellationToken = default)
    {
        while (true)
        {
            await Scheduling.LeaveContext();
            var tableId = await db.RetryAsync(() => KnownTableIdAsync(cancellationToken), cancellationToken);
            var shards = await db.RetryAsync(() => LoadAsync(load, cancellationToken), cancellationToken);
            var later = MergeAsync([.. shards.Select(static shard => (shard.Shard, (long?)shard.Newest))], tableId, cancellationToken);
            var records = later.GetAsyncEnumerator(cancellationToken);
            try
            {
                while (await ContinuesAsync(records).ConfigureAwait(Scheduling.IsOwn))
                {
                    yield return records.Current;
                }
            }
            finally
            {
                await records.DisposeAsync().ConfigureAwait(Scheduling.IsOwn);
            }
        }
    }

    internal FeedReader<RawRow> Unmapped() => new(db, table, Keyspace, _options) { RowsParser = RawRow.Split };

    /// <summary>Hands the table's rows to the application. Returns the shards as they were before, so that no change is missed.</summary>
    internal async Task<IReadOnlyList<FeedShard>> LoadAsync(Func<IAsyncEnumerable<T>, CancellationToken, Task> load, CancellationToken stop)
    {
        var shards = await ShardsAsync(stop);
        var level = TableConsistency ?? (await AreRowsOnMajorityAsync(stop) ? Consistency.Quorum : Consistency.All);
        await load(ScanAsync(new() { Consistency = level, PageSize = _options.PageSize, Timeout = _options.Timeout }, stop), stop);
        return shards;
    }

    /// <exception cref="InvalidRequestException">The table does not exist.</exception>
    /// <exception cref="NotAppliedException">The node does not have the table's schema yet.</exception>
    internal async Task<Guid> KnownTableIdAsync(CancellationToken cancellationToken)
    {
        if (await TableIdAsync(cancellationToken) is { } id)
        {
            return id;
        }

        await ShardsAsync(cancellationToken);
        throw new NotAppliedException($"The node does not know the table {Keyspace}.{table}");
    }

    /// <summary>Checks that no other table has taken the name. Without records, reading the feed would not show that.</summary>
    /// <exception cref="FeedCursorException">The table was replaced.</exception>
    internal async Task CheckTableAsync(Guid followed, CancellationToken cancellationToken)
    {
        // A node that is cut off may still have an earlier table. At SERIAL it refuses, and another node answers.
        if ((await TableIdAsync(cancellationToken) ?? followed) != followed
            && (await TableIdAsync(cancellationToken, Consistency.Serial) ?? followed) != followed)
        {
            throw Replaced();
        }
    }

    internal FeedCursorException Replaced() =>
        new($"The table {Keyspace}.{table} was dropped and created again, or restored, so its cursors are not valid");

    /// <summary>Returns null if the table is dropped, or the node does not have its schema yet.</summary>
    internal async Task<Guid?> TableIdAsync(CancellationToken cancellationToken, Consistency level = Consistency.LocalOne)
    {
        CqlStatement select = $"SELECT id FROM system_schema.tables WHERE keyspace_name = {Keyspace} AND table_name = {table}";
        var (ids, _) = await db.Runner.PollAsync(select, new() { Consistency = level }, ResultReader<Guid>.Rows, cancellationToken);
        return ids is [var id] ? id : null;
    }

    /// <summary>Returns null if the table is gone, or the node is before 0.13.0.</summary>
    internal async Task<FeedState?> StateAsync(Guid tableId, CancellationToken cancellationToken)
    {
        try
        {
            CqlStatement select = $"SELECT period, is_on FROM system.feed_periods WHERE table_id = {tableId}";
            return await db.QueryFirstOrDefaultAsync<FeedState>(select, new() { Consistency = Consistency.Serial }, cancellationToken);
        }
        catch (InvalidRequestException)
        {
            return null;
        }
    }

    /// <summary>Reads one page of the records after a cursor.</summary>
    internal async Task<Page> ReadAsync(int shard, long? after, CancellationToken cancellationToken)
    {
        var select = $"SELECT * FROM {new CqlName(Keyspace)}.{new CqlName(table + FeedNames.RecordsSuffix)} WHERE feed_shard = ?";
        try
        {
            var statement = after is null ? CqlStatement.FromText(select, shard) : CqlStatement.FromText(select + " AND feed_seq > ?", shard, after);
            return await db.Runner.PollAsync(statement, _options, Parse, cancellationToken);
        }
        catch (InvalidRequestException e) when (e.Message.StartsWith("Feed cursor", StringComparison.Ordinal))
        {
            throw new FeedCursorException(e.Message, e.InnerException);
        }
    }

    /// <param name="tableId">The table that the cursors belong to; null for the one that has the name now.</param>
    internal async IAsyncEnumerable<FeedRecord<T>[]> PagesAsync(
        (int Shard, long? After)[] cursors, Guid? tableId, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        tableId ??= await db.RetryAsync(() => TableIdAsync(cancellationToken), cancellationToken).ConfigureAwait(Scheduling.IsOwn);
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var pollers = cursors.ToDictionary(static cursor => cursor.Shard, cursor => new ShardPoller<T>(this, cursor.Shard, cursor.After, tableId));
        var pages = pollers.Values.Select(poller => poller.NextAsync(stop.Token)).ToList();
        try
        {
            while (true)
            {
                var first = await Task.WhenAny(pages).ConfigureAwait(Scheduling.IsOwn);
                var records = await first;

                // The shard goes to the end of the list, so that its backlog does not hold up the others.
                pages.Remove(first);
                pages.Add(pollers[records[0].Shard].NextAsync(stop.Token));
                yield return records;
            }
        }
        finally
        {
            stop.Cancel();
            await Scheduling.IgnoreErrors(Task.WhenAll(pages));
        }
    }

    private async IAsyncEnumerable<FeedRecord<T>> MergeAsync(
        (int Shard, long? After)[] cursors, Guid? tableId, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        await foreach (var page in PagesAsync(cursors, tableId, cancellationToken).ConfigureAwait(Scheduling.IsOwn))
        {
            foreach (var record in page)
            {
                cancellationToken.ThrowIfCancellationRequested();
                yield return record;
            }
        }
    }

    /// <summary>Whether a write gets its record only once a majority has its row.</summary>
    private async Task<bool> AreRowsOnMajorityAsync(CancellationToken stop) =>
        await db.IsLeaderBasedAsync(Keyspace, stop) || await db.FormatLevelAsync(stop) >= FeedOptions.MajoritySince.Number;

    /// <summary>Moves to the next record. Returns false if the feed cannot be followed any further.</summary>
    private async ValueTask<bool> ContinuesAsync(IAsyncEnumerator<FeedRecord<T>> records)
    {
        try
        {
            return await records.MoveNextAsync().ConfigureAwait(Scheduling.IsOwn);
        }
        catch (FeedCursorException e)
        {
            db.Runner.Topology.Log.Rebuilding(e.Message);
            return false;
        }
    }

    /// <summary>Reads the table, and resumes after outages. Members for <c>feed_</c> columns keep their defaults.</summary>
    private async IAsyncEnumerable<T> ScanAsync(RequestOptions level, [EnumeratorCancellation] CancellationToken stop)
    {
        CqlStatement select = $"SELECT * FROM {new CqlName(Keyspace, table)}";
        var (layouts, state) = (new ResultLayouts(MayBeOfFeed), default(byte[]));
        do
        {
            (var rows, state) = await db.RetryAsync(ReadPageAsync, stop).ConfigureAwait(Scheduling.IsOwn);
            foreach (var row in rows)
            {
                stop.ThrowIfCancellationRequested();
                yield return row;
            }
        }
        while (state is not null);

        Task<(T[], byte[]?)> ReadPageAsync() =>
            db.Runner.QueryAsync(select, level, state, (response, _) => ResultReader<T>.Rows(response, layouts), stop).AsTask();
    }

    /// <summary>Whether a member's name is like <c>feed_seq</c> or <c>FeedSeq</c>, and not like <c>Feedback</c>.</summary>
    private static bool MayBeOfFeed(Member member) =>
        member.Name is ['F' or 'f', 'e', 'e', 'd', var next, ..] && (next == '_' || char.IsUpper(next));

    private Page Parse(Response response, ResultLayouts layouts)
    {
        var (heads, next) = ResultReader<Head>.Rows(response, _heads);
        var records = heads.Zip(RowsParser(response, layouts).Rows, static (head, row) =>
            new FeedRecord<T>(head.Shard, head.Number, head.Id, head.Operation(), head.Timestamp, row));
        return new Page([.. records], heads.FirstOrDefault()?.TableId, HasMore: next is not null);
    }

    internal sealed record Page(FeedRecord<T>[] Records, Guid? TableId, bool HasMore);

    /// <summary>The columns have their exact names, because the table may have similar ones, such as <c>"FeedSeq"</c>.</summary>
    private sealed record Head(
        [property: Column(FeedNames.Shard)] int Shard,
        [property: Column(FeedNames.Sequence)] long Number,
        [property: Column(FeedNames.TableId)] Guid TableId,
        [property: Column(FeedNames.Id)] Guid Id,
        [property: Column(FeedNames.Operation)] string Op,
        [property: Column(FeedNames.Timestamp)] long Timestamp)
    {
        public FeedOperation Operation() => Op switch
        {
            "insert" => FeedOperation.Insert,
            "update" => FeedOperation.Update,
            "delete" => FeedOperation.Delete,
            "delete_range" => FeedOperation.DeleteRange,
            "delete_partition" => FeedOperation.DeletePartition,
            _ => throw new ConversionException(FeedNames.Operation, $"This version of the client does not know the operation '{Op}'"),
        };
    }
}
