using Coterie.Raft;
using Coterie.Simulator.Client;
using Coterie.Simulator.Cluster;
using Coterie.Simulator.Tests.Runs;

namespace Coterie.Simulator.Tests.Datacenters;

/// <summary>Tests in which data centres the metadata's voters and the leaders of Raft groups are placed.</summary>
public sealed class VoterTests
{
    private const string NewTable = "CREATE TABLE s.later (k int PRIMARY KEY)";

    [Fact]
    [Quick]
    public void The_schema_can_change_without_the_data_centre_that_had_most_initial_voters() =>
        Script.Run(SimulatedClusterOptions.Regions(3, 2, 1), script =>
        {
            script.CreateTable();
            script.Wait(10);
            script.CutOff("dc1");
            Assert.Equal(CqlOutcome.Ok, script.AskOnce(NewTable, node: 3).Outcome);
        });

    [Fact]
    public void Voters_are_spread_over_data_centres_that_join_later() =>
        Script.Run(SimulatedClusterOptions.Regions(5, 2, 1) with { Nodes = 5 }, static script =>
        {
            script.Cluster.Join();
            script.Cluster.Join();
            script.Cluster.AwaitServing(Script.Limit);
            script.Wait(10);
            Assert.Equal([5], VotersByDatacenter(script));

            script.Cluster.Join();
            script.Cluster.AwaitServing(Script.Limit);
            script.Await(() => VotersByDatacenter(script).SequenceEqual([2, 2, 1]));
            var epoch = script.Cluster.Newest.Epoch;
            script.Wait(20);
            Assert.Equal(epoch, script.Cluster.Newest.Epoch);
        });

    [Fact]
    public void No_voter_gives_way_to_a_node_that_is_down() => Script.Run(SimulatedClusterOptions.Regions(3, 2, 1), static script =>
    {
        script.Cluster.Nodes[5].Crash(silent: false);
        script.Wait(20);
        Assert.Equal([3, 2], VotersByDatacenter(script));
    });

    [Fact]
    public void A_node_that_is_alone_in_its_data_centre_leads_only_if_it_must() =>
        Script.Run(SimulatedClusterOptions.Regions(2, 2, 1), static script =>
    {
        script.Must(
            "CREATE KEYSPACE g WITH replication = {'class': 'NetworkTopologyStrategy', 'dc1': 1, 'dc2': 1, 'dc3': 1} "
                + "AND consistency = 'global'",
            "CREATE TABLE g.t (k int PRIMARY KEY)");
        var tiebreaker = script.Cluster.Nodes[4].Node!;
        script.Wait(15);
        Assert.InRange(tiebreaker.Groups.Count, 2, 100);
        Assert.All(tiebreaker.Groups, static member => Assert.Equal(RaftRole.Follower, member.Role));

        script.CutOff("dc1");
        script.Wait(15);
        Assert.All(tiebreaker.Groups, static member => Assert.Equal(RaftRole.Follower, member.Role));
        Assert.Equal(CqlOutcome.Ok, script.AskOnce("INSERT INTO g.t (k) VALUES (1)", node: 2).Outcome);
    });

    private static List<int> VotersByDatacenter(Script script) =>
    [
        .. script.Cluster.Nodes.Where(node => script.Cluster.Newest.Voters.Contains(node.Peer))
            .CountBy(static node => node.Datacenter).Select(static pair => pair.Value),
    ];
}
