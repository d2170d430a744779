using Coterie.Dynamo.Tables;
using Coterie.Model.Metadata.Drops;
using Coterie.Model.Metadata.Losses;
using Coterie.Simulator.Checkers;
using Coterie.Simulator.Client;
using Coterie.Simulator.Cluster;
using Coterie.Simulator.Mistakes;
using Coterie.Simulator.Runs;
using Coterie.Simulator.Tests.Items;
using Coterie.Simulator.Tests.Runs;
using Coterie.Storage.Writer;
using static Coterie.Simulator.Tests.Recovery.DiskSteps;
using static Coterie.Simulator.Tests.Recovery.LossSteps;
using static Coterie.Simulator.Tests.Recovery.RangeSteps;
using static Coterie.Simulator.Workloads.RegisterWorkloadOptions;

namespace Coterie.Simulator.Tests.Recovery;

/// <summary>A range that has lost all its copies fails with the reason, until its store is back or an operator accepts the loss.</summary>
public sealed class LostRangeTests
{
    private const string Reason = "coterie accept-loss";

    [Theory]
    [InlineData(Leaderless)]
    [InlineData(LeaderBased)]
    [Quick]
    public void The_only_copy_fails_with_the_reason_until_its_store_is_put_back(string kind) => Run(Nodes(3), 1, kind, script =>
    {
        var volumes = script.Unmount(2);
        script.AwaitLoss(LossKind.AllCopies);
        Assert.InRange(LostKeys(script).Count, 1, RowCount - 1);
        script.RestartAll();
        script.Wait(5);
        Assert.NotEmpty(LostKeys(script));

        script.Mount(volumes);
        Assert.Equal(Below(RowCount), script.KeysOf("r"));
        script.Write("r", RowCount, 2 * RowCount);
        Assert.Empty(script.Cluster.Newest.Losses);
    });

    [Theory]
    [InlineData(Leaderless, false)]
    [InlineData(Leaderless, true)]
    [InlineData(LeaderBased, false)]
    [InlineData(LeaderBased, true)]
    public void An_empty_copy_is_called_complete_only_if_the_emptying_goes_unnoticed(string kind, bool isPlanted) => Run(
        Nodes(3) with { Engine = engine => isPlanted ? new UnnoticedEmptying(engine) : engine },
        copies: 1,
        kind,
        script =>
        {
            var watch = new CompletenessWatch(script.Cluster);
            watch.Watch();
            script.Wait(20);
            script.Unmount(2);
            script.Wait(10);
            Assert.Equal(isPlanted, watch.Wrong is not null);
            Assert.Equal(isPlanted, script.AskOnce("SELECT k FROM r.t", 0).Outcome == CqlOutcome.Ok);
        });

    /// <summary>The second node is connected to the first before that has any metadata, and reaches no other.</summary>
    [Fact]
    public void A_node_that_learns_its_identity_from_another_emptied_one_finds_its_loss() => Run(Nodes(5), 1, Leaderless, script =>
    {
        var (network, nodes) = (script.Cluster.Simulation.Network, script.Cluster.Nodes);
        var (first, second, id) = (nodes[3], nodes[4], nodes[3].Node!.Id);
        var others = nodes.Take(3).Select(static node => node.Machine.Address).ToList();
        others.ForEach(other => network.CutBothWays(second.Machine.Address, other));
        first.Kill();
        second.Kill();
        List<DiskCopy> volumes = [first.CopyDisk(), second.CopyDisk()];
        first.MoveStoreAway();
        script.Await(() => first.Node?.Id == id);
        others.ForEach(other => network.CutBothWays(first.Machine.Address, other));
        second.MoveStoreAway();
        script.Wait(3);
        network.HealAll();
        others.ForEach(other => network.CutBothWays(second.Machine.Address, other));
        script.Wait(15);
        network.HealAll();
        script.Cluster.AwaitServing(Script.Limit);
        script.Wait(15);

        Assert.NotEmpty(LostKeys(script));
        script.Mount(volumes);
        Assert.Equal(Below(RowCount), script.KeysOf("r"));
    });

