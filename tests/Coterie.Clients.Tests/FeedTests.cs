using Coterie.Clients.Feeds;
using Coterie.Testing;
using static Coterie.Clients.Tests.Database;

namespace Coterie.Clients.Tests;

public sealed class FeedTests(Database database) : IAsyncLifetime
{
    private const string Columns = "(p int, c int, v text, PRIMARY KEY (p, c))";

    private readonly CancellationTokenSource _limit = new(TimeSpan.FromMinutes(3));

    private CoterieClient Db => database.Client;

    public ValueTask InitializeAsync()
    {
        Assert.SkipUnless(database.IsCoterie, "Only Coterie has feeds");
        return ValueTask.CompletedTask;
    }

    public async ValueTask DisposeAsync()
    {
        await _limit.CancelAsync();
        _limit.Dispose();
    }

    [Fact]
    public async Task Each_kind_of_write_comes_as_a_record_with_its_row()
    {
        var (table, feed) = await CreateAsync(shards: 1);
        await using var records = feed.FollowAsync(0, after: null, _limit.Token).GetAsyncEnumerator();
        (string Write, FeedOperation Operation, string Row)[] writes =
        [
            ($"INSERT INTO {table} (p, c, v) VALUES (1, 2, 'tea')", FeedOperation.Insert, "1 2 tea "),
            ($"UPDATE {table} SET v = null WHERE p = 1 AND c = 2", FeedOperation.Update, "1 2  v"),
            ($"DELETE FROM {table} WHERE p = 1 AND c = 2", FeedOperation.Delete, "1 2  "),
            ($"DELETE FROM {table} WHERE p = 1 AND c > 2", FeedOperation.DeleteRange, "1   "),
            ($"DELETE FROM {table} WHERE p = 1", FeedOperation.DeletePartition, "1   "),
        ];
        foreach (var (index, (write, operation, expected)) in writes.Index())
        {
            var next = records.MoveNextAsync();
            await Db.ExecuteAsync(CqlStatement.FromText(write), new RequestOptions { Timestamp = 100 + index }, Cancel);
            Assert.True(await next);
            var row = records.Current.Row;
            Assert.Equal(new FeedRecord<Row>(0, index + 1, row.FeedId, operation, 100 + index, row), records.Current);
            Assert.Equal(expected, $"{row.P} {row.C} {row.V} {string.Concat(row.FeedDeleted)}");
        }

        Assert.Equal([new FeedShard(0, 1, 5)], await feed.ShardsAsync(Cancel));
    }

    [Fact]
    public async Task All_shards_are_followed_across_pages_from_their_cursors()
    {
        var (table, feed) = await CreateAsync(shards: 4);
        await InsertAsync(Db, table, 0, 40);
        var old = await feed.FollowAsync(static _ => null, _limit.Token).Take(40).ToListAsync();
        var shards = await feed.ShardsAsync(Cancel);
        await InsertAsync(Db, table, 40, 10);
        var later = await feed.FollowAsync(shard => shards[shard.Shard].Newest, _limit.Token).Take(10).ToListAsync();

        Assert.Equal(Enumerable.Range(0, 40), old.Select(static record => record.Row.P).Order());
        Assert.Equal(Enumerable.Range(40, 10), later.Select(static record => record.Row.P).Order());
        Assert.All(old.Concat(later).GroupBy(static record => record.Shard), static shard =>
            Assert.Equal(Enumerable.Range(1, shard.Count()), shard.Select(static record => (int)record.Number)));
    }

    [Fact]
    public async Task Columns_named_like_those_of_the_feed_do_not_replace_them()
    {
        var table = await database.TableAsync("""("feedId" text, "FeedSeq" bigint, "FeedShard" int, PRIMARY KEY ("feedId", "FeedSeq")) WITH feed = {'shards': 1}""");
        await Db.ExecuteAsync($"""INSERT INTO {table} ("feedId", "FeedSeq", "FeedShard") VALUES ('a', 1500, 9)""", Cancel);

        var record = await new FeedReader<object>(Db, Unquoted(table)).FollowAsync(0, 0, _limit.Token).FirstAsync();

        Assert.Equal((0, 1), (record.Shard, record.Number));
    }

