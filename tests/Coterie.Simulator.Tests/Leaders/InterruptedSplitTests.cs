using Coterie.Model.Metadata.Ring;
using Coterie.Simulator.Cluster;
using Coterie.Simulator.Tests.Runs;
using Coterie.Simulator.Workloads;

namespace Coterie.Simulator.Tests.Leaders;

public sealed class InterruptedSplitTests
{
    /// <summary>The leader finds the split in the metadata when it starts, and no later change of the metadata announces it.</summary>
    [Fact]
    [Quick]
    public void A_split_is_carried_out_by_a_leader_that_has_restarted_since() => Script.Run(new(), static script =>
    {
        var cluster = script.Cluster;
        script.Must(
            $"CREATE KEYSPACE k WITH replication = {new Replication(1)} AND consistency = 'global'",
            "CREATE TABLE k.t (p int PRIMARY KEY)");
        script.Must([.. Enumerable.Range(0, 20).Select(static row => $"INSERT INTO k.t (p) VALUES ({row})")]);
        cluster.Join();
        cluster.AwaitServing(Script.Limit);
        script.Wait(10);

        var leader = cluster.Nodes[2];
        var group = leader.Node!.Groups.First(static one => one.Group.Ranges.Length > 1).Group;
        leader.Kill();
        Assert.True(SimulatedCluster.TryChange(cluster.Nodes[0], new DivideGroup(group.Id, [group.Ranges[0].End])));
        script.Await(() => cluster.Newest.Ring.Leaders!.IsDividing(group.Id));
        leader.Start();

        script.Await(() => !cluster.Newest.Ring.Leaders!.IsDividing(group.Id));
        Assert.Equal([20], script.Longs("SELECT count(*) FROM k.t"));
    });
}
