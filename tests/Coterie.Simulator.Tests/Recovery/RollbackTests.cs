using System.Net;
using Coterie.Model.Formats;
using Coterie.Model.Metadata;
using Coterie.Simulator.Client;
using Coterie.Simulator.Cluster;
using Coterie.Simulator.Runs;
using Coterie.Simulator.Tests.Runs;
using static Coterie.Simulator.Tests.Recovery.DiskSteps;
using static Coterie.Simulator.Workloads.RegisterWorkloadOptions;

namespace Coterie.Simulator.Tests.Recovery;

/// <summary>A cluster is rolled back, and meets stores from the time that the rollback has undone.</summary>
public sealed class RollbackTests
{
    private const string Abandoned = "missed a rollback";
    private const string Disputed = "only an operator can tell";

    private static readonly FormatLevel Unrecorded = RecordRollback.Since.LeastWritten;
    private static readonly SimulatedClusterOptions Usual = new() { Configure = Hurried.Members };

    /// <summary>The events between the snapshot and the rollback, which the rollback undoes.</summary>
    public enum Undone
    {
        Truncate,
        Drop,
        Restarts,
        EightySeconds,
    }

    [Theory]
    [InlineData(Leaderless, Undone.Truncate)]
    [InlineData(LeaderBased, Undone.Drop)]
    [InlineData(Leaderless, Undone.Restarts)]
    [InlineData(Leaderless, Undone.EightySeconds)]
    public void A_disk_from_before_a_rollback_neither_changes_nor_stops_its_peers(string kind, Undone undone) => Run(Usual, kind, script =>
    {
        var (nodes, snapshot) = (script.Cluster.Nodes, Snapshot(script));
        Do(script, undone);
        var copy = nodes[2].CopyDisk();
        RollBack(script, snapshot, nodes);
        Insert(script, 1);

        GoBack(nodes[2], copy);
        script.Wait(10);
        ExpectRows(script, [0, 1], nodes[0], nodes[1]);
        ExpectHeld(script, nodes[2], Abandoned);
        Restart(script, nodes[0]);
        GiveUpStore(script, nodes[2]);
        ExpectRows(script, [0, 1], [.. nodes]);
    });

    [Theory]
    [InlineData(Undone.Truncate, false)]
    [InlineData(Undone.Truncate, true)]
    [InlineData(Undone.Restarts, false)]
    public void A_node_that_was_dead_during_a_rollback_is_abandoned(Undone undone, bool startsFirst) => Run(Usual, Leaderless, script =>
    {
        var (nodes, snapshot) = (script.Cluster.Nodes, Snapshot(script));
        Do(script, undone);
        StopAll(script);
        if (startsFirst)
        {
            nodes[2].Start();
            script.Await(() => nodes[2].IsServing);
        }

        StartOn(script, snapshot, [nodes[0], nodes[1]]);
        if (!startsFirst)
        {
            nodes[2].Start();
        }

        script.Wait(10);
        ExpectRows(script, [0], nodes[0], nodes[1]);
        ExpectHeld(script, nodes[2], Abandoned);
    });

    [Fact]
    [Quick]
    public void Two_disks_from_before_a_rollback_do_not_outvote_the_third() => Run(Usual, Leaderless, static script =>
    {
        var (nodes, snapshot) = (script.Cluster.Nodes, Snapshot(script));
        Do(script, Undone.Truncate);
        var copies = Snapshot(script);
        RollBack(script, snapshot, nodes);
        Insert(script, 1);

        // The two serve as a majority until they reach the third.
        script.CutOff(nodes[0]);
        GoBack(nodes[1], copies[1]);
        GoBack(nodes[2], copies[2]);
        script.Must(new CqlRequest("CREATE TABLE d.later (k int PRIMARY KEY)", Quorum), node: 1);
        script.Cluster.Simulation.Network.HealAll();
        ExpectHeld(script, nodes[1], Abandoned);
        ExpectHeld(script, nodes[2], Abandoned);
        Assert.Equal([0L, 1L], script.Longs("SELECT k FROM d.t", One).Order());
    });

    [Fact]
    public void A_disk_from_before_a_rollback_is_abandoned_while_a_peer_is_down() => Run(Usual, Leaderless, static script =>
    {
        var (nodes, snapshot) = (script.Cluster.Nodes, Snapshot(script));
        Do(script, Undone.Truncate);
        var copy = nodes[2].CopyDisk();
        RollBack(script, snapshot, nodes);
        nodes[1].Crash(silent: false);
        GoBack(nodes[2], copy);
        ExpectHeld(script, nodes[2], Abandoned);
        nodes[1].Start();
        ExpectRows(script, [0], nodes[0], nodes[1]);
    });

