using System.Globalization;
using System.Net;
using System.Net.Sockets;
using System.Text.Json.Nodes;
using Coterie.Processes.Fixtures;
using Coterie.Testing;

namespace Coterie.Processes.Shell;

/// <summary><c>coterie status</c> and <c>coterie ring</c>.</summary>
public sealed class ReportTests(SharedCluster shared)
{
    [Fact]
    public async Task Status_shows_each_node_as_each_sees_it()
    {
        var cluster = shared.Cluster;
        await AllSeeAllAsync(cluster);

        var text = await CoterieCommand.RunAsync("status", "--contact", cluster.Admin(2).ToString());

        Assert.Equal(0, text.ExitCode);
        Assert.StartsWith("Cluster testing (", text.Output, StringComparison.Ordinal);
        foreach (var node in new[] { 1, 2, 3 })
        {
            var row = Row(text.Output, cluster.Cql(node).ToString());
            Assert.Equal(["datacenter1", "rack1", "ready", "up"], row[1..5]);
            Assert.Matches("^[0-9.]+ [KM]iB$", row[5]);
        }
    }

    [Fact]
    public async Task Ring_shows_each_nodes_tokens_and_ownership()
    {
        var cluster = shared.Cluster;

        var text = await CoterieCommand.RunAsync("ring", "--contact", cluster.Admin(1).ToString());
        var json = JsonNode.Parse((await CoterieCommand.RunAsync("ring", "--json", "--contact", cluster.Admin(1).ToString())).Output)!;

        Assert.All([1, 2, 3], node => Assert.Equal(["datacenter1", "rack1", "yes", "16", "33.3 %"], Row(text.Output, cluster.Cql(node).ToString())[1..6]));
        var tokens = json["nodes"]!.AsArray().SelectMany(node => node!["tokens"]!.AsArray().Select(token => long.Parse((string)token!, CultureInfo.InvariantCulture))).ToList();
        Assert.Equal(48, tokens.Distinct().Count());
        Assert.All(tokens, token => Assert.Contains(text.Output.Split('\n'), line => line.Contains($" {token} ", StringComparison.Ordinal)));
        Assert.Equal(1.0, json["nodes"]!.AsArray().Sum(node => (double)node!["ownership"]!), 6);
    }

    [Fact]
    public async Task Status_and_ring_show_a_dead_node_as_down()
    {
        await using var cluster = await PatientCluster.StartAsync();
        await cluster.Nodes[1].KillAsync();
        await Until.TrueAsync("both others see node 2 down", async () =>
            Row((await CoterieCommand.RunAsync("status", "--contact", cluster.Admin(1).ToString())).Output, cluster.Cql(2).ToString()) is var row
            && row[3] == "no answer" && row[4] == "down");

        var status = JsonNode.Parse((await CoterieCommand.RunAsync("status", "--json", "--contact", cluster.Admin(3).ToString())).Output)!;
        var ring = await CoterieCommand.RunAsync("ring", "--contact", cluster.Admin(1).ToString());

        Assert.Equal("no", Row(ring.Output, cluster.Cql(2).ToString())[3]);
        var down = Assert.Single(status["nodes"]!.AsArray(), node => node!["report"] is null);
        Assert.Equal(cluster.Cql(2).ToString(), (string?)down!["node"]!["cqlAddress"]);
        Assert.False((bool)down["node"]!["up"]!);
    }

    [Fact]
    public async Task Status_lists_findings_and_its_exit_status_says_whether_a_node_can_be_stopped()
    {
        await using var cluster = await PatientCluster.StartAsync();
        await cluster.ExecuteScriptAsync("""
            CREATE KEYSPACE shop WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 3};
            CREATE TABLE shop.cart (id int PRIMARY KEY);
            """);
        await Until.TrueAsync("a node can be stopped", async () => (await StatusAsync("--can-stop", $"{cluster.Cql(2)}")).ExitCode == 0);

        await cluster.Nodes[1].KillAsync();
        var refused = await StatusAsync("--can-stop");
        await cluster.Nodes[2].KillAsync();
        await Until.TrueAsync("the outage is listed", async () => await StatusAsync() is { ExitCode: 0 } status
            && status.Output.Contains("OUTAGE   Writes and reads at QUORUM to shop fail: ", StringComparison.Ordinal));

        Assert.Equal(1, refused.ExitCode);
        Assert.StartsWith($"Do not stop {cluster.Cql(1)} now\nWARNING  Requests at QUORUM to shop", refused.Output, StringComparison.Ordinal);
        Assert.Equal("quorum-lost", (string?)JsonNode.Parse((await StatusAsync("--json")).Output)!["findings"]![0]!["kind"]);
        Assert.Equal(64, (await StatusAsync("--can-stop", "nobody")).ExitCode);

        Task<CommandResult> StatusAsync(params string[] options) =>
            CoterieCommand.RunAsync(["status", "--contact", $"{cluster.Admin(1)}", .. options]);
    }

