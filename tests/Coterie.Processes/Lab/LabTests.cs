using System.Globalization;
using System.Text.Json.Nodes;
using Coterie.Processes.Fixtures;

namespace Coterie.Processes.Lab;

/// <summary>Tests <c>coterie lab</c> with real processes that are killed. The <c>failover</c> benchmark checks how long writes pause.</summary>
/// <remarks>Runs alone: the lab writes at a fixed rate, so writes time out if the nodes get too little CPU while one of them restarts.</remarks>
[Collection(nameof(Alone))]
public sealed class LabTests
{
    [Fact]
    public async Task Killing_the_leader_loses_no_write_and_leaves_the_leaderless_keyspace_available()
    {
        var lab = await CoterieCommand.RunAsync("lab", "failover", "--rounds", "2", "--calm", "1", "--down", "2", "--rate", "100", "--json");

        Assert.True(lab.ExitCode == 0, lab.ToString());
        var report = JsonNode.Parse(lab.Output)!;
        AssertRight(report, "kill", rounds: 2);
        Assert.Equal(0, (long)report["leaderless"]!["failed"]!);
        Assert.True((long)report["leaderless"]!["unknown"]! == 0, lab.Output);
        Assert.All(["leaderless", "leader_based", "conditional"], name => Assert.InRange((double)report[name]!["longest_gap_ms"]!, 0.1, double.MaxValue));

        // Both faults often hit the same node, because leadership returns to the preferred leader.
        Assert.Equal(2, report["faults"]!.AsArray().Count);
    }

    [Fact]
    [Long]
    public async Task Carts_survive_every_kind_of_fault_and_each_acknowledged_write_is_followed_by_a_read()
    {
        var lab = await CoterieCommand.RunAsync(
            "lab", "all", "--workload", "carts", "--calm", "0.1", "--down", "1", "--rate", "50", "--json");

        Assert.True(lab.ExitCode == 0, lab.ToString());
        var runs = JsonNode.Parse(lab.Output)!["runs"]!.AsArray();
        string[] faults = ["kill", "pause", "partition", "slow-disk", "wrong-clock"];
        Assert.All(faults, (fault, i) =>
        {
            var run = runs[i]!;
            AssertRight(run, fault, rounds: 1);
            Assert.Equal(("carts", 0), ((string)run["workload"]!, (long)run["leaderless"]!["failed"]!));
            Assert.All(
                [run["leaderless"]!, run["leader_based"]!], one => Assert.Equal((int)one["acked"]!, (int)one["requests"]!["reads"]!));
        });
    }

    [Theory]
    [Long]
    [InlineData("carts")]
    [InlineData("events")]
    public async Task Carts_and_events_survive_a_kill_without_lost_or_resurrected_data(string workload)
    {
        var lab = await CoterieCommand.RunAsync(
            "lab", "failover", "--workload", workload, "--rounds", "1", "--calm", "1", "--down", "2", "--rate", "100", "--json");

        Assert.True(lab.ExitCode == 0, lab.ToString());
        var report = JsonNode.Parse(lab.Output)!;
        AssertRight(report, "kill", rounds: 1);
        Assert.Equal(workload, (string)report["workload"]!);
        Assert.Equal(0, (long)report["leaderless"]!["failed"]!);
    }

    [Fact]
    [Long]
    public async Task Regions_that_are_cut_apart_take_local_writes_and_catch_up()
    {
        var lab = await CoterieCommand.RunAsync("lab", "regions", "--calm", "1", "--down", "3", "--rate", "20", "--json");

        Assert.True(lab.ExitCode == 0, lab.ToString());
        var report = JsonNode.Parse(lab.Output)!;
        var cut = report["lines"]!.AsArray().Where(static line => (bool)line!["isCut"]!).ToList();
        Assert.Equal([0, 60, 0, 60], cut.Select(static line => (int)line!["failed"]!));
        Assert.InRange((double)report["lines"]![1]!["medianMilliseconds"]!, 70, double.MaxValue);
        Assert.Equal(0, (int)report["result"]!["missing"]!);
        Assert.InRange((long)report["result"]!["catchUp"]!["crossed"]!, 1, long.MaxValue);
        foreach (var region in new[] { 0, 1 })
        {
            var bounds = report["bounds"]!.AsArray().Select(one => (double)one!["regions"]![region]!["seconds"]!).ToList();
            Assert.Equal(bounds[..^1].Order(), bounds[..^1]);
            Assert.InRange(bounds[^2], 3, double.MaxValue);
            Assert.InRange(bounds[^1], 0, bounds[^2]);
        }
    }

