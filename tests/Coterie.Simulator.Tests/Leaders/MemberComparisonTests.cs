using Coterie.Cluster.Transport;
using Coterie.Model.Keys;
using Coterie.Model.Rows;
using Coterie.Node;
using Coterie.Raft;
using Coterie.Repair;
using Coterie.Simulator.Cluster;
using Coterie.Simulator.Faults;
using Coterie.Simulator.Mistakes;
using Coterie.Simulator.Runs;
using Coterie.Simulator.Tests.Runs;
using Coterie.Simulator.Workloads;
using Coterie.Storage;
using Coterie.Storage.Memory;

namespace Coterie.Simulator.Tests.Leaders;

/// <summary>Changes rows of leader-based tables on a stopped member's disk, and checks what comparisons do about it.</summary>
public sealed class MemberComparisonTests
{
    private const long Right = 0x0102030405060708;
    private const string Select = "SELECT v FROM a.t WHERE k = 1";

    private static readonly Dictionary<string, Action<StorageBatch, byte[], byte[]>> Damages = new()
    {
        ["wrong value"] = static (batch, key, row) => batch.Put(StorageArea.Data, key, [.. row[..^1], 0]),
        ["missing row"] = static (batch, key, _) => batch.Delete(StorageArea.Data, key),
        ["extra row"] = static (batch, key, row) => batch.Put(StorageArea.Data, [.. key[..^1], (byte)(key[^1] + 1)], row),
        ["undecodable row"] = static (batch, key, row) => batch.Put(StorageArea.Data, key, row.AsSpan(0, row.Length - 1)),
    };

    public static TheoryData<string> DamageNames => [.. Damages.Keys];

    [Fact]
    [Quick]
    public void Repair_mends_a_leader_that_answers_wrongly() => Script.Run(new(), static script =>
    {
        var wrong = DamagePreferredLeader(script);
        script.Await(() => Leads(wrong));
        Assert.NotEqual([Right], script.Longs(Select));

        var parts = Repair(script);

        Assert.All(parts, static part => Assert.Null(part.Failure));
        Assert.Contains(parts, static part => part is { Table: "t", Figures.RowsDifferent: 1 });
        Assert.Equal(2, parts.Sum(static part => part.Figures.RowsSent));
        script.Await(() => Leads(wrong));
        Assert.Equal([Right], script.Longs(Select));
        Assert.Empty(Differing(script));
    });

    [Theory]
    [MemberData(nameof(DamageNames))]
    public void A_member_that_differs_is_refilled_in_the_background(string damage) =>
        Script.Run(new() { Configure = static options => Hurried.Comparisons(options, TimeSpan.FromSeconds(20)) }, script =>
        {
            Fill(script);
            Damage(script, script.Cluster.Nodes[1], "t", damage);
            Assert.NotNull(script.Cluster.Divergence(3));

            script.Await(() => Refills(script) == 1);
            script.Await(() => Differing(script).Count == 0);

            Assert.Null(script.Cluster.Divergence(3));
            Assert.Equal([Right], script.Longs(Select));
        });

    /// <summary>
    /// The member is caught up and is the preferred leader. So only its report that it needs a refill keeps the
    /// leader from handing over to it.
    /// </summary>
    [Fact]
    public void A_member_is_not_handed_the_leadership_until_it_is_refilled() => Script.Run(new(), static script =>
    {
        var wrong = DamagePreferredLeader(script);
        script.Await(() => Leads(wrong));
        var refusesRows = true;
        script.Reconnect(_ => new FrameTampering((verb, header, body) =>
            refusesRows && verb == Verb.GroupRows && header.Kind == PeerFrameKind.Reply ? (header, []) : (header, body)));
        var runs = Begin(script);
        script.Await(() => wrong.Node!.Groups[0].IsClosed);
        var term = wrong.Node!.Groups[0].Term;

        for (var second = 0; second < 90; second++)
        {
            Assert.Equal([Right], script.Longs(Select));
            script.Wait(1);
        }

        Assert.Equal((RaftRole.Follower, term), (wrong.Node.Groups[0].Role, wrong.Node.Groups[0].Term));
        Assert.Equal(["a.t"], Differing(script));
        refusesRows = false;
        Assert.All(End(script, runs), static part => Assert.Null(part.Failure));
    });

