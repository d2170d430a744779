using Coterie.Simulator.Client;
using Coterie.Simulator.Cluster;
using Coterie.Simulator.Runs;
using Coterie.Simulator.Tests.Runs;
using Coterie.Simulator.Workloads;

namespace Coterie.Simulator.Tests.Members;

/// <summary>A replica that has lost its store is no source for a new replica until it is refilled.</summary>
public sealed class LostSourceTests
{
    private const string Select = "SELECT v FROM k.t WHERE p = 0";

    private static readonly SimulatedClusterOptions Five = new() { Nodes = 5, HintWindow = TimeSpan.Zero, Configure = Hurried.Members };

    /// <summary>Two replicas have acknowledged the write. One of them is then down, and the other loses its store and leaves.</summary>
    [Fact]
    public void A_quorum_finds_a_write_after_an_emptied_replica_has_left() => Script.Run(Five, static script =>
    {
        script.Must($"CREATE KEYSPACE k WITH replication = {Replication.Three}", "CREATE TABLE k.t (p bigint PRIMARY KEY, v bigint)");
        var nodes = script.Cluster.Nodes.ToList();
        var replicas = nodes.FindAll(ZeroKey.ReplicasIn("k", script.Cluster).Contains);
        var (lagging, holder, emptied) = (replicas[0], replicas[1], replicas[2]);
        var via = nodes.FindIndex(node => !replicas.Contains(node));

        lagging.Crash(silent: false);
        script.Must(new CqlRequest("INSERT INTO k.t (p, v) VALUES (0, 7)", RegisterWorkloadOptions.Quorum), via);
        holder.Crash(silent: false);
        emptied.LoseStore();
        lagging.Start();
        emptied.Start();
        script.Await(() => lagging.IsServing && emptied.IsServing);
        Assert.True(script.Cluster.Leave(emptied));
        script.Wait(60);
        Assert.False(script.AskOnce(Select, via) is { Outcome: CqlOutcome.Ok, Rows: [] }, "a quorum lacks the write");

        holder.Start();
        script.Await(() => !script.Cluster.Nodes.Contains(emptied));
        holder.Crash(silent: false);
        Assert.Equal([7L], script.Longs(Select, node: script.Cluster.Nodes.ToList().IndexOf(nodes[via])));
    });
}
