using System.Buffers.Binary;
using Coterie.Model;
using Coterie.Model.Consistency;
using Coterie.Model.Feeds;
using Coterie.Protocol;
using static Coterie.Server.Tests.Fixtures.TestClient;

namespace Coterie.Server.Tests.Feeds;

/// <summary>Reading a feed: cursors, pages, segments and expiry.</summary>
public sealed class FeedCursorTests : FeedNode
{
    private const string Numbers = "SELECT feed_seq FROM k.t_feed WHERE feed_shard = 0";
    private const string Bounds = "SELECT oldest, newest FROM k.t_feed_shards";

    [Theory]
    [InlineData("", 1, 2, 3, 4, 5)]
    [InlineData("AND feed_seq > 2 LIMIT 2", 3, 4)]
    [InlineData("AND feed_seq >= -9 AND feed_seq < 3", 1, 2)]
    [InlineData("AND feed_seq IN (4, 2)", 2, 4)]
    [InlineData("AND feed_seq <= 9223372036854775807 PER PARTITION LIMIT 1", 1)]
    [InlineData("AND c = 3 ALLOW FILTERING", 4)]
    [InlineData("AND feed_seq < 0")]
    [InlineData("AND feed_seq > 5")]
    public async Task A_read_returns_the_numbers_that_it_names(string restriction, params int[] numbers)
    {
        await CreateAsync(rows: 5);
        Assert.Equal(numbers.Select(static number => (long)number), await LongsAsync($"{Numbers} {restriction}"));
    }

