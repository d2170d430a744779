using Coterie.Cluster.Transport;
using Coterie.Model.Formats;
using Coterie.Simulator.Client;
using Coterie.Simulator.Cluster;
using Coterie.Simulator.Mistakes;
using Coterie.Simulator.Runs;
using Coterie.Simulator.Tests.Runs;
using Coterie.Simulator.Workloads;
using Coterie.Storage;
using Coterie.Storage.Writer;
using static Coterie.Simulator.Tests.Recovery.DiskSteps;
using static Coterie.Simulator.Workloads.RegisterWorkloadOptions;

namespace Coterie.Simulator.Tests.Recovery;

/// <summary>Nodes start from earlier copies of their disks, as after a restore of their volumes from snapshots.</summary>
public sealed class RestoredDiskTests
{
    private static readonly SimulatedClusterOptions Usual = new() { Configure = Hurried.Members };

    public enum Mistake
    {
        None,
        NoDetection,
        WitnessesForget,
    }

    [Theory]
    [InlineData(Mistake.None)]
    [InlineData(Mistake.NoDetection)]
    public void Deleted_rows_return_only_without_detection(Mistake mistake) =>
        Run(With(mistake) with { Configure = Hurried.Repair }, Leaderless, script =>
        {
            var node = script.Cluster.Nodes[2];
            var copy = node.CopyDisk();
            script.Must(new CqlRequest("DELETE FROM d.t WHERE k = 0", All));
            Assert.True(script.Cluster.Simulation.RunUntil(() => script.Cluster.Nodes.All(HasNoRows), LossSteps.Limit));

            GoBack(node, copy);
            script.Wait(20);
            AwaitWhole(script);
            Assert.Equal(mistake == Mistake.None ? [] : [0L], script.Longs("SELECT k FROM d.t", All));
        });

    [Theory]
    [InlineData(Leaderless, Mistake.None)]
    [InlineData(Leaderless, Mistake.NoDetection)]
    [InlineData(Leaderless, Mistake.WitnessesForget)]
    [InlineData(LeaderBased, Mistake.None)]
    [InlineData(LeaderBased, Mistake.NoDetection)]
    public void A_name_is_claimed_twice_only_with_a_mistake(string kind, Mistake mistake) => Run(With(mistake), kind, script =>
    {
        var (witness, away, old) = (script.Cluster.Nodes[0], script.Cluster.Nodes[1], script.Cluster.Nodes[2]);
        var copy = old.CopyDisk();
        Restart(script, old);
        away.Crash(silent: false);
        script.Wait(3);
        Assert.True(Claims(script, via: 0));

        witness.Crash(silent: false);
        GoBack(old, copy);
        away.Start();
        script.Wait(10);
        Assert.Equal(mistake != Mistake.None, Claims(script, via: 1));
        if (mistake == Mistake.None)
        {
            witness.Start();
            ExpectRefilled(script, old);
            Assert.Equal([0L], script.Longs("SELECT v FROM d.t WHERE k = 1", One, node: 2));
        }
    });

    [Theory]
    [InlineData(Mistake.None)]
    [InlineData(Mistake.NoDetection)]
    public void Increments_are_lost_only_without_detection(Mistake mistake) => Run(With(mistake), Leaderless, script =>
    {
        const string Increment = "UPDATE d.c SET n = n + 1 WHERE k = 0";
        script.Must("CREATE TABLE d.c (k bigint PRIMARY KEY, n counter)");
        var node = script.Cluster.Nodes[2];
        script.Must(new CqlRequest(Increment, All), node: 2);
        var copy = node.CopyDisk();

        // Restart the node so that it counts the increment itself: it has then measured no other replica's latency.
        Restart(script, node);
        script.Must(new CqlRequest(Increment, All), node: 2);

        // Block repair, which would bring the node's own sum back before the next increment.
        Refuse(script, Verb.TreeBegin);
        GoBack(node, copy);
        script.Await(() => node.IsServing);

        // At QUORUM, the increment would find the node's own sum on another replica.
        Assert.Equal(CqlOutcome.Ok, script.AskOnce(Increment, 2, One).Outcome);
        script.Wait(0.5);
        Assert.Equal([mistake == Mistake.None ? 3L : 2L], script.Longs("SELECT n FROM d.c WHERE k = 0"));
    });