    [Fact]
    public void A_node_that_alone_starts_on_a_snapshot_is_refilled() => Run(Usual, Leaderless, static script =>
    {
        var (nodes, snapshot) = (script.Cluster.Nodes, Snapshot(script));
        Insert(script, 1);
        script.Wait(5);
        nodes[2].Crash(silent: false);
        nodes[2].RestoreSnapshot(snapshot[2], "before");
        nodes[2].Start();
        ExpectRefilled(script, nodes[2]);
        ExpectRows(script, [0, 1], [.. nodes]);
    });

    [Fact]
    public void A_node_without_peers_serves_at_ONE_from_a_snapshot_and_stops_none_of_them() => Run(Usual, Leaderless, static script =>
    {
        var (nodes, snapshot) = (script.Cluster.Nodes, Snapshot(script));
        Insert(script, 1);
        script.RestartAll();
        StopAll(script);
        StartOn(script, snapshot, [nodes[2]]);
        Assert.Equal([0L], script.Longs("SELECT k FROM d.t", One, node: 2));

        nodes[0].Start();
        Assert.Equal([0L, 1L], script.Longs("SELECT k FROM d.t", One).Order());
        nodes[1].Start();
        ExpectRefilled(script, nodes[2]);
    });

    [Fact]
    public void A_snapshot_that_is_used_again_on_one_node_stops_none_of_the_others() => Run(Usual, Leaderless, static script =>
    {
        var (nodes, snapshot) = (script.Cluster.Nodes, Snapshot(script));
        RollBack(script, snapshot, nodes);
        Insert(script, 1);
        nodes[2].Crash(silent: false);
        nodes[2].RestoreSnapshot(snapshot[2], "before");
        nodes[2].Start();
        ExpectHeld(script, nodes[2], Disputed);
        ExpectRows(script, [0, 1], nodes[0], nodes[1]);
    });

    [Fact]
    public void A_node_that_serves_alone_from_a_used_snapshot_stops_when_it_meets_its_peers() => Run(Usual, Leaderless, static script =>
    {
        var (nodes, snapshot) = (script.Cluster.Nodes, Snapshot(script));
        RollBack(script, snapshot, nodes);
        Insert(script, 1);
        StopAll(script);
        StartOn(script, snapshot, [nodes[2]]);
        nodes[0].Start();
        nodes[1].Start();
        ExpectHeld(script, nodes[2], Disputed);
        ExpectRows(script, [0, 1], nodes[0], nodes[1]);
    });

    [Fact]
    public void A_node_on_another_snapshot_is_no_part_of_the_rollback() => Run(Usual, Leaderless, static script =>
    {
        var (nodes, snapshot) = (script.Cluster.Nodes, Snapshot(script));
        Do(script, Undone.Truncate);
        var later = nodes[2].CopyDisk();
        StopAll(script);
        nodes[2].RestoreSnapshot(later, "later");
        nodes[2].Start();
        StartOn(script, snapshot, [nodes[0], nodes[1]]);
        ExpectHeld(script, nodes[2], Abandoned);
        ExpectRows(script, [0], nodes[0], nodes[1]);
    });

    [Fact]
    public void Snapshots_of_one_name_may_be_far_apart_and_nodes_may_start_late_or_empty() =>
        Run(Usual with { Nodes = 5 }, Leaderless, static script =>
        {
            var nodes = script.Cluster.Nodes;
            var snapshot = Snapshot(script);
            script.RestartAll();
            snapshot[0] = nodes[0].CopyDisk();
            StopAll(script);
            StartOn(script, snapshot, [nodes[0]]);
            nodes[4].MoveStoreAway();
            script.Wait(5);
            StartOn(script, snapshot, [nodes[1], nodes[2]]);
            script.Wait(5);
            StartOn(script, snapshot, [nodes[3]]);
            AwaitWhole(script);
            script.RestartAll();
            ExpectRows(script, [0], [.. nodes]);
        });

