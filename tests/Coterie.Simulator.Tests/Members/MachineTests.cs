using Coterie.Model.Metadata;
using Coterie.Model.Metadata.Ring;
using Coterie.Simulator.Client;
using Coterie.Simulator.Cluster;
using Coterie.Simulator.Runs;
using Coterie.Simulator.Tests.Runs;
using Coterie.Simulator.Workloads;
using static Coterie.Simulator.Workloads.RegisterWorkloadOptions;

namespace Coterie.Simulator.Tests.Members;

/// <summary>Machines with several nodes. The keyspace l is leaderless, and g is leader-based.</summary>
public sealed class MachineTests
{
    private const int Rows = 40;

    private static readonly TimeSpan MoveLimit = TimeSpan.FromMinutes(20);

    [Fact]
    public void Machines_gain_and_lose_nodes_and_each_keeps_one_copy() => Script.Run(new(), script =>
    {
        Fill(script);
        var firsts = script.Cluster.Nodes.ToList();
        script.Cluster.JoinBeside(firsts[0]);
        script.Cluster.JoinBeside(firsts[0]);
        AssertApart(script);
        AssertSurvivesWithout(script, firsts[0]);

        script.Cluster.JoinBeside(firsts[1]);
        Assert.True(script.Cluster.Leave(firsts[0]));
        script.Wait(5);
        AssertApart(script);
        Assert.Equal(5, script.Cluster.Newest.Nodes.Count);
        AssertSurvivesWithout(script, script.Cluster.Nodes.First(node => node.Beside == firsts[0]));
    });

    [Fact]
    public void Copies_that_had_to_share_a_machine_move_to_new_machines() => Script.Run(new() { Nodes = 1, NodesPerMachine = 3 }, script =>
    {
        Fill(script);
        var first = script.Cluster.Nodes[0];
        script.Cluster.Join();
        script.Cluster.Join();
        AssertApart(script);
        AssertSurvivesWithout(script, first);
    });

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_machine_whose_disk_is_empty_or_old_is_refilled(bool isOld) => Script.Run(new() { NodesPerMachine = 2 }, script =>
    {
        var machine = script.Cluster.SharingWith(script.Cluster.Nodes[2]);
        var copies = machine.ConvertAll(static node => node.CopyDisk());
        Fill(script);
        script.Wait(10);
        foreach (var (node, copy) in machine.Zip(copies))
        {
            node.Crash(silent: true);
            if (isOld)
            {
                node.RestoreDisk(copy);
            }
            else
            {
                node.LoseStore();
            }
        }

        machine.ForEach(static node => node.Start());
        script.Cluster.Simulation.RunUntil(() => machine.TrueForAll(static node => node is { StoresLost: 1, IsWhole: true }), MoveLimit);
        Assert.All(machine, static node => Assert.Equal((1, true), (node.StoresLost, node.IsWhole)));
        AssertApart(script);
        AssertSurvivesWithout(script, script.Cluster.Nodes[0]);
    });

    [Fact]
    public void A_member_is_refilled_although_the_node_that_it_joined_beside_has_left() =>
        Script.Run(new() { NodesPerMachine = 2 }, script =>
    {
        var machine = script.Cluster.SharingWith(script.Cluster.Nodes[2]);
        var (first, second) = (machine[0], machine[1]);
        Fill(script);
        Assert.True(script.Cluster.Leave(first));
        Assert.True(script.Cluster.Simulation.RunUntil(() => !script.Cluster.Nodes.Contains(first), MoveLimit));

        second.LoseStore();
        second.Start();

        script.Await(() => second is { StoresLost: 1, IsWhole: true });
        AssertApart(script);
    });

    [Fact]
    public void The_last_node_of_a_machine_stays_while_its_copy_would_have_to_share_one() =>
        Script.Run(new() { NodesPerMachine = 2 }, script =>
    {
        Fill(script);
        var metadata = script.Cluster.Newest;
        var refusals = new List<string>();
        foreach (var node in script.Cluster.SharingWith(script.Cluster.Nodes[2]))
        {
            var outcome = MetadataTransition.Apply(metadata, new RemoveNode(node.Node!.Id, IsGone: false));
            refusals.Add(outcome.Message);
            metadata = outcome.Metadata;
        }

        Assert.Empty(refusals[0]);
        Assert.Contains("which would have 2 machines left", refusals[1], StringComparison.Ordinal);
    });

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    public void A_dead_node_is_replaced_although_there_are_fewer_machines_than_copies(int furtherNodes) => Script.Run(new(), script =>
    {
        if (furtherNodes > 0)
        {
            script.Cluster.JoinBeside(script.Cluster.Nodes[0]);
            script.Cluster.AwaitServing(MoveLimit);
        }

        script.Must($"CREATE KEYSPACE wide WITH replication = {new Replication(4)}", "CREATE TABLE wide.t (p int PRIMARY KEY)");
        script.Must("INSERT INTO wide.t (p) VALUES (1)");
        var dead = script.Cluster.Nodes[2];
        dead.Kill();
        script.Cluster.Forget(dead);
        script.Cluster.Join(dead);
        script.Cluster.AwaitServing(Script.Limit);

        Assert.Equal(3 + furtherNodes, script.Cluster.Newest.Nodes.Count);
        Assert.Equal([1], script.Longs("SELECT count(*) FROM wide.t"));
    });

