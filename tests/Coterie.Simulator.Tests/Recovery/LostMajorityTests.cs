using Coterie.Cluster.Transport;
using Coterie.Model.Metadata.Ring;
using Coterie.Simulator.Client;
using Coterie.Simulator.Cluster;
using Coterie.Simulator.Mistakes;
using Coterie.Simulator.Runs;
using Coterie.Storage.Writer;
using static Coterie.Simulator.Tests.Recovery.LossSteps;

namespace Coterie.Simulator.Tests.Recovery;

/// <summary>Raft groups that have lost most of their copies stay down until a takeover, and then continue from the best one.</summary>
public sealed class LostMajorityTests
{
    private static readonly SimulatedClusterOptions ShortLogs = new()
    {
        Configure = static node => Hurried.Members(node) with { Groups = node.Groups with { LogBytesMax = 500 } },
    };

    [Fact]
    [Quick]
    public void Two_emptied_members_of_three_continue_from_the_third() => Run(static script =>
    {
        script.Empty(1, 2);
        var (report, _) = script.TryTakeOver(isConfirmed: false, via: 0);
        Assert.Equal((true, 1, 2), (report.LacksVoters, report.Groups, report.Emptied.Count));
        Assert.Equal(["g.t"], report.StoppedTables);
        Assert.Empty(report.LostTables);
        Assert.Equal(CqlOutcome.Unavailable, script.AskOnce("INSERT INTO g.t (k) VALUES (-1)", 0).Outcome);
        Assert.Equal(CqlOutcome.Unavailable, script.AskOnce("CREATE TABLE g.u (k int PRIMARY KEY)", 0).Outcome);

        var began = script.Now;
        script.TakeOver();
        Assert.InRange((script.Now - began).TotalSeconds, 0, 20);
        Assert.Equivalent(RecoveryReport.None, script.TakeOver(via: 1), strict: true);
        script.Must("CREATE TABLE g.u (k int PRIMARY KEY)");
        script.ExpectRebuilt(Below(Initial));
        script.Cluster.Nodes[0].Crash(silent: false);
        Assert.Equal(2 * Initial, script.Keys(via: 1).Count);
    });

    [Fact]
    public void Without_the_command_only_the_metadata_recovers() => Run(static script =>
    {
        script.Empty(1, 2);
        script.Wait(120);
        script.Must("CREATE TABLE g.u (k int PRIMARY KEY)");
        Assert.Equal(CqlOutcome.Unavailable, script.AskOnce("INSERT INTO g.t (k) VALUES (-1)", 0).Outcome);
    });

    [Fact]
    public void A_disk_that_is_found_again_and_accepted_gives_a_takeover_its_writes() => Run(static script =>
    {
        var node = script.Cluster.Nodes[1];
        script.CutOff(script.Cluster.Nodes[0]);
        script.Insert(Initial, 2 * Initial, via: 1);
        script.Wait(1);
        node.StartWith(script.Empty(1, 2)[0]);
        DiskSteps.AwaitVerdict(script, node);

        node.Crash(silent: false);
        node.AcceptsOldDisk = true;
        node.Start();
        script.AwaitLinks();
        script.TakeOver();
        script.ExpectRebuilt(Below(2 * Initial));
    });

    [Fact]
    public void A_takeover_that_only_an_emptied_voter_has_learned_reaches_the_others() => Run(static script =>
    {
        script.Empty(1, 2);
        var (node, before) = (script.Cluster.Nodes[1], script.Cluster.Newest.Epoch);
        script.Reconnect(static _ => new FrameTampering(static (verb, header, body) => (header, verb == Verb.MetadataCommit ? [] : body)));
        script.AwaitLinks();
        for (var attempt = 0; attempt < 5 && node.Node!.Metadata.Epoch == before; attempt++)
        {
            script.Cluster.TakeOver(node, []);
            script.Wait(7);
        }

        script.Wait(5);
        Assert.False(node.Node!.HasRecoveredVotes);
        Assert.All(script.Cluster.Nodes, other => Assert.True(other.Node!.Metadata.Epoch > before, script.Cluster.DescribeMetadata()));
    });

    [Fact]
    public void A_lagging_survivor_loses_only_what_it_had_not_received() => Run(ShortLogs, 3, static script =>
    {
        script.CutOff(script.Cluster.Nodes[0]);
        script.Insert(Initial, 2 * Initial, via: 1);
        script.Empty(1, 2);
        script.TakeOver(via: 2);
        script.ExpectRebuilt(Below(Initial));
    });

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void The_shorter_of_two_surviving_logs_is_chosen_only_if_reports_hide_their_ends(bool isPlanted) => Run(5, 5, script =>
    {
        script.CutOff(script.Cluster.Nodes[0]);
        script.Insert(Initial, 2 * Initial, via: 1);
        script.Wait(1);

        // The survivor must not pass its entries on as a leader.
        script.Cluster.Nodes[1].Crash(silent: false);
        script.Cluster.Nodes[1].Start();
        script.Empty(2, 3, 4);
        script.Falsify(report =>
            isPlanted ? report with { Copies = [.. report.Copies.Select(one => one with { Last = default })] } : report);
        script.TakeOver();
        script.ExpectRebuilt(Below(isPlanted ? Initial : 2 * Initial), copies: 5);
    });