    /// <summary>A node that was admitted before the record would seem to have missed the rollback.</summary>
    [Fact]
    public void A_new_node_is_admitted_only_after_the_rollback_is_recorded() => Run(Usual, Leaderless, static script =>
    {
        var (nodes, snapshot) = (script.Cluster.Nodes.ToList(), Snapshot(script));
        StopAll(script);
        StartOn(script, snapshot, [nodes[0]]);
        var added = script.Cluster.Join();
        script.Wait(10);
        Assert.Contains("rollback", added.Node!.Status.Description, StringComparison.Ordinal);

        StartOn(script, snapshot, [nodes[1], nodes[2]]);
        AwaitWhole(script);
        ExpectRows(script, [0], [.. script.Cluster.Nodes]);
    });

    /// <summary>A version that records no rollback stops when it meets a later format level. That costs no data.</summary>
    [Fact]
    public void After_the_rollback_of_an_upgrade_the_earlier_version_takes_nothing_from_a_later_disk() =>
        Run(Usual with { Program = Unrecorded }, Leaderless, static script =>
        {
            var nodes = script.Cluster.Nodes;
            var copy = UpgradeAndRollBack(script, RecordRollback.Since);
            nodes[2].Program = RecordRollback.Since;
            GoBack(nodes[2], copy);
            script.Await(() => nodes[0].Refused is not null && nodes[1].Refused is not null);

            nodes[2].Program = Unrecorded;
            nodes[2].MoveStoreAway();
            script.RestartAll();
            AwaitWhole(script);
            ExpectRows(script, [0, 1], [.. nodes]);
        });

    [Fact]
    public void After_a_second_upgrade_a_disk_from_the_first_neither_changes_nor_stops_its_peers() =>
        Run(Usual with { Program = Unrecorded }, Leaderless, static script =>
        {
            var nodes = script.Cluster.Nodes;
            var copy = UpgradeAndRollBack(script, RecordRollback.Since);
            Upgrade(script, RecordRollback.Since);
            GoBack(nodes[2], copy);
            ExpectHeld(script, nodes[2], "operator");
            ExpectRows(script, [0, 1], nodes[0], nodes[1]);
        });

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void After_a_recorded_rollback_of_an_upgrade_a_later_disk_neither_changes_nor_stops_its_peers(bool isUpgradedAgain) =>
        Run(Usual with { Program = FormatLevel.Newest.LeastWritten }, Leaderless, script =>
        {
            var nodes = script.Cluster.Nodes;
            var copy = UpgradeAndRollBack(script, FormatLevel.Newest);
            if (isUpgradedAgain)
            {
                Upgrade(script, FormatLevel.Newest);
            }

            nodes[2].Program = FormatLevel.Newest;
            GoBack(nodes[2], copy);
            ExpectHeld(script, nodes[2], Abandoned);
            ExpectRows(script, [0, 1], nodes[0], nodes[1]);
        });

    [Fact]
    public void The_later_of_two_rollbacks_goes_on() => Run(Usual, Leaderless, static script =>
    {
        var (nodes, snapshot) = (script.Cluster.Nodes, Snapshot(script));
        RollBack(script, snapshot, nodes);
        Do(script, Undone.Truncate);
        RollBack(script, snapshot, [nodes[0], nodes[1]]);
        nodes[2].Start();
        ExpectHeld(script, nodes[2], Abandoned);
        ExpectRows(script, [0], nodes[0], nodes[1]);
    });

    [Fact]
    public void A_rollback_under_clocks_that_are_behind_is_not_stopped_by_earlier_ones() => Run(Usual, Leaderless, static script =>
    {
        var (nodes, snapshot) = (script.Cluster.Nodes, Snapshot(script));
        RollBack(script, snapshot, nodes);
        RollBack(script, Snapshot(script), nodes);
        Do(script, Undone.Truncate);
        StopAll(script);
        nodes.ToList().ForEach(static node => node.Machine.Clock.Offset -= TimeSpan.FromSeconds(20));
        StartOn(script, snapshot, [nodes[0], nodes[1]]);
        script.Wait(2);
        nodes[2].Start();
        script.Wait(10);
        Restart(script, nodes[0]);
        ExpectRows(script, [0], nodes[0], nodes[1]);
    });

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void AcceptOldDisk_does_not_bring_an_undone_TRUNCATE_back(bool isRecorded) => Run(Usual, Leaderless, script =>
    {
        var (nodes, snapshot) = (script.Cluster.Nodes, Snapshot(script));
        Do(script, Undone.Truncate);
        var copy = nodes[2].CopyDisk();
        RollBack(script, snapshot, nodes, isRecorded);
        GoBack(nodes[2], copy);
        ExpectHeld(script, nodes[2], isRecorded ? Abandoned : Disputed);

        // The cluster's log overtakes the old one.
        script.Must("CREATE TABLE d.u (k int PRIMARY KEY)", "CREATE TABLE d.v (k int PRIMARY KEY)");
        script.Wait(5);
        nodes[2].AcceptsOldDisk = true;
        nodes[2].Crash(silent: false);
        nodes[2].Start();
        ExpectHeld(script, nodes[2], isRecorded ? Abandoned : "metadata log");
        Assert.DoesNotContain("v", nodes[2].Node!.Metadata.Keyspaces["d"].Tables.Keys);
        ExpectRows(script, [0], nodes[0], nodes[1]);
    });

