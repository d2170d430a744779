using Coterie.Model.Metadata.Drops;
using Coterie.Server.Tests.Fixtures;

namespace Coterie.Server.Tests.Feeds;

/// <summary>What changes of the schema do to a feed.</summary>
public sealed class FeedSchemaTests : FeedNode
{
    private const string Create = $"CREATE TABLE k.t (p int PRIMARY KEY) WITH {OneShard}";

    [Theory]
    [InlineData("CREATE TABLE k.x (p int PRIMARY KEY, n counter) WITH feed = {'shards': 1}", "it has counters")]
    [InlineData("CREATE TABLE k.x (feed_seq int PRIMARY KEY) WITH feed = {'shards': 1}", "names that begin with feed_ are reserved")]
    [InlineData("CREATE TABLE k.x (p int PRIMARY KEY) WITH feed = {'shards': 65}", "'shards' must be from 1 to 64")]
    [InlineData("CREATE TABLE k.x (p int PRIMARY KEY) WITH feed = {'keep_seconds': 0}", "'keep_seconds' must be from 1")]
    [InlineData("CREATE TABLE k.x (p int PRIMARY KEY) WITH feed = {'shard': 1}", "a map of 'shards' and 'keep_seconds'")]
    [InlineData("CREATE TABLE k.x (p int PRIMARY KEY) WITH feed = true", "is not a map")]
    [InlineData("CREATE TABLE k.t_feed (p int PRIMARY KEY)", "the feed needs that name")]
    [InlineData("CREATE TABLE k.t_feed_shards (p int PRIMARY KEY)", "the feed needs that name")]
    [InlineData("ALTER TABLE k.t ADD feed_op text", "are reserved")]
    [InlineData("ALTER TABLE k.t RENAME p TO feed_id", "are reserved")]
    [InlineData("ALTER TABLE k.t WITH feed = {'shards': 2}", "has 1 shards, and that cannot be changed")]
    [InlineData("TRUNCATE k.t", "cannot be truncated while its feed is on")]
    [InlineData("DELETE FROM k.t_feed WHERE feed_shard = 0", "can only be read")]
    [InlineData("CREATE INDEX ON k.t_feed (p)", "can only be read")]
    [InlineData("SELECT * FROM k.\"t:log\"", "does not exist")]
    public async Task What_would_break_a_feed_is_refused_with_the_reason(string statement, string reason)
    {
        await Client.RunAsync(Create);
        Assert.Contains(reason, await RefusalAsync(statement), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("cdc = true")]
    [InlineData("feed = {}")]
    public async Task Other_options_give_no_feed(string option)
    {
        await Client.RunAsync($"CREATE TABLE k.t (p int PRIMARY KEY) WITH {option}", $"ALTER TABLE k.t WITH {option}");
        Assert.Contains("does not exist", await RefusalAsync("SELECT * FROM k.t_feed"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_feed_keeps_its_records_and_shards_while_it_is_off_and_the_table_is_truncated()
    {
        await Client.RunAsync("CREATE TABLE k.t (p int PRIMARY KEY)", Insert(1), $"ALTER TABLE k.t WITH {OneShard}", Insert(2), "ALTER TABLE k.t WITH feed = {}");
        await AwaitRecordsAsync("k.t", 1);
        Assert.DoesNotContain("feed", await DescribeAsync("k.t"), StringComparison.Ordinal);
        await Client.RunAsync(Insert(3), "TRUNCATE k.t", "ALTER TABLE k.t WITH feed = {'keep_seconds': 500}", Insert(4));
        await AwaitRecordsAsync("k.t", 3);
        Assert.Equal([2, 4], await Client.IntsAsync("SELECT p FROM k.t_feed WHERE feed_shard = 0 AND feed_seq IN (1, 3)"));
        Assert.Contains("AND feed = {'keep_seconds': 500, 'shards': 1}", await DescribeAsync("k.t"), StringComparison.Ordinal);
        Assert.Contains("feed_op text", await DescribeAsync("k.t_feed"), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("DROP TABLE k.t", "k.t", "k.u")]
    [InlineData("DROP KEYSPACE k", "k", "n.t")]
    public async Task A_feed_comes_back_with_its_table(string drop, string dropped, string table)
    {
        await Client.RunAsync(Create, Insert(1), drop);
        var name = DroppedThing.Find(Cluster.Nodes[0].Metadata, dropped)!.Name;
        DropChange undrop = name.Table is null ? new UndropKeyspace(name.Keyspace, "n") : new UndropTable(name, "k", "u", Guid.NewGuid());
        Assert.True((await Cluster.Nodes[0].MetadataChanger!.ChangeAsync(undrop, TestContext.Current.CancellationToken)).Outcome.Changed);
        await AwaitRecordsAsync(table, 1);
        await Client.RunAsync($"INSERT INTO {table} (p) VALUES (2)");
        await AwaitRecordsAsync(table, 2);
        Assert.Equal([1, 2], await Client.IntsAsync($"SELECT p FROM {table}_feed"));
    }

    [Fact]
    public async Task Reading_a_feed_needs_SELECT_on_its_table()
    {
        await using var guarded = await GuardedCluster.StartAsync();
        await using var root = await guarded.ConnectAsync();
        await root.RunAsync(Schema.Keyspace, Create, "CREATE ROLE ann WITH PASSWORD = 'ann' AND LOGIN = true");
        await using var ann = await guarded.ConnectAsync("ann");
        Assert.Contains("no SELECT permission on <table k.t>", (await ann.QueryAsync("SELECT * FROM k.t_feed")).Error().Message, StringComparison.Ordinal);
        await root.RunAsync("GRANT SELECT ON k.t TO ann");
        await ann.RunAsync("SELECT * FROM k.t_feed", "SELECT * FROM k.t_feed_shards");
    }

    private static string Insert(int key) => $"INSERT INTO k.t (p) VALUES ({key})";

    private async Task<string?> DescribeAsync(string table) => (await Client.RunAsync($"DESCRIBE TABLE {table}")).Rows().Text(0, "create_statement");
}
