namespace Coterie.Server.Tests.Feeds;

/// <summary>A feed that is turned off and on again has a break, which no cursor passes.</summary>
public sealed class FeedBreakTests : FeedNode
{
    [Theory]
    [InlineData("k.t")]
    [InlineData("g.t")]
    public async Task Records_on_both_sides_of_a_break_can_be_read_but_not_across_it(string table)
    {
        await Client.RunAsync(Create(table), Insert(table, 1), Insert(table, 2));
        await AwaitRecordsAsync(table, 2);
        await Client.RunAsync(Off(table), Insert(table, 3), On(table), On(table), Insert(table, 4));
        await AwaitRecordsAsync(table, 4);

        Assert.Equal([1, 2], await Client.IntsAsync(After(table, 0)));
        Assert.Equal([1, 2], await Client.IntsAsync($"SELECT p FROM {table}_feed"));
        Assert.StartsWith(
            $"Feed cursor 2 of {table}, shard 0, is at a break", await RefusalAsync(After(table, 2)), StringComparison.Ordinal);
        Assert.Equal([4], await Client.IntsAsync(After(table, 3)));
        Assert.Equal([1, 4], await BoundsAsync(table));
    }

    [Theory]
    [InlineData("k.t")]
    [InlineData("g.t")]
    public async Task A_shard_without_later_writes_has_each_break_too(string table)
    {
        await Client.RunAsync(Create(table));
        for (var cursor = 0; cursor < 3; cursor++)
        {
            await Client.RunAsync(Off(table), $"TRUNCATE {table}", On(table));

            Assert.Contains("is at a break", await RefusalAsync(After(table, cursor)), StringComparison.Ordinal);
            Assert.Equal([cursor + 2, cursor + 1], await BoundsAsync(table));
            Assert.Empty(await Client.IntsAsync(After(table, cursor + 1)));
            Assert.Empty(await Client.IntsAsync($"SELECT p FROM {table}_feed"));
        }
    }

    [Fact]
    public async Task The_newest_number_is_beyond_the_break_and_an_expired_break_is_not_passed()
    {
        await Client.RunAsync(Create("k.t"), Off("k.t"), On("k.t"));
        Assert.Equal([2, 1], await BoundsAsync("k.t"));
        Expiry.Advance(TimeSpan.FromDays(2));
        await Client.RunAsync(Insert("k.t", 7));
        await AwaitRecordsAsync("k.t", 2);

        Assert.Equal([7], await Client.IntsAsync(After("k.t", 1)));
        Assert.StartsWith("Feed cursor 0", await RefusalAsync(After("k.t", 0)), StringComparison.Ordinal);
    }

    private static string Create(string table) => $"CREATE TABLE {table} (p int PRIMARY KEY) WITH {OneShard}";

    private static string Off(string table) => $"ALTER TABLE {table} WITH feed = {{}}";

    private static string On(string table) => $"ALTER TABLE {table} WITH {OneShard}";

    private static string Insert(string table, int key) => $"INSERT INTO {table} (p) VALUES ({key})";

    private static string After(string table, int cursor) => $"SELECT p FROM {table}_feed WHERE feed_shard = 0 AND feed_seq > {cursor}";

    private Task<List<long>> BoundsAsync(string table) => LongsAsync($"SELECT oldest, newest FROM {table}_feed_shards");
}