    [Theory]
    [InlineData(Leaderless, 3, 1)]
    [InlineData(LeaderBased, 3, 1)]
    [InlineData(Leaderless, 5, 2)]
    [InlineData(LeaderBased, 5, 2)]
    public void An_accepted_loss_leaves_the_other_rows_and_covers_no_later_loss(string kind, int nodes, int copies) =>
        Run(Nodes(nodes), copies, kind, script =>
        {
            var replicas = ReplicasOfOneRange(script);
            script.Unmount(replicas);
            script.AwaitLoss(LossKind.AllCopies);
            Assert.True(script.Cluster.AcceptLosses(LossKind.AllCopies));
            if (kind == LeaderBased && copies == 2)
            {
                // The groups that have lost one member of two have no majority.
                script.Wait(5);
                script.TakeOver(via: Enumerable.Range(0, nodes).Except(replicas).First());
            }

            Assert.InRange(script.KeysOf("r").Count, 1, RowCount - 1);
            script.Write("r", 0, RowCount);
            AwaitWhole(script);
            script.Wait(2);
            Assert.Empty(script.Lost(LossKind.AllCopies));

            script.Unmount(replicas);
            script.AwaitLoss(LossKind.AllCopies);
            Assert.Contains(Reason, script.AskOnce("SELECT k FROM r.t", 0).Text, StringComparison.Ordinal);
        });

    [Theory]
    [InlineData(Leaderless, "TRUNCATE r.t")]
    [InlineData(LeaderBased, "TRUNCATE r.t")]
    [InlineData(Leaderless, "DROP TABLE r.t;CREATE TABLE r.t (k bigint PRIMARY KEY)")]
    [InlineData(LeaderBased, "DROP TABLE r.t;CREATE TABLE r.t (k bigint PRIMARY KEY)")]
    public void Emptying_the_table_accepts_the_loss(string kind, string statements) => Run(Nodes(3), 1, kind, script =>
    {
        var lost = script.Cluster.Newest.Table("r", "t")!.StorageId;
        script.Unmount(2);
        script.AwaitLoss(LossKind.AllCopies);
        script.Must(statements.Split(';'));
        Assert.Empty(script.KeysOf("r"));
        script.Write("r", 0, RowCount);
        AwaitWhole(script);
        script.Wait(2);

        // The old rows can still be brought back, and would then lack some.
        var loss = Assert.Single(script.Cluster.Newest.Losses, static loss => loss.Kind != LossKind.Accepted);
        Assert.Equal((LossKind.Quorum, lost.Value), (loss.Kind, loss.Tables.Single()));
    });

    [Theory]
    [InlineData(Leaderless)]
    [InlineData(LeaderBased)]
    public void A_table_that_was_dropped_before_waits_for_its_store(string kind) => Run(Nodes(3), 1, kind, static script =>
    {
        script.Must("DROP KEYSPACE r");
        var volumes = script.Unmount(2);
        script.Wait(20);
        script.Mount(volumes);

        var dropped = Assert.Single(script.Cluster.Newest.DroppedKeyspaces.Keys);
        Assert.True(SimulatedCluster.TryChange(script.Cluster.Nodes[0], new UndropKeyspace(dropped, "r")));
        script.Await(() => script.Cluster.Nodes[0].Node!.Metadata.Keyspaces.ContainsKey("r"));
        Assert.Equal(Below(RowCount), script.KeysOf("r"));
    });

    /// <summary>The other ranges of these nodes have lost one copy or two.</summary>
    [Theory]
    [InlineData(Leaderless, 0)]
    [InlineData(Leaderless, 20)]
    [InlineData(LeaderBased, 0)]
    [InlineData(LeaderBased, 20)]
    public void All_three_copies_of_a_range_come_back_without_a_command(string kind, int secondsApart) => Run(Nodes(7), 3, kind, script =>
    {
        var key = script.Longs("SELECT k FROM r.t")[0];
        var volumes = script.Unmount(ReplicasOfOneRange(script));
        script.AwaitLoss(LossKind.AllCopies);
        foreach (var volume in volumes)
        {
            script.Mount(volume);
            script.Wait(secondsApart);
        }

        script.Await(() => script.Lost(LossKind.AllCopies).Count == 0);
        script.Wait(5);
        script.Write("r", (int)key, (int)key + 1);
        if (kind == LeaderBased && script.Cluster.Nodes.Any(static node => !node.IsWhole))
        {
            // Other groups have lost two members of three.
            script.AwaitLinks();
            script.TakeOver();
        }

        Assert.Equal(Below(RowCount), script.KeysOf("r"));
    });

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_lost_group_that_is_divided_meanwhile_comes_back_with_all_rows(bool byJoin) => Run(Nodes(3), 1, LeaderBased, script =>
    {
        script.CreateTable("other", copies: 1, LeaderBased);
        script.Write("r", RowCount, 4 * RowCount);
        var volumes = script.Unmount(2);
        script.AwaitLoss(LossKind.AllCopies);
        if (byJoin)
        {
            script.Cluster.Join();
        }
        else
        {
            script.Must("ALTER KEYSPACE r WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 3}");
        }

        script.Wait(30);
        script.Mount(volumes);

        script.Cluster.AwaitServing(LossSteps.Limit);
        Assert.Equal(Below(4 * RowCount), script.KeysOf("r"));
    });

