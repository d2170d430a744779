using Coterie.Clients;

namespace Coterie.Cli.Tests.Manual;

/// <summary>Checks <c>docs/consistency/retries.md</c>: each write is sent twice with one timestamp, as by a driver.</summary>
public sealed class RetryAdviceTests
{
    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_retry_changes_nothing_only_where_the_manual_says_so()
    {
        const string Replication = "replication = {'class': 'SimpleStrategy', 'replication_factor': 1}";
        const string Columns = "(id int PRIMARY KEY, v int, l list<int>)";
        await using var cluster = await PatientCluster.StartAsync(1);
        await cluster.ExecuteScriptAsync($"""
            CREATE KEYSPACE k WITH {Replication}; CREATE KEYSPACE led WITH {Replication} AND consistency = 'global';
            CREATE TABLE k.plain {Columns}; CREATE TABLE k.server {Columns} WITH timestamps = 'server'; CREATE TABLE led.t {Columns};
            CREATE TABLE k.counts (id int PRIMARY KEY, n counter);
            CREATE TABLE k.cart (id int, tag uuid, PRIMARY KEY (id, tag)) WITH conflicts = 'add_wins';
            """, Cancel);

        await TwiceAsync("UPDATE k.counts SET n = n + 1 WHERE id = 1");
        Assert.Equal(2, await ReadAsync<long>("SELECT n FROM k.counts WHERE id = 1"));

        foreach (var (table, isSafe) in new[] { ("k.plain", true), ("k.server", false), ("led.t", false) })
        {
            await TwiceAsync($"UPDATE {table} SET v = 1 WHERE id = 1", between: $"UPDATE {table} SET v = 2 WHERE id = 1");
            Assert.Equal(isSafe ? 2 : 1, await ReadAsync<int>($"SELECT v FROM {table} WHERE id = 1"));

            await TwiceAsync($"UPDATE {table} SET l = l + [2] WHERE id = 2");
            await TwiceAsync($"UPDATE {table} SET l = [1] + l WHERE id = 2");
            Assert.Equal(isSafe ? "1 2" : "1 1 2 2", await ListAsync(table, 2));
        }

        await SendAsync("UPDATE k.plain SET l = [1, 2, 3] WHERE id = 3", timestamp: 1);
        await TwiceAsync("DELETE l[0] FROM k.plain WHERE id = 3");
        Assert.Equal("3", await ListAsync("k.plain", 3));

        // A condition protects a retry only if the write makes it false.
        await TwiceAsync("UPDATE k.plain SET v = 1, l = l + [1] WHERE id = 4 IF v = null");
        await TwiceAsync("UPDATE k.plain SET l = l + [2] WHERE id = 4 IF EXISTS");
        Assert.Equal("1 2 2", await ListAsync("k.plain", 4));

        await TwiceAsync($"INSERT INTO k.cart (id, tag) VALUES (1, {Guid.Empty})");
        await TwiceAsync("INSERT INTO k.cart (id, tag) VALUES (2, uuid())");
        Assert.Equal(1, await ReadAsync<long>("SELECT count(*) FROM k.cart WHERE id = 1"));
        Assert.Equal(2, await ReadAsync<long>("SELECT count(*) FROM k.cart WHERE id = 2"));

        async Task TwiceAsync(string write, string? between = null)
        {
            await SendAsync(write, timestamp: 10);
            if (between is not null)
            {
                await SendAsync(between, timestamp: 20);
            }

            await SendAsync(write, timestamp: 10);
        }

        async Task SendAsync(string write, long timestamp) =>
            await cluster.Client.ExecuteAsync(CqlStatement.FromText(write, []), new RequestOptions { Timestamp = timestamp }, Cancel);

        async Task<T?> ReadAsync<T>(string query) =>
            await cluster.Client.QueryFirstOrDefaultAsync<T>(CqlStatement.FromText(query, []), Cancel);

        async Task<string> ListAsync(string table, int id) =>
            string.Join(' ', await ReadAsync<int[]>($"SELECT l FROM {table} WHERE id = {id}") ?? []);
    }
}
