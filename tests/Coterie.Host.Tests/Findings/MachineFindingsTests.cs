using static Coterie.Host.Tests.Findings.FakeCluster;

namespace Coterie.Host.Tests.Findings;

/// <summary>The findings and the advice where machines have several nodes.</summary>
public sealed class MachineFindingsTests
{
    [Fact]
    public void Whether_dead_nodes_are_known_to_be_down_goes_by_machines()
    {
        Assert.Empty(OnMachines("aaabc").Kill(1, 2, 3).ReasonsNotToStop(1));
        Assert.StartsWith("The effect is not known", Assert.Single(OnMachines("aaabc").Kill(4, 5).ReasonsNotToStop(4)));
    }

    [Theory]
    [InlineData("10.0.0.1:9043", "gocql", true)]
    [InlineData("10.0.0.1:9043", null, false)]
    [InlineData("10.0.0.2:9042", "gocql", false)]
    public void A_driver_that_ignores_ports_is_found_if_nodes_share_an_address(string second, string? driver, bool isFound)
    {
        var cluster = OnMachines("aabc").ChangePeer(2, peer => peer with { CqlAddress = second })
            .Change(3, report => report with { DriversIgnoringPorts = driver is null ? [] : [driver] });

        Assert.Equal(isFound ? 1 : 0, cluster.Headlines.Length);
        Assert.All(cluster.Headlines, static line => Assert.Matches("^Clients with gocql .* node1 and node2 share 10.0.0.1$", line));
    }

    [Theory]
    [InlineData("abcde", "but QUORUM still works")]
    [InlineData("aabbc", "one more failure would stop QUORUM for shop")]
    public void The_next_failure_may_be_that_of_a_machine(string machines, string expected)
    {
        var cluster = OnMachines(machines).Kill(5);
        cluster.Placement = cluster.Placement! with { Layouts = [new(["shop"], "QUORUM", [Quorum(3, 1, 1, 2, 3, 4, 5)])] };

        Assert.EndsWith(expected, Assert.Single(cluster.Survey.Findings()).Effect);
    }

    [Fact]
    public void A_dead_node_is_looked_up_in_the_log_and_a_dead_machine_is_started_or_replaced_whole()
    {
        Assert.StartsWith("Read the log of the machine of node1", OnMachines("aabcd").Kill(1).Survey.Findings()[0].Next);
        Assert.Matches(
            "^Start node1 and node2 .*replace 10.0.0.1:9042,10.0.0.2:9042 ", OnMachines("aabcd").Kill(1, 2).Survey.Findings()[0].Next);
    }

    [Theory]
    [InlineData("aabcc", 0)]
    [InlineData("abcde", 1)]
    public void Racks_are_uneven_only_if_a_whole_machine_stores_more(string machines, int advice)
    {
        var cluster = OnMachines(machines);
        foreach (var (index, rack) in "xxyzz".Index())
        {
            cluster.ChangePeer(index + 1, peer => peer with { Rack = $"{rack}" });
        }

        cluster.Placement =
            cluster.Placement! with { Layouts = [new(["shop"], "QUORUM", [Quorum(2, 0.5, 1, 3, 4), Quorum(2, 0.5, 2, 3, 5)])] };

        Assert.Equal(advice, cluster.Survey.Advice().Count);
    }

    [Fact]
    public void A_node_with_far_more_cores_than_it_can_use_gets_advice_for_its_machine()
    {
        var cluster = OnMachines("aab").ChangeAll(static report => report with { Cores = 11 });
        cluster.Placement = cluster.Placement! with { Layouts = [] };
        Assert.Empty(cluster.Survey.Advice());

        var advice = Assert.Single(cluster.Change(1, static report => report with { Cores = 16 }).Survey.Advice());

        Assert.StartsWith("Writes cannot use most cores of node1: it has 16", advice.Headline);
        Assert.Contains("set `Nodes` to 6", advice.Next, StringComparison.Ordinal);
        Assert.Empty(cluster.Headlines);
    }

    [Theory]
    [InlineData("abc", 0)]
    [InlineData("aab", 1)]
    public void Copies_on_one_machine_get_advice(string machines, int advice) => Assert.Equal(
        advice, OnMachines(machines).Survey.Advice().Count(static one => one.Effect.EndsWith("copies of shop", StringComparison.Ordinal)));

    /// <summary>One node for each letter, which names its machine.</summary>
    private static FakeCluster OnMachines(string machines) => machines.Index().Aggregate(
        new FakeCluster(machines.Length),
        static (cluster, one) => cluster.ChangePeer(one.Index + 1, peer => peer with { Machine = $"{one.Item}" }));
}