    [Fact]
    [Quick]
    public void A_Raft_member_with_a_copy_from_seconds_ago_is_refilled() => Run(Usual, LeaderBased, static script =>
    {
        var node = script.Cluster.Nodes[2];
        var copy = node.CopyDisk();
        script.Must("INSERT INTO d.t (k, v) VALUES (1, 1)");
        script.Wait(4);
        GoBack(node, copy);
        ExpectRefilled(script, node);
        script.Cluster.Nodes[1].Crash(silent: false);
        script.Must("INSERT INTO d.t (k, v) VALUES (2, 2)");
    });

    [Theory]
    [InlineData(Leaderless)]
    [InlineData(LeaderBased)]
    public void Nothing_passes_between_a_node_and_a_witness_that_it_could_not_ask(string kind) => Run(Usual, kind, static script =>
    {
        var (witness, away, old) = (script.Cluster.Nodes[0], script.Cluster.Nodes[1], script.Cluster.Nodes[2]);
        var copy = old.CopyDisk();
        Restart(script, old);
        witness.Crash(silent: false);
        Refuse(script, Verb.StorePosition);
        GoBack(old, copy);
        script.Await(() => old.IsServing && old.Node!.Liveness!.IsAlive(away.Node!.Id) && away.Node.Liveness!.IsAlive(old.Node.Id));
        script.Wait(5);

        Assert.False(Claims(script, via: 1));
        Assert.False(Claims(script, via: 2));
        Assert.NotEqual(CqlOutcome.Ok, script.AskOnce("CREATE TABLE d.u (k int PRIMARY KEY)", 1).Outcome);
        Assert.NotEqual(CqlOutcome.Ok, script.AskOnce("CREATE TABLE d.v (k int PRIMARY KEY)", 2).Outcome);
    });

    [Fact]
    public void A_node_without_peers_serves_at_ONE_until_a_witness_answers() => Run(Usual, Leaderless, static script =>
    {
        var (witness, old) = (script.Cluster.Nodes[0], script.Cluster.Nodes[2]);
        var copy = old.CopyDisk();
        Restart(script, old);
        witness.Crash(silent: false);
        script.Cluster.Nodes[1].Crash(silent: false);
        GoBack(old, copy);
        Assert.Equal([0L], script.Longs("SELECT k FROM d.t", One, node: 2));

        witness.Start();
        ExpectHeld(script, old, "down, old or recovering");
        Assert.NotEqual(CqlOutcome.Ok, script.AskOnce("SELECT k FROM d.t", 2, One).Outcome);
        Assert.False(witness.Node!.Liveness!.IsAlive(old.Node!.Id));
    });

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void An_old_store_that_took_a_write_before_it_could_ask_waits_for_the_operator(bool restarts) =>
        Run(Usual, Leaderless, script =>
        {
            var old = script.Cluster.Nodes[2];
            GoBackCutOff(script, old);
            script.Must(new CqlRequest("INSERT INTO d.t (k, v) VALUES (7, 7)", One), node: 2);
            if (restarts)
            {
                Restart(script, old);
            }

            script.Cluster.Simulation.Network.HealAll();
            ExpectHeld(script, old, "took writes");
            old.Crash(silent: false);
            old.Start();
            ExpectHeld(script, old, "took writes");

            Accept(script, old);
            Assert.Equal([0L, 7L], script.Longs("SELECT k FROM d.t", All).Order());
        });

    [Fact]
    public void A_node_is_refilled_once_the_operator_gives_up_the_writes_of_its_old_store() => Run(Usual, Leaderless, static script =>
    {
        var old = script.Cluster.Nodes[2];
        old.GivesUpUncheckedWrites = true;
        GoBackCutOff(script, old);
        script.Must(new CqlRequest("INSERT INTO d.t (k, v) VALUES (7, 7)", One), node: 2);
        script.Cluster.Simulation.Network.HealAll();
        ExpectRefilled(script, old);
        Assert.Equal([0L], script.Longs("SELECT k FROM d.t", All));
    });

    [Fact]
    public void An_old_store_that_only_answered_reads_before_it_could_ask_is_refilled() => Run(Usual, Leaderless, static script =>
    {
        var old = script.Cluster.Nodes[2];
        GoBackCutOff(script, old);
        Assert.Equal([0L], script.Longs("SELECT k FROM d.t", One, node: 2));
        script.Cluster.Simulation.Network.HealAll();
        ExpectRefilled(script, old);
    });

    [Fact]
    public void Writes_from_a_start_that_all_witnesses_later_checked_do_not_hold_a_copy() => Run(Usual, Leaderless, static script =>
    {
        var (away, node) = (script.Cluster.Nodes[1], script.Cluster.Nodes[2]);
        away.Crash(silent: false);
        Restart(script, node);
        script.Must(new CqlRequest("INSERT INTO d.t (k, v) VALUES (7, 7)", Quorum), node: 2);
        away.Start();
        script.Wait(10);

        var copy = node.CopyDisk();
        script.Wait(4);
        GoBack(node, copy);
        ExpectRefilled(script, node);
    });

