using Coterie.Simulator.Client;
using Coterie.Simulator.Cluster;
using Coterie.Simulator.Tests.Runs;

namespace Coterie.Simulator.Tests.Datacenters;

/// <summary>A table gets new storage while nodes are absent. The second node alone has the copies of the second region.</summary>
public sealed class AbsentQuorumTests
{
    private const string Create = "CREATE TABLE k.t (k int PRIMARY KEY)";

    private static readonly SimulatedClusterOptions TwoRegions = new() { Nodes = 3, Datacenters = 2 };

    [Theory]
    [InlineData("TRUNCATE k.t")]
    [InlineData(Create)]
    public void The_statement_is_refused_until_it_waives_the_region(string statement) => Run("'dc1': 2, 'dc2': 1", (script, west) =>
    {
        script.CutOff(west);
        script.Wait(20);
        script.Must("CREATE TABLE k.other (k int PRIMARY KEY)");
        if (statement == Create)
        {
            script.Must("DROP TABLE k.t");
        }

        Assert.Matches("in dc2.*IGNORING ABSENT NODES", script.AskOnce(statement, 0).Text);
        Assert.Equal(CqlOutcome.Ok, script.AskOnce($"{statement} IGNORING ABSENT NODES", 0).Outcome);
    });

    [Fact]
    public void A_region_that_was_just_cut_off_fails_the_statement() => Run("'dc1': 2, 'dc2': 1", static (script, west) =>
    {
        script.CutOff(west);

        Assert.Matches("The change is made.*in dc2", script.AskOnce("TRUNCATE k.t", 0).Text);
    });

    [Theory]
    [InlineData("'dc2': 1", 1)]
    [InlineData("'dc1': 2, 'dc2': 1", 2)]
    public void A_dead_node_blocks_nothing_in_one_region_or_below_a_quorum(string factors, int dead) => Run(factors, (script, _) =>
    {
        script.Cluster.Nodes[dead].Kill();
        script.Wait(20);

        Assert.Equal(CqlOutcome.Ok, script.AskOnce("TRUNCATE k.t", 0).Outcome);
    });

    private static void Run(string factors, Action<Script, SimulatedNode> steps) => Script.Run(TwoRegions, script =>
    {
        script.Must($"CREATE KEYSPACE k WITH replication = {{'class': 'NetworkTopologyStrategy', {factors}}}", Create);
        script.Wait(5);
        steps(script, script.Cluster.Nodes.Single(static node => node.Datacenter == "dc2"));
    });
}
