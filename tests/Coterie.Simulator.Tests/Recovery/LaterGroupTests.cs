using Coterie.Cluster.Transport;
using Coterie.Simulator.Client;
using Coterie.Simulator.Cluster;
using Coterie.Simulator.Mistakes;
using Coterie.Simulator.Runs;
using Coterie.Simulator.Tests.Runs;
using Coterie.Simulator.Workloads;
using static Coterie.Simulator.Tests.Recovery.DiskSteps;
using static Coterie.Simulator.Workloads.RegisterWorkloadOptions;

namespace Coterie.Simulator.Tests.Recovery;

/// <summary>A node that has recovered from the loss of its disk has forgotten no votes in the Raft groups that it enters later.</summary>
public sealed class LaterGroupTests
{
    private const string Insert = "INSERT INTO g.t (k, v) VALUES (1, 7)";
    private const string Select = "SELECT v FROM g.t";

    private static readonly SimulatedClusterOptions Usual = new() { Configure = Hurried.Members };

    /// <summary>How far a joining node gets before it dies.</summary>
    public enum Joining
    {
        Admitted,
        Filling,
    }

    [Fact]
    public void A_group_that_is_created_while_another_member_is_down_takes_writes() => Run(Usual, Leaderless, static script =>
    {
        Refill(script, script.Cluster.Nodes[1]);
        script.Cluster.Nodes[2].Kill();

        CreateGroup(script);

        script.Must(Insert);
    });

    [Theory]
    [InlineData(Joining.Admitted)]
    [InlineData(Joining.Filling)]
    public void A_node_that_died_as_it_joined_is_not_waited_for(Joining step) => Run(Usual, Leaderless, script =>
    {
        RefillBesideDeadJoiner(script, step);
        script.Cluster.Nodes[2].Kill();

        CreateGroup(script);

        script.Must(Insert);
    });

    [Theory]
    [InlineData(Joining.Admitted)]
    [InlineData(Joining.Filling)]
    public void Nor_do_conditional_writes_and_server_timestamps_wait_for_it(Joining step) => Run(Usual, Leaderless, script =>
    {
        script.Must("CREATE TABLE d.stamped (k bigint PRIMARY KEY) WITH timestamps = 'server'", "INSERT INTO d.stamped (k) VALUES (0)");
        RefillBesideDeadJoiner(script, step);
        script.Cluster.Nodes[2].Kill();

        script.Must("INSERT INTO d.stamped (k) VALUES (1)", "INSERT INTO d.t (k, v) VALUES (2, 2) IF NOT EXISTS");

        Assert.Equal([2L], script.Longs("SELECT v FROM d.t WHERE k = 2"));
    });

    [Fact]
    public void A_group_that_was_created_while_the_node_was_down_survives_one_lost_disk() => Run(Usual, Leaderless, static script =>
    {
        var (refilled, other) = (script.Cluster.Nodes[1], script.Cluster.Nodes[2]);
        Refill(script, refilled);
        refilled.Kill();
        CreateGroup(script);
        script.Must(Insert);

        other.LoseStore();
        other.Start();
        refilled.Start();

        AwaitWhole(script);
        Assert.Equal([7L], script.Longs(Select));
    });

    [Fact]
    public void The_node_replaces_a_member_while_another_is_down() => Run(Usual with { Nodes = 5 }, Leaderless, static script =>
    {
        var nodes = script.Cluster.Nodes.ToList();
        CreateGroup(script);
        nodes.ForEach(node => Refill(script, node));
        nodes[4].Kill();
        var leaving = nodes[3].Node!.Id;

        Assert.True(script.Cluster.Leave(nodes[3]));

        script.Await(() => nodes[0].LastMetadata.Ring.Leaders?.Groups.Values.Any(roster => roster.Has(leaving)) == false);
    });

