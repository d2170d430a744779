using System.Collections.Concurrent;
using System.Globalization;
using Coterie.Clients.Cql;
using Coterie.Processes.Fixtures;

namespace Coterie.Processes.Backups;

/// <summary>Tests <c>coterie backup</c> and <c>coterie restore</c>.</summary>
public sealed class BackupTests : IDisposable
{
    private static readonly string[] Statements =
    [
        "CREATE KEYSPACE shop WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 3}",
        "CREATE KEYSPACE ledger WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 3} AND consistency = 'global'",
        "CREATE TYPE shop.place (street text, town text)",
        "CREATE TABLE shop.cart (id int PRIMARY KEY, v text)",
        "CREATE TABLE shop.orders (id int, line int, owner text static, v text, old text, tags set<text>, amounts list<int>, "
            + "sold map<text, int>, at place, PRIMARY KEY (id, line)) WITH comment = 'kept'",
        "CREATE INDEX by_value ON shop.orders (v)",
        "CREATE TABLE shop.hits (id int PRIMARY KEY, n counter)",
        "CREATE TABLE ledger.items (id int PRIMARY KEY, v text, amounts list<int>)",
        "INSERT INTO shop.orders (id, line, owner, v, old, tags, amounts, sold, at) VALUES (1, 1, 'ann', 'a', 'gone', {'x', 'y'}, [3, 1, 2], {'k': 7}, {street: 's', town: 't'})",
        "INSERT INTO shop.orders (id, line, v) VALUES (1, 2, 'b') USING TTL 100000",
        "UPDATE shop.orders SET v = 'c', tags = tags + {'z'} WHERE id = 1 AND line = 3",
        "UPDATE shop.orders SET amounts = amounts + [9], tags = tags - {'x'} WHERE id = 1 AND line = 1",
        "INSERT INTO shop.orders (id, line, v) VALUES (1, 4, 'deleted')",
        "DELETE FROM shop.orders WHERE id = 1 AND line = 4",
        "INSERT INTO shop.orders (id, line, v) VALUES (1, 8, 'deleted')",
        "DELETE FROM shop.orders WHERE id = 1 AND line > 6",
        "INSERT INTO shop.orders (id, line, owner, v) VALUES (2, 1, 'bob', 'deleted')",
        "DELETE FROM shop.orders WHERE id = 2",
        "INSERT INTO shop.orders (id, line, v) VALUES (2, 2, 'after the deletion')",
        "INSERT INTO shop.orders (id, line, v) VALUES (3, 1, 'if there was none') IF NOT EXISTS",
        "ALTER TABLE shop.orders DROP old",
        "UPDATE shop.hits SET n = n + 5 WHERE id = 1",
        "UPDATE shop.hits SET n = n - 2 WHERE id = 1",
        "INSERT INTO ledger.items (id, v, amounts) VALUES (1, 'a', [3, 1, 2])",
        "INSERT INTO ledger.items (id, v) VALUES (2, 'deleted')",
        "DELETE FROM ledger.items WHERE id = 2",
    ];

    private static readonly string[] Questions =
    [
        "SELECT id, line, owner, v, tags, amounts, sold, at, WRITETIME(v) FROM shop.orders",
        "SELECT id, line FROM shop.orders WHERE v = 'b'",
        "SELECT id, n FROM shop.hits",
        "SELECT id, v, amounts FROM ledger.items",
        "SELECT comment FROM system_schema.tables WHERE keyspace_name = 'shop' AND table_name = 'orders'",
    ];

    private readonly TemporaryDirectory _directory = new();

    private string Backups => _directory["backups"];

    public void Dispose() => _directory.Dispose();

