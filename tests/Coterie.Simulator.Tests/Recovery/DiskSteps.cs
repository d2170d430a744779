using Coterie.Replica.Stores;
using Coterie.Simulator.Client;
using Coterie.Simulator.Cluster;
using Coterie.Simulator.Tests.Runs;
using static Coterie.Simulator.Workloads.RegisterWorkloadOptions;

namespace Coterie.Simulator.Tests.Recovery;

/// <summary>The steps of scripts in which nodes start from earlier copies of their disks.</summary>
internal static class DiskSteps
{
    public const string Leaderless = "";
    public const string LeaderBased = " AND consistency = 'global'";

    /// <summary>Runs the steps on a cluster whose table <c>d.t</c> has the key 0 on three replicas.</summary>
    public static void Run(SimulatedClusterOptions options, string kind, Action<Script> steps) => Script.Run(options, script =>
    {
        script.Must(
            $"CREATE KEYSPACE d WITH replication = {{'class': 'SimpleStrategy', 'replication_factor': 3}}{kind}",
            "CREATE TABLE d.t (k bigint PRIMARY KEY, v bigint) WITH gc_grace_seconds = 0");
        script.Must(new CqlRequest("INSERT INTO d.t (k, v) VALUES (0, 0)", All));
        script.Wait(1);
        steps(script);
    });

    public static void GoBack(SimulatedNode node, DiskCopy copy)
    {
        node.Crash(silent: false);
        node.RestoreDisk(copy);
        node.Start();
    }

    public static void Restart(Script script, SimulatedNode node)
    {
        node.Crash(silent: false);
        node.Start();
        script.Await(() => node.IsServing);
    }

    /// <summary>Restarts the node with an empty store, and waits until all nodes are whole.</summary>
    public static void GiveUpStore(Script script, SimulatedNode node)
    {
        node.MoveStoreAway();
        AwaitWhole(script);
    }

    public static void AwaitWhole(Script script) => script.Await(() => script.Cluster.Nodes.All(static node => node.IsWhole));

    /// <summary>Waits until the node has stored that its disk is old. Until its witnesses have reconnected, it is only disputed.</summary>
    public static void AwaitVerdict(Script script, SimulatedNode node)
    {
        script.Await(() => node.Node?.StoreHold?.Kind is StoreHoldKind.Old or StoreHoldKind.OldAndReplaceable);
        script.Wait(1);
    }

    public static void ExpectHeld(Script script, SimulatedNode node, string reason)
    {
        script.Await(() => node.Node?.StoreHold is not null);
        script.Wait(10);
        Assert.Empty(node.StoresSetAside);
        Assert.False(node.IsServing);
        Assert.Contains(reason, node.Node!.StoreHold?.Reason, StringComparison.Ordinal);
    }

    public static void ExpectRefilled(Script script, SimulatedNode node)
    {
        script.Await(() => node.StoresSetAside.Count > 0);
        AwaitWhole(script);
        script.Wait(2);
        Assert.Null(script.Cluster.Divergence(3));
        Assert.Equal(1, script.Cluster.Nodes.Sum(static one => one.StoresSetAside.Count));
    }
}
