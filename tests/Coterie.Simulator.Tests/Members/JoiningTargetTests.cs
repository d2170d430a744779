using Coterie.Cluster.Transport;
using Coterie.Simulator.Cluster;
using Coterie.Simulator.Mistakes;
using Coterie.Simulator.Tests.Runs;

namespace Coterie.Simulator.Tests.Members;

/// <summary><c>LeaveSearchTests</c> shows the loss that this prevents.</summary>
public sealed class JoiningTargetTests
{
    private const int Rows = 40;

    /// <summary>The first node coordinates the writes, and is no replica. The replicas have the odd indexes.</summary>
    private static readonly SimulatedClusterOptions TwoDatacenters = new() { Nodes = 6, Datacenters = 2 };

    [Theory]
    [InlineData(1)]
    [InlineData(3)]
    [InlineData(5)]
    public void A_hint_for_a_joining_replica_also_goes_to_a_current_one_that_is_alive(int dead) => Script.Run(TwoDatacenters, script =>
    {
        var (cluster, joining) = (script.Cluster, JoinWithHints(script));
        var replays = CountReplays(script, except: joining);
        cluster.Nodes[dead].Kill();
        joining.Disk.NoSpace = false;
        script.Await(() => !HasHints(cluster, joining));

        Assert.NotNull(cluster.Newest.Ring.Change);
        Assert.InRange(replays(), 1, int.MaxValue);
    });

    [Fact]
    public void A_hint_for_a_joining_replica_stays_until_a_current_one_has_taken_it() => Script.Run(TwoDatacenters, script =>
    {
        var (cluster, joining) = (script.Cluster, JoinWithHints(script));
        var current = cluster.Nodes.Where(node => node.Datacenter == "dc2" && node != joining).ToList();
        current.ForEach(static node => node.Kill());
        joining.Disk.NoSpace = false;
        script.Wait(40);
        Assert.True(HasHints(cluster, joining));

        current.ForEach(static node => node.Start());
        script.Await(() => !HasHints(cluster, joining));
    });

    [Fact]
    public void Replay_backs_off_while_no_current_replica_takes_a_hint() => Script.Run(TwoDatacenters, script =>
    {
        var (cluster, joining) = (script.Cluster, JoinWithHints(script));
        var replays = CountReplays(script, except: joining);
        var current = cluster.Nodes.Where(node => node.Datacenter == "dc2" && node != joining).ToList();
        current.ForEach(static node => node.Disk.NoSpace = true);
        script.Wait(10);

        // An attempt offers each hint to each replica at most once, and the shortest pause is half a second.
        Assert.InRange(replays(), 1, 20 * Rows * current.Count);
    });

    private static Func<int> CountReplays(Script script, SimulatedNode except)
    {
        var replays = 0;
        script.Reconnect(target => new FrameTampering((verb, header, body) =>
        {
            replays += verb == Verb.Replay && target != except ? 1 : 0;
            return (header, body);
        }));
        return () => replays;
    }

    /// <summary>Returns a joining node whose disk is full, so that the first node has hints for it.</summary>
    private static SimulatedNode JoinWithHints(Script script)
    {
        var cluster = script.Cluster;
        script.Must(
            "CREATE KEYSPACE k WITH replication = {'class': 'NetworkTopologyStrategy', 'dc2': 3}", "CREATE TABLE k.t (p int PRIMARY KEY)");
        var joining = cluster.JoinIn("dc2");
        script.Await(() => cluster.Nodes[0].LastMetadata.Ring.Change is not null);
        joining.Disk.NoSpace = true;
        script.Must([.. Enumerable.Range(0, Rows).Select(static row => $"INSERT INTO k.t (p) VALUES ({row})")]);
        script.Await(() => HasHints(cluster, joining));
        return joining;
    }

    /// <summary>A dead node can have hints too, for writes that were in flight.</summary>
    private static bool HasHints(SimulatedCluster cluster, SimulatedNode target) =>
        cluster.Nodes[0].Node!.HintsWaiting.Any(hints => hints.Target == target.Node!.Id);
}
