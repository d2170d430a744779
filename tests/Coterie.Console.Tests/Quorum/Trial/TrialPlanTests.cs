using Coterie.Model.Consistency;
using Coterie.Quorum;
using Coterie.WebConsole.Quorum.Trial;

namespace Coterie.WebConsole.Tests.Quorum.Trial;

public sealed class TrialPlanTests
{
    private static readonly DateTimeOffset Now = DateTimeOffset.FromUnixTimeMilliseconds(1_700_000_000_000);

    [Fact]
    public void A_single_data_centre_takes_the_clusters_data_centre_name()
    {
        var plan = Plan(Trials.Question("2", "1", "QUORUM"), Trials.Nodes("east", "east", "east"))!;

        Assert.Equal("CREATE KEYSPACE coterie_trial_1700000000000 WITH replication = {'class': 'NetworkTopologyStrategy', 'east': 2}", plan.KeyspaceDefinition);
        Assert.Equal(3, plan.Writers.Count);
        Assert.Equal((new TrialSide(ConsistencyLevel.Quorum, 0), new TrialSide(ConsistencyLevel.Quorum, 1)), (plan.Write, plan.Read));
        Assert.Equal("DROP KEYSPACE IF EXISTS coterie_trial_1700000000000", plan.Removal);
    }

    [Fact]
    public void Reads_and_writes_are_coordinated_in_their_chosen_data_centres()
    {
        var plan = Plan(Trials.Question("1,2", "LOCAL_QUORUM", "LOCAL_ONE", "dc2"), Trials.Nodes("dc1", "dc2", "dc2"))!;

        Assert.Equal("node1", Assert.Single(plan.Writers).Name);
        Assert.Equal(["node2", "node3"], plan.Readers.Select(static node => node.Name));
        Assert.Contains("'dc1': 1, 'dc2': 2", plan.KeyspaceDefinition, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("4", 100, "N is 4 in east, which has 3 nodes. Each copy needs its own node, so N can be at most 3 here.")]
    [InlineData("3,3", 100, "The setting has copies in data centre dc1, but this cluster has east (3 nodes), so it cannot be tried here.")]
    [InlineData("3", -1, "The number of trials must be from 0 to 5,000, not -1.")]
    [InlineData("3", 5_001, "The number of trials must be from 0 to 5,000, not 5001.")]
    public void An_impossible_trial_is_refused_with_a_reason(string replicas, int trials, string why)
    {
        Assert.Null(TrialPlan.Make(Trials.Question(replicas), Trials.Nodes("east", "east", "east"), trials, Now, out var problem));
        Assert.Equal(why, problem);
    }

    [Fact]
    public void With_several_data_centres_the_name_must_match()
    {
        Assert.Null(TrialPlan.Make(Trials.Question("1"), Trials.Nodes("east", "west"), 1, Now, out var problem));
        Assert.Contains("in data centre dc1, but this cluster has east (1 node), west (1 node)", problem, StringComparison.Ordinal);
        Assert.Single(Plan(Trials.Question("west:1"), Trials.Nodes("east", "west"))!.Writers);
    }

    [Fact]
    public void Without_a_live_node_there_is_no_coordinator()
    {
        Assert.Null(TrialPlan.Make(Trials.Question(), [.. Trials.Nodes("dc1", "dc1", "dc1").Select(static node => node with { Up = false })], 1, Now, out var problem));
        Assert.Equal("No node is up in dc1, so there is no coordinator.", problem);
    }

    [Fact]
    public void Waits_span_the_range_and_are_denser_near_zero()
    {
        var waits = Enumerable.Range(0, 3_000).Select(static trial => TrialPlan.WaitOf(trial, 40)).ToList();

        Assert.InRange(waits.Min(), 0, 0);
        Assert.InRange(waits.Max(), 38, 40);
        Assert.InRange(waits.Count(static wait => wait == 0), 1_000, 1_001);
        Assert.True(waits.Count(static wait => wait is > 0 and < 10) > 3 * waits.Count(static wait => wait is >= 20 and < 30));
        Assert.InRange(Enumerable.Range(0, 3_000).Max(static trial => TrialPlan.WaitOf(trial, 1e9)), 0, TrialLimits.WaitMillisecondsMax);
    }

    [Theory]
    [InlineData("coterie_trial_1699999000000", true)]
    [InlineData("coterie_trial_1699999990000", false)]
    [InlineData("coterie_trial_", false)]
    [InlineData("coterie_trial_mine", false)]
    [InlineData("shop", false)]
    public void Only_keyspaces_of_old_trials_are_leftovers(string keyspace, bool leftover) => Assert.Equal(leftover, TrialPlan.IsLeftover(keyspace, Now));

    [Fact]
    public void A_lost_node_is_not_picked_again_and_reads_avoid_the_writer_if_possible()
    {
        var nodes = Trials.Nodes("dc1", "dc1", "dc1");
        var roster = new TrialRoster(nodes, nodes);
        var picked = Enumerable.Range(0, 9).Select(trial => roster.Pick(trial)!.Value).ToList();
        Assert.All(picked, static one => Assert.NotEqual(one.Writer, one.Reader));
        Assert.Equal(6, picked.Distinct().Count());

        roster.Lose(nodes[1], "the server closed the connection.");
        Assert.All(Enumerable.Range(0, 9), trial => Assert.DoesNotContain(nodes[1], Pair(roster.Pick(trial)!.Value)));
        Assert.Equal((true, "node2 was lost (the server closed the connection). It is no longer used."), (roster.ReadsElsewhere, roster.Problem));

        roster.Lose(nodes[0], "x");
        Assert.Equal((nodes[2], nodes[2]), roster.Pick(5));
        Assert.False(roster.ReadsElsewhere);
        roster.Lose(nodes[2], "x");
        Assert.Null(roster.Pick(6));
    }

    private static TrialNode[] Pair((TrialNode Writer, TrialNode Reader) nodes) => [nodes.Writer, nodes.Reader];

    private static TrialPlan? Plan(QuorumQuestion question, IReadOnlyList<TrialNode> nodes) => TrialPlan.Make(question, nodes, 100, Now, out _);
}