    /// <summary>Until ranges first move, a new keyspace continues the log of a dropped one that had the same replicas.</summary>
    [Fact]
    public void The_node_is_passive_in_a_group_that_had_no_keyspace_when_it_recovered() => Run(Usual, Leaderless, static script =>
    {
        var refilled = script.Cluster.Nodes[1];
        script.Must($"CREATE KEYSPACE g WITH replication = {Replication.Three}{LeaderBased}");
        script.Await(() => refilled.Node!.Groups is [{ Leader: not null }]);
        script.Must("DROP KEYSPACE g");
        script.RestartAll();
        Refill(script, refilled);
        Restart(script, refilled);
        Assert.Empty(refilled.Node!.Groups);
        script.Cluster.Nodes[2].Kill();

        CreateGroup(script);

        script.Wait(10);
        Assert.True(Assert.Single(refilled.Node!.Groups).IsPassive);
        script.Cluster.Nodes[2].Start();
        script.Must(Insert);
    });

    [Fact]
    public void The_node_is_passive_in_a_later_group_after_a_second_loss() => Run(Usual, Leaderless, static script =>
    {
        var (refilled, other) = (script.Cluster.Nodes[1], script.Cluster.Nodes[2]);
        Refill(script, refilled);
        var beforeTheGroup = refilled.CopyDisk();
        CreateGroup(script);
        script.Must(Insert);
        other.Kill();

        AcceptedDiskTests.HoldAsOld(script, refilled, beforeTheGroup);
        AcceptedDiskTests.Accept(script, refilled);

        script.Wait(10);
        Assert.True(Assert.Single(refilled.Node!.Groups).IsPassive);
        Assert.NotEqual(CqlOutcome.Ok, script.AskOnce(Insert, node: 0, Quorum).Outcome);
    });

    /// <summary>
    /// The planted mistake: peers report no memberships, so the node takes its old group for a later one. Its own record of the emptying
    /// would prevent that too, and is left out with them.
    /// </summary>
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_restart_during_the_recovery_loses_a_write_only_if_peers_report_no_group(bool isMistaken) =>
        Run(Usual with { Engine = engine => isMistaken ? new UnnoticedEmptying(engine) : engine }, LeaderBased, script =>
        {
            var (holder, emptied, lagging) = (script.Cluster.Nodes[0], script.Cluster.Nodes[1], script.Cluster.Nodes[2]);
            lagging.Kill();
            script.Must("UPDATE d.t SET v = 7 WHERE k = 0");
            var dropsRaftMessages = true;
            script.Reconnect(_ => new FrameTampering((verb, header, body) => (verb, header.Kind) switch
            {
                (Verb.Raft, PeerFrameKind.Request) when dropsRaftMessages => (header, []),
                (Verb.GroupMemberships, PeerFrameKind.Reply) when isMistaken && body.Length > 0 => (header, [.. body[..sizeof(long)], 0]),
                _ => (header, body),
            }));
            emptied.LoseStore();
            emptied.Start();
            lagging.Start();
            script.Await(() => emptied.Node is { IsServing: true, KnowsLostMemberships: true });

            holder.Kill();
            Restart(script, emptied);
            dropsRaftMessages = false;
            script.Wait(10);
            holder.Start();

            Assert.Equal([isMistaken ? 0L : 7L], script.Longs("SELECT v FROM d.t WHERE k = 0", node: 2));
        });

    private static void Refill(Script script, SimulatedNode node)
    {
        GiveUpStore(script, node);
        script.Wait(2);
    }

    private static void RefillBesideDeadJoiner(Script script, Joining step)
    {
        var (cluster, refilled) = (script.Cluster, script.Cluster.Nodes[1]);
        var joiner = cluster.Join();
        script.Await(() => step == Joining.Admitted ? cluster.Newest.Nodes.Count == 4 : cluster.Newest.Ring.Change is not null);
        joiner.Kill();
        refilled.MoveStoreAway();
        script.Await(() => refilled.IsServing);
        script.Wait(40);
    }

    private static void CreateGroup(Script script) => script.Must(
        $"CREATE KEYSPACE g WITH replication = {Replication.Three}{LeaderBased}", "CREATE TABLE g.t (k bigint PRIMARY KEY, v bigint)");
}
