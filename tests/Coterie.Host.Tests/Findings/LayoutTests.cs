using Coterie.Host.Admin;
using Coterie.Host.Admin.Findings;
using static Coterie.Host.Tests.Findings.FakeCluster;

namespace Coterie.Host.Tests.Findings;

/// <summary>The advice on data centres and racks, and whether several nodes can be stopped together.</summary>
public sealed class LayoutTests
{
    [Fact]
    public void Each_of_two_equal_data_centres_is_needed_and_that_is_no_problem()
    {
        var cluster = Regions("a", "a", "b", "b");
        cluster.Placement = cluster.Placement! with { Voters = Quorum(2, 1, 1, 2, 3) };

        Assert.Equal(
            [
                "The loss of a would stop QUORUM, SERIAL and feeds in shop; changes of the schema: "
                    + "it has half or more of the copies and of the voters",
                "The loss of b would stop QUORUM, SERIAL and feeds in shop: it has half or more of the copies",
            ],
            AdviceOf(cluster));
        Assert.Empty(cluster.Headlines);
    }

    [Fact]
    public void Neither_one_data_centre_nor_three_get_advice()
    {
        Assert.Empty(AdviceOf(new FakeCluster(5)));
        Assert.Empty(AdviceOf(Regions("a", "a", "b", "b", "c")));
    }

    [Fact]
    public void A_keyspace_in_one_data_centre_and_a_leader_based_one_are_named()
    {
        var cluster = Regions("a", "a", "b", "b", "c");
        cluster.Placement = cluster.Placement! with
        {
            Layouts = [new(["near"], "QUORUM", [Quorum(2, 1, 1, 2)]), new(["bank"], "QUORUM", [Quorum(2, 1, 1, 2, 3)])],
            LeaderBased = ["bank"],
        };

        Assert.Equal(
            [
                "The loss of a would stop all requests for some or all keys of near; all writes to bank: it has half or more of the copies",
                "The failure of one node would stop QUORUM for near: there are only two copies, and a quorum needs both",
            ],
            AdviceOf(cluster));
    }

    [Fact]
    public void The_only_node_of_a_rack_is_named_with_what_it_stores()
    {
        var cluster = new FakeCluster(5);
        foreach (var (node, rack) in new[] { (1, "x"), (2, "x"), (3, "y"), (4, "z"), (5, "z") })
        {
            cluster.ChangePeer(node, peer => peer with { Rack = rack });
        }

        cluster.Placement =
            cluster.Placement! with { Layouts = [new(["shop"], "QUORUM", [Quorum(2, 0.5, 1, 3, 4), Quorum(2, 0.5, 2, 3, 5)])] };

        Assert.StartsWith("node3 stores 100 % of the rows of shop, where an even share is 60 %", Assert.Single(AdviceOf(cluster)));
    }

    [Theory]
    [InlineData(true, 1, 2, 3)]
    [InlineData(true, 7)]
    [InlineData(true, 1, 4)]
    [InlineData(false, 1, 2)]
    [InlineData(false, 1, 2, 3, 7)]
    public void Nodes_can_be_stopped_together_if_all_quorums_with_clients_remain(bool expected, params int[] nodes)
    {
        var cluster = Regions("a", "a", "a", "b", "b", "b", "c");
        cluster.Placement = cluster.Placement! with
        {
            Layouts =
            [
                .. cluster.Placement.Layouts,
                new(["shop"], PlacementReport.LocalLevelOf("a"), [Quorum(2, 1, 1, 2, 3)]),
                new(["shop"], PlacementReport.LocalLevelOf("b"), [Quorum(2, 1, 4, 5, 6)]),
                new(["shop"], PlacementReport.LocalLevelOf("c"), [Quorum(1, 1, 7)]),
            ],
        };

        var survey = cluster.Survey;
        Assert.Equal(expected, StopCheck.Of(survey, survey.MembersOf(nodes.Select(static node => $"id{node}"))).Count == 0);
    }

    [Theory]
    [InlineData("a", null)]
    [InlineData("a a", "'a': 2")]
    [InlineData("a a a a b", "'a': 3")]
    [InlineData("a b b", "'a': 1, 'b': 2")]
    public void A_keyspace_with_one_copy_in_a_larger_cluster_gets_a_statement_that_adds_copies(string datacenters, string? factors)
    {
        var cluster = Regions(datacenters.Split(' '));
        cluster.Placement = cluster.Placement! with { Layouts = [new(["Shop"], "QUORUM", [Quorum(1, 1, 1)])] };

        var advice = cluster.Survey.Advice().SingleOrDefault(static advice => advice.Kind == "only-one-copy");

        Assert.Equal(
            factors is null ? null : $"ALTER KEYSPACE \"Shop\" WITH replication = {{'class': 'NetworkTopologyStrategy', {factors}}}",
            advice?.Next.Split('`')[1]);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public void Only_a_chosen_factor_gets_the_advice_to_alter_it(int copies)
    {
        var cluster = Regions("a", "a");
        var quorum = copies == 1 ? Quorum(1, 1, 1) : Quorum(2, 1, 1, 2);
        cluster.Placement = cluster.Placement! with { Layouts = [new(["carts", "shop"], "QUORUM", [quorum])], Provisional = ["carts"] };
        Assert.Contains(copies == 1 ? "ALTER KEYSPACE shop" : "ALTER KEYSPACE", Next(), StringComparison.Ordinal);

        cluster.Placement = cluster.Placement with { Provisional = ["carts", "shop"] };
        Assert.StartsWith("The copies rise to three by themselves", Next(), StringComparison.Ordinal);

        string Next() => cluster.Survey.Advice().Single(static advice => advice.Kind.StartsWith("only-", StringComparison.Ordinal)).Next;
    }

    private static IEnumerable<string> AdviceOf(FakeCluster cluster) => cluster.Survey.Advice().Select(static advice => advice.Headline);

    /// <summary>
    /// Creates a cluster with one node in each of the given data centres. Each is a voter, and has a copy of the keyspace shop.
    /// </summary>
    private static FakeCluster Regions(params string[] datacenters)
    {
        var cluster = new FakeCluster(datacenters.Length);
        foreach (var (index, datacenter) in datacenters.Index())
        {
            cluster.ChangePeer(index + 1, peer => peer with { Datacenter = datacenter });
        }

        cluster.Placement = cluster.Placement! with { Layouts = [new(["shop"], "QUORUM", [cluster.Placement.Voters])] };
        return cluster;
    }
}