    [Fact]
    [Long]
    public async Task Writes_acknowledged_before_a_backup_are_restored_into_clusters_of_other_sizes()
    {
        Directory.CreateDirectory(Backups);
        var nodes = NodeConfiguration.Cluster(_directory["three"], 3);
        List<int> acknowledged;
        List<string> expected;
        await using (var cluster = await StartedCluster.StartAsync(nodes))
        {
            await using var client = await Client.ConnectAsync(nodes[0].Cql);
            foreach (var statement in Statements)
            {
                await client.AskAsync(statement);
            }

            expected = await AnswersAsync(client);
            acknowledged = await WriteWhileBackedUpAsync(nodes[1]);
            Assert.Equal(2, Directory.GetDirectories(Backups).Length);
            await AssertRestoredBesideAsync(nodes[0], client, expected);
        }

        foreach (var size in new[] { 1, 5 })
        {
            var others = NodeConfiguration.Cluster(_directory[$"of{size}"], size);
            await using var cluster = await StartedCluster.StartAsync(others);
            var restored = await RunAsync("restore", others[^1], "--from", Backups);
            Assert.True(restored.ExitCode == 0, restored.ToString());
            Assert.Equal(size == 1, restored.Output.Contains("note: keyspace shop has replication factor 1 here, and had replication factor 3", StringComparison.Ordinal));
            await using var client = await Client.ConnectAsync(others[0].Cql);
            Assert.Equal(expected, await AnswersAsync(client));
            var there = (await client.AllRowsAsync("SELECT id FROM shop.cart")).Select(static row => Client.Int(row[0])).ToHashSet();
            Assert.DoesNotContain(acknowledged, id => !there.Contains(id));
            Assert.True((await client.AskAsync("SELECT TTL(v) FROM shop.orders WHERE id = 1 AND line = 2")).Rows[0][0] is not null);
            var repair = await RunAsync("repair", others[0], "--dry-run");
            Assert.True(repair.ExitCode == 0 && repair.Output.Contains(" 0 rows different", StringComparison.Ordinal), repair.ToString());
        }
    }

    [Fact]
    public async Task A_backup_without_a_majority_names_ranges_and_fails_and_its_restore_says_what_to_copy()
    {
        Directory.CreateDirectory(Backups);
        var nodes = NodeConfiguration.Cluster(_directory["three"], 3);
        await using var cluster = await StartedCluster.StartAsync(nodes);
        await using var client = await Client.ConnectAsync(nodes[0].Cql);
        await client.CreateTableAsync(replicas: 3);
        await client.AskAsync("CREATE KEYSPACE once WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 1}");
        await client.AskAsync("CREATE TABLE once.t (k int PRIMARY KEY)");
        await client.AskAsync("INSERT INTO shop.cart (id, v) VALUES (1, 'a')");
        await cluster.KillAsync(2);

        var part = await RunAsync("backup", nodes[0], "--to", Backups, "--name", "part");
        Assert.Equal(1, part.ExitCode);
        Assert.Contains($"{nodes[2].Cql}: ", part.Output, StringComparison.Ordinal);
        Assert.Contains("incomplete: once, tokens above ", part.Output, StringComparison.Ordinal);
        Assert.DoesNotContain("incomplete: shop", part.Output, StringComparison.Ordinal);
        var nowhere = await RunAsync("backup", nodes[0], "--to", _directory["nowhere"]);
        Assert.Equal(1, nowhere.ExitCode);
        Assert.Contains($"there is no directory {_directory["nowhere"]}", nowhere.Output, StringComparison.Ordinal);

        var refused = await RunAsync("restore", nodes[0], "--from", Path.Combine(Backups, "part"), "--table", "shop.cart");
        Assert.Equal(1, refused.ExitCode);
        Assert.Contains("the cluster already has shop.cart", refused.Error, StringComparison.Ordinal);
        refused = await RunAsync("restore", nodes[0], "--from", Backups, "--table", "shop.cart", "--as", "again");
        Assert.Equal(1, refused.ExitCode);
        Assert.Contains($"from the machine of {nodes[2].Cql}", refused.Error, StringComparison.Ordinal);
        var restored = await RunAsync("restore", nodes[0], "--from", Backups, "--table", "shop.cart", "--as", "again", "--incomplete");
        Assert.True(restored.ExitCode == 0, restored.ToString());
        Assert.Single((await client.AskAsync("SELECT id FROM shop.again")).Rows);
    }

    private static Task<CommandResult> RunAsync(string command, NodeConfiguration contact, params string[] arguments) =>
        CoterieCommand.RunAsync([command, .. arguments, "--contact", contact.Admin.ToString()]);