    [Fact]
    [Long]
    public async Task Lab_pauses_the_leader_of_an_existing_cluster_and_shows_a_timeline()
    {
        await using var cluster = await DevCluster.StartAsync();
        using var directory = new TemporaryDirectory();
        var picture = Path.Combine(directory.Path, "timeline.svg");

        var lab = await CoterieCommand.RunAsync("lab", "pause", "--contact", cluster.Admin(2).ToString(), "--rounds", "1", "--calm", "1", "--down", "3", "--rate", "100", "--svg", picture);

        Assert.True(lab.ExitCode == 0, lab.ToString());
        Assert.Contains("while the leader is paused", File.ReadAllText(picture), StringComparison.Ordinal);
        var lines = lab.Output.Split('\n');
        Assert.Contains(lines, line => line.StartsWith("round 1: ", StringComparison.Ordinal) && line.Contains("was the leader and was paused, ready again after", StringComparison.Ordinal));
        Assert.Contains(lines, line => line.StartsWith("leader", StringComparison.Ordinal) && line.Contains('█', StringComparison.Ordinal));
        Assert.All(["leaderless  ", "leader-based", "leaderless IF"], name => Assert.Matches($"(?m)^{name}  .*[▁-█]", lab.Output));
        Assert.Contains(lines, line => line.Contains('✗', StringComparison.Ordinal) && line.Contains('▲', StringComparison.Ordinal));
        Assert.Matches(@"\| acknowledged and lost +\| +0 \| +0 \| +0 \|", lab.Output);
        Assert.DoesNotContain('\e', lab.Output);

        // The lab has dropped its tables.
        await using var client = await cluster.ConnectAsync();
        foreach (var keyspace in new[] { "coterie_lab_leader_based", "coterie_lab_leaderless" })
        {
            Assert.Empty((await client.AskAsync($"SELECT table_name FROM system_schema.tables WHERE keyspace_name = '{keyspace}'")).Rows);
        }
    }

    [Fact]
    [Long]
    public async Task A_node_of_an_existing_cluster_is_restarted_with_its_original_command()
    {
        using var directory = new TemporaryDirectory();
        var configurations = NodeConfiguration.Cluster(directory.Path, 3);
        var nodes = configurations.Select(one => one.Start()).ToList();
        try
        {
            await nodes[0].LineAsync(" Up: ");

            var lab = await CoterieCommand.RunAsync(
                "lab", "failover", "--contact", configurations[0].Admin.ToString(), "--rounds", "1", "--calm", "1", "--down", "1", "--rate", "50", "--json");

            Assert.True(lab.ExitCode == 0, lab.ToString());
            AssertRight(JsonNode.Parse(lab.Output)!, "kill", rounds: 1);
            Assert.Single(nodes, node => node.HasExited);
        }
        finally
        {
            // The restarted node is not a child of this process, so find it by its pid file.
            var now = configurations.Select(one => Path.Combine(one.DataDirectory, "coterie.pid")).Where(File.Exists).Select(path => int.Parse(File.ReadAllText(path), CultureInfo.InvariantCulture));
            foreach (var process in now.Where(Signals.IsAlive))
            {
                Signals.Send(process, PosixSignalNumber.Kill);
            }

            foreach (var node in nodes)
            {
                await node.DisposeAsync();
            }
        }
    }

    [Theory]
    [InlineData("--rounds", "0", "--rounds must be from 1 to 1000")]
    [InlineData("--rate", "0.5", "--rate must be from 1 to 20000")]
    [InlineData("--calm", "0", "--calm must be from 0.1 to 600")]
    [InlineData("--down", "601", "--down must be from 0.1 to 600")]
    [InlineData("--register-reads", "SOME", "--register-reads must be one of: ALL, ANY, EACH_QUORUM, LOCAL_ONE, LOCAL_QUORUM, LOCAL_SERIAL, ONE, QUORUM, SERIAL, THREE, TWO")]
    public async Task Invalid_options_are_refused(string option, string value, string problem)
    {
        var refused = await CoterieCommand.RunAsync("lab", "failover", option, value);
        Assert.Equal((64, $"coterie: {problem}"), (refused.ExitCode, refused.ErrorLines[0]));
    }

    [Fact]
    public async Task Partitioning_the_leader_loses_nothing_and_leaves_the_host_network_untouched()
    {
        var rules = File.ReadAllText("/proc/net/route") + File.ReadAllText("/proc/net/fib_trie");
        var lab = await CoterieCommand.RunAsync("lab", "partition", "--rounds", "1", "--calm", "1", "--down", "4", "--rate", "100", "--json");
        Assert.SkipWhen(lab.ExitCode == 69 && lab.Error.StartsWith("coterie: a partition needs ", StringComparison.Ordinal), lab.Error);

        Assert.True(lab.ExitCode == 0, lab.ToString());
        var report = JsonNode.Parse(lab.Output)!;
        AssertRight(report, "partition", rounds: 1);
        Assert.Equal(0, (long)report["leaderless"]!["failed"]!);
        Assert.Equal(rules, File.ReadAllText("/proc/net/route") + File.ReadAllText("/proc/net/fib_trie"));
    }

