using System.Buffers;
using System.Net;
using System.Net.Http.Headers;
using System.Text.Json.Nodes;
using Coterie.Backups.Catalog;
using Coterie.Backups.Restores;
using Coterie.Dynamo.Tables;
using Coterie.Host.Admin;
using Coterie.Host.Backups;
using Coterie.Host.ObjectStores;
using Coterie.Model.Items;
using Coterie.Model.Keys;
using Coterie.Model.Mutations;
using Coterie.Model.Rows;
using Coterie.Model.Schema;
using Coterie.Model.Time;
using Coterie.Processes.Fixtures;
using Coterie.Storage;
using Coterie.Storage.Rocks;
using Coterie.Testing;
using Microsoft.Extensions.Logging.Abstractions;

namespace Coterie.Host.Tests.Restores;

/// <summary>Backs up one node, and restores everything into a new cluster.</summary>
public sealed class WholeRestoreTests : IAsyncLifetime
{
    private const string Replication = "replication = {'class': 'SimpleStrategy', 'replication_factor': 1}";
    private const string Orders = """{"TableName": "orders"}""";

    private readonly DirectoryInfo _directory = Directory.CreateTempSubdirectory("coterie-whole-");
    private readonly AdminClient _admin = new(TimeSpan.FromSeconds(30));
    private readonly HttpClient _http = new(new SocketsHttpHandler { UseProxy = false });
    private CoterieCluster _cluster = null!;
    private IPEndPoint _dynamo = null!;

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    private IPEndPoint Admin => _cluster.Nodes[0].AdminAddress;

    private string Backups => _directory.CreateSubdirectory("backups").FullName;

    public async ValueTask InitializeAsync()
    {
        _cluster = await StartAsync("old");
        await _cluster.ExecuteAsync($"CREATE KEYSPACE led WITH {Replication} AND consistency = 'global'", Cancel);
        await AskAsync("CreateTable", """
            {"TableName": "orders", "BillingMode": "PAY_PER_REQUEST", "KeySchema": [{"AttributeName": "id", "KeyType": "HASH"}],
             "AttributeDefinitions": [{"AttributeName": "id", "AttributeType": "N"}, {"AttributeName": "v", "AttributeType": "S"}],
             "Tags": [{"Key": "team", "Value": "shop"}], "DeletionProtectionEnabled": true,
             "StreamSpecification": {"StreamEnabled": true, "StreamViewType": "NEW_IMAGE"},
             "GlobalSecondaryIndexes": [
               {"IndexName": "by-v", "KeySchema": [{"AttributeName": "v", "KeyType": "HASH"}], "Projection": {"ProjectionType": "ALL"}}]}
            """);
    }

    public async ValueTask DisposeAsync()
    {
        _admin.Dispose();
        _http.Dispose();
        await _cluster.DisposeAsync();
        _directory.Delete(recursive: true);
    }

    [Fact]
    public async Task The_whole_schema_comes_back()
    {
        await _cluster.ExecuteScriptAsync(
            $$"""
            CREATE TYPE led.z (a int);
            CREATE TYPE led.a (z frozen<z>);
            CREATE KEYSPACE s WITH {{Replication}} AND durable_writes = false;
            CREATE TYPE s.unused (a int);
            CREATE TABLE s.t (k int PRIMARY KEY, v int) WITH feed = {'shards': 3} AND comment = 'c' AND default_time_to_live = 9;
            CREATE INDEX by_v ON s.t (v);
            """,
            Cancel);
        await AskAsync(
            "UpdateTimeToLive", """{"TableName": "orders", "TimeToLiveSpecification": {"Enabled": true, "AttributeName": "t"}}""");
        var before = await SchemaAsync();
        await BackUpAsync();

        await RestoreAsync(await StartAsync("new"));

        Assert.Equal(before, await SchemaAsync());

        async Task<List<string>> SchemaAsync()
        {
            var table = (await AskAsync("DescribeTable", Orders))["Table"]!;
            return
            [
                .. await TextsAsync("DESCRIBE KEYSPACE led"),
                .. await TextsAsync("DESCRIBE KEYSPACE s"),
                $"{table["StreamSpecification"]} {table["DeletionProtectionEnabled"]} {table["GlobalSecondaryIndexes"]![0]!["KeySchema"]}",
                (await AskAsync("DescribeTimeToLive", Orders))["TimeToLiveDescription"]!["AttributeName"]!.ToString(),
                (await AskAsync("ListTagsOfResource", $$"""{"ResourceArn": "{{table["TableArn"]}}"}""")).ToString(),
            ];
        }
    }

