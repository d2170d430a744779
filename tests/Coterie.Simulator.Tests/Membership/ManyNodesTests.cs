using System.Net;
using Coterie.Cluster.Transport;
using Coterie.Model.Formats;
using Coterie.Simulator.Client;
using Coterie.Simulator.Cluster;
using Coterie.Simulator.Kernel;
using Coterie.Simulator.Runs;
using Coterie.Simulator.Tests.Runs;

namespace Coterie.Simulator.Tests.Membership;

/// <summary>A small cluster's guarantees also hold when each node monitors a few peers and learns of the rest by hearsay.</summary>
public sealed class ManyNodesTests
{
    private const int Nodes = 40;

    [Fact]
    public void All_nodes_detect_failures_and_recoveries_in_time_and_cheaply() =>
        new ManyNodesRun { Cluster = ManyNodesRun.Of(100) }.MustHold(2);

    [Fact]
    public void Ten_joining_nodes_get_even_shares_in_time_and_cheaply() =>
        new ManyNodesJoinRun { Cluster = ManyNodesRun.Of(100) with { Datacenters = 1 } }.MustHold(1);

    [Fact]
    public void A_node_cut_off_from_one_peer_detects_it_without_misleading_other_nodes()
    {
        var cluster = Bootstrapped(ManyNodesRun.Of(Nodes));
        foreach (var reversed in new[] { false, true })
        {
            var (asker, other) = cluster.Nodes.SelectMany(node => cluster.Nodes.Select(other => (node, other))).First(static pair => HasNeverAsked(pair.node, pair.other));
            var (from, to) = reversed ? (other, asker) : (asker, other);
            cluster.Simulation.Network.Cut(from.Machine.Address, to.Machine.Address);
            cluster.Simulation.RunFor(TimeSpan.FromSeconds(20));
            Assert.All(cluster.Nodes, node => Assert.True(IsAlive(node, other)));

            asker.Machine.Process!.Post(() => asker.Node!.Messenger!.Send(other.Node!.Id, Verb.TreeMarks, [], TimeSpan.FromSeconds(1), new Ignored(), 0));
            Assert.True(cluster.Simulation.RunUntil(() => !IsAlive(asker, other), TimeSpan.FromSeconds(6)));
            cluster.Simulation.RunFor(TimeSpan.FromSeconds(20));
            Assert.False(IsAlive(asker, other));
            Assert.All(cluster.Nodes.Where(node => node != asker), node => Assert.True(IsAlive(node, other) && IsAlive(node, asker)));

            cluster.Simulation.Network.HealAll();
            Assert.True(cluster.Simulation.RunUntil(() => IsAlive(asker, other), TimeSpan.FromSeconds(10)));
        }
    }

    [Fact]
    [Quick]
    public void A_node_paused_for_twenty_seconds_returns_without_marking_peers_down()
    {
        var cluster = Bootstrapped(ManyNodesRun.Of(Nodes));
        var stopped = cluster.Nodes[7];
        var blamed = 0;
        stopped.Node!.Liveness!.Changed += (_, isAlive) => blamed += isAlive ? 0 : 1;
        stopped.Machine.Process!.Pause();
        Assert.True(cluster.Simulation.RunUntil(() => cluster.Nodes.All(node => node == stopped || !IsAlive(node, stopped)), TimeSpan.FromSeconds(10)));
        cluster.Simulation.RunFor(TimeSpan.FromSeconds(12));
        stopped.Machine.Process!.Resume();
        Assert.True(cluster.Simulation.RunUntil(() => cluster.Nodes.All(node => IsAlive(node, stopped)), TimeSpan.FromSeconds(10)));
        cluster.Simulation.RunFor(TimeSpan.FromSeconds(20));
        Assert.Equal(0, blamed);
    }

    [Fact]
    public void Every_node_avoids_a_member_with_a_slow_disk_until_it_recovers()
    {
        var cluster = Bootstrapped(ManyNodesRun.Of(Nodes));
        var sick = cluster.Nodes[7];
        sick.SyncLatencyMax = TimeSpan.FromSeconds(60);
        Assert.True(cluster.Simulation.RunUntil(() => !cluster.Nodes.Any(SeesItHealthy), TimeSpan.FromSeconds(5)));
        sick.SyncLatencyMax = null;
        Assert.True(cluster.Simulation.RunUntil(() => cluster.Nodes.All(SeesItHealthy), TimeSpan.FromSeconds(70)));

        bool SeesItHealthy(SimulatedNode node) => node.Node!.Liveness!.IsHealthy(sick.Node!.Id);
    }

