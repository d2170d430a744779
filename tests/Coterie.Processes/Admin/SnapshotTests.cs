using System.Net;
using System.Text;
using System.Text.Json.Nodes;
using Coterie.Processes.Fixtures;

namespace Coterie.Processes.Admin;

/// <summary>Tests <c>coterie snapshot</c> and how its admin endpoints handle bad input.</summary>
public sealed class SnapshotTests(QuietCluster quiet) : IClassFixture<QuietCluster>
{
    private static readonly HttpClient Http = new();

    [Fact]
    public async Task A_snapshot_is_taken_listed_and_cleared_on_all_nodes()
    {
        var taken = await RunAsync("--name", "all");
        Assert.True(taken.ExitCode == 0, taken.ToString());
        foreach (var node in new[] { 1, 2, 3 })
        {
            Assert.Contains(quiet.Cluster.Cql(node).ToString(), taken.Output, StringComparison.Ordinal);
            Assert.True(File.Exists(Path.Combine(quiet.Cluster.Data, $"node{node}", "snapshots", "all", "CURRENT")));
        }

        var again = await RunAsync("--name", "all");
        Assert.Equal(1, again.ExitCode);
        Assert.Contains($"{quiet.Cluster.Cql(2)}: snapshot all already exists", again.Output, StringComparison.Ordinal);

        var list = JsonNode.Parse((await RunAsync("--list", "--json")).Output)!.AsArray();
        Assert.Equal(3, list.Count(node => node!["snapshots"]!.AsArray().Any(static one => (string?)one!["name"] == "all")));

        Assert.Equal(0, (await RunAsync("--clear", "all")).ExitCode);
        var gone = await RunAsync("--clear", "all");
        Assert.Equal(1, gone.ExitCode);
        Assert.Contains("there is no snapshot all", gone.Output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_snapshot_that_races_with_a_schema_change_is_reported_as_failed()
    {
        using var stop = new CancellationTokenSource();
        var changing = ChangeSchemaAsync(stop.Token);
        await Until.TrueAsync("a change comes between", async () =>
        {
            var taken = await RunAsync("--name", "moving");
            await RunAsync("--clear", "moving");
            return taken.ExitCode == 1 && taken.Error.Contains("the schema changed during the snapshot", StringComparison.Ordinal);
        });
        await stop.CancelAsync();
        await changing;
    }

    [Fact]
    public async Task A_snapshot_can_be_taken_on_a_single_node()
    {
        var two = quiet.Cluster.Cql(2).ToString();
        Assert.Equal(0, (await RunAsync("--node", two, "--name", "one")).ExitCode);
        Assert.False(Directory.Exists(Path.Combine(quiet.Cluster.Data, "node1", "snapshots", "one")));
        Assert.Equal(0, (await RunAsync("--node", two, "--clear", "one")).ExitCode);
        var unknown = await RunAsync("--node", "192.0.2.1");
        Assert.Equal(1, unknown.ExitCode);
        Assert.Contains("the cluster has no node 192.0.2.1", unknown.Error, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("../../store", "a name has 1 to 64 letters")]
    [InlineData("before-format-1", "names that begin with before-format- are reserved for the snapshots that a node takes")]
    public async Task An_invalid_snapshot_name_is_refused_by_each_node(string name, string why)
    {
        var refused = await RunAsync("--name", name);
        Assert.Equal(1, refused.ExitCode);
        Assert.Equal(3, refused.Output.Split('\n').Count(line => line.Contains(why, StringComparison.Ordinal)));
    }

    [Fact]
    public async Task Mutually_exclusive_options_are_refused() => Assert.Equal(64, (await RunAsync("--list", "--clear", "a")).ExitCode);

    [Theory]
    [InlineData("")]
    [InlineData("null")]
    [InlineData("[]")]
    [InlineData("{}")]
    [InlineData("""{"name":null}""")]
    [InlineData("""{"name":7}""")]
    [InlineData("""{"name":"a","path":"/tmp"}""")]
    [InlineData("""{"name":"a","name":"b"}""")]
    [InlineData("""{"name":""}""")]
    [InlineData("""{"name":".."}""")]
    [InlineData("""{"name":"a/b"}""")]
    [InlineData("""{"name":"a\u0000"}""")]
    public async Task A_malformed_snapshot_request_is_refused(string body)
    {
        foreach (var path in new[] { "/snapshot", "/snapshot/clear" })
        {
            using var content = new StringContent(body, Encoding.UTF8, "application/json");
            Assert.Equal(HttpStatusCode.BadRequest, (await Http.PostAsync(Address(path), content, TestContext.Current.CancellationToken)).StatusCode);
        }
    }

    [Fact]
    public async Task A_web_page_cannot_take_a_snapshot()
    {
        using var request = new HttpRequestMessage(HttpMethod.Post, Address("/snapshot")) { Content = JsonContent.Create(new { name = "page" }) };
        request.Headers.Add("Origin", "http://localhost");
        Assert.Equal(HttpStatusCode.Forbidden, (await Http.SendAsync(request, TestContext.Current.CancellationToken)).StatusCode);
        Assert.Equal(HttpStatusCode.MethodNotAllowed, (await Http.GetAsync(Address("/snapshot"), TestContext.Current.CancellationToken)).StatusCode);
    }

    private async Task ChangeSchemaAsync(CancellationToken stop)
    {
        await using var client = await quiet.Cluster.ConnectAsync();
        while (!stop.IsCancellationRequested)
        {
            await client.AskAsync("CREATE KEYSPACE moving WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 1}");
            await client.AskAsync("DROP KEYSPACE moving");
        }
    }

    private string Address(string path) => $"http://{quiet.Cluster.Admin(1)}{path}";

    private Task<CommandResult> RunAsync(params string[] options) => CoterieCommand.RunAsync(["snapshot", .. options, "--contact", quiet.Cluster.Admin(1).ToString()]);
}