    /// <summary>Each table has a majority. But refilling one member from the other would give a wrong row the majority.</summary>
    [Fact]
    public void Two_members_that_are_wrong_in_different_tables_are_only_reported() => Script.Run(new(), static script =>
    {
        Fill(script);
        Damage(script, script.Cluster.Nodes[0], "t");
        Damage(script, script.Cluster.Nodes[1], "u");

        var parts = Repair(script, table: "t");

        Assert.All(parts, static part => Assert.Contains("no majority", part.Failure, StringComparison.Ordinal));
        Assert.Equal(["a.t", "a.u"], Differing(script));
        Assert.Equal(0, Refills(script));
    });

    [Fact]
    public void Two_members_that_differ_wait_for_the_third() => Script.Run(new(), static script =>
    {
        Fill(script);
        Damage(script, script.Cluster.Nodes[0], "t");
        script.Cluster.Nodes[2].Crash(silent: false);
        script.Wait(15);

        Assert.All(Repair(script, table: "t"), static part => Assert.NotNull(part.Failure));
        Assert.Equal(0, Refills(script));

        script.Cluster.Nodes[2].Start();
        script.Cluster.AwaitServing(Script.Limit);
        script.Wait(5);
        Assert.All(Repair(script), static part => Assert.Null(part.Failure));
        Assert.Null(script.Cluster.Divergence(3));
    });

    [Fact]
    public void A_dry_run_refills_no_member() => Script.Run(new(), static script =>
    {
        Fill(script);
        Damage(script, script.Cluster.Nodes[0], "t");

        Assert.Contains(Repair(script, dryRun: true), static part => part is { Failure: null, Figures.RowsDifferent: 1 });
        Assert.Equal(0, Refills(script));
    });

    /// <summary>The rows are so large that there are several pages, and the member that has swept would end them at other keys.</summary>
    [Fact]
    public void Members_that_have_swept_differently_are_equal() => Script.Run(new() { Configure = OnlyFirstSweeps }, static script =>
    {
        Fill(script);
        script.Must("CREATE TABLE a.w (k int, c int, v text, s set<int>, gone int, PRIMARY KEY (k, c)) WITH gc_grace_seconds = 60");
        for (var row = 0; row < 12; row++)
        {
            script.Must($"INSERT INTO a.w (k, c, v, s, gone) VALUES (1, {row}, '{new string('v', 500_000)}', {{1, 2}}, 1)");
        }

        script.Must(
            "DELETE FROM a.w WHERE k = 1 AND c < 2",
            "DELETE FROM a.w WHERE k = 1 AND c = 3",
            "DELETE FROM a.w WHERE k = 1 AND c > 8 AND c < 11",
            "UPDATE a.w SET s = s - {1}, gone = null WHERE k = 1 AND c = 4",
            "INSERT INTO a.w (k, c, s) VALUES (2, 1, {1}) USING TTL 5",
            "INSERT INTO a.w (k, c, s) VALUES (3, 1, {1})",
            "DELETE FROM a.w WHERE k = 3",
            "ALTER TABLE a.w DROP gone");
        script.Wait(100);
        Assert.NotNull(script.Cluster.Divergence(3));

        var parts = Repair(script, table: "w");

        Assert.Equal(2, parts.Count);
        Assert.All(parts, static part => Assert.True(part is { Failure: null, Figures: { RowsDifferent: 0, RowsRead: 14 } }, $"{part}"));
        Assert.All(parts, static part => Assert.True(part.Figures.RangesCompared > 1));
    });

    /// <summary>
    /// The planted mistake makes members hash their current rows instead of a snapshot. The test shows that a false alarm fails a run.
    /// </summary>
    [Fact]
    public void A_comparison_at_different_log_indexes_is_found()
    {
        var run = new LeaderRun { Faults = FaultOptions.None, Span = TimeSpan.FromSeconds(10) };
        var mistaken = run with { Cluster = run.Cluster with { Engine = static engine => new IgnoredSnapshots(engine) } };
        mistaken.MustBeFound(run, 10, ClusterRun.FalseAlarm);
    }