    /// <summary>A conditional write inherits the timestamp in the year 9999, which then counts as assigned by a node.</summary>
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_later_write_wins_over_a_restored_row_whose_timestamp_is_ahead(bool backupHasCeilings)
    {
        await _cluster.ExecuteScriptAsync(
            $"""
            CREATE KEYSPACE s WITH {Replication};
            CREATE TABLE s.t (k int PRIMARY KEY, v text) WITH timestamps = 'server';
            UPDATE s.t USING TIMESTAMP 253370764800000000 SET v = 'first' WHERE k = 0;
            UPDATE s.t SET v = 'ahead' WHERE k = 0 IF v = 'first';
            """,
            Cancel);
        var description = (await BackUpAsync()).Description;
        Assert.NotNull(description.StampCeilings);
        if (!backupHasCeilings)
        {
            var path = Path.Combine(Backups, "one", description.Node, "backup.json");
            await File.WriteAllBytesAsync(path, (description with { StampCeilings = null }).Encode(), Cancel);
            var older = (await new BackupCatalog(new DirectoryStore(Backups)).FindAsync("one", Cancel))! with { Checksums = null };
            path = Path.Combine(Backups, BackupLayout.Manifest("one"));
            await File.WriteAllBytesAsync(path, CheckedJson.Encode(older, PartJson.Default.BackupManifest), Cancel);
        }

        await RestoreAsync(await StartAsync("new"));
        await _cluster.ExecuteAsync("UPDATE s.t SET v = 'later' WHERE k = 0", Cancel);

        Assert.Equal(["later"], await TextsAsync("SELECT v FROM s.t"));
    }

    [Fact]
    public async Task A_start_removes_the_files_that_a_restore_has_left()
    {
        await _cluster.Nodes[0].KillAsync();
        var leftover = _directory.CreateSubdirectory($"old/{"restoring"}/crashed").FullName;

        await _cluster.Nodes[0].StartAsync(Cancel);

        Assert.False(Directory.Exists(leftover));
    }

    /// <summary>The intents and records are added to the backup's store, as if it had been copied in the middle of transactions.</summary>
    [Fact]
    public async Task Three_nodes_apply_the_committed_intents_and_drop_the_others()
    {
        await AskAsync("TransactWriteItems", """
            {"ClientRequestToken": "t", "TransactItems": [{"Put": {"TableName": "orders", "Item": {"id": {"N": "0"}, "v": {"S": "new"}}}}]}
            """);
        await _cluster.ExecuteAsync("CREATE TABLE led.t (k text PRIMARY KEY, v text)", Cancel);
        await _cluster.ExecuteScriptAsync(
            string.Concat("abc".Select(static k => $"INSERT INTO led.t (k, v) VALUES ('{k}', 'old');")), Cancel);
        var part = await BackUpAsync();
        var (catalog, committed, pending) = (new DynamoCatalog(part.Metadata), Guid.NewGuid(), Guid.NewGuid());
        var table = part.Metadata.Table("led", "t")!;
        await AddAsync(part, [
            Record(committed, TransactionState.Committed), Record(pending, TransactionState.Pending),
            Held(1, "old", "new", committed), Held(2, null, "new", committed), Held(3, "old", null, committed),
            Held(4, "old", null, committed, writes: false), Held(5, "old", "new", pending), Held(6, null, "new", Guid.NewGuid()),
            Batch(table, "a"u8, committed), Batch(table, "b"u8, committed, deletes: true), Batch(table, "c"u8, pending)]);

        var restored = await RestoreAsync(await PatientCluster.StartAsync(nodes: 3));

        var items = await TextsAsync("SELECT item_json(item) FROM dynamodb.orders WHERE id IN (0, 1, 2, 3, 4, 5, 6)");
        Assert.Equal(["new", "new", "new", "old", "old"], items.Select(static item => JsonNode.Parse(item)!["v"]!["S"]!.ToString()));
        Assert.Equal(["new", "old"], await TextsAsync("SELECT v FROM led.t WHERE k IN ('a', 'b', 'c')"));
        Assert.Equal([5, 2], restored.Tables.Select(static one => one.Rows));
        Assert.DoesNotContain(restored.Notes, static note => note.StartsWith("other nodes", StringComparison.Ordinal));

        ReadOnlyMemory<byte> Record(Guid attempt, TransactionState state)
        {
            var item = new TransactionRecord(TransactionRecord.NameOf(attempt), attempt, state, default, 0, []).ToItem();
            return Put(catalog.TransactionsOf(ItemSchema.Keyspace)!, item, new StoredItem(item));
        }

        ReadOnlyMemory<byte> Held(int id, string? old, string? next, Guid attempt, bool writes = true) => Put(
            catalog.Find("orders")!,
            Order(id, "key")!,
            new StoredItem(Order(id, old)) { Intent = new(TransactionRecord.NameOf(attempt), attempt, writes, Order(id, next)) });
    }

