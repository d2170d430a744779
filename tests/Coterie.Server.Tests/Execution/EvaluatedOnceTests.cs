using Coterie.Server.Tests.Fixtures;

namespace Coterie.Server.Tests.Execution;

/// <summary><c>uuid()</c> and <c>now()</c> keep their values within one execution, however often it evaluates the statement.</summary>
public sealed class EvaluatedOnceTests
{
    [Theory]
    [InlineData("eventual")]
    [InlineData("global")]
    public async Task A_conditional_insert_with_a_generated_key_writes_one_row(string consistency)
    {
        await using var cluster = await TestCluster.StartAsync(nodes: 3);
        await using var client = await cluster.ConnectAsync();
        await client.RunAsync(Schema.KeyspaceOf(2, consistency), "CREATE TABLE k.t (p uuid, c timeuuid, v int, PRIMARY KEY (p, c))");
        var prepared = await client.PrepareAsync("INSERT INTO k.t (p, c, v) VALUES (uuid(), now(), ?) IF NOT EXISTS");
        for (var i = 0; i < 30; i += 3)
        {
            await client.RunAsync(
                $"INSERT INTO k.t (p, c, v) VALUES (uuid(), now(), {i}) IF NOT EXISTS",
                $"BEGIN BATCH INSERT INTO k.t (p, c, v) VALUES (now(), now(), {i + 1}) IF NOT EXISTS; APPLY BATCH");
            Assert.False((await client.ExecuteAsync(prepared, TestClient.Int(i + 2))).IsError);
        }

        Assert.Equal(Enumerable.Range(0, 30), (await client.IntsAsync("SELECT v FROM k.t")).Order());
    }

    [Fact]
    public async Task Each_row_and_each_statement_of_a_batch_gets_its_own_value()
    {
        await using var cluster = await TestCluster.StartAsync();
        await using var client = await cluster.ConnectAsync();
        await client.RunAsync(Schema.KeyspaceOf(1), "CREATE TABLE k.t (p int PRIMARY KEY, v uuid)", "CREATE TABLE k.log (p int, at timeuuid, v int, PRIMARY KEY (p, at))");

        var rows = (await client.RunAsync("UPDATE k.t SET v = uuid() WHERE p IN (1, 2, 3)", "SELECT v, uuid() FROM k.t")).Rows().Rows;
        await client.RunAsync($"BEGIN BATCH {string.Concat(Enumerable.Range(0, 20).Select(static i => $"INSERT INTO k.log (p, at, v) VALUES (1, now(), {i});"))} APPLY BATCH");

        Assert.Equal(6, rows.SelectMany(static row => row).Select(static value => Convert.ToHexString(value!)).Distinct().Count());
        Assert.Equal(Enumerable.Range(0, 20), (await client.IntsAsync("SELECT v FROM k.log")).Order());
    }

    [Theory]
    [InlineData("timeuuid", "now()", "now()")]
    [InlineData("timeuuid", "now()", "maxTimeuuid(currentTimestamp())")]
    [InlineData("timestamp", "currentTimestamp()", "toTimestamp(now())")]
    public async Task A_read_up_to_now_finds_the_row_that_was_just_written(string type, string written, string bound)
    {
        await using var cluster = await TestCluster.StartAsync();
        await using var client = await cluster.ConnectAsync();
        await client.RunAsync(Schema.KeyspaceOf(1), $"CREATE TABLE k.t (p int, at {type}, PRIMARY KEY (p, at))");
        for (var i = 0; i < 30; i++)
        {
            await client.RunAsync($"INSERT INTO k.t (p, at) VALUES ({i}, {written})");
            Assert.Equal([i], await client.IntsAsync($"SELECT p FROM k.t WHERE p = {i} AND at <= {bound}"));
        }
    }
}
