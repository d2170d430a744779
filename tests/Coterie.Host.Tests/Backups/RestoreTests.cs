using System.Net;
using System.Text.Json;
using Coterie.Backups.Catalog;
using Coterie.Backups.Restores;
using Coterie.Clients.Cql;
using Coterie.Host.Admin;
using Coterie.Host.Backups;
using Coterie.Host.ObjectStores;
using Coterie.Model.Keys;
using Coterie.Model.Metadata;
using Coterie.Node;
using Coterie.Processes.Fixtures;
using Coterie.Testing;

namespace Coterie.Host.Tests.Backups;

/// <summary>Tests restores on one node with real files. <c>RestoreStepsTests</c> covers interruptions at every step.</summary>
public sealed class RestoreTests : IAsyncLifetime
{
    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    private readonly DirectoryInfo _directory = Directory.CreateTempSubdirectory("coterie-restore-");
    private readonly AdminClient _admin = new(TimeSpan.FromSeconds(30));
    private CoterieCluster _cluster = null!;
    private NodeClient _client = null!;

    private string Backups => Path.Combine(_directory.FullName, "backups");

    private IPEndPoint Admin => _cluster.Nodes[0].AdminAddress;

    private CoterieNode Node => _cluster.Nodes[0].Reachable!.Node;

    public async ValueTask InitializeAsync()
    {
        Directory.CreateDirectory(Backups);
        _cluster = await PatientCluster.StartAsync(new CoterieClusterOptions
        {
            Nodes = 1, Settings = new Dictionary<string, string> { ["DataDirectory"] = Path.Combine(_directory.FullName, "data") },
        });
        _client = await Client.ConnectAsync(_cluster.Nodes[0].ContactPoint);
        await RunAsync(
            "CREATE KEYSPACE s WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 1}",
            "CREATE TABLE s.a (k int PRIMARY KEY)",
            "CREATE TABLE s.b (k int PRIMARY KEY)",
            "INSERT INTO s.a (k) VALUES (1)",
            "INSERT INTO s.b (k) VALUES (1)",
            "INSERT INTO s.b (k) VALUES (2)");
    }

    public async ValueTask DisposeAsync()
    {
        _admin.Dispose();
        await _client.DisposeAsync();
        await _cluster.DisposeAsync();
        _directory.Delete(recursive: true);
    }

    [Theory]
    [InlineData("frozen<addr>", "zip int, street text")]
    [InlineData("frozen<addr>", "street text")]
    [InlineData("list<frozen<home>>", "zip int, street text")]
    [InlineData("set<frozen<addr>>", "street text, town text, zip int")]
    public async Task Rows_are_not_restored_into_another_type_of_the_same_name(string column, string fields)
    {
        await RunAsync("CREATE TYPE s.addr (street text, zip int)", "CREATE TYPE s.home (at frozen<addr>)", $"CREATE TABLE s.u (k int PRIMARY KEY, a {column})");
        await BackUpAsync("one");
        await RunAsync("DROP TABLE s.a", "DROP TABLE s.u", "DROP TYPE s.home", "DROP TYPE s.addr", $"CREATE TYPE s.addr ({fields})");

        var refused = await RestoreAsync(new RestoreRequest(Backups, ["s.a", "s.u"]));

        Assert.Contains("addr, which has changed since. The rows were written with (street text, zip int)", refused.Failure, StringComparison.Ordinal);
        Assert.Equal(["b"], await TablesAsync());
    }