    private static Item? Order(long id, string? v) => v is null ? null : new(new() { ["id"] = ItemValue.Of(id), ["v"] = ItemValue.Of(v) });

    private static ReadOnlyMemory<byte> Put(DynamoTable table, Item key, StoredItem stored)
    {
        var mutation = new ItemMutation(table, new WriteTimestamp(1), default);
        mutation.Add(ItemRow.Unread(table.KeyOf(key)), stored);
        return mutation.Finish();
    }

    private static ReadOnlyMemory<byte> Batch(TableSchema table, ReadOnlySpan<byte> key, Guid attempt, bool deletes = false)
    {
        var (row, mutation) = (new ArrayBufferWriter<byte>(), new ArrayBufferWriter<byte>());
        var cells = new RowWriter(row);
        if (deletes)
        {
            cells.RowDeletion(new Deletion(new WriteTimestamp(1), new CreationTime(1)));
        }
        else
        {
            cells.SimpleColumn(table.Regulars[0].Id, new Cell { Kind = CellKind.Plain, Timestamp = new(1), Value = "new"u8 });
        }

        cells.Finish();
        var writer = new MutationWriter(mutation, table.StorageId, Partitioner.TokenOf(key), default, key);
        writer.Entry([(byte)(deletes ? EntryKind.Header : EntryKind.Row)], row.WrittenSpan);
        writer.Finish();
        return new PartitionIntent(ItemSchema.Keyspace, attempt, mutation.WrittenMemory).Take(default);
    }

    private static async Task AddAsync(BackupPart part, ReadOnlyMemory<byte>[] mutations)
    {
        var batch = new StorageBatch { IsSynced = true };
        using var rows = new MutationRows(mutations, new(long.MinValue), new(long.MaxValue));
        while (rows.MoveNext())
        {
            batch.Merge(StorageArea.Data, rows.Key, rows.Value);
        }

        var options = new RocksOptions { Path = part.LocalStorePath! };
        await using var engine = RocksEngine.Open(options, RowMerge.Merge, NullLogger<RocksEngine>.Instance);
        await engine.CommitAsync(batch);
    }

    private Task<CoterieCluster> StartAsync(string name) => PatientCluster.StartAsync(new CoterieClusterOptions
    {
        Nodes = 1,
        Settings = new Dictionary<string, string>
        {
            ["DataDirectory"] = Path.Combine(_directory.FullName, name),
            ["Cql:AllowAnyTimestamp"] = "true",
            ["DynamoDb:Address"] = (_dynamo = FreeAddress.Take()).ToString(),
        },
    });

    private async Task<BackupPart> BackUpAsync()
    {
        var json = BackupJson.Default;
        var run = await _admin.PostAsync(Admin, "/backup", new BackupRequest(Backups, "one"), json.BackupRequest, json.RunBegun, Cancel);
        await Until.TrueAsync("the backup has ended", async () =>
            (await _admin.GetAsync(Admin, $"/backup/{run.Id}", json.BackupProgress, Cancel)).Done);
        return Assert.Single(await new BackupCatalog(new DirectoryStore(Backups)).ReadPartsAsync("one", Cancel));
    }

    private async Task<RestoreProgress> RestoreAsync(CoterieCluster target)
    {
        await _cluster.DisposeAsync();
        _cluster = target;
        var json = BackupJson.Default;
        var run = await _admin.PostAsync(Admin, "/restore", new RestoreRequest(Backups, []), json.RestoreRequest, json.RunBegun, Cancel);
        RestoreProgress progress = null!;
        await Until.TrueAsync("the restore has ended", async () =>
            (progress = await _admin.GetAsync(Admin, $"/restore/{run.Id}", json.RestoreProgress, Cancel)).Done);
        Assert.True(progress.Failure is null, progress.Failure);
        return progress;
    }

    private async Task<List<string>> TextsAsync(string statement)
    {
        await using var client = await Client.ConnectAsync(_cluster.Nodes[0].ContactPoint);
        return [.. (await client.AskAsync(statement)).Rows.Select(static row => Client.Text(row[^1]))];
    }

    private async Task<JsonNode> AskAsync(string operation, string json)
    {
        using var request = new HttpRequestMessage(HttpMethod.Post, $"http://{_dynamo}/")
        {
            Content = new StringContent(json, new MediaTypeHeaderValue("application/x-amz-json-1.0")),
            Headers = { { "X-Amz-Target", $"DynamoDB_20120810.{operation}" } },
        };
        using var response = await _http.SendAsync(request, Cancel);
        var answer = await response.Content.ReadAsStringAsync(Cancel);
        Assert.True(response.IsSuccessStatusCode, answer);
        return JsonNode.Parse(answer)!;
    }
}
