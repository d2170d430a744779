using System.Net;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Coterie.Processes.Fixtures;
using Coterie.Testing;
using Coterie.WebConsole.Tests.Http;
using Microsoft.Extensions.Logging.Abstractions;

namespace Coterie.WebConsole.Tests.Query;

/// <summary>Tests <c>/api/query</c> against real nodes.</summary>
public sealed partial class QueryOfClusterTests : IAsyncLifetime
{
    private readonly HttpClient _client = new(new OpenApiValidatingHandler());
    private CoterieCluster _cluster = null!;
    private ConsoleServer _console = null!;

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    public async ValueTask InitializeAsync()
    {
        _cluster = await PatientCluster.StartAsync(3);
        var nodes = new ConsoleCluster([.. _cluster.Nodes.Select((node, index) => new ConsoleNode($"node{index + 1}", node.ContactPoint, node.AdminAddress))]);
        _console = await ConsoleServer.StartAsync(new IPEndPoint(IPAddress.Loopback, 0), nodes, TimeProvider.System, NullLoggerFactory.Instance, null, Cancel);
        var page = await _client.GetStringAsync(Address("/query"), Cancel);
        _client.DefaultRequestHeaders.Add("X-Coterie-Token", TokenInPage().Match(page).Groups[1].Value);
    }

    public async ValueTask DisposeAsync()
    {
        _client.Dispose();
        await _console.DisposeAsync();
        await _cluster.DisposeAsync();
    }

    [Fact]
    public async Task Rows_are_paged_with_a_replica_report_even_after_a_node_dies()
    {
        await AskAsync("CREATE KEYSPACE shop WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 3}");
        await AskAsync("CREATE TABLE shop.cart (p int, id int, v text, PRIMARY KEY (p, id))");
        await AskAsync($"BEGIN UNLOGGED BATCH {string.Join("; ", Enumerable.Range(0, 5).Select(static id => $"INSERT INTO shop.cart (p, id, v) VALUES (1, {id}, 'v{id}')"))}; APPLY BATCH");

        var seen = new List<string>();
        JsonNode? page = null;
        do
        {
            page = await AskAsync("SELECT id, v FROM shop.cart WHERE p = 1", pageSize: 2, pagingState: (string?)page?["pagingState"]);
            seen.AddRange(page["rows"]!.AsArray().Select(static row => $"{row![0]}={row[1]}"));
            Assert.Equal((3, 2), (page["vote"]!["replicas"]!.AsArray().Count, (int)page["vote"]!["required"]!));
        }
        while (page["pagingState"] is not null);
        Assert.Equal(["0=v0", "1=v1", "2=v2", "3=v3", "4=v4"], seen);

        await AskAsync("INSERT INTO shop.cart (p, id) VALUES (2, 0)");
        await AskAsync("INSERT INTO shop.cart (p, id, v) VALUES (2, 1, 'null')");
        await AskAsync("INSERT INTO shop.cart (p, id, v) VALUES (2, 2, 'a\nb')");
        var texts = await AskAsync("SELECT v FROM shop.cart WHERE p = 2");
        Assert.Equal([null, "null", "a\nb"], texts["rows"]!.AsArray().Select(static row => (string?)row![0]));
        Assert.Null(texts["vote"]!["stalenessMs"]);

        var aged = new { statement = "SELECT v FROM shop.cart WHERE p = 2", consistency = "ONE", maxStaleness = "2min" };
        using var alone = await _client.PostAsJsonAsync(Address("/api/query"), aged, Cancel);
        Assert.InRange((long)JsonNode.Parse(await alone.Content.ReadAsStringAsync(Cancel))!["vote"]!["stalenessMs"]!, 0, 120_000);

        var dead = await DieAsync(0);
        var after = await AskAsync("SELECT v FROM shop.cart WHERE p = 1 AND id = 3");
        Assert.Equal("v3", (string)after["rows"]![0]![0]!);
        Assert.NotEqual(dead, (string)after["node"]!);
    }

    [Fact]
    public async Task A_syntax_error_has_a_position_and_unavailability_is_not_a_client_error()
    {
        var (status, wrong) = await PostAsync("SELECT key\nFRM system.local", null, null);
        Assert.Equal((HttpStatusCode.BadRequest, "SyntaxError", 2, 0), (status, (string)wrong["code"]!, (int)wrong["line"]!, (int)wrong["column"]!));

        await AskAsync("CREATE KEYSPACE shop WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 3}");
        await AskAsync("CREATE TABLE shop.cart (id int PRIMARY KEY, v text)");
        await DieAsync(1);
        await DieAsync(2);
        (status, var problem) = await PostAsync("SELECT v FROM shop.cart WHERE id = 1", null, null);
        Assert.Equal(HttpStatusCode.ServiceUnavailable, status);
        Assert.Contains((string)problem["code"]!, (string[])["Unavailable", "ReadTimeout"]);
    }

    /// <returns>The killed node's CQL address.</returns>
    private async Task<string> DieAsync(int node)
    {
        await _cluster.Nodes[node].KillAsync();
        return _cluster.ContactPoints[node].ToString();
    }

    /// <summary>Retries a statement until it succeeds, since the other nodes take a while to notice a dead one.</summary>
    private async Task<JsonNode> AskAsync(string statement, int? pageSize = null, string? pagingState = null)
    {
        JsonNode? answer = null;
        await Until.TrueAsync(statement, async () =>
        {
            (var status, answer) = await PostAsync(statement, pageSize, pagingState);
            Assert.True(status is HttpStatusCode.OK or HttpStatusCode.ServiceUnavailable, answer.ToString());
            return status == HttpStatusCode.OK;
        });
        return answer!;
    }

    private async Task<(HttpStatusCode Status, JsonNode Answer)> PostAsync(string statement, int? pageSize, string? pagingState)
    {
        using var response = await _client.PostAsJsonAsync(Address("/api/query"), new { statement, pageSize, pagingState }, Cancel);
        return (response.StatusCode, JsonNode.Parse(await response.Content.ReadAsStringAsync(Cancel))!);
    }

    private string Address(string path) => $"http://{_console.Address}{path}";

    [GeneratedRegex("name=\"coterie-token\" content=\"([^\"]+)\"")]
    private static partial Regex TokenInPage();
}