    [Fact]
    public async Task A_type_may_have_gained_fields()
    {
        await RunAsync("CREATE TYPE s.addr (street text, zip int)", "CREATE TABLE s.u (k int PRIMARY KEY, a frozen<addr>)", "INSERT INTO s.u (k, a) VALUES (1, {street: 'Main', zip: 7})");
        await BackUpAsync("one");
        await RunAsync("DROP TABLE s.u", "ALTER TYPE s.addr ADD town text");

        Assert.Null((await RestoreAsync(new RestoreRequest(Backups, ["s.u"]))).Failure);
        Assert.Equal(7, Client.Int(Assert.Single((await _client.AskAsync("SELECT a.zip FROM s.u")).Rows)[0]));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Elements_are_restored_whether_their_type_was_created_with_a_field_or_gained_it(bool hadGained)
    {
        const string Table = "CREATE TABLE s.u (k int PRIMARY KEY, e set<frozen<z>>, m map<frozen<z>, int>, v int)";
        string[] gained = ["CREATE TYPE s.z (a int)", Table, "ALTER TYPE s.z ADD b int"];
        string[] whole = ["CREATE TYPE s.z (a int, b int)", Table];
        await RunAsync(hadGained ? gained : whole);
        await RunAsync("INSERT INTO s.u (k, e, m, v) VALUES (1, {{a: 1}, {a: 1, b: 2}}, {{a: 1}: 5, {a: 1, b: 2}: 6}, 7)");
        await BackUpAsync("one");
        await RunAsync(["DROP TABLE s.u", "DROP TYPE s.z", .. hadGained ? whole : gained]);

        Assert.Null((await RestoreAsync(new RestoreRequest(Backups, ["s.u"]) { Replace = true })).Failure);

        await RunAsync("UPDATE s.u SET e = e - {{a: 1}}, m[{a: 1}] = 4 WHERE k = 1");
        var row = Assert.Single((await _client.AskAsync("SELECT JSON e, map_values(m) AS m, v FROM s.u")).Rows);
        Assert.Equal("""{"e": [{"a": 1, "b": 2}], "m": [4, 6], "v": 7}"""u8, row[0]!.Value.Span);
    }

    [Fact]
    public async Task A_replacement_reports_the_feed_that_it_removes()
    {
        await BackUpAsync("one");
        await RunAsync("ALTER TABLE s.a WITH feed = {'shards': 1}");

        var restored = await RestoreAsync(new RestoreRequest(Backups, ["s.a", "s.b"]) { Replace = true });

        Assert.StartsWith("s.a no longer has a feed", Assert.Single(restored.Notes!), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_rerun_resumes_the_restore_and_skips_finished_tables()
    {
        var request = await BreakOffAsync("s.a", "s.b");

        Assert.Null((await RestoreAsync(request)).Failure);
        Assert.Equal((0, 2), (await CountAsync("s.a"), await CountAsync("s.b")));
        Assert.Contains("the cluster already has s.a, s.b", (await RestoreAsync(request)).Failure, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("nothing", 1)]
    [InlineData("storage", 2)]
    [InlineData("parts", 2)]
    [InlineData("members", 2)]
    [InlineData("loss", 2)]
    public async Task A_rerun_continues_after_the_recorded_token_unless_its_basis_changed(string change, int written)
    {
        var request = await BreakOffAsync("s.b");
        await BackUpAsync("two");
        var part = (await new BackupCatalog(new DirectoryStore(Backups)).ReadPartsAsync("two", Cancel))[0];
        var basis = RestoreBasis.Of(
            part.Metadata.Table("s", "b")!.StorageId,
            change == "parts" ? [] : [part.Node],
            change == "members" ? part.Metadata with { Nodes = part.Metadata.Nodes.Clear() } : part.Metadata,
            BitConverter.GetBytes(change == "loss" ? 1L : 0L));
        var position = new RestoreMark("one", null).At(new(basis, Partitioner.TokenOf([0, 0, 0, 1])), Node.Metadata.Table("s", "b")!);
        await Node.MetadataChanger!.ChangeAsync(new AlterTable("s", "b", IfExists: false, position), Cancel);
        await RunAsync(change == "storage" ? ["TRUNCATE s.b"] : []);

        var restored = await RestoreAsync(request);

        Assert.Equal(written, Assert.Single(restored.Tables).Rows);
        Assert.Equal(written, await CountAsync("s.b"));
    }

    [Fact]
    public async Task Many_pages_are_restored_with_their_index_entries()
    {
        await RunAsync("CREATE TABLE s.big (k int PRIMARY KEY, n int, v text)", "CREATE INDEX ON s.big (n)");
        var value = new string('v', 200_000);
        await RunAsync([.. Enumerable.Range(0, 100).Select(k => $"INSERT INTO s.big (k, n, v) VALUES ({k}, {k % 2}, '{value}')")]);
        await BackUpAsync("one");
        await RunAsync("DROP TABLE s.big");

        Assert.Null((await RestoreAsync(new RestoreRequest(Backups, ["s.big"]))).Failure);

        Assert.Equal((100, 50), (await CountAsync("s.big"), await CountAsync("s.big WHERE n = 1")));
    }

    [Fact]
    public async Task A_rerun_resumes_from_the_original_backup()
    {
        var request = await BreakOffAsync("s.b");
        await BackUpAsync("two");

        var restored = await RestoreAsync(request);

        Assert.Equal(("one", null), (restored.Backup, restored.Failure));
        Assert.Equal(2, await CountAsync("s.b"));
    }

    [Fact]
    public async Task A_table_backed_up_while_half_restored_is_not_treated_as_complete()
    {
        var request = await BreakOffAsync("s.b");
        await BackUpAsync("two");

        Assert.Contains("s.b was still being restored", (await RestoreAsync(request with { Replace = true })).Failure, StringComparison.Ordinal);
        await RunAsync("DROP TABLE s.b");
        Assert.Contains("s.b was still being restored", (await RestoreAsync(request)).Failure, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_table_is_replaced_whatever_the_others_are_called()
    {
        await BackUpAsync("one");
        Assert.Null((await RestoreAsync(new RestoreRequest(Backups, ["s.a"], As: "a_restored"))).Failure);
        await RunAsync("TRUNCATE s.a", "INSERT INTO s.a_restored (k) VALUES (2)");

        Assert.Null((await RestoreAsync(new RestoreRequest(Backups, ["s.a"], Replace: true))).Failure);
        Assert.Equal((1, 2), (await CountAsync("s.a"), await CountAsync("s.a_restored")));
        Assert.Equal(["a", "a_restored", "b"], await TablesAsync());
    }

    [Fact]
    public async Task A_restore_reports_a_reduced_replication_factor()
    {
        await RunAsync("CREATE KEYSPACE wide WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 3}", "CREATE TABLE wide.t (k int PRIMARY KEY)");
        await BackUpAsync("one");
        await RunAsync("DROP KEYSPACE wide");

        var restored = await RestoreAsync(new RestoreRequest(Backups, ["wide.t"]));

        Assert.Null(restored.Failure);
        Assert.Contains("keyspace wide has replication factor 1 here, and had replication factor 3", JsonSerializer.Serialize(restored, BackupJson.Default.RestoreProgress), StringComparison.Ordinal);
    }

    /// <summary>A backup has no tombstones, so after a restore a retried insert of a deleted row is a new add.</summary>
    [Fact]
    public async Task An_add_wins_table_is_restored_with_its_rule_and_without_its_deletions()
    {
        const string Kept = "00000000-0000-4000-8000-000000000001", Gone = "00000000-0000-4000-8000-000000000002";
        await RunAsync(
            "CREATE TABLE s.cart (k int, line uuid, v int, PRIMARY KEY (k, line)) WITH conflicts = 'add_wins'",
            Adding(Kept),
            Adding(Gone),
            Removing(Gone));
        await BackUpAsync("one");

        Assert.Null((await RestoreAsync(new RestoreRequest(Backups, ["s.cart"], Replace: true))).Failure);

        Assert.Equal(1, await CountAsync("s.cart"));
        await RunAsync(Removing(Kept), Adding(Kept));
        Assert.Equal(0, await CountAsync("s.cart"));
        await RunAsync(Adding(Gone));
        Assert.Equal(1, await CountAsync("s.cart"));

        static string Adding(string tag) => $"INSERT INTO s.cart (k, line, v) VALUES (1, {tag}, 1)";

        static string Removing(string tag) => $"DELETE FROM s.cart WHERE k = 1 AND line = {tag}";
    }

    [Fact]
    public async Task A_table_with_a_feed_is_restored_with_a_new_one_that_refuses_earlier_cursors()
    {
        await RunAsync("CREATE TABLE s.log (k int PRIMARY KEY) WITH feed = {'shards': 2}", "INSERT INTO s.log (k) VALUES (1)");
        await BackUpAsync("one");

        Assert.Null((await RestoreAsync(new RestoreRequest(Backups, ["s.log"], Replace: true))).Failure);

        Assert.Equal(1, await CountAsync("s.log"));
        Assert.Equal(0, await CountAsync("s.log_feed"));
        await RunAsync("INSERT INTO s.log (k) VALUES (2)");
        await Until.TrueAsync("the write is numbered", async () => await CountAsync("s.log_feed") == 1);
        var refusal = await Assert.ThrowsAsync<CqlErrorException>(() => CountAsync("s.log_feed WHERE feed_shard = 0 AND feed_seq > 0"));
        Assert.Contains("at a break: a restore", refusal.Message, StringComparison.Ordinal);
    }

    /// <summary>Runs a restore from the backup <c>one</c> that writes no rows, and is interrupted while filling <c>s.b</c>.</summary>
    private async Task<RestoreRequest> BreakOffAsync(params string[] tables)
    {
        await BackUpAsync("one");
        await RunAsync("DROP TABLE s.a", "DROP TABLE s.b");
        var request = new RestoreRequest(Backups, tables);
        var catalog = new BackupCatalog(new DirectoryStore(Backups));
        var steps = await RestoreSteps.OfAsync(request, Node.Metadata, Guid.NewGuid(), _ => catalog.ReadPartsAsync("one", Cancel));
        var schema = new RestoredSchema(Node.MetadataChanger!, () => Node.Metadata, steps.Plan.Metadata, Node.Time, Assert.Fail);
        await Assert.ThrowsAsync<OperationCanceledException>(() => steps.RunAsync(
            schema, static (_, table) => table.Name == "b" ? throw new OperationCanceledException() : Task.CompletedTask, _ => { }, Cancel));
        return request;
    }

    private async Task RunAsync(params string[] statements)
    {
        foreach (var statement in statements)
        {
            await _client.AskAsync(statement);
        }
    }

    private async Task<int> CountAsync(string table) => (await _client.AskAsync($"SELECT k FROM {table}")).Rows.Count;

    private async Task<IEnumerable<string>> TablesAsync() =>
        (await _client.AskAsync("SELECT table_name FROM system_schema.tables WHERE keyspace_name = 's'")).Rows.Select(static row => Client.Text(row[0]));

    private async Task BackUpAsync(string name)
    {
        var begun = await _admin.PostAsync(Admin, "/backup", new BackupRequest(Backups, name), BackupJson.Default.BackupRequest, BackupJson.Default.RunBegun, Cancel);
        BackupProgress? progress = null;
        await Until.TrueAsync("the backup has ended", async () => (progress = await _admin.GetAsync(Admin, $"/backup/{begun.Id}", BackupJson.Default.BackupProgress, Cancel)).Done);
        Assert.Null(Assert.Single(progress!.Nodes).Problem);
    }

    private async Task<RestoreProgress> RestoreAsync(RestoreRequest request)
    {
        var begun = await _admin.PostAsync(Admin, "/restore", request, BackupJson.Default.RestoreRequest, BackupJson.Default.RunBegun, Cancel);
        RestoreProgress? progress = null;
        await Until.TrueAsync("the restore has ended", async () => (progress = await _admin.GetAsync(Admin, $"/restore/{begun.Id}", BackupJson.Default.RestoreProgress, Cancel)).Done);
        return progress!;
    }
}
