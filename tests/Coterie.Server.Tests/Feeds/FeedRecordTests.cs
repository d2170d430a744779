namespace Coterie.Server.Tests.Feeds;

/// <summary>A record says all that is needed to replay its write.</summary>
public sealed class FeedRecordTests : FeedNode
{
    private const string Row = "p = 1 AND q = 'a' AND c = 2 AND d = 3";

    [Theory]
    [InlineData("INSERT INTO k.t (p, q, c, d, v) VALUES (1, 'a', 2, 3, 'x') USING TIMESTAMP 7 AND TTL 60", "c=2 d=3 op=insert timestamp=7 ttl=60 p=1 q=a v=x")]
    [InlineData("INSERT INTO k.t (p, q, c, d, s) VALUES (1, 'a', 2, 3, 4) USING TIMESTAMP 7", "op=update timestamp=7 p=1 q=a s=4", "c=2 d=3 op=insert timestamp=7 p=1 q=a")]
    [InlineData($"UPDATE k.t USING TIMESTAMP 7 AND TTL 9 SET v = null, m[5] = 'x' WHERE {Row}", "c=2 d=3 deleted=[v] op=update timestamp=7 ttl=9 m={5:x} p=1 q=a")]
    [InlineData($"UPDATE k.t USING TIMESTAMP 7 SET m = m - {{1, -1}}, e = {{'y', 'x'}} WHERE {Row}", "c=2 d=3 e=[x,y] op=update removed_m=[-1,1] replaced=[e] timestamp=7 p=1 q=a")]
    [InlineData($"UPDATE k.t USING TIMESTAMP 7 SET u.b = 1, u.a = null WHERE {Row}", "c=2 d=3 op=update removed_u=[a] timestamp=7 p=1 q=a u={a:null,b:1}")]
    [InlineData($"DELETE e FROM k.t USING TIMESTAMP 7 WHERE {Row}", "c=2 d=3 deleted=[e] op=update timestamp=7 p=1 q=a")]
    [InlineData($"DELETE FROM k.t USING TIMESTAMP 7 WHERE {Row}", "c=2 d=3 op=delete timestamp=7 p=1 q=a")]
    [InlineData("DELETE FROM k.t USING TIMESTAMP 7 WHERE p = 1 AND q = 'a'", "op=delete_partition timestamp=7 p=1 q=a")]
    [InlineData("DELETE FROM k.t USING TIMESTAMP 7 WHERE p = 1 AND q = 'a' AND c > 2", "from=[2,null] from_inclusive=false op=delete_range timestamp=7 p=1 q=a")]
    [InlineData(
        "DELETE FROM k.t USING TIMESTAMP 7 WHERE p = 1 AND q = 'a' AND c = 2 AND d > 3",
        "from=[2,null] from_inclusive=true op=delete_range timestamp=7 to=[2,3] to_inclusive=false p=1 q=a")]
    public async Task Each_kind_of_change_has_its_record(string statement, params string[] records)
    {
        await Client.RunAsync(
            "CREATE TYPE k.pair (a int, b int)",
            "CREATE TABLE k.t (p int, q text, c int, d int, s int static, v text, e set<text>, m map<int, text>, u pair, PRIMARY KEY ((p, q), c, d)) "
            + $"WITH CLUSTERING ORDER BY (c ASC, d DESC) AND {OneShard}",
            statement);
        await AwaitRecordsAsync("k.t", records.Length);
        Assert.Equal(records, await RecordsAsync("k.t"));
    }

    [Theory]
    [InlineData("ASC", "c >= 1.50 AND c < 120", "from=[1.5] from_inclusive=true op=delete_range to=[1.2E+2] to_inclusive=false p=1")]
    [InlineData("ASC", "c > -0.25 AND c <= 0.0", "from=[-0.25] from_inclusive=false op=delete_range to=[0] to_inclusive=true p=1")]
    [InlineData("DESC", "c = 7.0", "from=[7] from_inclusive=true op=delete_range to=[7] to_inclusive=true p=1")]
    public async Task A_range_of_decimals_has_their_values_whatever_their_scale(string order, string range, string record)
    {
        await Client.RunAsync(
            $"CREATE TABLE k.t (p int, c decimal, PRIMARY KEY (p, c)) WITH CLUSTERING ORDER BY (c {order}) AND {OneShard}", $"DELETE FROM k.t WHERE p = 1 AND {range}");
        await AwaitRecordsAsync("k.t", 1);
        Assert.Equal([record], await RecordsAsync("k.t", "feed_timestamp"));
    }