    [Theory]
    [InlineData(SyncMode.Group)]
    [InlineData(SyncMode.Periodic)]
    public void Crashes_and_power_cuts_are_not_taken_for_old_disks(SyncMode sync) => Run(
        new()
        {
            SyncLatencyMax = TimeSpan.FromMilliseconds(400),
            Configure = node => node with { Writer = node.Writer with { Sync = sync } },
        },
        Leaderless,
        static script =>
        {
            var (nodes, random) = (script.Cluster.Nodes, script.Cluster.Simulation.RandomStream("crashes"));
            for (var round = 0; round < 30; round++)
            {
                var node = nodes[random.Next(nodes.Count)];
                node.Crash(silent: random.Next(3) > 0);
                node.Start();
                script.Wait(6 * random.NextDouble());
            }

            script.Cluster.AwaitServing(Script.Limit);
            Assert.All(nodes, static node => Assert.Empty(node.StoresSetAside));
        });

    [Fact]
    public void An_old_disk_does_not_catch_up_by_running_and_restarting_alone() => Run(Usual, Leaderless, static script =>
    {
        var node = script.Cluster.Nodes[2];
        var copy = node.CopyDisk();
        Restart(script, node);
        script.CutOff(node);
        GoBack(node, copy);
        for (var round = 0; round < 4; round++)
        {
            script.Wait(10);
            Restart(script, node);
        }

        script.Cluster.Simulation.Network.HealAll();
        ExpectRefilled(script, node);
    });

    [Fact]
    public void An_old_store_on_a_full_disk_is_held_until_the_verdict_can_be_stored() => Run(Usual, Leaderless, static script =>
    {
        var node = script.Cluster.Nodes[2];
        var copy = node.CopyDisk();
        script.Wait(5);
        Restart(script, node);
        script.CutOff(node);
        GoBack(node, copy);
        script.Await(() => node.IsServing);
        node.Disk.NoSpace = true;
        script.Cluster.Simulation.Network.HealAll();
        ExpectHeld(script, node, "earlier copy");

        node.Disk.NoSpace = false;
        ExpectRefilled(script, node);
    });

    /// <summary>
    /// The successor has once lost its store, and its peers refuse to list its memberships, as those of 0.12.0 do. So it joins a Raft group
    /// only after all members have answered, even the old one.
    /// </summary>
    [Fact]
    public void An_old_store_does_not_wait_for_a_node_that_is_taking_its_place() =>
        Run(Usual with { Nodes = 4, Configure = Hurried.Members }, LeaderBased, static script =>
        {
            var (successor, leaver) = (script.Cluster.Nodes[0], script.Cluster.Nodes[3]);
            script.Must($"CREATE KEYSPACE waits WITH replication = {Replication.Three}", "CREATE TABLE waits.t (k int PRIMARY KEY)");
            script.Reconnect(static _ => new FrameTampering(static (verb, header, body) =>
                verb == Verb.GroupMemberships && header.Kind == PeerFrameKind.Reply
                    ? (header with { Code = (byte)ReplyStatus.Failed }, [])
                    : (header, body)));
            GiveUpStore(script, successor);
            var copy = leaver.CopyDisk();
            Restart(script, leaver);
            script.Wait(2);
            Assert.True(script.Cluster.Leave(leaver));
            leaver.Crash(silent: false);
            script.Await(() => successor.Node!.Groups.Any(static member => member.IsClosed));

            leaver.RestoreDisk(copy);
            leaver.Start();
            script.Cluster.AwaitServing(Script.Limit);
        });

    [Fact]
    public void A_store_stays_old_after_its_witness_has_restarted() => Run(Usual, Leaderless, static script =>
    {
        var (away, old) = (script.Cluster.Nodes[1], script.Cluster.Nodes[2]);
        away.Crash(silent: false);
        var copy = old.CopyDisk();
        script.Wait(4);
        GoBack(old, copy);
        ExpectHeld(script, old, "down, old or recovering");

        away.Start();
        foreach (var node in script.Cluster.Nodes)
        {
            node.Crash(silent: false);
            node.Start();
        }

        ExpectRefilled(script, old);
    });

