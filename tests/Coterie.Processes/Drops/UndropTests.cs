using Coterie.Clients.Cql;
using Coterie.Model.Consistency;
using Coterie.Processes.Fixtures;

namespace Coterie.Processes.Drops;

/// <summary><c>coterie undrop</c> restores dropped or truncated tables with their rows, or explains why it cannot.</summary>
public sealed class UndropTests
{
    [Fact]
    [Long]
    public async Task Tables_and_keyspaces_come_back_with_their_rows()
    {
        await using var cluster = await DevCluster.StartAsync();
        await using var client = await cluster.ConnectAsync();
        await client.CreateTableAsync(replicas: 3);
        await client.AskAsync("CREATE INDEX ON shop.cart (v)");
        await client.AskAsync("CREATE TABLE shop.visits (id int PRIMARY KEY, n counter)");
        await client.AskAsync("UPDATE shop.visits SET n = n + 3 WHERE id = 1");
        await client.AskAsync("CREATE KEYSPACE bank WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 3} AND consistency = 'global'");
        await client.AskAsync("CREATE TABLE bank.account (id int PRIMARY KEY, v text)");
        await InsertAsync(client, "bank.account", "rich");
        await InsertAsync(client, "shop.cart", "first");

        // Truncate and write again. After the undrop, both the old and the new rows exist.
        await client.AskAsync("TRUNCATE shop.cart");
        await InsertAsync(client, "shop.cart", "second");
        Assert.Contains("already exists: give another name with --as", await RefusedAsync(cluster, "shop.cart"), StringComparison.Ordinal);
        await UndropAsync(cluster, "shop.cart", "--as", "before");
        Assert.Equal("first", await ReadAsync(client, "shop.before"));
        Assert.Equal("second", await ReadAsync(client, "shop.cart"));

        // A dropped table's name is free at once, and undrop picks the most recent drop of that name.
        await client.AskAsync("DROP TABLE shop.cart");
        Assert.Empty((await client.AskAsync("SELECT table_name FROM system_schema.tables WHERE keyspace_name = 'shop' AND table_name = 'cart'")).Rows);
        await client.AskAsync("CREATE TABLE shop.cart (id int PRIMARY KEY, v text)");
        await InsertAsync(client, "shop.cart", "third");
        await client.AskAsync("DROP TABLE shop.cart");
        await UndropAsync(cluster, "shop.cart");
        Assert.Equal("third", await ReadAsync(client, "shop.cart"));
        await UndropAsync(cluster, "shop.cart", "--as", "indexed");
        Assert.Equal("second", Client.Text(Assert.Single((await client.AskAsync("SELECT v FROM shop.indexed WHERE v = 'second'")).Rows)[0]));

        // Undrop a keyspace while a new one with the same name exists.
        await client.AskAsync("DROP KEYSPACE shop");
        await client.AskAsync("CREATE KEYSPACE shop WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 1}");
        Assert.Contains("keyspace with 4 tables", (await RunAsync(cluster)).Output, StringComparison.Ordinal);
        Assert.Contains("give another name with --as KEYSPACE", await RefusedAsync(cluster, "shop"), StringComparison.Ordinal);
        await UndropAsync(cluster, "shop", "--as", "old");
        Assert.Equal("third", await ReadAsync(client, "old.cart"));
        Assert.Equal(3, (await client.AskAsync("SELECT n FROM old.visits WHERE id = 1")).Rows[0][0]!.Value.Span[^1]);

        // Undrop a single table of a dropped leader-based keyspace.
        await client.AskAsync("DROP KEYSPACE bank");
        await UndropAsync(cluster, "bank.account");
        Assert.Equal("rich", await ReadAsync(client, "bank.account"));
        await InsertAsync(client, "bank.account", "richer");
        Assert.Equal("richer", await ReadAsync(client, "bank.account"));

        // With --forget, the table is deleted for good.
        await client.AskAsync("DROP TABLE old.cart");
        Assert.Contains("gone for good", (await RunAsync(cluster, "old.cart", "--forget")).Output, StringComparison.Ordinal);
        Assert.Contains("nothing named old.cart was dropped", await RefusedAsync(cluster, "old.cart"), StringComparison.Ordinal);
        Assert.Contains("There is nothing dropped", (await RunAsync(cluster)).Output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_dropped_table_is_gone_after_the_retention_period()
    {
        await using var cluster = await DevCluster.StartAsync(new Dictionary<string, string> { ["COTERIE__KeepDropped"] = "0s" });
        await using var client = await cluster.ConnectAsync();
        await client.CreateTableAsync(replicas: 3);
        await InsertAsync(client, "shop.cart", "first");
        await client.AskAsync("DROP TABLE shop.cart");

        await Until.TrueAsync("the list is empty", async () => (await RunAsync(cluster)).Output.Contains("There is nothing", StringComparison.Ordinal));
        Assert.Contains("nothing named shop.cart was dropped", await RefusedAsync(cluster, "shop.cart"), StringComparison.Ordinal);
    }

    private static Task InsertAsync(NodeClient client, string table, string value) => client.AskAsync($"INSERT INTO {table} (id, v) VALUES (1, '{value}')");

    private static async Task<string> ReadAsync(NodeClient client, string table) =>
        Client.Text(Assert.Single((await client.AskAsync($"SELECT v FROM {table} WHERE id = 1", ConsistencyLevel.Quorum)).Rows)[0]);

    private static async Task UndropAsync(DevCluster cluster, params string[] arguments)
    {
        var done = await RunAsync(cluster, arguments);
        Assert.True(done.ExitCode == 0, done.ToString());
    }

    private static async Task<string> RefusedAsync(DevCluster cluster, params string[] arguments)
    {
        var refused = await RunAsync(cluster, arguments);
        Assert.Equal(1, refused.ExitCode);
        return refused.Error;
    }

    private static Task<CommandResult> RunAsync(DevCluster cluster, params string[] arguments) =>
        CoterieCommand.RunAsync(["undrop", .. arguments, "--contact", cluster.Admin(2).ToString()]);
}
