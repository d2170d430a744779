using System.Net;
using System.Net.Sockets;
using System.Text.Json.Nodes;
using Coterie.WebConsole.Tests.Http;

namespace Coterie.WebConsole.Tests.Quorum.Trial;

/// <summary>Tests <c>/api/quorum/trial</c> over a real socket, with an unreachable cluster.</summary>
public sealed class TrialApiTests : IAsyncLifetime
{
    private ConsoleOverSocket _console = null!;

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    public async ValueTask InitializeAsync()
    {
        // A port that nothing listens on: it was free a moment ago.
        using var free = new TcpListener(IPAddress.Loopback, 0);
        free.Start();
        var nobody = (IPEndPoint)free.LocalEndpoint;
        var cluster = new ConsoleCluster([new ConsoleNode("node1", nobody, nobody)]);
        _console = await ConsoleOverSocket.StartAsync(cluster);
    }

    public ValueTask DisposeAsync() => _console.DisposeAsync();

    [Theory]
    [InlineData("POST")]
    [InlineData("DELETE")]
    public async Task Nothing_is_written_without_the_token_of_a_page(string method)
    {
        var (status, answer) = await AskAsync(method, "", null);
        Assert.Equal(HttpStatusCode.Forbidden, status);
        Assert.Contains("X-Coterie-Token", (string)answer["problem"]!, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("?n=0", "N must be from 1")]
    [InlineData("?n=3&r=9", "R must be from 1 to 3")]
    [InlineData("?trials=many", "trials must be a number from 0 to 5000, not 'many'")]
    [InlineData("?N=3&R=9&Trials=1", "R must be from 1 to 3")]
    [InlineData("?color=red", "there is no parameter 'color'")]
    [InlineData("?model=cluster", "the delays of this cluster are not known")]
    public async Task An_invalid_query_is_refused_with_a_reason(string query, string why)
    {
        var (status, answer) = await AskAsync("POST", query, await _console.TokenAsync());
        Assert.Equal(HttpStatusCode.BadRequest, status);
        Assert.StartsWith(why, (string)answer["problem"]!, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Without_a_node_a_trial_is_refused_with_a_reason()
    {
        var (status, answer) = await AskAsync("POST", "?r=1&w=1&trials=10", await _console.TokenAsync());
        Assert.Equal(HttpStatusCode.Conflict, status);
        Assert.StartsWith("The cluster cannot be queried: no node answers at the admin address", (string)answer["problem"]!, StringComparison.Ordinal);

        (status, answer) = await AskAsync("GET", "", null);
        Assert.Equal((HttpStatusCode.OK, "Idle"), (status, (string)answer["phase"]!));
        (status, answer) = await AskAsync("DELETE", "", await _console.TokenAsync());
        Assert.Equal((HttpStatusCode.Conflict, "No trial is running."), (status, (string)answer["problem"]!));
    }

    [Fact]
    public async Task A_stale_read_needs_the_token_of_a_page_and_a_lab()
    {
        Assert.Equal(HttpStatusCode.Forbidden, (await AskAsync("POST", "/stale-read", null)).Status);
        var (status, answer) = await AskAsync("POST", "/stale-read", await _console.TokenAsync());
        Assert.Equal((HttpStatusCode.Conflict, "Only the console of coterie dev can cut a node off."), (status, (string)answer["problem"]!));
    }

    [Fact]
    public async Task The_trial_API_is_in_the_OpenAPI_document()
    {
        var document = JsonNode.Parse(await _console.Client.GetStringAsync(_console.Address("/api/openapi.json"), Cancel))!;
        var trial = document["paths"]!["/api/quorum/trial"]!;
        Assert.Contains(trial["post"]!["parameters"]!.AsArray(), static one => (string)one!["name"]! == "trials");
        Assert.Contains("result", (await _console.DocumentAsync()).PropertiesOf("get", "/api/quorum/trial", 200));
    }

    private Task<(HttpStatusCode Status, JsonObject Answer)> AskAsync(string method, string query, string? token) => _console.SendAsync(method, $"/api/quorum/trial{query}", token);
}