    [Fact]
    public void A_store_with_the_only_copy_of_a_table_waits_until_it_is_accepted() => Run(Usual, Leaderless, static script =>
    {
        script.Must(
            "CREATE KEYSPACE single WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 1}",
            "CREATE TABLE single.t (k bigint PRIMARY KEY)");
        script.Must([.. LossSteps.Below(20).Select(static key => $"INSERT INTO single.t (k) VALUES ({key})")]);
        var node = script.Cluster.Nodes[2];
        var copy = node.CopyDisk();
        script.Must("INSERT INTO d.t (k, v) VALUES (1, 1)");
        script.Wait(4);
        GoBack(node, copy);
        ExpectHeld(script, node, "the only copy of rows of the keyspace single");

        Accept(script, node);
        Assert.Equal(LossSteps.Below(20), script.Longs("SELECT k FROM single.t").Order());
        Assert.Equal([1L], script.Longs("SELECT v FROM d.t WHERE k = 1", One, node: 2));
        Restart(script, node);
        Assert.Empty(node.StoresSetAside);
    });

    [Theory]
    [InlineData(Leaderless)]
    [InlineData(LeaderBased)]
    public void A_cluster_returns_from_snapshots_that_are_seconds_apart(string kind) => Run(Usual, kind, static script =>
    {
        RollBack(script, secondsApart: 20);
        script.Cluster.AwaitServing(Script.Limit);
        script.Must(new CqlRequest("INSERT INTO d.t (k, v) VALUES (1, 1)", All));
        script.RestartAll();
        Assert.All(script.Cluster.Nodes, static node => Assert.Empty(node.StoresSetAside));
        Assert.Equal([0L, 1L], script.Longs("SELECT k FROM d.t").Order());
    });

    [Fact]
    public void No_store_is_set_aside_if_two_of_three_are_old() => Run(Usual, Leaderless, static script =>
    {
        var nodes = script.Cluster.Nodes;
        RollBack(script, secondsApart: 85);
        ExpectHeld(script, nodes[0], "down, old or recovering");
        ExpectHeld(script, nodes[1], "down, old or recovering");

        Accept(script, nodes[0], nodes[1]);
        Assert.Equal([0L], script.Longs("SELECT k FROM d.t", All));
    });

    [Fact]
    public void A_replica_that_has_not_met_the_witness_does_not_count_as_sound() => Run(Usual, Leaderless, static script =>
    {
        var (witness, hidden, old) = (script.Cluster.Nodes[0], script.Cluster.Nodes[1], script.Cluster.Nodes[2]);
        hidden.Crash(silent: false);
        old.Crash(silent: false);
        var (first, second) = (hidden.CopyDisk(), old.CopyDisk());
        hidden.Start();
        old.Start();
        script.Cluster.AwaitServing(Script.Limit);

        script.Cluster.Simulation.Network.CutBothWays(witness.Machine.Address, hidden.Machine.Address);
        GoBack(hidden, first);
        GoBack(old, second);
        ExpectHeld(script, old, "down, old or recovering");
        Assert.True(hidden.IsServing);
    });

    [Fact]
    public void A_new_store_is_not_old_to_a_witness_that_remembers_the_lost_one() => Run(Usual, Leaderless, static script =>
    {
        var (away, node) = (script.Cluster.Nodes[1], script.Cluster.Nodes[2]);
        away.Crash(silent: false);

        // Set the clock back, so that the new store seems to have been created before the lost one.
        node.LoseStore();
        node.Machine.Clock.Offset -= TimeSpan.FromMinutes(5);
        node.Start();
        script.Await(() => node.IsServing);
        Restart(script, node);
        away.Start();
        AwaitWhole(script);
        Assert.Empty(node.StoresSetAside);
    });

    [Fact]
    public void Dropped_tables_are_kept_on_a_disk_that_is_nearly_full_while_a_store_is_set_aside()
    {
        var isNearlyFull = false;
        Run(Usual with { Engine = engine => new FillingDisk(engine, () => isNearlyFull) }, Leaderless, script =>
        {
            isNearlyFull = false;
            var nodes = script.Cluster.Nodes;
            script.Must("CREATE TABLE d.u (k int PRIMARY KEY)", "DROP TABLE d.u");
            foreach (var node in nodes)
            {
                var copy = node.CopyDisk();
                script.Wait(5);
                GoBack(node, copy);
                script.Await(() => node.StoresSetAside.Count > 0);
                AwaitWhole(script);
            }

            isNearlyFull = true;
            script.Wait(60);
            Assert.NotEmpty(nodes[0].Node!.Metadata.Keyspaces["d"].Dropped);
            nodes[2].DeleteStoresSetAside();
            script.Await(() => nodes[0].Node!.Metadata.Keyspaces["d"].Dropped.IsEmpty);
        });
    }

