using System.Net;
using Coterie.Tools.Lab;
using Coterie.WebConsole.Lab;
using Coterie.WebConsole.Tests.Http;

namespace Coterie.WebConsole.Tests.Lab;

/// <summary>Tests the lab's API over a real socket, with fake nodes.</summary>
public sealed class LabApiTests : IAsyncLifetime
{
    private const string NoSuchAction =
        "There is no such action; use kill, pause, resume, cutoff, join, start, slowdisk, fixdisk, wrongclock or fixclock.";

    private readonly FakeNodes _nodes = new();
    private ConsoleOverSocket _console = null!;

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    public async ValueTask InitializeAsync() =>
        _console = await ConsoleOverSocket.StartAsync(lab: _nodes);

    public ValueTask DisposeAsync() => _console.DisposeAsync();

    [Theory]
    [InlineData("POST", "/api/lab/nodes/node1/kill", null)]
    [InlineData("POST", "/api/lab/nodes/node1/kill", "0123456789abcdeF")]
    [InlineData("POST", "/api/lab/nodes/node1/kill", "")]
    [InlineData("POST", "/api/lab/stream", null)]
    [InlineData("POST", "/api/lab/check", null)]
    [InlineData("POST", "/api/lab/cart", null)]
    [InlineData("POST", "/api/lab/regions", null)]
    [InlineData("DELETE", "/api/lab/stream", "0123456789abcde")]
    public async Task Nothing_is_changed_without_the_token(string method, string path, string? token)
    {
        var (status, answer) = await _console.SendAsync(method, path, token);

        Assert.Equal(HttpStatusCode.Forbidden, status);
        Assert.Contains("X-Coterie-Token", (string)answer["problem"]!, StringComparison.Ordinal);
        Assert.Equal(LabProcess.Running, _nodes.StateOf("node1"));
        Assert.Equal("Idle", (string)(await _console.SendAsync("GET", "/api/lab", null)).Answer["phase"]!);
    }

