using Coterie.Raft;
using Coterie.Simulator.Client;
using Coterie.Simulator.Cluster;
using Coterie.Simulator.Runs;
using Coterie.Simulator.Tests.Runs;
using Coterie.Simulator.Workloads;

namespace Coterie.Simulator.Tests.Leaders;

/// <summary>Tests Raft members that start from earlier copies of their disks, in the cases that are not detected as old disks.</summary>
public sealed class RolledBackMemberTests
{
    [Fact]
    public void A_follower_that_returns_from_a_copy_of_its_last_second_catches_up() => Run(static script =>
    {
        var follower = script.Cluster.Nodes.Last(static node => !Leads(node));
        var copy = follower.CopyDisk();
        Insert(script, 1, 2);
        script.Wait(0.1);
        follower.Crash(silent: false);
        follower.RestoreDisk(copy);
        follower.Start();
        script.Wait(10);
        Insert(script, 3, 1);
        script.Wait(10);
        Assert.Empty(follower.StoresSetAside);
        Assert.Null(script.Cluster.Divergence(3));
    });

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    [InlineData(2)]
    public void A_member_with_a_later_snapshot_than_the_majority_drops_its_log(int elections) => Run(script =>
    {
        RollBack(script, elections);
        Insert(script, 1000, 1);
        StartThird(script);
        script.Wait(30);
        Assert.Null(script.Cluster.Divergence(3));
        Assert.Equal([0L, 1000L], script.Longs("SELECT k FROM d.t").Order());
        Assert.DoesNotContain(script.Cluster.Nodes, static node => node.Node!.Groups[0].IsPassive);
    });

    [Fact]
    public void A_write_that_a_member_with_a_later_snapshot_has_acknowledged_survives_its_leader() => Run(static script =>
    {
        RollBack(script, elections: 0);
        StartThird(script);
        script.Wait(20);
        var leader = script.Cluster.Nodes.Single(Leads);
        var other = script.Cluster.Nodes.First(node => node != leader);
        other.Crash(silent: false);
        script.Wait(3);
        script.Must(new CqlRequest("INSERT INTO d.t (k) VALUES (1000)", RegisterWorkloadOptions.Quorum), leader.Number - 1);
        leader.Crash(silent: false);
        other.Start();
        script.Wait(20);
        leader.Start();
        script.Wait(20);
        Assert.Single(script.Longs("SELECT k FROM d.t WHERE k = 1000"));
    });

    /// <summary>
    /// Rolls all three nodes back to snapshots, of which the third node's is the latest. Then starts the first two nodes.
    /// </summary>
    /// <param name="elections">
    /// How often the leader is cut off between the snapshots. Each time begins a Raft term, whose number the first two nodes can
    /// use again after the rollback.
    /// </param>
    private static void RollBack(Script script, int elections)
    {
        var nodes = script.Cluster.Nodes;
        List<DiskCopy> copies = [nodes[0].CopyDisk(), nodes[1].CopyDisk()];
        for (var i = 0; i < elections; i++)
        {
            script.CutOff(nodes.Single(Leads));
            script.Wait(3);
            script.Cluster.Simulation.Network.HealAll();
            script.Wait(7);
        }

        Insert(script, 1, 40);

        // Wait for the sweep of the first tombstone, which stores the applied index.
        script.Wait(45 - (10 * elections));
        copies.Add(nodes[2].CopyDisk());
        foreach (var (node, copy) in nodes.Zip(copies))
        {
            node.Crash(silent: false);
            node.RestoreDisk(copy);
        }

        nodes[0].Start();
        nodes[1].Start();
        script.Wait(10);
    }

    private static void StartThird(Script script)
    {
        var third = script.Cluster.Nodes[2];
        third.Start();
        script.Await(() => third.Node?.Groups.Count > 0);
        Assert.True(third.Node!.Groups[0].Committed > 40, "the snapshot has no applied index");
    }

    private static bool Leads(SimulatedNode node) => node.Node!.Groups[0].Role == RaftRole.Leader;

    private static void Insert(Script script, int first, int count) =>
        script.Must([.. Enumerable.Range(first, count).Select(static key => $"INSERT INTO d.t (k) VALUES ({key})")]);

    private static void Run(Action<Script> steps) => Script.Run(
        new() { Configure = static options => Hurried.Repair(options) with { Groups = new() { SweepInterval = TimeSpan.FromSeconds(2) } } },
        script =>
        {
            script.Must(
                "CREATE KEYSPACE d WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 3} AND consistency = 'global'",
                "CREATE TABLE d.t (k bigint PRIMARY KEY) WITH gc_grace_seconds = 0",
                "INSERT INTO d.t (k) VALUES (0)",
                "DELETE FROM d.t WHERE k = 99");
            script.Wait(30);
            steps(script);
        });
}