    [Fact]
    public void A_copy_from_before_the_format_level_rose_is_detected() =>
        Run(Usual with { Program = new FormatLevel(10) }, Leaderless, static script =>
        {
            var (cluster, node) = (script.Cluster, script.Cluster.Nodes[2]);
            var copy = node.CopyDisk();
            cluster.Nodes.ToList().ForEach(static one => one.Program = FormatLevel.Newest);
            script.RestartAll();
            script.Wait(2);
            GoBack(node, copy);
            ExpectRefilled(script, node);
        });

    [Fact]
    public void Below_its_format_level_a_node_works_with_peers_that_do_not_know_the_request() =>
        Run(Usual with { Program = new FormatLevel(10) }, Leaderless, static script =>
        {
            Refuse(script, Verb.StorePosition);
            Restart(script, script.Cluster.Nodes[2]);
            script.AwaitLinks();
            Assert.Equal(CqlOutcome.Ok, script.AskOnce("INSERT INTO d.t (k, v) VALUES (1, 1)", 2, All).Outcome);
        });

    [Fact]
    [Long]
    public void An_old_disk_is_detected_by_eight_witnesses_in_a_large_cluster() => Run(new() { Nodes = 34 }, Leaderless, static script =>
    {
        var node = script.Cluster.Nodes[2];
        var copy = node.CopyDisk();
        script.Wait(4);
        GoBack(node, copy);
        ExpectRefilled(script, node);
    });

    private static SimulatedClusterOptions With(Mistake mistake) => mistake switch
    {
        Mistake.NoDetection => Usual with { NoticesOldDisks = false },
        Mistake.WitnessesForget => Usual with { Engine = static engine => new ForgetfulWitness(engine) },
        _ => Usual,
    };

    private static bool Claims(Script script, int via) =>
        script.AskOnce($"INSERT INTO d.t (k, v) VALUES (1, {via}) IF NOT EXISTS", via) is { Outcome: CqlOutcome.Ok, Rows: [[[1], ..]] };

    /// <summary>Starts the node from a copy that is ten seconds old, while it reaches no peer.</summary>
    private static void GoBackCutOff(Script script, SimulatedNode node)
    {
        var copy = node.CopyDisk();
        script.Wait(10);
        script.CutOff(node);
        GoBack(node, copy);
        script.Await(() => node.IsServing);
    }

    /// <summary>Copies the disks one after the other, and later starts all nodes from their copies, in a random order.</summary>
    private static void RollBack(Script script, int secondsApart)
    {
        var copies = new List<(SimulatedNode Node, DiskCopy Copy)>();
        foreach (var node in script.Cluster.Nodes)
        {
            script.Wait(copies.Count == 0 ? 0 : secondsApart);
            copies.Add((node, node.CopyDisk()));
        }

        script.RestartAll();
        copies.ForEach(static one => one.Node.Crash(silent: false));
        var random = script.Cluster.Simulation.RandomStream("order");
        foreach (var (node, copy) in copies.OrderBy(_ => random.Next()))
        {
            node.RestoreDisk(copy);
            node.Start();
            script.Wait(5);
        }
    }

    private static void Accept(Script script, params SimulatedNode[] nodes)
    {
        Array.ForEach(nodes, static node => node.Crash(silent: false));
        Array.ForEach(nodes, static node => node.AcceptsOldDisk = true);
        Array.ForEach(nodes, static node => node.Start());

        // Without a majority of voters that have their votes, the accepted nodes take over after a minute.
        script.Wait(2 * nodes.Length >= script.Cluster.Nodes.Count ? 60 : 0);
        AwaitWhole(script);
        Array.ForEach(nodes, static node => node.AcceptsOldDisk = false);
    }

    /// <summary>Makes all requests of one verb seem to fail.</summary>
    private static void Refuse(Script script, Verb refused) => script.Reconnect(_ => new FrameTampering((verb, header, body) =>
        verb == refused && header.Kind == PeerFrameKind.Reply ? (header with { Code = (byte)ReplyStatus.Failed }, []) : (header, body)));

    private static bool HasNoRows(SimulatedNode node)
    {
        using var rows = node.Engine!.Scan(StorageArea.Data, [], [0xFF], reverse: false);
        return !rows.MoveNext();
    }

    private sealed class FillingDisk(IStorageEngine inner, Func<bool> isNearlyFull) : WrappedEngine(inner), IStorageEngine
    {
        bool IStorageEngine.IsRunningFull => isNearlyFull();
    }
}