    [Fact]
    public void Two_partitioned_data_centres_each_know_which_nodes_are_reachable()
    {
        var cluster = Bootstrapped(ManyNodesRun.Of(Nodes) with { Datacenters = 2 });
        foreach (var one in cluster.Nodes.Where(static node => node.Datacenter == "dc1"))
        {
            foreach (var other in cluster.Nodes.Where(static node => node.Datacenter == "dc2"))
            {
                cluster.Simulation.Network.CutBothWays(one.Machine.Address, other.Machine.Address);
            }
        }

        Assert.True(cluster.Simulation.RunUntil(() => All((node, other) => IsAlive(node, other) == (node.Datacenter == other.Datacenter)), TimeSpan.FromSeconds(15)));
        cluster.Simulation.RunFor(TimeSpan.FromSeconds(30));
        Assert.True(All((node, other) => IsAlive(node, other) == (node.Datacenter == other.Datacenter)));
        cluster.Simulation.Network.HealAll();
        Assert.True(cluster.Simulation.RunUntil(() => All(IsAlive), TimeSpan.FromSeconds(15)));

        bool All(Func<SimulatedNode, SimulatedNode, bool> holds) => cluster.Nodes.All(node => cluster.Nodes.All(other => holds(node, other)));
    }

    [Fact]
    public void Every_node_soon_knows_that_all_have_a_new_schema()
    {
        var cluster = Bootstrapped(ManyNodesRun.Of(Nodes));
        var process = new SimulatedMachine(cluster.Simulation, "c1", 101, IPAddress.Parse("10.0.1.1"), new SimulatedClock()).Start();
        var client = new CqlClient(process, cluster.CqlAddresses[3]);
        var answer = cluster.Simulation.Run(
            process,
            () => client.QueryAsync(new CqlRequest("CREATE KEYSPACE s WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 3}", 1), TimeSpan.FromSeconds(10)),
            TimeSpan.FromSeconds(20));
        Assert.Equal(CqlOutcome.Ok, answer.Outcome);
        var epoch = cluster.Nodes[3].Node!.Metadata.Epoch;
        Assert.All(cluster.Nodes, node => Assert.Equal(epoch, node.Node!.Metadata.Epoch));
        Assert.True(cluster.Simulation.RunUntil(
            () => cluster.Nodes.All(node => cluster.Nodes.All(other => node == other || node.Node!.Liveness!.EpochOf(other.Node!.Id) == epoch)), TimeSpan.FromSeconds(3)));
    }

    [Fact]
    public void Below_format_level_7_every_node_monitors_every_peer()
    {
        var cluster = Bootstrapped(ManyNodesRun.Of(Nodes) with { Program = new FormatLevel(6) });
        Assert.All(cluster.Nodes, static node => Assert.DoesNotContain(node.Node!.Liveness!.Snapshot(), static peer => peer.RoundTrip is null));
        Assert.All(cluster.Nodes, static node => Assert.Null(node.Node!.Liveness!.EpochOf(node.Node.Id)));
    }

    private static SimulatedCluster Bootstrapped(SimulatedClusterOptions options)
    {
        var cluster = new SimulatedCluster(1, options);
        cluster.Start(TimeSpan.FromSeconds(30));
        cluster.Simulation.RunFor(TimeSpan.FromSeconds(10));
        Assert.All(cluster.Nodes, node => Assert.All(cluster.Nodes, other => Assert.True(IsAlive(node, other))));
        return cluster;
    }

    private static bool IsAlive(SimulatedNode node, SimulatedNode other) => node.Node!.Liveness!.IsAlive(other.Node!.Id);

    private static bool HasNeverAsked(SimulatedNode node, SimulatedNode other) =>
        node.Node!.Liveness!.Snapshot().Any(peer => peer.Node == other.Node!.Id && peer.RoundTrip is null);

    private sealed class Ignored : IReplySink
    {
        public void OnReply(int slot, ReplyStatus status, ReadOnlySpan<byte> body)
        {
            // The request only serves to contact the node. Its outcome does not matter.
        }
    }
}