    [Theory]
    [InlineData("k")]
    [InlineData("g")]
    public async Task A_removed_list_element_is_named_by_the_key_that_it_was_written_with(string keyspace)
    {
        await Client.RunAsync(
            $"CREATE TABLE {keyspace}.t (p int PRIMARY KEY, l list<int>) WITH {OneShard}",
            $"UPDATE {keyspace}.t SET l = l + [5, 6] WHERE p = 1",
            $"DELETE l[1] FROM {keyspace}.t WHERE p = 1");
        await AwaitRecordsAsync($"{keyspace}.t", 2);
        var records = await RecordsAsync($"{keyspace}.t", "feed_timestamp", "feed_op", "p");
        var keys = records[0].Split('[', ']')[1].Split(',');
        Assert.Equal([$"keys_l=[{keys[0]},{keys[1]}] l=[5,6]", $"removed_l=[{keys[1]}]"], records);
    }

    [Theory]
    [InlineData("k")]
    [InlineData("g")]
    public async Task Conditions_and_batches_leave_a_record_for_each_row_that_they_write(string keyspace)
    {
        var insert = $"INSERT INTO {keyspace}.t (p, c) VALUES";
        await Client.RunAsync(
            $"CREATE TABLE {keyspace}.t (p int, c int, PRIMARY KEY (p, c)) WITH {OneShard}",
            $"{insert} (1, 1) IF NOT EXISTS",
            $"{insert} (1, 1) IF NOT EXISTS",
            $"BEGIN BATCH {insert} (2, 1); {insert} (2, 2); {insert} (3, 1) APPLY BATCH");
        await AwaitRecordsAsync($"{keyspace}.t", 4);
        Assert.Equal(
            ["c=1 op=insert p=1", "c=1 op=insert p=2", "c=1 op=insert p=3", "c=2 op=insert p=2"], (await RecordsAsync($"{keyspace}.t", "feed_timestamp")).Order());
        Assert.Equal(3, (await Client.RunAsync($"SELECT feed_id FROM {keyspace}.t_feed")).Rows().Rows.Select(static row => new Guid(row[0]!)).Distinct().Count());
    }

    [Theory]
    [InlineData("k")]
    [InlineData("g")]
    public async Task A_batch_that_replaces_a_row_leaves_its_statements_in_order(string keyspace)
    {
        var table = $"{keyspace}.t";
        await Client.RunAsync(
            $"CREATE TABLE {table} (p int, c int, v int, w int, PRIMARY KEY (p, c)) WITH {OneShard}",
            $"BEGIN BATCH UPDATE {table} SET v = 0 WHERE p = 1 AND c = 1; DELETE FROM {table} WHERE p = 1 AND c = 1; "
            + $"INSERT INTO {table} (p, c, v) VALUES (1, 1, 1); UPDATE {table} USING TTL 60 SET w = 2 WHERE p = 1 AND c = 1; APPLY BATCH");
        await AwaitRecordsAsync(table, 3);
        Assert.Equal(
            ["c=1 op=delete p=1", "c=1 op=insert p=1 v=1", "c=1 op=update ttl=60 p=1 w=2"], await RecordsAsync(table, "feed_timestamp"));
    }

    [Fact]
    public async Task An_add_wins_table_has_its_constant_timestamps_in_the_feed()
    {
        const string Tag = "00000000-0000-4000-8000-000000000001";
        await Client.RunAsync($"CREATE TABLE k.t (p uuid PRIMARY KEY) WITH conflicts = 'add_wins' AND {OneShard}", $"DELETE FROM k.t WHERE p = {Tag}");
        await AwaitRecordsAsync("k.t", 1);
        await Client.RunAsync($"INSERT INTO k.t (p) VALUES ({Tag})");
        await AwaitRecordsAsync("k.t", 2);
        Assert.Equal(["op=delete_partition timestamp=2", "op=insert timestamp=1"], await RecordsAsync("k.t", "p"));
    }

    [Fact]
    public async Task Old_records_are_shown_with_the_current_columns()
    {
        await Client.RunAsync($"CREATE TABLE k.t (p int PRIMARY KEY, a int, b int) WITH {OneShard}", "INSERT INTO k.t (p, a, b) VALUES (1, 2, 3)");
        await AwaitRecordsAsync("k.t", 1);
        await Client.RunAsync("ALTER TABLE k.t DROP a", "ALTER TABLE k.t ADD a int", "ALTER TABLE k.t RENAME p TO id", "UPDATE k.t SET a = 4 WHERE id = 1");
        await AwaitRecordsAsync("k.t", 2);
        Assert.Equal(["b=3 op=insert id=1", "a=4 op=update id=1"], await RecordsAsync("k.t", "feed_timestamp"));
    }
}