    [Fact]
    [Long]
    public async Task Two_slow_disks_of_three_are_findings_although_neither_node_is_sick()
    {
        await using var cluster = await DevCluster.StartAsync(new Dictionary<string, string> { ["COTERIE__Timeouts__Write"] = "10s" });
        using var http = new HttpClient();
        int[] slow = [2, 3];
        foreach (var node in slow)
        {
            using var answer = await http.PostAsJsonAsync($"http://{cluster.Admin(node)}/lab/disk", new { seconds = 4 });
            answer.EnsureSuccessStatusCode();
        }

        string[] status = ["status", "--contact", $"{cluster.Admin(1)}"];
        await Until.TrueAsync("both disks are findings", async () => await CoterieCommand.RunAsync(status) is var shown
            && slow.All(node => shown.Output.Contains($"{cluster.Cql(node)} has a slow disk", StringComparison.Ordinal)));
        await Until.TrueAsync("the healthy node must not be stopped", async () =>
            await CoterieCommand.RunAsync([.. status, "--can-stop"]) is { ExitCode: 1 } refused
            && refused.Output.Contains("have slow disks", StringComparison.Ordinal));
    }

    [Fact]
    public async Task Status_shows_the_leader_of_a_leader_based_keyspace()
    {
        var cluster = shared.Cluster;
        await using var client = await cluster.ConnectAsync();
        await client.AskAsync("CREATE KEYSPACE led WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 3} AND consistency = 'global'");
        using var http = new HttpClient();
        JsonNode? group = null;
        string[] metrics = [];
        var text = "";

        // The first leader may hand over to the preferred one, so retry until all the reports agree.
        await Until.TrueAsync("the status names a leader, as text and as JSON, and it leads by its own metrics", async () =>
        {
            var status = JsonNode.Parse((await CoterieCommand.RunAsync("status", "--json", "--contact", cluster.Admin(2).ToString())).Output)!;
            group = status["groups"]!.AsArray().SingleOrDefault();
            text = (await CoterieCommand.RunAsync("status", "--contact", cluster.Admin(1).ToString())).Output;
            metrics = await Task.WhenAll(Enumerable.Range(1, 3).Select(node => http.GetStringAsync(new Uri($"http://{cluster.Admin(node)}/metrics"))));
            return group?["leader"] is not null && group["applied"]!.AsArray().All(applied => applied is not null && (long)applied > 0)
                && text.Contains($"1 of 1 healthy, led by {group["leader"]}\n", StringComparison.Ordinal)
                && metrics[LeaderOf(group) - 1].Contains($"coterie_group_leads{{group=\"{group["id"]}\"}} 1", StringComparison.Ordinal);
        });

        var leader = LeaderOf(group!);

        Assert.Equal(3, group!["members"]!.AsArray().Count);
        Assert.All(Enumerable.Range(1, 3), node => Assert.Contains(
            $"coterie_group_leads{{group=\"{group["id"]}\"}} {(node == leader ? 1 : 0)}", metrics[node - 1], StringComparison.Ordinal));
        Assert.All(metrics, text => Assert.Contains($"coterie_group_leader_changes_total{{group=\"{group["id"]}\"}} ", text, StringComparison.Ordinal));

        int LeaderOf(JsonNode group) => Enumerable.Range(1, 3).Single(node => cluster.Cql(node).ToString() == (string?)group["leader"]);
    }

    [Fact]
    public async Task Repair_takes_a_table_with_its_keyspace()
    {
        var repaired = await CoterieCommand.RunAsync("repair", "shared.ready", "--json", "--contact", shared.Cluster.Admin(1).ToString());
        var unknown = await CoterieCommand.RunAsync("repair", "shared.nothing", "--contact", shared.Cluster.Admin(1).ToString());

        Assert.True(repaired.ExitCode == 0, repaired.ToString());
        Assert.Contains("\"table\": \"ready\"", repaired.Output, StringComparison.Ordinal);
        Assert.Equal((1, "coterie: there is no table shared.nothing\n"), (unknown.ExitCode, unknown.Error));
    }

    [Fact]
    public async Task The_exit_status_reports_readiness()
    {
        await using var cluster = await PatientCluster.StartAsync(2);
        string[] ask = ["status", "--ready", "--contact", cluster.Admin(1).ToString()];

        var ready = await CoterieCommand.RunAsync(ask);
        await cluster.Nodes[1].KillAsync();
        await Until.TrueAsync("a node without a majority is not ready", async () =>
            await CoterieCommand.RunAsync(ask) is { ExitCode: 69, Output: "not ready: fewer than a majority of the nodes are seen alive\n" });

        Assert.Equal((0, "ready\n"), (ready.ExitCode, ready.Output));
    }

