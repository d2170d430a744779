using System.Collections;
using System.Net;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using Coterie.Backups.Runtime;
using Coterie.Host.Configuration;
using Coterie.Host.Start;
using Coterie.Model.Metadata;
using Coterie.Node;
using Coterie.Processes.Fixtures;
using Coterie.Server.Access;
using Coterie.Server.Dynamo;
using Microsoft.Extensions.Logging.Abstractions;

namespace Coterie.Host.Tests.Dynamo;

/// <summary>
/// A cluster of three nodes with real files, authentication and a directory for backups. Requests bypass HTTP, and their JSON is
/// written with single quotes.
/// </summary>
public sealed class StoreCluster : IAsyncLifetime
{
    /// <summary>The definition of a table with the partition key <c>p</c>, the sort key <c>c</c>, and a local index on <c>g</c>.</summary>
    public const string Keys = """
        'KeySchema': [{'AttributeName': 'p', 'KeyType': 'HASH'}, {'AttributeName': 'c', 'KeyType': 'RANGE'}],
        'AttributeDefinitions': [{'AttributeName': 'p', 'AttributeType': 'S'}, {'AttributeName': 'c', 'AttributeType': 'N'},
                                 {'AttributeName': 'g', 'AttributeType': 'S'}],
        'LocalSecondaryIndexes': [{'IndexName': 'by-g', 'Projection': {'ProjectionType': 'ALL'},
            'KeySchema': [{'AttributeName': 'p', 'KeyType': 'HASH'}, {'AttributeName': 'g', 'KeyType': 'RANGE'}]}]
        """;

    private const int Count = 3;

    private static readonly JsonDocumentOptions Deep = new() { MaxDepth = 100 };

    private readonly DirectoryInfo _directory = Directory.CreateTempSubdirectory("coterie-stores-");
    private readonly IPEndPoint[] _addresses = [.. Enumerable.Range(0, 3 * Count).Select(static _ => FreeAddress.Take())];
    private readonly (RunningNode Node, DataDirectory Files)?[] _running = new (RunningNode, DataDirectory)?[Count];

    public string Backups => Path.Combine(_directory.FullName, "backups");

    internal NodeBackups Runtime => _running[0]!.Value.Node.Node.Backups!;

    public CoterieNode this[int node] => _running[node]!.Value.Node.Node;

    public static string Json(string text) => text.Replace('\'', '"');

    public static string ItemOf(int number) => Json($$"""{'p':{'S':'p{{number % 7}}'},'c':{'N':'{{number}}'},'g':{'S':'g{{number}}'} }""");

    public string NewDirectory() => _directory.CreateSubdirectory(Guid.NewGuid().ToString("N")).FullName;

    public async ValueTask InitializeAsync()
    {
        Directory.CreateDirectory(Backups);
        await Task.WhenAll(Enumerable.Range(0, Count).Select(StartAsync));
        await UntilWholeAsync();
    }

    public async ValueTask DisposeAsync()
    {
        await Task.WhenAll(Enumerable.Range(0, Count).Select(StopAsync));
        _directory.Delete(recursive: true);
    }

    /// <summary>Stops the last node while an action runs.</summary>
    public async Task WithoutLastAsync(Func<Task> action)
    {
        var last = this[Count - 1].Id;
        await StopAsync(Count - 1);
        try
        {
            await Until.TrueAsync("the node counts as down", () => !this[0].Liveness!.IsAlive(last));
            await action();
        }
        finally
        {
            await StartAsync(Count - 1);
            await UntilWholeAsync();
        }
    }

    public async Task ChangeAsync(MetadataChange change) =>
        Assert.Equal("", (await this[0].MetadataChanger!.ChangeAsync(change, TestContext.Current.CancellationToken)).Outcome.Message);

    public async Task CreateAsync(string table, int items = 0, string kind = "global", Login? by = null)
    {
        var tags = $"'Tags': [{{'Key': 'coterie:consistency', 'Value': '{kind}'}}]";
        await AskAsync("CreateTable", $"'TableName': '{table}', 'BillingMode': 'PAY_PER_REQUEST', {Keys}, {tags}", by);
        await Task.WhenAll(Enumerable.Range(0, items).Select(i => AskAsync("PutItem", $"'TableName': '{table}', 'Item': {ItemOf(i)}")));
    }

    /// <summary>Counts the items through the index.</summary>
    public async Task<int> CountAsync(string table, Login? by = null) =>
        (int)(await AskAsync("Scan", $"'TableName': '{table}', 'IndexName': 'by-g', 'ConsistentRead': true", by))["Count"]!;

    public async Task<JsonNode> AskAsync(string operation, string members, Login? by = null, int node = 0)
    {
        JsonNode answer = null!;
        await Until.TrueAsync("a leader answers", async () =>
            TypeOf(answer = await SendAsync(operation, members, by, node)) != "ServiceUnavailable");
        Assert.True(answer["__type"] is null, $"{operation}: {answer["message"]}");
        return answer;
    }

    /// <returns>The type of the error, or an empty string after a success.</returns>
    public async Task<string> ErrorAsync(string operation, string members, Login? by = null) =>
        TypeOf(await SendAsync(operation, members, by, node: 0));

    private static string TypeOf(JsonNode answer) => $"{answer["__type"]}".Split('#')[^1];

    private async Task<JsonNode> SendAsync(string operation, string members, Login? by, int node)
    {
        var request = new DynamoRequest(operation, Encoding.UTF8.GetBytes(Json($"{{{members}}}")), by, _addresses[0], "");
        return JsonNode.Parse((await this[node].Dynamo!.AnswerAsync(request with { IsOfOperator = by is null })).Body.Span, null, Deep)!;
    }

    private Task UntilWholeAsync() => Until.TrueAsync("all nodes see each other, and have their data", () => Task.FromResult(
        Enumerable.Range(0, Count).All(i => this[i].Incomplete == 0 && this[i].Metadata.Nodes.Keys.All(this[i].Liveness!.IsAlive))));

    private async Task StartAsync(int node)
    {
        string[] settings =
        [
            "--ClusterName=stores", $"--DataDirectory={Path.Combine(_directory.FullName, $"node{node}")}", "--Authentication:Enabled=true",
            $"--Peer:Address={_addresses[node]}", $"--Cql:Address={_addresses[Count + node]}",
            $"--Admin:Address={_addresses[(2 * Count) + node]}",
            .. _addresses.Take(Count).Select(static (peer, place) => $"--InitialNodes:{place}={peer}"),
            "--Storage:BlockCache=8MiB", "--Storage:RowCache=8MiB", "--Timeouts:Write=25s", "--Timeouts:Read=25s", "--Timeouts:Range=25s",
            $"--Backup:To={Backups}", "--Backup:Every=0s",
        ];
        List<string> problems = [];
        var options = HostOptionsReader.Read(file: null, new Hashtable(), settings, problems, out _);
        Assert.Empty(problems);
        var files = DataDirectory.TryOpen(options!, problems)!;
        _running[node] = (await RunningNode.StartAsync(options!, files, NullLoggerFactory.Instance, CancellationToken.None), files);
    }

    private async Task StopAsync(int node)
    {
        if (_running[node] is var (running, files))
        {
            _running[node] = null;
            await running.DisposeAsync();
            files.Dispose();
        }
    }
}

[CollectionDefinition(nameof(StoreCluster))]
public sealed class SharedStoreCluster : ICollectionFixture<StoreCluster>;