    [Fact]
    public void Without_a_record_stores_that_accuse_each_other_wait_for_the_operator() => Run(Usual, Leaderless, static script =>
    {
        var (nodes, snapshot) = (script.Cluster.Nodes, Snapshot(script));
        Do(script, Undone.Restarts);
        var copy = nodes[2].CopyDisk();
        RollBack(script, snapshot, nodes, isRecorded: false);
        Insert(script, 1);
        GoBack(nodes[2], copy);
        ExpectHeld(script, nodes[2], Disputed);
        Restart(script, nodes[0]);
        ExpectRows(script, [0, 1], nodes[0], nodes[1]);
        GiveUpStore(script, nodes[2]);
        ExpectRows(script, [0, 1], [.. nodes]);
    });

    [Fact]
    public void Without_a_record_two_old_disks_do_not_outvote_the_third() => Run(Usual, Leaderless, static script =>
    {
        var (nodes, snapshot) = (script.Cluster.Nodes, Snapshot(script));
        Do(script, Undone.Restarts);
        var copies = Snapshot(script);
        RollBack(script, snapshot, nodes, isRecorded: false);
        Insert(script, 1);
        GoBack(nodes[1], copies[1]);
        GoBack(nodes[2], copies[2]);
        ExpectHeld(script, nodes[1], Disputed);
        ExpectHeld(script, nodes[2], Disputed);
        Assert.Equal([0L, 1L], script.Longs("SELECT k FROM d.t", One).Order());
    });

    [Fact]
    public void Logs_that_differ_at_one_epoch_are_not_merged() => Run(Usual, Leaderless, static script =>
    {
        var (nodes, snapshot) = (script.Cluster.Nodes, Snapshot(script));
        script.Must("CREATE TABLE d.undone (k int PRIMARY KEY)", "TRUNCATE d.t");
        RollBack(script, snapshot, [nodes[0], nodes[1]], isRecorded: false);
        script.Must("CREATE TABLE d.u (k int PRIMARY KEY)");
        nodes[2].Start();
        ExpectHeld(script, nodes[2], "metadata log");
        ExpectRows(script, [0], nodes[0], nodes[1]);
    });

    [Fact]
    public void An_empty_node_between_two_logs_takes_only_one_of_them() => Run(Usual, Leaderless, static script =>
    {
        var (nodes, snapshot) = (script.Cluster.Nodes, Snapshot(script));
        script.Must([.. Enumerable.Range(1, 4).Select(static table => $"CREATE TABLE d.undone{table} (k int PRIMARY KEY)")]);
        RollBack(script, snapshot, [nodes[0], nodes[1]], isRecorded: false);
        script.Must("CREATE TABLE d.u (k int PRIMARY KEY)");
        script.CutOff(nodes[2]);
        nodes[2].Start();
        script.Await(() => nodes[2].IsServing);
        script.Cluster.Simulation.Network.HealAll();
        script.Wait(10);

        nodes[1].MoveStoreAway();
        script.Wait(10);
        var tables = nodes.Select(static node => string.Join(' ', node.Node!.Metadata.Keyspaces["d"].Tables.Keys)).ToList();
        Assert.Contains(tables[1], new[] { tables[0], tables[2] });
    });

    [Fact]
    public void A_store_from_a_rollback_that_was_undone_and_declared_stops_nobody() => Run(Usual, Leaderless, static script =>
    {
        var (nodes, snapshot) = (script.Cluster.Nodes, Snapshot(script));
        Insert(script, 1);
        var givenUp = Snapshot(script);
        RollBack(script, snapshot, nodes);
        var copy = nodes[2].CopyDisk();
        RollBack(script, givenUp, nodes, isRecorded: false);
        Declare(script, [.. nodes]);
        GoBack(nodes[2], copy);
        ExpectHeld(script, nodes[2], Abandoned);
        ExpectRows(script, [0, 1], nodes[0], nodes[1]);
    });