    [Theory]
    [InlineData(3, 0)]
    [InlineData(3, 90)]
    [InlineData(7, 90)]
    public void Both_members_of_a_lost_group_vote_again_when_their_stores_are_back(int nodes, int secondsApart) =>
        Run(Nodes(nodes), 2, LeaderBased, script =>
        {
            var (key, replicas) = (script.Longs("SELECT k FROM r.t")[0], ReplicasOfOneRange(script));
            var volumes = script.Unmount(replicas);
            script.AwaitLoss(LossKind.AllCopies);
            script.Mount(volumes[0]);
            script.Wait(secondsApart);

            script.Mount(volumes[1]);

            script.Wait(40);
            var answer = script.AskOnce($"SELECT k FROM r.t WHERE k = {key}", replicas[0]);
            Assert.True(answer.Rows.Count == 1, $"{answer.Text}\n{script.Cluster.Log.Tail(60)}");
        });

    /// <summary>Most voters are emptied, so no loss can be recorded in the first minute.</summary>
    [Theory]
    [InlineData(Leaderless, 5)]
    [InlineData(Leaderless, 90)]
    [InlineData(LeaderBased, 5)]
    [InlineData(LeaderBased, 90)]
    public void Two_stores_of_three_come_back_with_the_writes_that_only_they_have(string kind, int seconds) =>
        Run(Nodes(3) with { HintWindow = TimeSpan.Zero }, 1, kind, script =>
        {
            script.CreateTable("three", copies: 3, Leaderless);
            script.Wait(1);
            script.Cluster.Nodes[0].Kill();
            script.Write("three", 0, RowCount, via: 1);
            script.Cluster.Nodes.Skip(1).ToList().ForEach(static node => node.Kill());
            script.Cluster.Nodes[0].Start();
            var volumes = script.Unmount(1, 2);
            script.Wait(seconds);
            Assert.Contains(Reason, script.AskOnce("SELECT k FROM r.t", 0).Text, StringComparison.Ordinal);

            script.Mount(volumes);

            Assert.Equal(Below(RowCount), script.KeysOf("r"));
            Assert.Equal(Below(RowCount), script.KeysOf("three"));
            Assert.All(script.Cluster.Nodes, static node => Assert.Empty(node.StoresSetAside));
        });

    [Theory]
    [InlineData(Leaderless)]
    [InlineData(LeaderBased)]
    public void A_store_comes_back_while_another_node_is_down_and_after_a_second_empty_one(string kind) => Run(Nodes(3), 1, kind, script =>
    {
        script.Cluster.Nodes[1].Kill();
        var volumes = script.Unmount(2);
        script.Wait(5);
        script.Unmount(2);
        script.Wait(5);

        script.Mount(volumes);

        script.Await(() => script.Cluster.Nodes[2].IsServing);
        script.Cluster.Nodes[1].Start();
        Assert.Equal(Below(RowCount), script.KeysOf("r"));
    });

    /// <summary>The planted mistake: the empty store lets deletions be swept while the lost one may still be put back.</summary>
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_store_that_is_put_back_brings_deleted_rows_back_only_if_they_were_swept(bool isPlanted) => Run(
        Nodes(3) with { Configure = static node => Hurried.Repair(Hurried.Members(node)) },
        copies: 1,
        Leaderless,
        script =>
        {
            script.CreateTable("three", copies: 3, Leaderless);
            script.Must("ALTER TABLE three.t WITH gc_grace_seconds = 0");
            script.Write("three", 0, RowCount, All);
            var volumes = script.Unmount(2);
            script.AwaitLoss(LossKind.AllCopies);
            if (isPlanted)
            {
                script.Cluster.Nodes[2].Node!.Deletes!.Exchanges.IsStandIn = static () => false;
            }

            script.Must([.. Below(RowCount).Select(static key => $"DELETE FROM three.t WHERE k = {key}")]);
            script.Wait(300);

            script.Mount(volumes);

            Assert.Equal(Below(RowCount), script.KeysOf("r"));
            AwaitWhole(script);
            Assert.Equal(isPlanted, script.Longs("SELECT k FROM three.t", All).Count > 0);
            script.Wait(300);
            Assert.True(script.Cluster.Nodes[0].Node!.Counters.Trees.EntriesSwept.Value >= RowCount);
        });

