using Coterie.Model.Keys;
using Coterie.Model.Metadata.Ring;
using Coterie.Model.Metadata.Losses;
using Coterie.Simulator.Client;
using Coterie.Simulator.Cluster;
using Coterie.Simulator.Runs;
using Coterie.Simulator.Tests.Runs;
using Coterie.Storage;
using static Coterie.Simulator.Tests.Recovery.DiskSteps;
using static Coterie.Simulator.Tests.Recovery.LossSteps;
using static Coterie.Simulator.Tests.Recovery.RangeSteps;
using static Coterie.Simulator.Workloads.RegisterWorkloadOptions;

namespace Coterie.Simulator.Tests.Recovery;

/// <summary>A damaged store keeps serving until the other replicas of each range are complete and have its readable rows.</summary>
public sealed class DamagedStoreTests
{
    private const string ThreeCopies = "ALTER KEYSPACE r WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 3}";

    /// <summary>New members of a Raft group would otherwise get all rows from its log.</summary>
    private static readonly SimulatedClusterOptions ShortLogs = Nodes(3) with
    {
        Configure = static node => Hurried.Members(node) with { Groups = node.Groups with { LogBytesMax = 256 } },
    };

    /// <summary>Without hints and background comparisons, only the damaged node can hand its rows over.</summary>
    private static readonly SimulatedClusterOptions Unrepaired = Nodes(3) with
    {
        HintWindow = TimeSpan.Zero,
        Configure = static node => node with { Repair = node.Repair with { Interval = TimeSpan.FromHours(1) } },
    };

    [Theory]
    [InlineData(Leaderless)]
    [InlineData(LeaderBased)]
    [Quick]
    public void A_store_is_replaced_once_the_others_are_complete(string kind) => Run(Nodes(3), 3, kind, static script =>
    {
        var (node, other) = (script.Cluster.Nodes[0], script.Cluster.Nodes[1]);
        other.Kill();
        Rot(node);
        ExpectKept(script, node, "down or starting");
        other.Start();
        ExpectRefilled(script, node);
        Assert.Equal(Below(RowCount), script.KeysOf("r"));
        Assert.Empty(script.Cluster.Newest.Losses);
    });

    [Theory]
    [InlineData(Leaderless, 1, "the only copy of rows of r.t")]
    [InlineData(LeaderBased, 1, "the only copy of rows of r.t")]
    [InlineData(LeaderBased, 2, "no majority")]
    public void A_store_that_the_others_cannot_do_without_keeps_serving(string kind, int copies, string reason) =>
        Run(Nodes(3), copies, kind, script =>
        {
            Rot(script.Cluster.Nodes[0]);
            ExpectKept(script, script.Cluster.Nodes[0], reason);
            Assert.InRange(Readable(script, RowCount), RowCount - 1, RowCount);
        });

    [Theory]
    [InlineData(Leaderless)]
    [InlineData(LeaderBased)]
    public void The_only_copy_is_handed_over_without_its_unreadable_rows_once_that_is_accepted(string kind) =>
        Run(ShortLogs, 1, kind, static script =>
        {
            var node = script.Cluster.Nodes[0];
            Rot(node);
            script.Must(ThreeCopies);
            script.AwaitLoss(LossKind.Quorum);
            ExpectKept(script, node, "the only copy");
            Assert.NotEqual(CqlOutcome.Ok, script.AskOnce("SELECT k FROM r.t", 1).Outcome);

            script.Cluster.AcceptLosses(LossKind.Quorum);

            ExpectRefilled(script, node);
            Assert.Equal(RowCount - 1, script.KeysOf("r").Count);
        });

    [Theory]
    [InlineData(Leaderless)]
    [InlineData(LeaderBased)]
    public void Emptying_the_damaged_table_lets_the_move_go_on(string kind) => Run(ShortLogs, 1, kind, static script =>
    {
        Rot(script.Cluster.Nodes[0]);
        script.Must(ThreeCopies);
        script.AwaitLoss(LossKind.Quorum);

        script.Must("TRUNCATE r.t");

        script.Await(() => script.Cluster.Nodes[0].StoresSetAside.Count > 0);
    });

    [Fact]
    public void The_only_member_of_a_group_goes_on_after_the_damage_in_its_log() => Run(Nodes(3), 1, LeaderBased, static script =>
    {
        var node = script.Cluster.Nodes[0];
        Rot(node, StorageArea.Raft, isFound: false);
        node.Kill();
        node.Start();
        Assert.Equal(Below(RowCount), script.KeysOf("r"));
        script.Write("r", RowCount, 2 * RowCount);

        script.Must(ThreeCopies);
        script.Await(() => script.Cluster.Newest.Ring.Leaders?.Groups.Values.Any(static roster => roster.IsMoving) == true);
        node.Kill();
        node.Start();
        node.BadBlock!.Find();

        ExpectRefilled(script, node);
        Assert.Equal(Below(2 * RowCount), script.KeysOf("r"));
    });

