using System.Net;
using System.Text.Json.Nodes;
using Coterie.Clients.Cql;
using Coterie.Host.Admin;
using Coterie.Host.Backups;
using Coterie.Model.Items;
using Coterie.Processes.Fixtures;
using Coterie.Testing;

namespace Coterie.Host.Tests.Backups;

/// <summary>Tests CQL access and operator commands on DynamoDB API tables, on one node with real files.</summary>
public sealed class ItemTablesTests : IAsyncLifetime
{
    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    private readonly DirectoryInfo _directory = Directory.CreateTempSubdirectory("coterie-items-");
    private readonly AdminClient _admin = new(TimeSpan.FromSeconds(30));
    private readonly HttpClient _http = new(new SocketsHttpHandler { UseProxy = false });
    private CoterieCluster _cluster = null!;
    private NodeClient _client = null!;

    private IPEndPoint Admin => _cluster.Nodes[0].AdminAddress;

    public async ValueTask InitializeAsync()
    {
        var address = FreeAddress();
        _http.BaseAddress = new Uri($"http://{address}");
        _cluster = await PatientCluster.StartAsync(new CoterieClusterOptions
        {
            Nodes = 1,
            Settings = new Dictionary<string, string> { ["DataDirectory"] = Path.Combine(_directory.FullName, "data"), ["DynamoDb:Address"] = address.ToString() },
        });
        _client = await Client.ConnectAsync(_cluster.Nodes[0].ContactPoint);
        await AskAsync("CreateTable", """
            {"TableName": "orders", "BillingMode": "PAY_PER_REQUEST", "KeySchema": [{"AttributeName": "id", "KeyType": "HASH"}],
             "AttributeDefinitions": [{"AttributeName": "id", "AttributeType": "N"}, {"AttributeName": "buyer", "AttributeType": "S"}],
             "GlobalSecondaryIndexes": [{"IndexName": "by-buyer", "KeySchema": [{"AttributeName": "buyer", "KeyType": "HASH"}], "Projection": {"ProjectionType": "ALL"}}]}
            """);
        await AskAsync("TransactWriteItems", """
            {"TransactItems": [{"Put": {"TableName": "orders", "Item": {"id": {"N": "1.50"}, "buyer": {"S": "mia"}}}}, {"Put": {"TableName": "orders", "Item": {"id": {"N": "2"}, "buyer": {"S": "mia"}}}}]}
            """);
    }

    public async ValueTask DisposeAsync()
    {
        _admin.Dispose();
        _http.Dispose();
        await _client.DisposeAsync();
        await _cluster.DisposeAsync();
        _directory.Delete(recursive: true);
    }

    [Fact]
    public async Task CQL_reads_an_item_as_JSON() =>
        Assert.Equal("""{"buyer":{"S":"mia"}}""", Client.Text(Assert.Single((await _client.AskAsync("SELECT item_json(item) FROM dynamodb.orders WHERE id = 1.5")).Rows)[0]));

    [Fact]
    public async Task CQL_cannot_modify_a_DynamoDB_table()
    {
        var records = ItemSchema.CqlName(ItemSchema.Transactions);
        string[] statements =
        [
            "INSERT INTO dynamodb.orders (id, item) VALUES (3, 0x00)", "UPDATE dynamodb.orders SET item = 0x00 WHERE id = 2 IF EXISTS",
            "BEGIN BATCH DELETE FROM dynamodb.orders WHERE id = 2; APPLY BATCH",
            "TRUNCATE dynamodb.orders", "ALTER TABLE dynamodb.orders DROP item", "CREATE INDEX ON dynamodb.orders (item)",
            $"DROP TABLE dynamodb.{records}", $"DROP INDEX dynamodb.{records}_expires_idx",
        ];
        foreach (var statement in statements)
        {
            Assert.Contains("CQL can read it, but not change it", (await Assert.ThrowsAsync<CqlErrorException>(() => _client.AskAsync(statement))).Message, StringComparison.Ordinal);
        }
    }