    [Theory]
    [InlineData($"{Numbers} AND feed_seq > 6", "Feed cursor 6 of k.t, shard 0, is beyond the shard's newest record, 5")]
    [InlineData($"{Numbers} AND feed_seq > 9223372036854775807", "is beyond the shard's newest record")]
    [InlineData($"{Numbers} ORDER BY feed_seq DESC", "t_feed_shards has the newest number")]
    [InlineData("SELECT * FROM k.t_feed WHERE feed_shard = 1", "has the shards 0 to 0")]
    [InlineData("SELECT * FROM k.t_feed_shards WHERE feed_shard = -1", "has the shards 0 to 0")]
    public async Task A_read_that_could_skip_records_or_wait_for_ever_is_refused(string select, string reason)
    {
        await CreateAsync(rows: 5);
        Assert.Contains(reason, await RefusalAsync(select), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Records_expire_in_order_across_segments_and_an_old_cursor_is_refused()
    {
        const int Rows = FeedLogKeys.SegmentLength + 100;
        await CreateAsync(Rows);
        Expiry.Advance(TimeSpan.FromSeconds(60));
        await WriteAsync(Rows);
        await AwaitRecordsAsync("k.t", 2 * Rows);
        await Client.RunAsync("DELETE FROM k.t WHERE p = 1");
        await AwaitRecordsAsync("k.t", (2 * Rows) + 1);
        Assert.Equal(Enumerable.Range(1, (2 * Rows) + 1).Select(static number => (long)number), await LongsAsync(Numbers));
        Assert.Equal([1, (2 * Rows) + 1], await LongsAsync(Bounds));

        Expiry.Advance(TimeSpan.FromSeconds(60));
        Assert.Equal([Rows + 1, (2 * Rows) + 1], await LongsAsync(Bounds));
        Assert.Equal([Rows + 1], await LongsAsync($"{Numbers} LIMIT 1"));
        Assert.Equal([Rows + 1], await LongsAsync($"{Numbers} AND feed_seq > {Rows} LIMIT 1"));
        Assert.Contains("is before the oldest record that is kept", await RefusalAsync($"{Numbers} AND feed_seq > {Rows - 1}"), StringComparison.Ordinal);

        await Client.RunAsync("ALTER TABLE k.t WITH feed = {'keep_seconds': 30}");
        Assert.Equal([(2 * Rows) + 2, (2 * Rows) + 1], await LongsAsync(Bounds));
        Assert.Empty(await LongsAsync(Numbers));
        Assert.Empty(await LongsAsync($"{Numbers} AND feed_seq > {(2 * Rows) + 1}"));
        Assert.Contains("expire after 30 seconds", await RefusalAsync($"{Numbers} AND feed_seq > {2 * Rows}"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Records_expire_in_order_whatever_happens_to_keep_seconds()
    {
        await CreateAsync(rows: 2);
        await Client.RunAsync("ALTER TABLE k.t WITH feed = {'keep_seconds': 10}");
        await WriteAsync(2);
        await AwaitRecordsAsync("k.t", 4);
        await Client.RunAsync("ALTER TABLE k.t WITH feed = {'keep_seconds': 1000}");
        Expiry.Advance(TimeSpan.FromSeconds(50));
        Assert.Equal([1, 2, 3, 4], await LongsAsync(Numbers));

        Expiry.Advance(TimeSpan.FromSeconds(50));
        Assert.Equal([5, 4], await LongsAsync(Bounds));
        Assert.Contains("is before the oldest", await RefusalAsync($"{Numbers} AND feed_seq > 2"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_small_write_whose_records_repeat_a_long_key_is_read_in_pages_of_bounded_size()
    {
        const int Rows = 400;
        await Client.RunAsync($"CREATE TABLE k.t (p blob, c int, PRIMARY KEY (p, c)) WITH {OneShard}");
        (await Client.QueryAsync($"DELETE FROM k.t WHERE p = ? AND c IN ({string.Join(", ", Enumerable.Range(0, Rows))})", new byte[60_000])).ExpectVoid();
        await AwaitRecordsAsync("k.t", Rows);
        Assert.Equal([288, Rows - 288], (await PagesAsync(Numbers, pageSize: 1000)).Select(static page => page.Count));
    }

    [Fact]
    public async Task Pages_cover_all_shards_and_a_partition_stays_in_one()
    {
        await Client.RunAsync("CREATE TABLE k.t (p int, c int, PRIMARY KEY (p, c)) WITH feed = {'shards': 7}");
        await Client.RunAsync([.. Enumerable.Range(0, 100).Select(static i => $"INSERT INTO k.t (p, c) VALUES ({i % 50}, {i})")]);
        await AwaitRecordsAsync("k.t", 100);
        var rows = (await PagesAsync("SELECT feed_shard, p, c FROM k.t_feed", pageSize: 3)).SelectMany(static page => page)
            .Select(static row => Array.ConvertAll(row, static value => BinaryPrimitives.ReadInt32BigEndian(value))).ToList();
        Assert.Equal(Enumerable.Range(0, 100), rows.Select(static row => row[2]).Order());
        Assert.Equal(7, rows.DistinctBy(static row => row[0]).Count());
        Assert.Equal(50, rows.DistinctBy(static row => (row[0], row[1])).Count());
    }

    [Fact]
    public async Task The_largest_writes_pass_in_pages_of_bounded_size_and_a_larger_one_is_refused()
    {
        const int Writes = 18;
        await Client.RunAsync($"CREATE TABLE k.t (p int PRIMARY KEY, v blob) WITH {OneShard}");
        const string Insert = "INSERT INTO k.t (p, v) VALUES (?, ?)";
        Assert.Contains("of a table with a feed", (await Client.QueryAsync(Insert, Int(0), new byte[Limits.FeedWriteBytesMax])).Error().Message, StringComparison.Ordinal);
        for (var i = 0; i < Writes; i++)
        {
            (await Client.QueryAsync(Insert, Int(i), new byte[i < 2 ? Limits.FeedWriteBytesMax - 200 : 1024 * 1024])).ExpectVoid();
        }

        await AwaitRecordsAsync("k.t", Writes);
        Assert.Equal([16, 2], (await PagesAsync(Numbers, pageSize: 1000)).Select(static page => page.Count));
    }

    private async Task<List<IReadOnlyList<byte[]?[]>>> PagesAsync(string select, int pageSize)
    {
        var (pages, state) = (new List<IReadOnlyList<byte[]?[]>>(), (byte[]?)null);
        do
        {
            var page = (await Client.AskAsync(Opcode.Query, Body(writer =>
            {
                writer.WriteBytes(Text(select));
                WriteParameters(writer, ConsistencyLevel.One, [], pageSize: pageSize, state: state);
            }))).Rows();
            pages.Add(page.Rows);
            state = page.PagingState;
        }
        while (state is not null);
        return pages;
    }

    private async Task CreateAsync(int rows)
    {
        await Client.RunAsync("CREATE TABLE k.t (p int, c int, PRIMARY KEY (p, c)) WITH feed = {'shards': 1, 'keep_seconds': 100}");
        await WriteAsync(rows);
        await AwaitRecordsAsync("k.t", rows);
    }

    private async Task WriteAsync(int rows) => await Client.RunAsync(
        [.. Enumerable.Range(0, rows).Chunk(3_000).Select(static keys => $"DELETE FROM k.t WHERE p = 1 AND c IN ({string.Join(", ", keys)})")]);
}