    /// <summary>The emptied member stays passive until it has the term of the other, which cannot start.</summary>
    [Fact]
    public void An_unreadable_log_is_replaced_while_another_of_five_members_is_passive() => Run(Nodes(5), 5, LeaderBased, static script =>
    {
        var (damaged, emptied) = (script.Cluster.Nodes[3], script.Cluster.Nodes[4]);
        Rot(damaged, StorageArea.Raft, isFound: false);
        damaged.Kill();
        emptied.Kill();
        emptied.LoseStore();
        damaged.Start();
        emptied.Start();

        script.Await(() => damaged.StoresSetAside.Count > 0);
        AwaitWhole(script);
        Assert.Equal(Below(RowCount), script.KeysOf("r"));
    });

    [Fact]
    public void A_takeover_does_not_erase_rows_whose_log_cannot_be_read() => Run(Nodes(3), 1, LeaderBased, static script =>
    {
        var node = script.Cluster.Nodes[0];
        var rows = KeysIn(node, StorageArea.Data).Count;
        node.Damage(StorageArea.Raft, new KeyRange([], [0xFF, 0xFF, 0xFF, 0xFF, 0xFF, 0xFF, 0xFF, 0xFF, 0xFF]));
        node.Kill();
        node.Start();
        script.Await(() => node.IsServing);
        script.AwaitLinks();

        var (_, refusal) = script.Cluster.Simulation.Run(
            node.Machine.Process!, () => node.Node!.Recovery!.TakeOverAsync([], isConfirmed: true), LossSteps.Limit);

        Assert.Contains("would erase", refusal, StringComparison.Ordinal);
        Assert.Equal(rows, KeysIn(node, StorageArea.Data).Count);
    });

    [Fact]
    public void An_earlier_acceptance_does_not_cover_later_damage() => Run(Nodes(3), 1, Leaderless, static script =>
    {
        script.Unmount(0);
        script.AwaitLoss(LossKind.AllCopies);
        script.Cluster.AcceptLosses(LossKind.AllCopies);
        script.KeysOf("r");
        script.Write("r", 0, RowCount);
        Rot(script.Cluster.Nodes[0]);

        script.Must(ThreeCopies);

        script.AwaitLoss(LossKind.Quorum);
    });

    [Fact]
    public void Rows_that_only_the_damaged_store_has_reach_the_others_first() => Run(Unrepaired, 3, Leaderless, static script =>
    {
        var node = script.Cluster.Nodes[0];
        script.Wait(30);
        script.CutOff(node);
        script.Write("r", RowCount, 2 * RowCount, One);
        Rot(node);
        ExpectKept(script, node, "down or starting");

        script.Cluster.Simulation.Network.HealAll();
        ExpectRefilled(script, node);
        Assert.InRange(script.KeysOf("r").Count, (2 * RowCount) - 1, 2 * RowCount);
    });

    /// <summary>One node has missed the writes, one has lost its disk, and the third meets the damage while it starts.</summary>
    [Theory]
    [InlineData(Leaderless, StorageArea.Data)]
    [InlineData(LeaderBased, StorageArea.Data)]
    [InlineData(LeaderBased, StorageArea.Raft)]
    public void A_store_that_is_damaged_at_its_start_is_not_given_up_while_it_has_the_only_copy(string kind, StorageArea area) =>
        Run(Unrepaired, 3, kind, script =>
        {
            var (node, emptied, behind) = (script.Cluster.Nodes[0], script.Cluster.Nodes[1], script.Cluster.Nodes[2]);
            behind.Kill();
            script.Write("r", RowCount, 2 * RowCount);
            script.Wait(1);
            Rot(node, area, isFound: false);
            node.Kill();
            emptied.LoseStore();
            script.Cluster.Nodes.ToList().ForEach(static one => one.Start());
            node.BadBlock!.Find();
            script.Wait(120);

            // A Raft group whose log is intact sends all rows, also those that the tables have lost.
            Assert.Equal(kind == LeaderBased && area == StorageArea.Data, node.StoresSetAside.Count > 0);
            Assert.True(node.IsServing);
            if (area == StorageArea.Data)
            {
                Assert.InRange(Readable(script, 2 * RowCount, via: 2), (2 * RowCount) - (kind == Leaderless ? 1 : 0), 2 * RowCount);
                Assert.Equal(kind == Leaderless ? ["r.t"] : [], script.Lost(LossKind.Quorum));
            }
        });

