using Coterie.Server;
using Coterie.Simulator.Client;
using Coterie.Simulator.Tests.Runs;
using Coterie.Simulator.Workloads;
using static Coterie.Simulator.Workloads.RegisterWorkloadOptions;

namespace Coterie.Simulator.Tests.Recovery;

/// <summary>A node that does not serve gives the same reason to operators and to clients.</summary>
public sealed class ServiceStatusTests
{
    private static readonly string Keyspace = $"CREATE KEYSPACE k WITH replication = {Replication.Three}";

    [Fact]
    public void A_node_says_that_it_waits_for_the_break_of_its_feeds() => Script.Run(new(), static script =>
    {
        script.Must(Keyspace, "CREATE TABLE k.t (p bigint PRIMARY KEY) WITH feed = {'shards': 1}");
        var nodes = script.Cluster.Nodes;
        foreach (var node in nodes)
        {
            node.Crash(silent: false);
            node.SnapshotMark = "before";
        }

        nodes[0].Start();
        script.Wait(20);
        Assert.Equal(ServiceState.Starting, nodes[0].Node!.Status.State);
        Assert.Contains("its feeds need a break", nodes[0].Node!.Status.Obstacle, StringComparison.Ordinal);

        nodes[1].Start();
        nodes[2].Start();
        script.Await(() => nodes[0].IsServing);
        Assert.Equal(new ServiceStatus(ServiceState.Serving), nodes[0].Node!.Status);
    });

    [Fact]
    public void A_serving_node_computes_its_status_without_allocating() => Script.Run(new(), static script =>
    {
        var node = script.Cluster.Nodes[0].Node!;
        Assert.Null(node.Status.Refusal);
        var before = GC.GetAllocatedBytesForCurrentThread();
        var refusal = node.Status.Refusal;
        Assert.Equal(before, GC.GetAllocatedBytesForCurrentThread());
        Assert.Null(refusal);
    });

    /// <summary>The node has opened its port by then. After error 0x1002, a driver sends any statement to the next node.</summary>
    [Fact]
    [Quick]
    public void Drivers_are_sent_away_from_a_disk_that_is_found_old() => Script.Run(new(), static script =>
    {
        script.Must(Keyspace, "CREATE TABLE k.t (p bigint PRIMARY KEY)");
        var (witness, old) = (script.Cluster.Nodes[0], script.Cluster.Nodes[2]);
        var copy = old.CopyDisk();
        script.RestartAll();
        script.Cluster.Nodes.ToList().ForEach(static node => node.Crash(silent: false));
        old.RestoreDisk(copy);
        old.Start();
        script.Must(new CqlRequest("SELECT p FROM k.t", One), node: 2);

        witness.Start();
        script.Await(() => old.Node!.StoreHold is not null);
        foreach (var statement in new[] { "SELECT p FROM k.t", "INSERT INTO k.t (p) VALUES (1)", "DROP TABLE k.t" })
        {
            var answer = script.AskOnce(statement, 2, One).Text;
            Assert.StartsWith("1002 ", answer, StringComparison.Ordinal);
            Assert.Contains("its disk is an earlier copy", answer, StringComparison.Ordinal);
        }
    });
}