    [Fact]
    public void A_node_is_not_admitted_to_a_machine_in_another_rack() => Script.Run(new() { Racks = 3 }, script =>
    {
        var stray = script.Cluster.JoinBeside(script.Cluster.Nodes[0]);
        stray.Rack = "rack2";
        script.Await(() => stray.Node?.Status.Obstacle?.Contains("must be in its rack, dc1/rack1", StringComparison.Ordinal) == true);
        var epoch = script.Cluster.Newest.Epoch;
        script.Wait(5);

        // The node keeps asking, which must not fill the metadata log.
        Assert.Equal((3, epoch), (script.Cluster.Newest.Nodes.Count, script.Cluster.Newest.Epoch));
    });

    [Fact]
    public void Below_its_format_level_no_node_joins_a_machine() => Script.Run(new() { Program = new(10) }, script =>
    {
        var early = script.Cluster.JoinBeside(script.Cluster.Nodes[0]);
        script.Await(() => early.Node?.Status.Obstacle?.Contains("format level 11", StringComparison.Ordinal) == true);
        Assert.Equal(3, script.Cluster.Newest.Nodes.Count);
    });

    [Fact]
    [Long]
    public void Registers_keep_their_guarantees_while_nodes_of_machines_fail_and_leave() => MemberRuns.MachineRegisters.MustHold(4);

    [Fact]
    [Long]
    public void Raft_groups_stay_linearizable_while_nodes_of_machines_fail_and_leave() => MemberRuns.MachineLeaders.MustHold(4);

    private static void Fill(Script script)
    {
        foreach (var (keyspace, kind) in new[] { ("l", ""), ("g", "AND consistency = 'global'") })
        {
            script.Must(
                $"CREATE KEYSPACE {keyspace} WITH replication = {Replication.Three} {kind}",
                $"CREATE TABLE {keyspace}.t (k bigint PRIMARY KEY)");
            script.Must([.. Enumerable.Range(0, Rows).Select(k => $"INSERT INTO {keyspace}.t (k) VALUES ({k})")]);
        }
    }

    /// <summary>
    /// Asserts that the three replicas of each range, and the three voters, are on different machines. It first waits until the
    /// metadata has stopped changing, since Raft groups follow the ring in several steps.
    /// </summary>
    private static void AssertApart(Script script)
    {
        ClusterMetadata metadata;
        do
        {
            script.Cluster.AwaitServing(MoveLimit);
            metadata = script.Cluster.Newest;
            script.Wait(15);
        }
        while (script.Cluster.Newest.Epoch != metadata.Epoch);

        Assert.All(
            metadata.Keyspaces.Values.SelectMany(keyspace => PlacedRange.AllOf(metadata, keyspace)),
            static range => Assert.Equal(3, range.Present.DistinctBy(static node => node.Machine).Count()));
        Assert.Equal(3, metadata.Voters.Length);
        Assert.Equal(3, metadata.Voters.DistinctBy(voter => metadata.Nodes[metadata.MemberAt(voter)!.Value].Machine).Count());
    }

    private static void AssertSurvivesWithout(Script script, SimulatedNode victim)
    {
        var machine = script.Cluster.SharingWith(victim);
        machine.ForEach(static node => node.Crash(silent: true));
        script.Wait(10);
        var live = script.Cluster.Nodes.Index().First(static node => node.Item.IsServing).Index;
        script.Must(new CqlRequest($"CREATE TABLE l.without{victim.Number} (k int PRIMARY KEY)", Quorum), live);
        Assert.Equal(Rows, script.Longs("SELECT k FROM l.t", node: live).Count);
        Assert.Equal(Rows, script.Longs("SELECT k FROM g.t", node: live).Count);
        machine.ForEach(static node => node.Start());
        script.Cluster.AwaitServing(MoveLimit);
    }
}