    [Theory]
    [InlineData(Leaderless)]
    [InlineData(LeaderBased)]
    public void Two_damaged_stores_are_replaced_one_after_the_other(string kind) => Run(Nodes(3), 3, kind, script =>
    {
        var nodes = script.Cluster.Nodes.Take(2).ToList();
        nodes.ForEach(static node => Rot(node));
        script.Await(() => nodes.Exists(static node => node.StoresLost > 0));
        var (first, second) = nodes[0].StoresLost > 0 ? (nodes[0], nodes[1]) : (nodes[1], nodes[0]);
        if (kind == Leaderless)
        {
            // A row that only these two had may have been unreadable on both.
            script.AwaitLoss(LossKind.Quorum);
            ExpectKept(script, second, "not accepted");
            script.Cluster.AcceptLosses(LossKind.Quorum);
        }

        script.Await(() => second.StoresLost > 0);
        Assert.True(first.IsWhole);
        AwaitWhole(script);
        Assert.Equal(Below(RowCount), script.KeysOf("r"));
    });

    /// <summary>The leaving replica and one other are a majority, but the rows that it cannot read may be only on the third.</summary>
    [Fact]
    public void A_new_replica_gets_unreadable_rows_from_the_others() => Run(Unrepaired with { Nodes = 4 }, 3, Leaderless, static script =>
    {
        script.CreateTable("single", copies: 1, Leaderless);
        var (node, behind) = (script.Cluster.Nodes[0], script.Cluster.Nodes[1]);
        script.Wait(30);
        script.CutOff(behind);
        script.Write("r", RowCount, 4 * RowCount);
        script.Cluster.Simulation.Network.HealAll();
        script.AwaitLinks();
        node.Damage(StorageArea.Data, KeyRange.Of(script.Cluster.Newest.Table("r", "t")!.StorageId));
        node.BadBlock!.Find();
        script.Cluster.Leave(node);
        Assert.True(script.Cluster.Simulation.RunUntil(() => script.Cluster.Nodes.Count == 3, 3 * LossSteps.Limit));

        // Any two replicas must have every row.
        var stored = script.Cluster.Nodes.SelectMany(static one => KeysIn(one, StorageArea.Data)).CountBy(Convert.ToHexString).ToList();
        Assert.Equal(4 * RowCount, stored.Count(static row => row.Value >= 2));
    });

    /// <summary>Version 0.13.0 lacks the flag that makes a new replica fetch the unreadable rows from the other replicas.</summary>
    [Fact]
    public void Below_format_level_13_no_range_moves_away_from_a_damaged_store() =>
        Run(Unrepaired with { Nodes = 4, Program = new(12) }, 3, Leaderless, static script =>
        {
            script.CreateTable("single", copies: 1, Leaderless);
            var node = script.Cluster.Nodes[0];
            node.Damage(StorageArea.Data, KeyRange.Of(script.Cluster.Newest.Table("r", "t")!.StorageId));
            node.BadBlock!.Find();
            script.Cluster.Leave(node);

            Assert.False(
                script.Cluster.Simulation.RunUntil(() => script.Cluster.Newest.Ring.Change?.Step == RingStep.Joint, LossSteps.Limit));
        });

    private static List<byte[]> KeysIn(SimulatedNode node, StorageArea area)
    {
        var keys = new List<byte[]>();
        using var cursor = node.Engine!.Scan(area, [], [0xFF, 0xFF, 0xFF, 0xFF, 0xFF, 0xFF, 0xFF, 0xFF, 0xFF], reverse: false);
        while (cursor.MoveNext())
        {
            keys.Add(cursor.Key.ToArray());
        }

        return keys;
    }

    /// <summary>Damages the middle key of the area.</summary>
    private static void Rot(SimulatedNode node, StorageArea area = StorageArea.Data, bool isFound = true)
    {
        var keys = KeysIn(node, area);
        node.Damage(area, new KeyRange(keys[keys.Count / 2], [.. keys[keys.Count / 2], 0]));
        if (isFound)
        {
            node.BadBlock!.Find();
        }
    }

    private static int Readable(Script script, int keys, int via = 0) =>
        Below(keys).Count(key => script.AskOnce($"SELECT k FROM r.t WHERE k = {key}", via) is { Outcome: CqlOutcome.Ok, Rows.Count: 1 });

    private static void ExpectKept(Script script, SimulatedNode node, string reason)
    {
        script.Wait(60);
        Assert.Empty(node.StoresSetAside);
        Assert.True(node.IsServing);
        Assert.Contains(reason, node.Node!.DamagedStoreObstacle, StringComparison.Ordinal);
    }
}
