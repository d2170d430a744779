using Coterie.Cluster.Consensus.Partitions;
using Coterie.Cluster.Transport;
using Coterie.Simulator.Client;
using Coterie.Simulator.Cluster;
using Coterie.Simulator.Mistakes;
using Coterie.Simulator.Runs;
using Coterie.Simulator.Tests.Runs;
using Coterie.Simulator.Workloads;
using Coterie.Storage;
using static Coterie.Simulator.Workloads.RegisterWorkloadOptions;

namespace Coterie.Simulator.Tests.Recovery;

/// <summary>
/// An old disk that the operator accepts keeps its rows, and recovers everything that it has forgotten beside them. The cluster returns
/// to service however many disks are accepted.
/// </summary>
public sealed class AcceptedDiskTests
{
    /// <summary>A timestamp in the year 9999.</summary>
    private const long FarAhead = 253_370_764_800_000_000;

    [Fact]
    public void It_does_not_vote_again_on_an_epoch_that_it_has_helped_to_decide() => Run(static script =>
    {
        var (witness, away, old) = (script.Cluster.Nodes[0], script.Cluster.Nodes[1], script.Cluster.Nodes[2]);
        var copy = old.CopyDisk();
        away.Crash(silent: false);
        script.Must("CREATE TABLE k.first (p int PRIMARY KEY)");

        // Keep the old disk from learning the entry from its witness.
        script.Reconnect(static _ => new FrameTampering(static (verb, header, body) =>
            verb == Verb.MetadataPull && header.Kind == PeerFrameKind.Reply
                ? (header with { Code = (byte)ReplyStatus.Overloaded }, [])
                : (header, body)));
        HoldAsOld(script, old, copy);
        witness.Crash(silent: false);
        script.Reconnect(static _ => new FrameTampering(static (_, header, body) => (header, body)));
        Accept(script, old);
        away.Start();
        script.AwaitLinks();
        Assert.NotEqual(CqlOutcome.Ok, script.AskOnce("CREATE TABLE k.second (p int PRIMARY KEY)", 1).Outcome);

        witness.Start();
        AwaitWhole(script);
        witness.Crash(silent: false);
        script.Must(new CqlRequest("DROP TABLE k.first", Quorum), node: 1);
    });

    [Fact]
    public void It_learns_the_Paxos_state_that_it_has_forgotten() => Run(static script =>
    {
        var (witness, away, old) = (script.Cluster.Nodes[0], script.Cluster.Nodes[1], script.Cluster.Nodes[2]);
        script.Must("INSERT INTO k.t (p, v) VALUES (0, 0) IF NOT EXISTS");
        script.Wait(2);
        var copy = old.CopyDisk();
        away.Crash(silent: false);
        script.Must("UPDATE k.t SET v = 1 WHERE p = 0 IF v = 0");
        HoldAsOld(script, old, copy);
        Accept(script, old);
        away.Start();
        AwaitWhole(script);

        var (known, learned) = (PaxosStateOf(witness), PaxosStateOf(old));
        Assert.Equal((known.CommittedStamp, known.Next.Promised), (learned.CommittedStamp, learned.Next.Promised));
    });

    [Fact]
    public void It_does_not_help_a_lagging_Raft_member_to_be_elected() => LossSteps.Run(static script =>
    {
        var (witness, away, old) = (script.Cluster.Nodes[0], script.Cluster.Nodes[1], script.Cluster.Nodes[2]);
        var copy = old.CopyDisk();
        away.Crash(silent: false);
        script.Insert(LossSteps.Initial, LossSteps.Initial + 1);
        HoldAsOld(script, old, copy);
        witness.Crash(silent: false);
        Accept(script, old);
        away.Start();
        script.AwaitLinks();
        Assert.NotEqual(CqlOutcome.Ok, script.AskOnce("SELECT k FROM g.t", 1).Outcome);

        witness.Start();
        AwaitWhole(script);
        Assert.Equal(LossSteps.Below(LossSteps.Initial + 1), script.Keys(via: 2));
    });

