using System.Net;
using System.Net.Http.Headers;
using System.Net.Sockets;
using System.Text;
using System.Text.Json.Nodes;
using Coterie.Clients.Cql;
using Coterie.Model.Metadata;
using Coterie.Testing;

namespace Coterie.Cli.Tests.Tables;

/// <summary>One node with real files, and the requests that users and operators send to it.</summary>
internal sealed class SampleCluster(CoterieCluster cluster, IPEndPoint dynamo) : IAsyncDisposable
{
    private readonly HttpClient _http = new(new SocketsHttpHandler { UseProxy = false });

    public IPEndPoint Contact => cluster.ContactPoints[0];

    public ClusterMetadata Metadata => cluster.Nodes[0].Metadata;

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    public static async Task<SampleCluster> StartAsync(string directory)
    {
        using var free = new TcpListener(new IPAddress([127, 78, (byte)Random.Shared.Next(256), (byte)Random.Shared.Next(1, 255)]), 0);
        free.Start();
        var dynamo = (IPEndPoint)free.LocalEndpoint;
        free.Stop();
        var settings = new Dictionary<string, string>
        {
            ["DataDirectory"] = directory,
            ["DynamoDb:Address"] = dynamo.ToString(),
            ["DynamoDb:EncryptedAtRest"] = "true",
        };
        return new SampleCluster(await PatientCluster.StartAsync(new CoterieClusterOptions { Nodes = 1, Settings = settings }), dynamo);
    }

    public async Task CreateSamplesAsync()
    {
        foreach (var statement in TableSamples.Keyspaces.Concat(TableSamples.All.SelectMany(static sample => sample.Statements ?? [])))
        {
            await RunAsync(statement);
        }

        foreach (var sample in TableSamples.All.Where(static sample => sample.Statements is null))
        {
            foreach (var (operation, fields) in TableSamples.RequestsFor(sample.Name))
            {
                var json = $$"""{"TableName": "{{sample.Name}}", {{fields}} }""";
                using var body = new StringContent(json, new MediaTypeHeaderValue("application/x-amz-json-1.0"));
                body.Headers.Add("X-Amz-Target", $"DynamoDB_20120810.{operation}");
                await ReadAsync(_http.PostAsync($"http://{dynamo}", body, Cancel));
            }
        }
    }

    /// <returns>The last column of each row, as text.</returns>
    public async Task<List<string>> RunAsync(string statement)
    {
        var result = await NodeClient.ExecuteAsync(Contact, statement, Cancel);
        return [.. result.Rows.Select(static row => Encoding.UTF8.GetString(row[^1].GetValueOrDefault().Span))];
    }

    /// <summary>Sends an operator's request, and waits for its end if it runs in the background.</summary>
    public async Task<JsonNode> OperateAsync(string route, JsonObject request)
    {
        var url = $"http://{cluster.Nodes[0].AdminAddress}/{route}";
        using var body = new StringContent(request.ToJsonString(), new MediaTypeHeaderValue("application/json"));
        using var limit = new CancellationTokenSource(TimeSpan.FromMinutes(5));
        var answer = await ReadAsync(_http.PostAsync(url, body, Cancel));
        for (var id = answer["id"]; id is not null && (bool?)answer["done"] != true; await Task.Delay(20, limit.Token))
        {
            answer = await ReadAsync(_http.GetAsync($"{url}/{id}", Cancel));
        }

        Assert.Null((string?)answer["failure"]);
        return answer;
    }

    public ValueTask DisposeAsync()
    {
        _http.Dispose();
        return cluster.DisposeAsync();
    }

    private static async Task<JsonNode> ReadAsync(Task<HttpResponseMessage> request)
    {
        using var response = await request;
        var text = await response.Content.ReadAsStringAsync(Cancel);
        Assert.True(response.IsSuccessStatusCode, text);
        return JsonNode.Parse(text)!;
    }
}