    [Fact]
    [Long]
    public async Task Reads_at_ONE_of_a_node_that_is_cut_off_are_stale_and_the_history_of_the_registers_shows_it()
    {
        var lab = await CoterieCommand.RunAsync("lab", "partition", "--rounds", "1", "--calm", "1", "--down", "4", "--rate", "20", "--register-reads", "ONE", "--json");
        Assert.SkipWhen(lab.ExitCode == 69 && lab.Error.StartsWith("coterie: a partition needs ", StringComparison.Ordinal), lab.Error);

        Assert.True(lab.ExitCode == 1, lab.ToString());
        var registers = JsonNode.Parse(lab.Output)!["registers"]!;
        Assert.Equal((false, "ONE"), ((bool)registers["linearizable"]!, (string)registers["reads"]!));
        Assert.True((bool)JsonNode.Parse(lab.Output)!["leaderless_registers"]!["linearizable"]!);
        var violation = registers["violation"]!.AsArray().Select(call => (string)call!).ToList();
        Assert.InRange(violation.Count, 2, 6);
        Assert.All(violation, call => Assert.Matches(@"^register \d: (read|write) \d+( if \d+)? at 127\.\d+\.\d+\.\d+:\d+, from \d+\.\d+ s to (\d+\.\d+ s|unknown)$", call));

        // The lab keeps the nodes' data after a failure.
        var kept = lab.ErrorLines.Single(line => line.Contains("are kept in ", StringComparison.Ordinal)).Split("are kept in ")[1];
        Directory.Delete(kept, recursive: true);
    }

    [Fact]
    public async Task Partitioning_an_existing_cluster_is_refused()
    {
        var refused = await CoterieCommand.RunAsync("lab", "partition", "--contact", "127.0.0.1");
        Assert.Equal(64, refused.ExitCode);
        Assert.Contains("leave out --contact", refused.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_clock_step_of_more_than_ten_years_is_refused()
    {
        var refused = await CoterieCommand.RunAsync("lab", "wrong-clock", "--clock-step", "-315360001");
        Assert.Equal((64, "coterie: --clock-step must be from -315360000 to 315360000"), (refused.ExitCode, refused.ErrorLines[0]));
    }

    [Fact]
    public async Task An_unwritable_SVG_path_is_refused_before_the_run()
    {
        var refused = await CoterieCommand.RunAsync("lab", "failover", "--svg", "/nowhere/timeline.svg");
        Assert.Equal((64, "coterie: --svg: there is no directory /nowhere"), (refused.ExitCode, refused.ErrorLines[0]));
    }

    [Fact]
    public async Task Lab_reports_an_unreachable_contact_node()
    {
        var nobody = Addresses.First();
        var refused = await CoterieCommand.RunAsync("lab", "failover", "--contact", nobody.ToString());
        Assert.Equal(69, refused.ExitCode);
        Assert.Contains($"no node answers at the admin address {nobody}:{Addresses.AdminPort}", refused.Error, StringComparison.Ordinal);
    }

    private static void AssertRight(JsonNode report, string fault, int rounds)
    {
        Assert.Equal((fault, rounds), ((string)report["fault"]!, (int)report["rounds"]!));
        Assert.Equal(rounds, report["faults"]!.AsArray().Count);
        foreach (var (name, reads) in new[] { ("registers", "QUORUM"), ("leaderless_registers", "SERIAL") })
        {
            var registers = report[name]!;
            Assert.Equal((true, reads), ((bool)registers["linearizable"]!, (string)registers["reads"]!));
            Assert.InRange((int)registers["operations"]!, 20, int.MaxValue);
            Assert.InRange((int)registers["conditional"]!, 1, int.MaxValue);
        }

        foreach (var name in new[] { "leaderless", "leader_based", "conditional" })
        {
            var keyspace = report[name]!;
            Assert.Equal((0, 0, 0, 0), ((long)keyspace["lost"]!, (long)keyspace["returned"]!, (long)keyspace["unread"]!, (long)keyspace["failed_found"]!));
            Assert.Equal(rounds, keyspace["gaps_ms"]!.AsArray().Count);
            Assert.Equal((double)keyspace["longest_gap_ms"]!, keyspace["gaps_ms"]!.AsArray().Max(gap => (double)gap!));
            Assert.True((long)keyspace["acked"]! > 100);
            Assert.True((double)keyspace["p50_ms"]! > 0 && (double)keyspace["p99_ms"]! >= (double)keyspace["p50_ms"]! && (double)keyspace["p999_ms"]! > 0);
        }
    }
}