    /// <param name="isInterrupted">Whether the start that accepts the disk ends before it has reached any peer.</param>
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void It_knows_the_ceilings_before_it_serves(bool isInterrupted) => Run(script =>
    {
        var (witness, away, old) = (script.Cluster.Nodes[0], script.Cluster.Nodes[1], script.Cluster.Nodes[2]);
        script.Must(new CqlRequest("INSERT INTO k.t (p, v) VALUES (1, 1)", All));
        var copy = old.CopyDisk();
        script.Must(new CqlRequest($"UPDATE k.t USING TIMESTAMP {FarAhead} SET v = 0 WHERE p = 0", All));
        script.Must(new CqlRequest("UPDATE k.t SET v = 1 WHERE p = 0 IF v = 0", All));
        away.Crash(silent: false);
        HoldAsOld(script, old, copy);
        if (isInterrupted)
        {
            script.CutOff(old);
            Accept(script, old);
            old.Crash(silent: false);
            script.Cluster.Simulation.Network.HealAll();
            old.Start();
            script.Await(() => old.IsServing);
        }
        else
        {
            Accept(script, old);
        }

        var table = witness.Node!.Metadata.Table("k", "t")!.StorageId;
        Assert.InRange(old.Node!.Stamps.GreatestOf(table).Microseconds, FarAhead, long.MaxValue);
    });

    [Fact]
    public void It_acknowledges_no_write_while_it_asks_for_the_ceilings() => Run(static script =>
    {
        var (away, old) = (script.Cluster.Nodes[1], script.Cluster.Nodes[2]);
        script.Must(new CqlRequest("INSERT INTO k.t (p, v) VALUES (1, 1)", All));
        var copy = old.CopyDisk();
        away.Crash(silent: false);
        HoldAsOld(script, old, copy);
        old.Crash(silent: false);

        // No request has this id, so the node waits for the ceilings until its timeout.
        var hasAsked = false;
        script.Reconnect(_ => new FrameTampering((verb, header, body) =>
        {
            hasAsked |= verb == Verb.StampCeilings;
            var isAnswer = verb == Verb.StampCeilings && header.Kind == PeerFrameKind.Reply;
            return (isAnswer ? header with { RequestId = 1UL << 40 } : header, body);
        }));
        old.AcceptsOldDisk = true;
        old.Start();
        script.Await(() => hasAsked);
        script.Wait(1);
        Assert.NotEqual(CqlOutcome.Ok, script.AskOnce("UPDATE k.t SET v = 2 WHERE p = 1", 0).Outcome);

        script.Await(() => old.IsServing);
        script.Must("UPDATE k.t SET v = 2 WHERE p = 1");
    });

    /// <summary>The write is acknowledged once it is accepted. Its rows follow, and are not synced for a while.</summary>
    [Fact]
    public void It_keeps_a_conditional_write_that_only_it_had_accepted() => Run(static script =>
    {
        script.Must(
            $"CREATE KEYSPACE single WITH replication = {new Replication(1)}", "CREATE TABLE single.t (p bigint PRIMARY KEY, v bigint)");
        script.Must("INSERT INTO single.t (p, v) VALUES (0, 0) IF NOT EXISTS", "UPDATE single.t SET v = 1 WHERE p = 0 IF v = 0");
        var old = script.Cluster.Nodes.Single(static node => node.Node!.Maps!.For("single")!
            .Lookup(Model.Keys.Partitioner.TokenOf(new byte[sizeof(long)])).Contains(node.Node.Id));
        HoldAsOld(script, old, old.CopyDisk());
        Accept(script, old);
        AwaitWhole(script);

        script.Must("UPDATE single.t SET v = 2 WHERE p = 0 IF v = 1");
        Assert.Equal([2L], script.Longs("SELECT v FROM single.t WHERE p = 0"));
    });

    /// <summary>No voter is left that has its votes, and the first node lacks several entries of the others' metadata.</summary>
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void The_cluster_returns_to_service_if_all_disks_are_accepted(bool movesNamedNodes) =>
        Run(new() { HasNames = movesNamedNodes }, script =>
        {
            var nodes = script.Cluster.Nodes;
            var held = new List<DiskCopy>();
            foreach (var (index, node) in nodes.Index())
            {
                held.Add(HeldCopy(script, node));
                script.Must([.. "ab".Select(name => $"CREATE TABLE k.{name}{index} (p bigint PRIMARY KEY)")]);
            }

            foreach (var (node, copy) in nodes.Zip(held))
            {
                node.Crash(silent: false);
                node.RestoreDisk(copy);
                node.AcceptsOldDisk = true;
            }

            if (movesNamedNodes)
            {
                nodes[0].MoveTo(new([10, 0, 2, 1]), []);
            }

            nodes.ToList().ForEach(static node => node.Start());
            ExpectService(script);
            script.Must(new CqlRequest("INSERT INTO k.b1 (p) VALUES (0)", All));
        });