    [Theory]
    [InlineData(5, 2)]
    [InlineData(7, 3)]
    public void Only_groups_without_a_majority_restart(int nodes, int lost) => Run(nodes, 3, script =>
    {
        var ids = script.Cluster.Nodes.Skip(1).Take(lost).Select(static node => node.Node!.Id).ToList();
        var groups = LeaderLayout.Of(script.Cluster.Newest).Groups;
        var survivors = groups.ToDictionary(static one => one.Key, one => one.Value.Nodes.Except(ids).Count());
        var spans = LeaderLayout.Of(script.Cluster.Newest).Keyspaces["g"];
        var kept = script.Longs("SELECT k FROM g.t").Zip(script.Longs("SELECT token(k) FROM g.t"))
            .Where(row => survivors[spans.First(span => span.End.Value >= row.Second).Group] > 0).Select(static row => row.First).ToList();
        script.Empty([.. Enumerable.Range(1, lost)]);
        var report = script.TakeOver();

        var restarted = script.Cluster.Newest.Ring.Leaders!.Groups.Where(one => one.Value.Restart is not null).Select(one => one.Key);
        Assert.Equal(groups.Keys.Where(group => survivors[group] == 1), restarted);
        Assert.Equal(survivors.ContainsValue(0), report.LostTables.Contains("g.t"));
        script.ExpectRebuilt(kept.Order());
    });

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void The_survivor_continues_without_members_that_are_gone_and_others_join(bool isOneEmptied) => Run(script =>
    {
        var cluster = script.Cluster;
        int[] gone = isOneEmptied ? [2] : [1, 2];
        var dead = gone.Select(index => cluster.Nodes[index]).ToList();
        Assert.Contains(": alive", script.TryTakeOver(isConfirmed: true, via: 0, gone).Refusal, StringComparison.Ordinal);
        dead.ForEach(static node => node.Crash(silent: true));
        script.Empty(isOneEmptied ? [1] : []);
        script.Wait(10);
        Assert.Contains("do not answer", script.TryTakeOver(isConfirmed: true, via: 0).Refusal, StringComparison.Ordinal);

        Assert.Empty(script.TakeOver(via: 0, gone).LostTables);
        script.Insert(Initial, 2 * Initial);
        foreach (var node in dead)
        {
            node.Start();
            script.Await(() => !cluster.Nodes.Contains(node));
        }

        dead.ForEach(_ => cluster.Join());
        script.ExpectRebuilt(Below(2 * Initial));
    });

    [Fact]
    public void Groups_of_a_removed_node_that_had_their_only_copy_restart_empty() => Run(3, 1, static script =>
    {
        var (cluster, dead) = (script.Cluster, script.Cluster.Nodes[2]);
        dead.LoseStore();
        cluster.GiveUp(dead, isReplaced: false, TimeSpan.FromSeconds(10), TimeSpan.Zero);
        script.Wait(30);
        var kept = Below(Initial).Where(key => script.AskOnce($"SELECT k FROM g.t WHERE k = {key}", 0).Outcome == CqlOutcome.Ok).ToList();
        Assert.InRange(kept.Count, 1, Initial - 1);
        Assert.Equal(["g.t"], script.TakeOver().LostTables);
        script.ExpectRebuilt(kept, copies: 1);
    });

    [Fact]
    public void A_survivor_that_was_fetching_its_rows_is_reported_as_no_copy() => Run(ShortLogs, 3, static script =>
    {
        var survivor = script.Cluster.Nodes[0];
        survivor.Crash(silent: false);
        script.Insert(Initial, 3 * Initial, via: 1);
        script.Wait(1);
        script.Reconnect(static _ => new FrameTampering(static (verb, header, body) =>
            verb == Verb.GroupRows && header.Kind == PeerFrameKind.Reply
                ? (header with { Code = (byte)ReplyStatus.Failed }, [])
                : (header, body)));
        survivor.Start();
        script.Await(() => survivor.Node is { Groups: [{ IsClosed: true }] });
        script.Empty(1, 2);
        Assert.Equal(["g.t"], script.TakeOver().LostTables);
        script.ExpectRebuilt([]);
    });

