using System.Globalization;
using System.Text.Json.Nodes;
using Coterie.Processes.Fixtures;

namespace Coterie.Processes.Dev;

/// <summary>Tests the console's lab through its API, with real processes.</summary>
public sealed class ConsoleLabTests : IAsyncLifetime
{
    private ConsoleOfCluster _console = null!;

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    // Uses --restart to check that a node killed from the lab stays down anyway.
    public async ValueTask InitializeAsync() => _console = await ConsoleOfCluster.StartAsync("/lab", "--restart");

    public ValueTask DisposeAsync() => _console.DisposeAsync();

    [Fact]
    [Long]
    public async Task Killing_the_leader_pauses_leader_based_writes_and_loses_no_acknowledged_write()
    {
        await ChangeAsync(HttpMethod.Post, "stream?workload=plain");
        await UntilAsync("both keyspaces are written to, and somebody leads", lab => Acknowledged(lab, "leaderless") > 100 && Acknowledged(lab, "leaderBased") > 100 && Leader(lab) is not null);
        var leader = await SettledLeaderAsync();

        await ChangeAsync(HttpMethod.Post, $"nodes/{leader}/kill");
        var during = await UntilAsync("another leads", lab => Leader(lab) is { } next && next != leader);
        Assert.Equal("Dead", State(during, leader));
        var after = Acknowledged(during, "leaderBased");
        var conditional = Acknowledged(during, "conditional");
        await UntilAsync("leader-based and conditional writes go on", lab => Acknowledged(lab, "leaderBased") > after + 100 && Acknowledged(lab, "conditional") > conditional + 100);

        await ChangeAsync(HttpMethod.Post, $"nodes/{leader}/start");
        var back = await UntilAsync("the node is back", lab => State(lab, leader) == "Up" && lab["faults"]![0]!["to"] is not null);
        var fault = back["faults"]!.AsArray().Single()!;
        Assert.Equal((leader, "killed", true), ((string)fault["node"]!, (string)fault["what"]!, (bool)fault["led"]!));

        // A write is due every 20 ms, so at least one was late during the election.
        Assert.InRange((double)fault["leaderBasedGapMs"]!, 30, 20_000);
        Assert.InRange((double)fault["conditionalGapMs"]!, 1, 20_000);

        await ChangeAsync(HttpMethod.Delete, "stream");
        var done = await UntilAsync("all that was acknowledged has been looked for", lab => (string)lab["phase"]! == "Done");
        foreach (var keyspace in new[] { "leaderless", "leaderBased", "conditional" })
        {
            Assert.Equal((0, 0, 0), ((int)done[keyspace]!["finding"]!["lost"]!, (int)done[keyspace]!["finding"]!["unread"]!, (int)done[keyspace]!["finding"]!["wrong"]!));
        }
    }

    [Fact]
    public async Task After_a_split_the_ordinary_cart_has_lost_the_coffee_and_the_add_wins_cart_nothing()
    {
        await ChangeAsync(HttpMethod.Post, "cart");

        var lab = await UntilAsync("the node is connected again", static lab => State(lab, "node3") == "Up");
        Assert.Equal("""{"ordinary":["coffee"],"addWins":[]}""", lab["cart"]!["lost"]!.ToJsonString());
        Assert.Equal(
            """{"ordinary":["sugar"],"addWins":["coffee","sugar"]}""", lab["cart"]!["steps"]!.AsArray()[^1]!["phone"]!.ToJsonString());
    }

    [Fact]
    [Long]
    public async Task The_regions_need_two_data_centres_and_then_lose_nothing()
    {
        using var refused = await _console.Client.PostAsync(_console.Address("/api/lab/regions"), null, Cancel);
        Assert.Contains("--dcs 2", await refused.Content.ReadAsStringAsync(Cancel), StringComparison.Ordinal);

        await using var two = await ConsoleOfCluster.StartAsync("/lab", "--dcs", "2");
        await ChangeAsync(HttpMethod.Post, "regions", two);
        var regions = (await LabAsync(two))["regions"]!;
        Assert.Equal((8, 0), (regions["lines"]!.AsArray().Count, (int)regions["result"]!["missing"]!));
    }

    /// <summary>Returns the leader once it has led for 100 writes. Leadership is rebalanced in a keyspace's first seconds.</summary>
    private async Task<string> SettledLeaderAsync()
    {
        while (true)
        {
            var before = await LabAsync();
            var after = await UntilAsync("a hundred writes more", lab => Acknowledged(lab, "leaderBased") > Acknowledged(before, "leaderBased") + 100 && Leader(lab) is not null);
            if (Acknowledged(after, "leaderBased") > 300 && Leader(after) is { } leader && leader == Leader(before))
            {
                return leader;
            }
        }
    }