    [Fact]
    public void Empty_nodes_are_refilled_from_the_only_disk_that_is_left() => Run(static script =>
    {
        var (nodes, old) = (script.Cluster.Nodes, script.Cluster.Nodes[2]);
        var held = HeldCopy(script, old);
        nodes[0].LoseStore();
        nodes[1].LoseStore();
        old.Crash(silent: false);
        old.RestoreDisk(held);
        old.Start();
        script.Await(() => old.Node?.StoreHold is not null);
        Accept(script, old);
        nodes[0].Start();
        nodes[1].Start();

        // Empty nodes wait a minute before they give up their votes, unless an operator confirms the loss.
        script.AwaitLinks();
        script.TakeOver(via: 2);
        ExpectService(script);
    });

    [Fact]
    public void The_only_node_that_is_left_takes_over_from_the_others() => Run(static script =>
    {
        var (nodes, old) = (script.Cluster.Nodes, script.Cluster.Nodes[2]);
        var held = HeldCopy(script, old);
        nodes.ToList().ForEach(static node => node.Crash(silent: false));
        old.RestoreDisk(held);
        old.Start();
        script.Await(() => old.Node?.StoreHold is not null);
        Accept(script, old);
        script.TakeOver(via: 2, 0, 1);

        script.Must(new CqlRequest("CREATE TABLE k.u (p bigint PRIMARY KEY)", One), node: 2);
        Assert.Equal([7L], script.Longs("SELECT v FROM k.t WHERE p = 7", One, node: 2));
    });

    /// <summary>Returns a copy of the node's disk that has the row 7 and is known to be old. The node goes on with its own disk.</summary>
    private static DiskCopy HeldCopy(Script script, SimulatedNode node)
    {
        script.Must(new CqlRequest("INSERT INTO k.t (p, v) VALUES (7, 7)", All));
        var (early, away) = (node.CopyDisk(), script.Cluster.Nodes.First(other => other != node));
        script.Wait(5);
        away.Crash(silent: false);
        node.Crash(silent: false);
        var latest = node.CopyDisk();
        node.RestoreDisk(early);
        node.Start();
        script.Await(() => node.Node?.StoreHold is not null);
        script.Wait(1);
        node.Crash(silent: false);
        var held = node.CopyDisk();
        node.RestoreDisk(latest);
        node.Start();
        away.Start();
        script.Cluster.AwaitServing(Script.Limit);
        return held;
    }

    private static void ExpectService(Script script)
    {
        AwaitWhole(script);
        script.Must("CREATE TABLE k.u (p bigint PRIMARY KEY)", "UPDATE k.t SET v = 8 WHERE p = 7 IF v = 7");
        Assert.Equal([8L], script.Longs("SELECT v FROM k.t WHERE p = 7", All));
    }

    private static void Run(Action<Script> steps) => Run(new SimulatedClusterOptions(), steps);

    private static void Run(SimulatedClusterOptions options, Action<Script> steps) =>
        Script.Run(options with { Configure = Hurried.Members }, script =>
        {
            script.Must(
                $"CREATE KEYSPACE k WITH replication = {Replication.Three}",
                "CREATE TABLE k.t (p bigint PRIMARY KEY, v bigint) WITH timestamps = 'server'");
            script.Wait(1);
            steps(script);
        });

    /// <summary>Starts the node from the copy, and waits until it is found old. Another node must be down, or it is refilled.</summary>
    internal static void HoldAsOld(Script script, SimulatedNode node, DiskCopy copy)
    {
        script.Wait(5);
        node.Crash(silent: false);
        node.RestoreDisk(copy);
        node.Start();
        DiskSteps.AwaitVerdict(script, node);
    }

    internal static void Accept(Script script, SimulatedNode node)
    {
        node.Crash(silent: false);
        node.AcceptsOldDisk = true;
        node.Start();
        script.Await(() => node.IsServing);
        node.AcceptsOldDisk = false;
    }

    private static void AwaitWhole(Script script) =>
        script.Await(() => script.Cluster.Nodes.All(static node => node.IsWhole && !node.Node!.RecoversVotes));

    /// <summary>The stored state of the only partition that has had conditional writes.</summary>
    private static PartitionState PaxosStateOf(SimulatedNode node)
    {
        using var states = node.Engine!.ScanOnce(StorageArea.Agreements, "s"u8.ToArray(), "t"u8.ToArray());
        Assert.True(states.MoveNext());
        return PartitionOrders.Read(states.Value).Global;
    }
}
