using Coterie.Raft;
using Coterie.Simulator.Cluster;
using Coterie.Simulator.Tests.Runs;
using Coterie.Simulator.Workloads;

namespace Coterie.Simulator.Tests.Leaders;

/// <summary><c>coterie compact</c> drops Raft's logs, so that erased values leave the disk.</summary>
public sealed class DroppedLogTests
{
    [Fact]
    public void A_leader_reports_that_it_keeps_its_log_for_a_member_that_is_down() => Script.Run(new(), script =>
    {
        var cluster = script.Cluster;
        script.Must(
            $"CREATE KEYSPACE k WITH replication = {Replication.Three} AND consistency = 'global'", "CREATE TABLE k.t (p int PRIMARY KEY)");
        cluster.Nodes[2].Kill();
        script.Must("INSERT INTO k.t (p) VALUES (1)");

        // The first leader may hand over to the preferred one, and a follower can drop its log.
        script.Wait(30);
        var leader = cluster.Nodes.Take(2).Single(static node => node.Node!.Groups.Any(static group => group.Role == RaftRole.Leader));
        Assert.False(Drop(leader));

        cluster.Nodes[2].Start();
        cluster.AwaitServing(Script.Limit);
        Assert.True(Drop(leader));

        bool Drop(SimulatedNode node) =>
            cluster.Simulation.Run(node.Machine.Process!, () => node.Node!.TryDropRaftLogsAsync(TimeSpan.FromSeconds(10)), Script.Limit);
    });
}