    [Fact]
    public void A_named_snapshot_takes_no_part_in_a_declared_rollback() => Run(Usual, Leaderless, static script =>
    {
        var (nodes, volumes) = (script.Cluster.Nodes, Snapshot(script));
        script.Must(new CqlRequest("DELETE FROM d.t WHERE k = 0", All));
        var named = nodes[2].CopyDisk();
        RollBack(script, volumes, [nodes[0], nodes[1]], isRecorded: false);
        Declare(script, nodes[0], nodes[1]);

        nodes[2].RestoreSnapshot(named, "undone");
        nodes[2].Start();

        ExpectHeld(script, nodes[2], Abandoned);
        ExpectRows(script, [0], nodes[0], nodes[1]);
    });

    /// <summary>No witness accuses a store that was created later, and short logs have no entry to compare.</summary>
    [Theory]
    [InlineData(8, 0)]
    [InlineData(0, 8)]
    public void A_store_with_undone_entries_takes_no_part_in_a_rollback_even_if_declared(int undoneTables, int laterTables) => Run(
        Usual with { Configure = static node => Hurried.Members(node) with { MetadataLog = node.MetadataLog with { EntriesKept = 1 } } },
        Leaderless,
        script =>
        {
            var (nodes, volumes) = (script.Cluster.Nodes, Snapshot(script));
            GiveUpStore(script, nodes[2]);
            Do(script, Undone.Truncate);
            CreateTables(script, undoneTables);
            Insert(script, 1);
            var undone = nodes[2].CopyDisk();
            RollBack(script, volumes, nodes, isRecorded: false);
            Declare(script, [.. nodes]);
            CreateTables(script, laterTables);

            nodes[2].Kill();
            nodes[2].RestoreSnapshot(undone, Storage.Rocks.SnapshotMark.Declared);
            nodes[2].Start();

            script.Wait(10);
            ExpectRows(script, [0], nodes[0], nodes[1]);
            ExpectHeld(script, nodes[2], Disputed);
        });

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void An_old_disk_at_a_new_address_stays_the_same_member(bool isAbandoned) => Run(Usual, Leaderless, script =>
    {
        var (nodes, snapshot) = (script.Cluster.Nodes, Snapshot(script));
        var (node, id, address) = (nodes[2], nodes[2].Node!.Id, new IPAddress([10, 0, 0, 9]));
        if (isAbandoned)
        {
            RollBack(script, snapshot, nodes);
        }

        script.Wait(5);
        node.Crash(silent: false);
        node.RestoreDisk(snapshot[2]);
        node.MoveTo(address, [nodes[0].Machine.Address, nodes[1].Machine.Address, address]);
        node.Start();
        if (isAbandoned)
        {
            ExpectHeld(script, node, Abandoned);
            GiveUpStore(script, node);
        }
        else
        {
            ExpectRefilled(script, node);
        }

        Assert.Equal(id, nodes[0].Node!.Metadata.MemberAt(node.Peer));
    });

    [Fact]
    public void A_new_store_is_not_old_after_the_only_peer_that_it_met_has_lost_its_memory() => Run(Usual, Leaderless, static script =>
    {
        var (peer, away, node) = (script.Cluster.Nodes[0], script.Cluster.Nodes[1], script.Cluster.Nodes[2]);
        var copy = peer.CopyDisk();
        script.Wait(30);
        GiveUpStore(script, node);
        script.Wait(2);

        // Only the node that is away remembers the second store, and by the clock the third one is created before it.
        away.Crash(silent: false);
        node.Crash(silent: false);
        GoBack(peer, copy);
        node.Machine.Clock.Offset -= TimeSpan.FromMinutes(5);
        node.MoveStoreAway();
        script.Await(() => node.IsServing);
        peer.Crash(silent: false);
        Restart(script, node);
        away.Start();
        script.Wait(10);
        Assert.Null(node.Node!.StoreHold);
    });