    /// <summary>The reader holds two pages, so it is not reading while the table is replaced.</summary>
    [Fact]
    public async Task A_reader_does_not_continue_in_a_new_table_of_the_same_name()
    {
        var (table, feed) = await CreateAsync(shards: 1);
        await InsertAsync(Db, table, 0, 9);
        await feed.FollowAsync(0, 0, _limit.Token).Take(9).CountAsync();
        await using var records = feed.FollowAsync(0, 0, _limit.Token).GetAsyncEnumerator();
        await records.MoveNextAsync();
        await Db.ExecuteAsync($"DROP TABLE {table}", Cancel);
        await Db.ExecuteAsync($"CREATE TABLE {table} {CqlStatement.FromText(Columns)} WITH feed = {{'shards': 1}}", Cancel);
        await InsertAsync(Db, table, 100, 9);
        await feed.FollowAsync(0, 0, _limit.Token).Take(9).CountAsync();

        await Assert.ThrowsAnyAsync<CoterieException>(async () =>
        {
            while (await records.MoveNextAsync())
            {
                Assert.InRange(records.Current.Row.P, 0, 8);
            }
        });
    }

    [Fact]
    public async Task A_reader_continues_after_a_failed_request()
    {
        var (table, feed) = await CreateAsync(shards: 1);
        await InsertAsync(Db, table, 0, 1);
        await feed.FollowAsync(0, 0, _limit.Token).FirstAsync();
        var (link, options) = (new FaultyLink(), database.Options());
        options.MaxAttempts = 1;
        await using var db = link.Connect(options);
        link.ReplaceNext(static _ => null);

        var record = await new FeedReader<Row>(db, Unquoted(table)).FollowAsync(0, 0, _limit.Token).FirstAsync();

        Assert.Equal(1, record.Number);
        Assert.InRange(link.Requests, 2, int.MaxValue);
    }

    [Fact]
    public async Task A_wrong_cursor_shard_or_table_is_an_error_and_cancellation_ends_the_wait()
    {
        var (_, feed) = await CreateAsync(shards: 2);
        await Assert.ThrowsAsync<FeedCursorException>(async () => await feed.FollowAsync(static shard => shard.Shard, _limit.Token).FirstAsync());
        await Assert.ThrowsAsync<InvalidRequestException>(async () => await feed.FollowAsync(2, null, _limit.Token).FirstAsync());
        var plain = new FeedReader<Row>(Db, Unquoted(await database.TableAsync(Columns)));
        await Assert.ThrowsAsync<InvalidRequestException>(async () => await plain.FollowAsync(static _ => 0, _limit.Token).FirstAsync());

        var waiting = feed.FollowAsync(1, 0, _limit.Token).FirstAsync().AsTask();
        await _limit.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => waiting);
    }

    [Fact]
    public async Task An_expired_cursor_is_an_error_and_the_oldest_record_can_still_be_found()
    {
        await using var cluster = await PatientCluster.StartAsync(new CoterieClusterOptions { Nodes = 1, InMemory = true });
        await cluster.ExecuteAsync("CREATE KEYSPACE k WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 1}", Cancel);
        await using var db = new CoterieClient(Patient($"{cluster.ConnectionString};Default Keyspace=k"));
        await db.ExecuteAsync($"CREATE TABLE t {CqlStatement.FromText(Columns)} WITH feed = {{'shards': 1, 'keep_seconds': 3600}}", Cancel);
        var feed = new FeedReader<Row>(db, "t");
        await InsertAsync(db, new CqlName("t"), 0, 1);
        await feed.FollowAsync(0, 0, _limit.Token).FirstAsync();
        cluster.Clock.Advance(TimeSpan.FromHours(2));
        await InsertAsync(db, new CqlName("t"), 1, 1);

        Assert.Equal(2, (await feed.FollowAsync(0, null, _limit.Token).FirstAsync()).Number);
        var error = await Assert.ThrowsAsync<FeedCursorException>(async () => await feed.FollowAsync(0, 0, _limit.Token).FirstAsync());
        Assert.Contains("before the oldest record", error.Message, StringComparison.Ordinal);
    }

    private static string Unquoted(CqlName table) => $"{table}".Trim('"');

    private static Task InsertAsync(CoterieClient db, CqlName table, int first, int count) =>
        Task.WhenAll(Enumerable.Range(first, count).Select(p => db.ExecuteAsync($"INSERT INTO {table} (p, c) VALUES ({p}, 0)", Cancel)));

    private async Task<(CqlName Table, FeedReader<Row> Feed)> CreateAsync(int shards)
    {
        var table = await database.TableAsync($"{Columns} WITH feed = {{'shards': {shards}}}");
        return (table, new FeedReader<Row>(Db, Unquoted(table), options: new RequestOptions { PageSize = 3 }));
    }

    private sealed record Row(int P, int? C, string? V, Guid FeedId, string[] FeedDeleted);
}