    [Fact]
    public void An_earlier_copy_of_the_lost_store_is_kept_but_not_served() => Run(Nodes(3), 1, Leaderless, static script =>
    {
        var node = script.Cluster.Nodes[2];
        var earlier = node.CopyDisk();
        script.Write("r", RowCount, 2 * RowCount);
        script.Wait(10);
        script.Unmount(2);
        script.AwaitLoss(LossKind.AllCopies);
        script.Mount(earlier);
        ExpectHeld(script, node, "the only copy");
    });

    [Fact]
    public void A_store_that_is_put_back_after_the_acceptance_is_an_old_one() => Run(Nodes(3), 1, Leaderless, static script =>
    {
        var volumes = script.Unmount(2);
        script.AwaitLoss(LossKind.AllCopies);
        script.Cluster.AcceptLosses(LossKind.AllCopies);
        script.KeysOf("r");
        script.Mount(volumes);
        ExpectHeld(script, script.Cluster.Nodes[2], "the only copy");
    });

    [Theory]
    [InlineData(TableMode.Global)]
    [InlineData(TableMode.Agreed)]
    public void The_DynamoDB_API_gives_the_reason_too(TableMode mode)
    {
        var table = new OneTable(mode, Nodes(3));
        var cluster = table.Cluster;
        Assert.True(cluster.Alter(copies: 1));
        cluster.Simulation.RunFor(TimeSpan.FromSeconds(60));
        cluster.Nodes[2].MoveStoreAway();
        cluster.Simulation.RunFor(TimeSpan.FromSeconds(10));

        var puts = Below(RowCount).Select(key => table.Ask("PutItem", $"'Item': {{'p': {{'S': '{key}'}}, 'c': {{'N': '1'}}}}")).ToList();

        Assert.InRange(puts.Count(static put => put.IsOk), 1, RowCount - 1);
        Assert.All(
            [table.Ask("Scan", "'ConsistentRead': true"), .. puts.Where(static put => !put.IsOk)],
            static (DynamoReply reply) => Assert.Contains(Reason, reply.Body.ToJsonString(), StringComparison.Ordinal));
    }

    [Fact]
    public void A_table_that_only_the_empty_store_had_is_lost_when_the_first_one_is_back() => Run(Nodes(3), 1, Leaderless, static script =>
    {
        var volumes = script.Unmount(2);
        script.AwaitLoss(LossKind.AllCopies);
        script.CreateTable("later", copies: 1, Leaderless);
        script.Write("later", 0, RowCount);
        script.Mount(volumes);
        Assert.Equal(Below(RowCount), script.KeysOf("r"));
        script.Wait(2);
        Assert.Equal(["later.t"], script.Lost(LossKind.AllCopies));
    });

    [Fact]
    public void A_new_table_is_complete_at_once_beside_a_lost_range_and_a_dead_node() => Run(Nodes(3), 1, Leaderless, static script =>
    {
        script.Unmount(2);
        script.AwaitLoss(LossKind.AllCopies);
        script.Cluster.Nodes[1].Kill();
        script.CreateTable("later", copies: 3, Leaderless);
        Assert.Equal(CqlOutcome.Ok, script.AskOnce("SELECT k FROM later.t", 0).Outcome);
    });