    private static async Task<List<string>> AnswersAsync(NodeClient client)
    {
        var answers = new List<string>();
        foreach (var question in Questions)
        {
            var rows = await client.AllRowsAsync(question);
            answers.AddRange(rows.Select(static row => string.Join(' ', row.Select(static value => value is { } bytes ? Convert.ToHexString(bytes.Span) : "null"))).Order(StringComparer.Ordinal));
            answers.Add(rows.Count.ToString(CultureInfo.InvariantCulture));
        }

        return answers;
    }

    /// <returns>The ids of the writes that had been acknowledged when the last backup started.</returns>
    private async Task<List<int>> WriteWhileBackedUpAsync(NodeConfiguration node)
    {
        using var enough = new CancellationTokenSource();
        var acknowledged = new ConcurrentQueue<int>();
        var writing = Task.Run(async () =>
        {
            await using var client = await Client.ConnectAsync(node.Cql);
            for (var id = 0; !enough.IsCancellationRequested; id++)
            {
                await client.AskAsync($"INSERT INTO shop.cart (id, v) VALUES ({id}, 'v')");
                acknowledged.Enqueue(id);
            }
        });
        var before = new List<int>();
        for (var i = 1; i <= 3; i++)
        {
            await Until.TrueAsync("more is written", () => acknowledged.Count > before.Count + 100 || writing.IsCompleted);
            before = [.. acknowledged];
            var taken = await RunAsync("backup", node, "--to", Backups, "--name", $"b{i}", "--keep", "2");
            Assert.True(taken.ExitCode == 0, taken.ToString());
        }

        await enough.CancelAsync();
        await writing;
        return before;
    }

    private async Task AssertRestoredBesideAsync(NodeConfiguration node, NodeClient client, List<string> expected)
    {
        await client.AskAsync("DELETE FROM shop.orders WHERE id = 1");
        var beside = await RunAsync("restore", node, "--from", Path.Combine(Backups, "b3"), "--table", "shop.orders", "--as", "found");
        Assert.True(beside.ExitCode == 0, beside.ToString());
        Assert.Equal(3, (await client.AskAsync("SELECT line FROM shop.found WHERE id = 1")).Rows.Count);
        Assert.Empty((await client.AskAsync("SELECT line FROM shop.orders WHERE id = 1")).Rows);

        var ledger = await RunAsync("restore", node, "--from", Backups, "--table", "ledger.items", "--as", "copy");
        Assert.True(ledger.ExitCode == 0, ledger.ToString());
        var amounts = (await client.AskAsync("SELECT amounts FROM ledger.copy WHERE id = 1")).Rows[0][0]!.Value;
        Assert.Equal((await client.AskAsync("SELECT amounts FROM ledger.items WHERE id = 1")).Rows[0][0]!.Value.ToArray(), amounts.ToArray());

        var replaced = await RunAsync("restore", node, "--from", Backups, "--table", "shop.orders", "--replace");
        Assert.True(replaced.ExitCode == 0, replaced.ToString());
        Assert.Equal(expected, await AnswersAsync(client));
        Assert.Equal(
            ["cart", "found", "hits", "orders"],
            (await client.AskAsync("SELECT table_name FROM system_schema.tables WHERE keyspace_name = 'shop'"))
            .Rows.Select(static row => Client.Text(row[0])));
    }

    /// <summary>A cluster whose nodes are all up.</summary>
    private sealed class StartedCluster(IReadOnlyList<CoterieProcess> processes) : IAsyncDisposable
    {
        public static async Task<StartedCluster> StartAsync(IReadOnlyList<NodeConfiguration> nodes)
        {
            var cluster = new StartedCluster([.. nodes.Select(static node => node.Start())]);
            await Task.WhenAll(cluster.Processes.Select(static process => process.LineAsync(" Up: ")));
            return cluster;
        }

        private IReadOnlyList<CoterieProcess> Processes => processes;

        public async Task KillAsync(int place)
        {
            processes[place].Signal(PosixSignalNumber.Kill);
            await processes[place].ExitAsync();
        }

        public async ValueTask DisposeAsync()
        {
            foreach (var process in processes)
            {
                await process.DisposeAsync();
            }
        }
    }
}
