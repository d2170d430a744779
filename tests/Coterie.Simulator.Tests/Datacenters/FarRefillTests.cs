using Coterie.Simulator.Client;
using Coterie.Simulator.Cluster;
using Coterie.Simulator.Tests.Runs;
using Coterie.Simulator.Workloads;

namespace Coterie.Simulator.Tests.Datacenters;

public sealed class FarRefillTests
{
    /// <summary>Hints are delivered one at a time, about once a second.</summary>
    private static readonly SimulatedClusterOptions SlowHints = SimulatedClusterOptions.Regions(2, 2) with
    {
        Configure = static node => node with { Hints = node.Hints with { BytesPerSecond = 60 }, Steps = node.Steps with { Hints = 1 } },
    };

    /// <summary>
    /// Repair with a far peer that has returned usually waits until the hints have stopped. But a replica that has lost its store refuses
    /// the commits of conditional writes, so it causes hints until it is repaired.
    /// </summary>
    [Fact]
    public void A_lost_store_is_refilled_although_hints_do_not_stop() => Script.Run(SimulatedClusterOptions.Regions(2, 2), static script =>
    {
        script.Must(
            "CREATE KEYSPACE k WITH replication = {'class': 'NetworkTopologyStrategy', 'dc1': 2, 'dc2': 2}",
            "CREATE TABLE k.t (p int PRIMARY KEY)");
        script.Wait(5);

        // The node with the highest id starts no comparison itself.
        var lost = script.Cluster.Nodes.MaxBy(static node => node.Node!.Id)!;
        var far = script.Cluster.Nodes.Where(node => node.Datacenter != lost.Datacenter).ToList();
        lost.LoseStore();
        script.Wait(10);
        lost.Start();
        for (var key = 0; key < 60 && !lost.IsWhole; key++)
        {
            far.ForEach(node => script.Send($"INSERT INTO k.t (p) VALUES ({(10 * key) + node.Number}) IF NOT EXISTS", node.Number - 1));
            script.Wait(1);
        }

        Assert.True(lost.IsWhole, script.Cluster.Log.Tail(30));
    });

    [Fact]
    public void A_lost_store_is_refilled_before_a_long_backlog_of_hints_is_delivered() => Script.Run(SlowHints, static script =>
    {
        script.Must(
            "CREATE KEYSPACE k WITH replication = {'class': 'NetworkTopologyStrategy', 'dc1': 2, 'dc2': 2}",
            "CREATE TABLE k.t (p int PRIMARY KEY)");
        script.Wait(5);
        var lost = script.Cluster.Nodes.MaxBy(static node => node.Node!.Id)!;
        var far = script.Cluster.Nodes.First(node => node.Datacenter != lost.Datacenter);
        lost.LoseStore();
        script.Wait(10);
        for (var key = 0; key < 200; key++)
        {
            script.Must(new CqlRequest($"INSERT INTO k.t (p) VALUES ({key})", RegisterWorkloadOptions.Quorum), far.Number - 1);
        }

        lost.Start();
        script.Await(() => lost.IsWhole);
        Assert.NotEmpty(far.Node!.HintsWaiting);
    });
}
