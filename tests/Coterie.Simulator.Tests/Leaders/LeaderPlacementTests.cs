using Coterie.Model.Ids;
using Coterie.Raft;
using Coterie.Simulator.Client;
using Coterie.Simulator.Cluster;
using Coterie.Simulator.Tests.Runs;
using Coterie.Simulator.Workloads;

namespace Coterie.Simulator.Tests.Leaders;

public sealed class LeaderPlacementTests
{
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(30);

    [Fact]
    public void Leaders_are_spread_over_the_nodes_and_again_after_some_were_away() =>
        Seeds.Run(3, static seed =>
        {
            var cluster = new SimulatedCluster(seed, new SimulatedClusterOptions { Nodes = 5 });
            cluster.Start(Limit);
            var workload = new RegisterWorkload(cluster.Simulation, cluster.CqlAddresses, new RegisterWorkloadOptions { Timestamps = TimestampSource.Leader });
            workload.CreateTable(Replication.Three, "BLOCKING", Limit);
            ExpectSpread(cluster);

            cluster.Nodes[0].Crash(silent: false);
            cluster.Nodes[3].Crash(silent: true);
            cluster.Simulation.RunFor(TimeSpan.FromSeconds(10));
            cluster.Nodes[0].Start();
            cluster.Nodes[3].Start();
            cluster.AwaitServing(Limit);
            ExpectSpread(cluster);
            return cluster.Simulation;
        });

    [Fact]
    [Quick]
    public void A_leader_with_a_full_disk_hands_over() => Script.Run(new(), static script =>
    {
        script.Must($"CREATE KEYSPACE k WITH replication = {Replication.Three} AND consistency = 'global'", "CREATE TABLE k.t (p int PRIMARY KEY, v bigint)", "INSERT INTO k.t (p, v) VALUES (1, 1)");
        script.Wait(5);
        var full = script.Cluster.Nodes.Index().Single(static one => one.Item.Node!.Groups[0].Role == RaftRole.Leader);
        full.Item.Disk.NoSpace = true;

        // Run for longer than the delay after which a leader would transfer leadership back to the preferred node.
        for (var value = 2; value < 10; value++)
        {
            var began = script.Now;
            foreach (var statement in new[] { $"UPDATE k.t SET v = {value} WHERE p = 1", $"UPDATE k.t SET v = 0 WHERE p = 1 IF v = {value}", "SELECT v FROM k.t WHERE p = 1" })
            {
                script.Must(new CqlRequest(statement, RegisterWorkloadOptions.Quorum), (full.Index + 1) % 3);
            }

            Assert.InRange(script.Now - began, TimeSpan.Zero, TimeSpan.FromSeconds(5));
            Assert.NotEqual(RaftRole.Leader, full.Item.Node!.Groups[0].Role);
            script.Wait(6);
        }
    });

    private static void ExpectSpread(SimulatedCluster cluster)
    {
        // Wait longer than the back-off after a failed leadership transfer.
        var isSpread = cluster.Simulation.RunUntil(() => Misplaced(cluster) is null, TimeSpan.FromSeconds(60));
        Assert.True(isSpread, Misplaced(cluster));
        var leaders = Members(cluster).Where(static one => one.Status.Role == RaftRole.Leader).Select(static one => one.Node).Distinct().Count();
        Assert.True(leaders >= 3, $"{leaders} of 5 nodes lead a group");
    }

    /// <summary>Describes a Raft group that is not led by its preferred node, which its id selects. Null if there is none.</summary>
    private static string? Misplaced(SimulatedCluster cluster)
    {
        foreach (var group in Members(cluster).GroupBy(static one => one.Status.Group.Id).OrderBy(static group => group.Key.Value))
        {
            var nodes = group.First().Status.Group.Nodes;
            var named = nodes[(int)(group.Key.Value % (ulong)nodes.Length)];
            if (!group.Any(one => one.Node == named && one.Status.Role == RaftRole.Leader))
            {
                return $"group {group.Key} is not led by {named}";
            }
        }

        return null;
    }

    private static List<(NodeId Node, Replica.RaftGroups.GroupStatus Status)> Members(SimulatedCluster cluster) =>
        [.. cluster.Nodes.Where(static node => node.Node is not null).SelectMany(static node => node.Node!.Groups.Select(status => (node.Node!.Id, status)))];
}