    /// <summary>If the dump had CREATE statements for DynamoDB tables, running it on another cluster would create CQL tables with those names.</summary>
    [Fact]
    public async Task A_schema_dump_has_only_comments_for_DynamoDB_tables()
    {
        await AskAsync("UpdateTimeToLive", """{"TableName": "orders", "TimeToLiveSpecification": {"Enabled": true, "AttributeName": "until"}}""");
        await AskAsync("CreateTable", """
            {"TableName": "odd.key", "BillingMode": "PAY_PER_REQUEST", "KeySchema": [{"AttributeName": "a*/\rb\nc", "KeyType": "HASH"}], "AttributeDefinitions": [{"AttributeName": "a*/\rb\nc", "AttributeType": "S"}]}
            """);

        var lines = (await _client.AskAsync("DESCRIBE KEYSPACE dynamodb")).Rows.SelectMany(static row => Client.Text(row[^1]).Split('\r', '\n')).ToList();

        Assert.StartsWith("CREATE KEYSPACE", Assert.Single(lines, static line => !line.StartsWith("-- ", StringComparison.Ordinal)), StringComparison.Ordinal);
        Assert.Contains(lines, static line => line.Contains("is 'odd.key' in DynamoDB's API", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData(null, true, "orders")]
    [InlineData("orders_then", false, "orders_then")]
    public async Task A_restored_table_has_its_items_its_index_and_a_new_stream(string? name, bool replaces, string restored)
    {
        await AskAsync("UpdateTable", """{"TableName": "orders", "StreamSpecification": {"StreamEnabled": true, "StreamViewType": "KEYS_ONLY"}}""");
        var before = await StreamOfAsync("orders");
        var backups = _directory.CreateSubdirectory("backups").FullName;
        var backup = await _admin.PostAsync(Admin, "/backup", new BackupRequest(backups, "one"), BackupJson.Default.BackupRequest, BackupJson.Default.RunBegun, Cancel);
        await Until.TrueAsync("the backup has ended", async () => (await _admin.GetAsync(Admin, $"/backup/{backup.Id}", BackupJson.Default.BackupProgress, Cancel)).Done);
        await AskAsync("DeleteItem", """{"TableName": "orders", "Key": {"id": {"N": "2"}}}""");

        var restore = await _admin.PostAsync(Admin, "/restore", new RestoreRequest(backups, [], name, replaces), BackupJson.Default.RestoreRequest, BackupJson.Default.RunBegun, Cancel);
        RestoreProgress? progress = null;
        await Until.TrueAsync("the restore has ended", async () => (progress = await _admin.GetAsync(Admin, $"/restore/{restore.Id}", BackupJson.Default.RestoreProgress, Cancel)).Done);

        Assert.Null(progress!.Failure);
        Assert.Equal(["1.5", "2"], await BoughtAsync(restored));
        var stream = await StreamOfAsync(restored);
        Assert.NotEqual(before, stream);
        await Until.TrueAsync("the stream is enabled", async () =>
            (await AskAsync("DescribeStream", $$"""{"StreamArn": "{{stream}}"}"""))["StreamDescription"]!["StreamStatus"]!.ToString()
            == "ENABLED");

        async Task<string> StreamOfAsync(string table) =>
            (await AskAsync("DescribeTable", $$"""{"TableName": "{{table}}"}"""))["Table"]!["LatestStreamArn"]!.ToString();
    }

    [Fact]
    public async Task Without_an_address_for_backups_the_error_names_the_setting()
    {
        using var content = JsonContent("{}", "application/x-amz-json-1.0");
        content.Headers.Add("X-Amz-Target", "DynamoDB_20120810.ListBackups");

        using var response = await _http.PostAsync("/", content, Cancel);

        Assert.Equal(HttpStatusCode.BadRequest, response.StatusCode);
        Assert.Contains("set Backup:To", await response.Content.ReadAsStringAsync(Cancel), StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_undropped_table_has_its_items_and_its_index()
    {
        await AskAsync("DeleteTable", """{"TableName": "orders"}""");

        using var undropped = await _http.PostAsync($"http://{Admin}/undrop", JsonContent("""{"name": "dynamodb.orders"}""", "application/json"), Cancel);

        Assert.True(undropped.IsSuccessStatusCode, await undropped.Content.ReadAsStringAsync(Cancel));
        Assert.Equal(["1.5", "2"], await BoughtAsync("orders"));
    }

    private static IPEndPoint FreeAddress()
    {
        using var listener = new System.Net.Sockets.TcpListener(new IPAddress([127, 77, (byte)Random.Shared.Next(256), (byte)Random.Shared.Next(1, 255)]), 0);
        listener.Start();
        return (IPEndPoint)listener.LocalEndpoint;
    }

    private static StringContent JsonContent(string json, string type) => new(json, new System.Net.Http.Headers.MediaTypeHeaderValue(type));

    /// <summary>Waits until the index is active, then returns the ids of the items that it finds.</summary>
    private async Task<IEnumerable<string>> BoughtAsync(string table)
    {
        await Until.TrueAsync("the index is filled", async () =>
            (string?)(await AskAsync("DescribeTable", $$"""{"TableName": "{{table}}"}"""))["Table"]!["GlobalSecondaryIndexes"]![0]!["IndexStatus"] == "ACTIVE");
        var found = await AskAsync("Query", $$$"""{"TableName": "{{{table}}}", "IndexName": "by-buyer", "ExpressionAttributeValues": {":b": {"S": "mia"}}, "KeyConditionExpression": "buyer = :b"}""");
        return found["Items"]!.AsArray().Select(static item => (string)item!["id"]!["N"]!);
    }

    private async Task<JsonNode> AskAsync(string operation, string json)
    {
        var service = operation == "DescribeStream" ? "DynamoDBStreams" : "DynamoDB";
        using var request = new HttpRequestMessage(HttpMethod.Post, "/")
        {
            Content = JsonContent(json, "application/x-amz-json-1.0"), Headers = { { "X-Amz-Target", $"{service}_20120810.{operation}" } },
        };
        using var response = await _http.SendAsync(request, Cancel);
        var answer = await response.Content.ReadAsStringAsync(Cancel);
        Assert.True(response.IsSuccessStatusCode, answer);
        return JsonNode.Parse(answer)!;
    }
}