    [Theory]
    [InlineData("status")]
    [InlineData("ring")]
    public async Task The_error_for_an_unreachable_node_suggests_a_fix(string command)
    {
        var nobody = Addresses.First();
        var refused = await CoterieCommand.RunAsync(command, "--contact", nobody.ToString());
        Assert.Equal(69, refused.ExitCode);
        Assert.Equal($"coterie: no node answers at the admin address {nobody}:{Addresses.AdminPort}: Connection refused", refused.ErrorLines[0]);

        // The middle of the advice depends on what runs nodes on this machine. AdminContactTests checks each case.
        Assert.StartsWith("coterie: name a node that is running with --contact HOST[:PORT], or ", refused.ErrorLines[1], StringComparison.Ordinal);
        Assert.EndsWith("; a node on another machine requires TLS: --authority FILE", refused.ErrorLines[1], StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_contact_whose_name_does_not_resolve_gets_advice_for_the_deployment()
    {
        // A label of more than 63 characters fails without a query to a name server.
        var name = new string('a', 64) + ".invalid";

        var refused = await CoterieCommand.RunAsync(["status", "--contact", name], input: null, [("KUBERNETES_SERVICE_HOST", "set")]);

        Assert.Equal(64, refused.ExitCode);
        Assert.StartsWith($"coterie: {name}: ", refused.ErrorLines[0], StringComparison.Ordinal);
        Assert.Contains("kubectl describe pod", refused.ErrorLines[1], StringComparison.Ordinal);
    }

    [Fact]
    [Long]
    public async Task Scripts_get_JSON_and_an_exit_status_from_whichever_nodes_are_left()
    {
        await using var cluster = await PatientCluster.StartAsync();
        await cluster.ExecuteScriptAsync(
            "CREATE KEYSPACE shop WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 3}; "
            + "CREATE TABLE shop.cart (id int PRIMARY KEY);");
        string[] status = ["status", "--contact", $"{cluster.Admin(1)},{cluster.Admin(2)}", "--contact", $"{cluster.Admin(3)}"];

        await cluster.Nodes[0].KillAsync();
        await Until.TrueAsync("there is only a warning", async () => await ExitCodeAsync("warning") == 1 && await ExitCodeAsync("outage") == 0);

        await cluster.Nodes[1].KillAsync();
        await Until.TrueAsync("there is an outage", async () => await ExitCodeAsync("outage") == 1);
        var text = await CoterieCommand.RunAsync(status);
        Assert.Equal(0, text.ExitCode);
        Assert.Contains("1 of 3 nodes serving, without a majority", text.Output, StringComparison.Ordinal);
        Assert.Contains("In shop, writes and reads still work at ONE\n", text.Output, StringComparison.Ordinal);
        Assert.DoesNotContain("nothing to compare", text.Output, StringComparison.Ordinal);

        await cluster.Nodes[2].KillAsync();
        var json = await CoterieCommand.RunAsync([.. status, "--json"]);
        Assert.Equal((69, "no-node-answers"), (json.ExitCode, (string?)JsonNode.Parse(json.Output)!["findings"]![0]!["kind"]));

        async Task<int> ExitCodeAsync(string severity) => (await CoterieCommand.RunAsync([.. status, "--fail-on", severity])).ExitCode;
    }

    [Fact]
    public async Task A_node_that_does_not_answer_in_time_gets_advice_on_the_timeout()
    {
        using var silent = new TcpListener(IPAddress.Loopback, 0);
        silent.Start();

        var result = await CoterieCommand.RunAsync("ring", "--timeout", "1", "--contact", $"{silent.LocalEndpoint}");

        Assert.Equal(69, result.ExitCode);
        Assert.StartsWith("coterie: give a busy node more time with --timeout", result.ErrorLines[1], StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_contact_that_is_not_an_admin_port_is_reported()
    {
        var refused = await CoterieCommand.RunAsync("status", "--contact", shared.Cluster.Cql(1).ToString());
        Assert.Equal(69, refused.ExitCode);
        Assert.Contains("is not a node's admin port (9180 by default)", refused.ErrorLines[0], StringComparison.Ordinal);
    }

    private static Task AllSeeAllAsync(CoterieCluster cluster) => Until.TrueAsync("all nodes see all nodes", async () =>
        (await CoterieCommand.RunAsync("status", "--contact", cluster.Admin(1).ToString())).Output.Split('\n')
            .Count(line => line.Contains("| up  ", StringComparison.Ordinal)) == 3);

    /// <summary>The cells of the row whose first cell is <paramref name="first"/>.</summary>
    private static string[] Row(string table, string first) =>
        table.Split('\n').Select(line => line.Split('|', StringSplitOptions.TrimEntries)).First(cells => cells.Length > 1 && cells[1] == first)[1..];
}