    [Fact]
    public void A_lost_range_stays_lost_when_it_gets_more_copies() => Run(Nodes(3), 1, Leaderless, static script =>
    {
        var volumes = script.Unmount(2);
        script.AwaitLoss(LossKind.AllCopies);
        script.Must("ALTER KEYSPACE r WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 3}");
        script.Wait(60);
        Assert.NotEmpty(LostKeys(script));
        script.Mount(volumes);
        script.Cluster.AwaitServing(LossSteps.Limit);
        Assert.Equal(Below(RowCount), script.KeysOf("r"));
        Assert.Null(script.Cluster.Divergence(3));
    });

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Removing_the_only_replica_accepts_the_loss_unless_it_is_replaced(bool isReplaced) => Run(Nodes(4), 1, Leaderless, script =>
    {
        var dead = script.Cluster.Nodes[3];
        dead.LoseStore();
        script.Cluster.GiveUp(dead, isReplaced, TimeSpan.FromSeconds(10), TimeSpan.Zero);
        if (isReplaced)
        {
            script.AwaitLoss(LossKind.AllCopies);
            Assert.NotEmpty(LostKeys(script));
            script.Cluster.AcceptLosses(LossKind.AllCopies);
        }

        script.Cluster.AwaitServing(LossSteps.Limit);
        Assert.InRange(script.KeysOf("r").Count, 1, RowCount - 1);
        Assert.Empty(script.Cluster.Newest.Losses);
    });

    [Fact]
    public void A_lost_quorum_serves_again_and_is_reported_until_it_is_dismissed() => Run(Nodes(3), 3, Leaderless, static script =>
    {
        script.Unmount(1, 2);
        Assert.Equal(Below(RowCount), script.KeysOf("r"));
        script.AwaitLoss(LossKind.Quorum);
        script.RestartAll();
        Assert.Equal(["r.t"], script.Lost(LossKind.Quorum));
        Assert.Empty(script.Lost(LossKind.AllCopies));

        script.Cluster.AcceptLosses(LossKind.Quorum);
        script.Wait(5);
        script.RestartAll();
        script.Wait(30);
        Assert.Empty(script.Lost(LossKind.Quorum));
        script.Unmount(1, 2);
        script.AwaitLoss(LossKind.Quorum);
    });

    [Fact]
    public void Disks_that_are_lost_one_after_the_other_are_no_loss() => Run(Nodes(3), 3, Leaderless, static script =>
    {
        foreach (var node in script.Cluster.Nodes)
        {
            GiveUpStore(script, node);
            script.Wait(1);
        }

        Assert.Equal(Below(RowCount), script.KeysOf("r"));
        Assert.Empty(script.Cluster.Newest.Losses);
    });

    [Theory]
    [InlineData(Leaderless, 1)]
    [InlineData(Leaderless, 3)]
    [InlineData(LeaderBased, 1)]
    public void A_power_cut_with_relaxed_syncs_needs_no_command(string kind, int copies) => Run(
        Nodes(3) with { Configure = static node => Hurried.Members(node) with { Writer = node.Writer with { Sync = SyncMode.Periodic } } },
        copies,
        kind,
        static script =>
        {
            script.Wait(2);
            script.Cluster.Nodes.ToList().ForEach(static node => node.Crash(silent: true));
            script.Cluster.Nodes.ToList().ForEach(static node => node.Start());
            Assert.Equal(Below(RowCount), script.KeysOf("r"));
            Assert.Empty(script.Cluster.Newest.Losses);
        });

    private static int[] ReplicasOfOneRange(Script script)
    {
        var nodes = script.Cluster.Nodes.Select(static node => node.Node!).ToList();
        var replicas = nodes[0].Maps!.For("r")!.Lookup(new(script.Longs("SELECT token(k) FROM r.t")[0])).Nodes;
        return [.. replicas.Select(id => nodes.FindIndex(node => node.Id == id))];
    }

    /// <summary>Returns the keys that cannot be read. Every other kind of request for them must fail with the reason too.</summary>
    private static List<long> LostKeys(Script script)
    {
        var answers = Below(RowCount).ToDictionary(static key => key, key => script.AskOnce($"SELECT k FROM r.t WHERE k = {key}", 0, One));
        Assert.All(answers.Values.Where(static answer => answer.Outcome == CqlOutcome.Ok), static answer => Assert.Single(answer.Rows));
        var lost = answers.Where(static answer => answer.Value.Outcome != CqlOutcome.Ok).Select(static answer => answer.Key).ToList();
        CqlAnswer[] refusals =
        [
            answers[lost[0]],
            script.AskOnce("SELECT k FROM r.t", 1),
            script.AskOnce($"INSERT INTO r.t (k) VALUES ({lost[0]})", 1, Any),
            script.AskOnce($"INSERT INTO r.t (k) VALUES ({lost[0]}) IF NOT EXISTS", 2),
        ];
        Assert.All(refusals, static refusal => Assert.Contains(Reason, refusal.Text, StringComparison.Ordinal));
        return lost;
    }
}