    [Fact]
    public void A_takeover_survives_crashes_at_any_moment_and_a_second_operator() => Run(ShortLogs, 3, static script =>
    {
        var (cluster, random) = (script.Cluster, script.Cluster.Simulation.RandomStream("crashes"));
        script.Empty(1, 2);
        for (var round = 0; round < 6; round++)
        {
            var epoch = cluster.Newest.Epoch;
            foreach (var node in cluster.Nodes.Take(2))
            {
                node.Machine.Process!.Post(() => _ = node.Node!.Recovery!.TakeOverAsync([], isConfirmed: true));
            }

            cluster.Simulation.RunUntil(() => cluster.Newest.Epoch > epoch, TimeSpan.FromSeconds(15));
            script.Wait(Math.Pow(random.NextDouble(), 4));
            foreach (var node in cluster.Nodes.Where(_ => random.Next(3) > 0))
            {
                node.Crash(silent: true);
                node.Start();
            }

            script.Await(() => cluster.Nodes.All(static node => node.IsServing));
        }

        script.AwaitLinks();
        script.TakeOver();
        script.ExpectRebuilt(Below(Initial));
    });

    [Fact]
    public void A_source_that_loses_its_disk_too_does_not_restart_the_group_unasked() => Run(static script =>
    {
        script.Empty(1, 2);
        script.Reconnect(static _ => new FrameTampering(static (verb, header, body) => (header, verb == Verb.Raft ? [] : body)));
        script.Wait(5);
        script.TakeOver();
        script.Empty(0);
        script.Wait(30);
        Assert.Equal(CqlOutcome.Unavailable, script.AskOnce("SELECT k FROM g.t", 0).Outcome);
        Assert.Equal(["g.t"], script.TakeOver().LostTables);
        script.ExpectRebuilt([]);
    });

    [Theory]
    [InlineData("ranges")]
    [InlineData("split")]
    [InlineData("members")]
    public void Disks_are_lost_while_a_node_joins(string step) => Run(script =>
    {
        var cluster = script.Cluster;
        cluster.Join();
        script.Await(() => cluster.Nodes[0].Node!.Metadata.Ring is { Leaders.Groups.Values: var rosters } ring && step switch
        {
            "ranges" => ring.IsMoving,
            "split" => rosters.Any(static roster => !roster.HasBegun),
            _ => rosters.Any(static roster => roster.IsMoving),
        });
        script.Wait(Math.Pow(cluster.Simulation.RandomStream("loss").NextDouble(), 3));
        script.Empty(1, 2);
        Assert.Empty(script.TakeOver().LostTables);
        script.ExpectRebuilt(Below(Initial));
    });

    [Fact]
    public void Emptied_members_at_new_addresses_take_part() => Run(ShortLogs with { HasNames = true }, 3, static script =>
    {
        var old = script.Cluster.Nodes.Skip(1).ToList();
        old.ForEach(static node => node.Crash(silent: true));
        old.ForEach(node => script.Cluster.StartNamesake(node));
        script.Wait(30);
        Assert.Equal(1, script.TakeOver().Groups);
        script.ExpectRebuilt(Below(Initial));
    });

    [Fact]
    public void Rows_without_a_copy_are_named_after_new_addresses_have_fenced_the_old_disks() => Run(
        ShortLogs with { HasNames = true },
        copies: 3,
        static script =>
        {
            script.Must(
                "CREATE KEYSPACE twice WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 2}",
                "CREATE TABLE twice.t (k bigint PRIMARY KEY)");
            var old = script.Cluster.Nodes.Skip(1).ToList();
            old.ForEach(static node => node.Crash(silent: true));
            old.ForEach(node => script.Cluster.StartNamesake(node));
            script.Wait(120);
            var (report, _) = script.TryTakeOver(isConfirmed: false, via: 0);
            Assert.Equal((2, 0), (report.Emptied.Count, report.Unfenced.Count));
            Assert.Equal(["twice.t"], report.LostTables);
        });

    [Fact]
    public void A_confirmation_does_not_cover_a_disk_that_is_lost_after_the_report() => Run(static script =>
    {
        script.Empty(1, 2);
        var (shown, _) = script.TryTakeOver(isConfirmed: false, via: 0);
        script.Wait(90);
        script.Empty(0);
        var contact = script.Cluster.Nodes[1];
        var (_, refusal) = script.Cluster.Simulation.Run(
            contact.Machine.Process!, () => contact.Node!.Recovery!.TakeOverAsync([], isConfirmed: true, shown), TimeSpan.FromMinutes(2));
        Assert.StartsWith("more would be lost", refusal, StringComparison.Ordinal);
    });

    [Fact]
    public void Members_that_all_lost_their_unsynced_writes_continue_from_their_logs() => Run(
        new SimulatedClusterOptions
        {
            Configure = static node => Hurried.Members(node) with { Writer = node.Writer with { Sync = SyncMode.Periodic } },
        },
        copies: 3,
        static script =>
        {
            script.Insert(Initial, 2 * Initial);
            script.Cluster.Nodes.ToList().ForEach(static node => node.Crash(silent: true));
            script.Cluster.Nodes.ToList().ForEach(static node => node.Start());
            script.Wait(30);
            Assert.Equal(CqlOutcome.Unavailable, script.AskOnce("SELECT k FROM g.t", 0).Outcome);
            Assert.Empty(script.TakeOver().LostTables);
            script.ExpectRebuilt(Below(2 * Initial));
        });
}