    private static NodeOptions OnlyFirstSweeps(NodeOptions options) => Hurried.Repair(options) with
    {
        Groups = new() { SweepInterval = TimeSpan.FromSeconds(options.PeerAddress.Equals(SimulatedNode.PeerOf(1)) ? 5 : 5_000) },
    };

    private static bool Leads(SimulatedNode node) => node.Node?.Groups is [{ Role: RaftRole.Leader }];

    private static long Refills(Script script) =>
        script.Cluster.Nodes.Sum(static node => node.Node?.Counters.Repair.MembersRefilled.Value ?? 0);

    private static List<string> Differing(Script script) =>
    [
        .. from node in script.Cluster.Nodes
           from member in node.Node?.Groups ?? []
           from table in node.Node!.DifferingIn(member.Group.Id)
           orderby table
           select table,
    ];

    /// <summary>Creates two tables of one row each. The wait lets the preferred member become the leader.</summary>
    private static void Fill(Script script)
    {
        script.Must($"CREATE KEYSPACE a WITH replication = {Replication.Three} AND consistency = 'global'");
        foreach (var table in new[] { "t", "u" })
        {
            script.Must(
                $"CREATE TABLE a.{table} (k int, c int, v bigint, PRIMARY KEY (k, c))",
                $"INSERT INTO a.{table} (k, c, v) VALUES (1, 1, {Right})");
        }

        script.Wait(5);
    }

    private static SimulatedNode DamagePreferredLeader(Script script)
    {
        Fill(script);
        var leader = script.Cluster.Nodes.Single(Leads);
        Damage(script, leader, "t");
        return leader;
    }

    /// <summary>Stops the node, changes the table's first row on its disk, and starts it again.</summary>
    private static void Damage(Script script, SimulatedNode node, string table, string damage = "wrong value")
    {
        var (group, rows) = (node.Node!.Groups[0], KeyRange.Of(node.Node.Metadata.Table("a", table)!.StorageId));
        node.Crash(silent: false);
        var engine = new MemoryEngine(node.Disk, script.Time, static () => TimeSpan.Zero, RowMerge.Merge);
        var batch = new StorageBatch();
        using (var cursor = engine.Scan(StorageArea.Data, rows.Lower, rows.Upper, reverse: false))
        {
            Assert.True(cursor.MoveNext());
            Damages[damage](batch, cursor.Key.ToArray(), cursor.Value.ToArray());
        }

        // Record the applied index, as a sweep does. Otherwise the restart applies the log again, which mends the row.
        byte[] key = [.. BigEndian((long)group.Group.Id.Value), 5];
        batch.Put(StorageArea.Raft, key, [.. BigEndian(group.Applied), .. BigEndian(0)]);
        Assert.True(engine.CommitAsync(batch).AsTask().IsCompletedSuccessfully);
        node.Start();
        script.Cluster.AwaitServing(Script.Limit);
        script.Wait(2);
    }

    private static byte[] BigEndian(long number) => Convert.FromHexString($"{number:x16}");

    /// <summary>Starts a repair on every running node, as <c>coterie repair</c> does.</summary>
    private static List<RepairRun> Begin(Script script, string? table = null, bool dryRun = false) =>
    [
        .. script.Cluster.Nodes.Where(static node => node.IsServing).Select(node =>
        {
            var run = new RepairRun("a", table, dryRun);
            node.Machine.Process!.Post(() => node.Node!.Repair!.Begin(run));
            return run;
        }),
    ];

    private static List<RepairPart> End(Script script, List<RepairRun> runs)
    {
        script.Await(() => runs.TrueForAll(static run => run.IsDone));
        Assert.All(runs, static run => Assert.Equal(run.PartsTotal, run.Parts().Count(static part => part.IsDone)));
        return [.. runs.SelectMany(static run => run.Parts())];
    }

    private static List<RepairPart> Repair(Script script, string? table = null, bool dryRun = false) =>
        End(script, Begin(script, table, dryRun));
}