    [Fact]
    public async Task The_token_is_in_the_page()
    {
        var page = await _console.Client.GetStringAsync(_console.Address("/lab"), Cancel);
        Assert.Contains("<meta name=\"coterie-token\" content=\"", page, StringComparison.Ordinal);
        Assert.Contains("Start the writes", page, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_node_is_killed_and_paused_and_comes_back()
    {
        foreach (var (action, state, shown) in new[]
        {
            ("pause", LabProcess.Paused, "Paused"), ("resume", LabProcess.Running, "Starting"),
            ("cutoff", LabProcess.CutOff, "CutOff"), ("join", LabProcess.Running, "Starting"),
            ("slowdisk", LabProcess.SlowDisk, "SlowDisk"), ("fixdisk", LabProcess.Running, "Starting"),
            ("wrongclock", LabProcess.WrongClock, "WrongClock"), ("fixclock", LabProcess.Running, "Starting"),
            ("kill", LabProcess.Dead, "Dead"), ("start", LabProcess.Running, "Starting"),
        })
        {
            var (status, answer) = await _console.SendAsync("POST", $"/api/lab/nodes/node2/{action}", await _console.TokenAsync());
            Assert.Equal((HttpStatusCode.OK, state), (status, _nodes.StateOf("node2")));
            Assert.Equal(shown, (string)answer["nodes"]![1]!["state"]!);
        }
    }

    [Theory]
    [InlineData("nodes/node1/start", HttpStatusCode.Conflict, "node1 is not dead.")]
    [InlineData("nodes/node1/resume", HttpStatusCode.Conflict, "node1 is not paused.")]
    [InlineData("nodes/node1/join", HttpStatusCode.Conflict, "node1 is not cut off.")]
    [InlineData("nodes/node9/kill", HttpStatusCode.NotFound, "There is no node with that name; the nodes are node1, node2, node3.")]
    [InlineData("nodes/node1/0", HttpStatusCode.BadRequest, NoSuchAction)]
    [InlineData("nodes/node1/explode", HttpStatusCode.BadRequest, NoSuchAction)]
    [InlineData("check", HttpStatusCode.Conflict, "No check has left writes unread.")]
    [InlineData("stream?workload=poems", HttpStatusCode.BadRequest, "There is no such workload; use plain, carts or events.")]
    public async Task An_invalid_request_is_refused_with_a_reason(string path, HttpStatusCode refused, string reason)
    {
        var (status, answer) = await _console.SendAsync("POST", $"/api/lab/{path}", await _console.TokenAsync());
        Assert.Equal((refused, reason), (status, (string)answer["problem"]!));
    }

    [Theory]
    [InlineData("node1/pause", "node1 has a wrong clock.")]
    [InlineData("node1/fixdisk", "node1 was not given a slow disk.")]
    [InlineData("node2/fixclock", "node2 was not given a wrong clock.")]
    [InlineData("node2/wrongclock", "so that a majority keeps the right time.")]
    public async Task A_node_has_one_fault_at_a_time_and_a_cluster_one_wrong_clock(string path, string reason)
    {
        await _nodes.DoAsync("node1", LabAction.WrongClock, Cancel);

        var (status, answer) = await _console.SendAsync("POST", $"/api/lab/nodes/{path}", await _console.TokenAsync());

        Assert.Equal(HttpStatusCode.Conflict, status);
        Assert.EndsWith(reason, (string)answer["problem"]!, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_failed_action_gives_a_reason_and_the_lab_still_works()
    {
        await _console.SendAsync("POST", "/api/lab/nodes/node3/kill", await _console.TokenAsync());
        Assert.Equal("That could not be done: the disk is full.", (string)(await _console.SendAsync("POST", "/api/lab/nodes/node3/start", await _console.TokenAsync())).Answer["problem"]!);
        Assert.StartsWith("The writes cannot start: ", (string)(await _console.SendAsync("POST", "/api/lab/stream", await _console.TokenAsync())).Answer["problem"]!, StringComparison.Ordinal);
        Assert.Equal("No writes are running.", (string)(await _console.SendAsync("DELETE", "/api/lab/stream", await _console.TokenAsync())).Answer["problem"]!);
        Assert.Equal(HttpStatusCode.OK, (await _console.SendAsync("POST", "/api/lab/nodes/node1/kill", await _console.TokenAsync())).Status);
    }

    [Fact]
    public async Task The_cart_says_why_it_cannot_run_and_leaves_no_result()
    {
        var token = await _console.TokenAsync();
        var (status, answer) = await _console.SendAsync("POST", "/api/lab/cart", token);
        Assert.Equal(HttpStatusCode.Conflict, status);
        Assert.StartsWith("The cart could not be run: ", (string)answer["problem"]!, StringComparison.Ordinal);
        Assert.Null((await _console.SendAsync("POST", "/api/lab/nodes/node2/kill", token)).Answer["cart"]);

        Assert.Equal(
            "The cart needs at least three nodes, and all nodes must be up and connected.",
            (string)(await _console.SendAsync("POST", "/api/lab/cart", token)).Answer["problem"]!);
    }

    [Fact]
    public async Task The_API_matches_its_OpenAPI_document()
    {
        var paths = (await _console.SendAsync("GET", "/api/openapi.json", null)).Answer["paths"]!.AsObject();
        Assert.Equal(
            ["/api/lab", "/api/lab/stream", "/api/lab/check", "/api/lab/nodes/{name}/{action}", "/api/lab/regions", "/api/lab/cart"],
            paths.Select(static path => path.Key).Where(static path => path.StartsWith("/api/lab", StringComparison.Ordinal)));
        Assert.Equal((await _console.DocumentAsync()).PropertiesOf("get", "/api/lab", 200), (await _console.SendAsync("GET", "/api/lab", null)).Answer.Select(static one => one.Key));
        foreach (var (change, statuses) in new[]
        {
            (paths["/api/lab/stream"]!["post"]!, "200 403 409 400"),
            (paths["/api/lab/stream"]!["delete"]!, "200 403 409"),
            (paths["/api/lab/cart"]!["post"]!, "200 403 409"),
            (paths["/api/lab/regions"]!["post"]!, "200 403 409"),
            (paths["/api/lab/nodes/{name}/{action}"]!["post"]!, "200 403 409 400 404"),
        })
        {
            Assert.Equal("pageToken", Assert.Single(change["security"]![0]!.AsObject()).Key);
            Assert.Equal(statuses.Split(' '), change["responses"]!.AsObject().Select(static one => one.Key));
        }
    }
}