    [Fact]
    [Long]
    public void In_a_large_cluster_peers_that_are_no_witnesses_take_nothing_from_an_abandoned_store() =>
        Run(new() { Nodes = 34 }, Leaderless, static script =>
        {
            var (nodes, snapshot) = (script.Cluster.Nodes, Snapshot(script));
            script.Must("CREATE TABLE d.undone (k int PRIMARY KEY)", "TRUNCATE d.t");
            RollBack(script, snapshot, [.. nodes.SkipLast(1)]);

            // Cut it off from its witnesses, so that only the handshake can stop it.
            var last = nodes[^1];
            last.Start();
            script.Await(() => last.Node?.Liveness?.Watched.Count > 0);
            foreach (var witness in nodes.SkipLast(1).Where(one => last.Node!.Liveness!.Watched.Contains(one.Node!.Id)))
            {
                script.Cluster.Simulation.Network.CutBothWays(last.Machine.Address, witness.Machine.Address);
            }

            ExpectHeld(script, last, Abandoned);
            ExpectRows(script, [0], nodes[0]);
        });

    private static List<DiskCopy> Snapshot(Script script) => [.. script.Cluster.Nodes.Select(static node => node.CopyDisk())];

    private static void Insert(Script script, int key) => script.Must(new CqlRequest($"INSERT INTO d.t (k, v) VALUES ({key}, 0)", All));

    private static void Do(Script script, Undone undone)
    {
        switch (undone)
        {
            case Undone.Truncate:
                script.Must("CREATE TABLE d.undone (k int PRIMARY KEY)", "TRUNCATE d.t");
                break;
            case Undone.Drop:
                script.Must("CREATE TABLE d.undone (k int PRIMARY KEY)", "DROP TABLE d.t");
                break;
            case Undone.Restarts:
                script.RestartAll();
                break;
            default:
                script.Wait(80);
                break;
        }
    }

    private static void Upgrade(Script script, FormatLevel level)
    {
        foreach (var node in script.Cluster.Nodes)
        {
            node.Program = level;
            Restart(script, node);
        }

        Assert.True(script.Cluster.Simulation.RunUntil(
            () => script.Cluster.Nodes.All(node => node.Node!.Metadata.FormatLevel == level), TimeSpan.FromMinutes(15)));
    }

    /// <summary>Undoes an upgrade and a TRUNCATE, and adds the key 1. Returns the last node's disk from the undone time.</summary>
    private static DiskCopy UpgradeAndRollBack(Script script, FormatLevel level)
    {
        var (nodes, snapshot) = (script.Cluster.Nodes, Snapshot(script));
        Upgrade(script, level);
        Do(script, Undone.Truncate);
        var copy = nodes[2].CopyDisk();
        nodes.ToList().ForEach(node => node.Program = level.LeastWritten);
        RollBack(script, snapshot, nodes);
        Insert(script, 1);
        return copy;
    }

    private static void CreateTables(Script script, int count) =>
        script.Must([.. Enumerable.Range(0, count).Select(static table => $"CREATE TABLE d.t{table} (k int PRIMARY KEY)")]);

    private static void Declare(Script script, params SimulatedNode[] nodes)
    {
        Array.ForEach(nodes, static node => node.SnapshotMark = Storage.Rocks.SnapshotMark.Declared);
        Array.ForEach(nodes, static node => node.Crash(silent: false));
        Array.ForEach(nodes, static node => node.Start());
        script.Await(() => nodes.All(static node => node.IsServing));
        script.Wait(2);
    }

    private static void StopAll(Script script) => script.Cluster.Nodes.ToList().ForEach(static node => node.Kill());

    /// <summary>Stops all nodes, and starts the given ones on the snapshot.</summary>
    /// <param name="isRecorded">False for snapshots of the volumes, which have no mark.</param>
    private static void RollBack(Script script, List<DiskCopy> snapshot, IReadOnlyList<SimulatedNode> nodes, bool isRecorded = true)
    {
        StopAll(script);
        StartOn(script, snapshot, nodes, isRecorded);
        script.Wait(2);
    }

    private static void StartOn(Script script, List<DiskCopy> snapshot, IReadOnlyList<SimulatedNode> nodes, bool isRecorded = true)
    {
        foreach (var node in nodes)
        {
            if (isRecorded)
            {
                node.RestoreSnapshot(snapshot[node.Number - 1], "before");
            }
            else
            {
                node.RestoreDisk(snapshot[node.Number - 1]);
            }

            node.Start();
        }

        script.Await(() => nodes.All(static node => node.IsServing));
    }

    /// <summary>Checks that each of the nodes serves these keys at QUORUM, and has set no store aside by mistake.</summary>
    private static void ExpectRows(Script script, long[] keys, params SimulatedNode[] nodes) => Assert.All(nodes, node =>
    {
        Assert.Null(node.Node?.StoreHold);
        Assert.Equal(keys, script.Longs("SELECT k FROM d.t", Quorum, node.Number - 1).Order());
    });
}