    [Fact]
    [Long]
    public async Task The_cluster_outlives_all_of_its_nodes_and_a_stop_finds_one_that_is_paused()
    {
        foreach (var node in new[] { "node1", "node2", "node3" })
        {
            await ChangeAsync(HttpMethod.Post, $"nodes/{node}/kill");
            await _console.Supervisor.LineAsync(line => line.StartsWith($"{node} (", StringComparison.Ordinal) && line.EndsWith("was killed from the lab", StringComparison.Ordinal));
        }

        var dead = await LabAsync();
        Assert.All(["node1", "node2", "node3"], node => Assert.Equal("Dead", State(dead, node)));
        await ChangeAsync(HttpMethod.Post, "nodes/node1/start");
        await ChangeAsync(HttpMethod.Post, "nodes/node2/start");
        await UntilAsync("two serve clients again", lab => State(lab, "node1") == "Up" && State(lab, "node2") == "Up");
        Assert.Equal("Dead", State(await LabAsync(), "node3"));

        await ChangeAsync(HttpMethod.Post, "nodes/node2/pause");
        Assert.Equal("Paused", State(await LabAsync(), "node2"));
        _console.Supervisor.Signal(PosixSignalNumber.Terminate);

        Assert.Equal(0, await _console.Supervisor.ExitAsync());
        Assert.DoesNotContain(_console.Supervisor.Lines, static line => line.Contains("did not stop", StringComparison.Ordinal));
    }

    [Fact]
    [Long]
    public async Task The_lab_adopts_a_manually_restarted_node_and_stops_it_with_the_others()
    {
        await using var plain = await ConsoleOfCluster.StartAsync("/lab");
        var directory = Path.Combine(plain.Directory, "node2");
        Signals.Send(int.Parse(await File.ReadAllTextAsync(Path.Combine(directory, "coterie.pid"), Cancel), CultureInfo.InvariantCulture), PosixSignalNumber.Kill);
        await plain.Supervisor.LineAsync("was killed by SIGKILL (9)");
        Assert.Equal("Dead", State(await LabAsync(plain), "node2"));

        await using var byHand = CoterieProcess.Start("start", "--exit-with-parent", "--config", Path.Combine(directory, "coterie.json"));
        await Until.TrueAsync("the lab sees it", async () => State(await LabAsync(plain), "node2") == "Up");
        await ChangeAsync(HttpMethod.Post, "nodes/node2/pause", plain);
        Assert.Equal("Paused", State(await LabAsync(plain), "node2"));
        plain.Supervisor.Signal(PosixSignalNumber.Terminate);

        Assert.Equal(0, await plain.Supervisor.ExitAsync());
        Assert.Equal(0, await byHand.ExitAsync());
    }

    private static int Acknowledged(JsonNode lab, string keyspace) => (int)lab[keyspace]!["acknowledged"]!;

    private static string? Leader(JsonNode lab) => (string?)lab["nodes"]!.AsArray().FirstOrDefault(static node => (int)node!["leads"]! > 0)?["name"];

    private static string State(JsonNode lab, string node) => (string)lab["nodes"]!.AsArray().Single(one => (string)one!["name"]! == node)!["state"]!;

    private Task<JsonNode> LabAsync() => LabAsync(_console);

    private static async Task<JsonNode> LabAsync(ConsoleOfCluster console) => JsonNode.Parse(await console.Client.GetStringAsync(console.Address("/api/lab"), Cancel))!;

    private async Task<JsonNode> UntilAsync(string what, Func<JsonNode, bool> isSo)
    {
        JsonNode? lab = null;
        await Until.TrueAsync(what, async () => isSo(lab = await LabAsync()));
        return lab!;
    }

    private Task ChangeAsync(HttpMethod method, string path) => ChangeAsync(method, path, _console);

    private static async Task ChangeAsync(HttpMethod method, string path, ConsoleOfCluster console)
    {
        using var request = new HttpRequestMessage(method, console.Address($"/api/lab/{path}"));
        using var answer = await console.Client.SendAsync(request, Cancel);
        Assert.True(answer.IsSuccessStatusCode, await answer.Content.ReadAsStringAsync(Cancel));
    }
}
