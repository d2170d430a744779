using Coterie.Cluster.Transport;
using Coterie.Model;
using Coterie.Model.Keys;
using Coterie.Simulator.Client;
using Coterie.Simulator.Cluster;
using Coterie.Simulator.Mistakes;
using Coterie.Simulator.Runs;
using Coterie.Simulator.Tests.Runs;
using Coterie.Simulator.Workloads;
using Coterie.Storage;
using static Coterie.Simulator.Workloads.RegisterWorkloadOptions;

namespace Coterie.Simulator.Tests.Deletes;

/// <summary>
/// Tests early sweeps of tables with a default TTL of one day. Time passes in jumps of all clocks, and the nodes run for
/// 100 seconds after each jump.
/// </summary>
public sealed class EarlySweepTests(ITestOutputHelper output)
{
    private const string Events = "(k bigint PRIMARY KEY, v bigint, tags set<int>) WITH default_time_to_live = 86400";

    private static readonly SimulatedClusterOptions Options = new() { Configure = Hurried.Sweeps };

    [Fact]
    public void An_event_log_holds_little_more_than_its_live_rows() => Script.Run(Options, script =>
    {
        const int PerDay = 12;
        Create(script);
        script.Must(
            $"CREATE KEYSPACE g WITH replication = {Replication.Three} AND consistency = 'global'",
            $"CREATE TABLE g.t {Events}",
            $"CREATE TABLE s.kept {Events} AND sweep_expired = 'after_grace'");
        var most = new Dictionary<string, int> { ["s.t"] = 0, ["g.t"] = 0, ["s.kept"] = 0 };
        for (var k = 0; k < Tier.Count(2, 21) * PerDay; k++)
        {
            Pass(script, TimeSpan.FromDays(1) / PerDay);
            foreach (var table in most.Keys)
            {
                script.Must($"INSERT INTO {table} (k, v, tags) VALUES ({k}, null, {{1}})");
                Assert.Equal(Math.Min(k + 1, PerDay), script.Longs($"SELECT k FROM {table}").Count);
                most[table] = Math.Max(most[table], Stored(script, table));
            }
        }

        output.WriteLine($"most rows stored, for {PerDay} live ones: {string.Join(", ", most)}");
        Assert.InRange(Math.Max(most["s.t"], most["g.t"]), PerDay, PerDay * 3 / 2);
        Assert.InRange(most["s.kept"], 2 * PerDay, 14 * PerDay);
    });

    [Fact]
    [Quick]
    public void An_expired_row_leaves_within_hours_and_deletions_stay_for_the_grace_period() => Script.Run(Options, script =>
    {
        Create(script);
        script.Must("INSERT INTO s.t (k) VALUES (1)", "DELETE FROM s.t WHERE k = 2", "UPDATE s.t SET v = null WHERE k = 3");
        Pass(script, TimeSpan.FromHours(28));
        Assert.Equal(2, Stored(script, "s.t"));

        Pass(script, TimeSpan.FromDays(8.8));
        script.Must("UPDATE s.t USING TIMESTAMP 1 AND TTL 0 SET v = 1 WHERE k IN (2, 3)");
        Assert.Empty(script.Longs("SELECT k FROM s.t", All));

        Pass(script, TimeSpan.FromHours(5));
        Assert.Equal(0, Stored(script, "s.t"));
    });

    [Fact]
    public void An_overwritten_value_does_not_return_from_a_replica_that_was_away() => Script.Run(Options, script =>
    {
        Create(script);
        script.Must(new CqlRequest("INSERT INTO s.t (k, v) VALUES (1, 1) USING TTL 0", All));
        script.Cluster.Nodes[2].Crash(silent: false);
        script.Must("INSERT INTO s.t (k, v) VALUES (1, 2)");
        Pass(script, TimeSpan.FromDays(5));
        script.Cluster.Nodes[2].Start();
        Work(script, 120);
        Assert.Equal(0, Stored(script, "s.t"));
    });

    /// <summary>The stale replica is one of the new node's sources, and the move begins before that replica is repaired.</summary>
    [Fact]
    public void Overwritten_values_do_not_return_when_ranges_move_and_sweeps_go_on_afterwards() => Script.Run(Options, script =>
    {
        const int Rows = 30;
        Create(script);
        Insert(0, Rows, "USING TTL 0");
        var stale = script.Cluster.Nodes[2];
        stale.Crash(silent: false);
        Insert(1, Rows, "");
        Pass(script, TimeSpan.FromHours(28));

        stale.Start();
        script.Cluster.Join().Machine.Clock.Offset += TimeSpan.FromHours(28);
        script.Cluster.AwaitServing(TimeSpan.FromMinutes(10));
        Assert.Equal([0L], script.Longs("SELECT k FROM s.t", All));

        Insert(Rows, 2 * Rows, "");
        Assert.True(script.Cluster.Leave(script.Cluster.Nodes[0]));
        Pass(script, TimeSpan.FromHours(28));
        script.Cluster.AwaitServing(TimeSpan.FromMinutes(10));
        Pass(script, TimeSpan.FromHours(4));
        Assert.Equal([0L], script.Longs("SELECT k FROM s.t", All));
        Assert.Equal(1, Stored(script, "s.t"));

        void Insert(int from, int to, string clause) =>
            script.Must([.. Enumerable.Range(from, to - from).Select(k => $"INSERT INTO s.t (k, v) VALUES ({k}, 1) {clause}")]);
    });

    /// <summary>One small table comes before the large one, and one after it, both by name and by age.</summary>
    [Fact]
    public void A_large_table_does_not_delay_the_sweeps_of_others_in_its_Raft_group() => Script.Run(Options with { Nodes = 1 }, script =>
    {
        const int PerBatch = 200;
        script.Must("CREATE KEYSPACE g WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 1} AND consistency = 'global'");
        foreach (var (table, rows) in new[] { ("g.a", 1), ("g.large", 40_000), ("g.z", 1) })
        {
            script.Must($"CREATE TABLE {table} (k int, c int, PRIMARY KEY (k, c)) WITH default_time_to_live = 86400");
            var inserts = Enumerable.Range(0, rows).Select(c => $"INSERT INTO {table} (k, c) VALUES ({c / PerBatch}, {c});");
            script.Must([.. inserts.Chunk(PerBatch).Select(static some => $"BEGIN UNLOGGED BATCH {string.Concat(some)} APPLY BATCH")]);
        }

        script.Wait(120);
        script.Cluster.Nodes[0].Machine.Clock.Offset += TimeSpan.FromHours(28);
        Assert.True(script.Cluster.Simulation.RunUntil(() => Stored(script, "g.a") + Stored(script, "g.z") == 0, TimeSpan.FromHours(1)));
        Assert.NotEqual(0, Stored(script, "g.large"));

        script.Wait(10);
        Assert.Equal(0, Stored(script, "g.large"));
    });

    /// <summary>The holders of the batch are no replicas of its rows, so exchanges go on while the batch cannot be replayed.</summary>
    [Theory]
    [InlineData(true, false)]
    [InlineData(true, true)]
    [InlineData(false, false)]
    [InlineData(false, true)]
    public void A_logged_batch_completes_after_nine_days_unless_the_backlog_is_ignored(bool areHoldersDown, bool isPlanted) =>
        Script.Run(Options with { Nodes = 6, Datacenters = 2 }, script =>
        {
            Create(script, "{'class': 'NetworkTopologyStrategy', 'dc2': 3}");
            var mistake = areHoldersDown ? BacklogMistakes.AlwaysEarly : BacklogMistakes.BacklogIsHidden;
            var blocked = new List<Verb> { Verb.Mutate, Verb.MutateStamped, Verb.Replay };
            script.Reconnect(_ => new FrameTampering((verb, header, body) =>
                blocked.Contains(verb) ? (header, []) : isPlanted ? mistake(verb, header, body) : (header, body)));
            script.Wait(5);

            const string Insert = "INSERT INTO s.t (k, v) VALUES";
            script.AskOnce(
                $"BEGIN BATCH USING TIMESTAMP 1 {Insert} (1, 1) USING TTL 0; {Insert} (2, 1) USING TTL 0; APPLY BATCH", node: 0);
            var holders = script.Cluster.Nodes.Where(static node => node.Node!.BatchesHeld > 0).ToList();
            Assert.Equal(["dc1", "dc1"], holders.Select(static node => node.Datacenter));
            holders.ForEach(static node => node.Crash(silent: false));

            // The batch fails with two refusals, so its write to the third replica may still be on its way.
            script.Wait(0.1);
            blocked.RemoveAll(static verb => verb != Verb.Replay);
            script.Must(new CqlRequest($"{Insert} (2, 2) USING TIMESTAMP 2", All), node: 1);
            Pass(script, TimeSpan.FromDays(9));
            holders.ForEach(static node => node.Start());
            Work(script, areHoldersDown ? 0 : 90);

            blocked.Clear();
            Work(script, 120);
            Assert.Equal(isPlanted ? [] : [1L], script.Longs("SELECT k FROM s.t", All));
            Assert.Equal(isPlanted ? 0 : 1, Stored(script, "s.t"));
        });

    [Fact]
    public void A_logged_batch_outlasts_the_hint_window_while_no_replica_applies_it() =>
        Script.Run(Options with { Nodes = 6, Datacenters = 2 }, script =>
        {
            Create(script, "{'class': 'NetworkTopologyStrategy', 'dc2': 3}");
            var blocked = new List<Verb> { Verb.Mutate, Verb.MutateStamped, Verb.Replay };
            script.Reconnect(_ => new FrameTampering((verb, header, body) => blocked.Contains(verb) ? (header, []) : (header, body)));
            script.Wait(5);
            script.AskOnce("BEGIN BATCH INSERT INTO s.t (k) VALUES (1); INSERT INTO s.t (k) VALUES (2); APPLY BATCH", node: 0);
            script.Wait(30);
            blocked.RemoveAll(static verb => verb != Verb.Replay);
            Pass(script, TimeSpan.FromHours(4));
            blocked.Clear();
            script.Wait(20);
            Assert.Equal(2, script.Longs("SELECT k FROM s.t", All).Count);
        });

    /// <summary>The replica lost its store, and stays incomplete while exchanges are blocked.</summary>
    [Fact]
    public void A_deferred_hint_is_kept_and_does_not_block_later_ones() => Script.Run(Options, script =>
    {
        const int Later = Limits.HintChunkCountMax + 10;
        Create(script);
        script.Must("CREATE TABLE s.plain (k int PRIMARY KEY)");
        var isBlocked = true;
        script.Reconnect(_ => new FrameTampering((verb, header, body) => (header, isBlocked && verb == Verb.TreeBegin ? [] : body)));
        script.Wait(5);
        var (holder, replica) = (script.Cluster.Nodes[0], script.Cluster.Nodes[2]);
        replica.LoseStore();
        script.Must(new CqlRequest("INSERT INTO s.t (k) VALUES (1)", Quorum), node: 0);
        Pass(script, TimeSpan.FromHours(1));
        for (var k = 0; k < Later; k++)
        {
            script.Must(new CqlRequest($"INSERT INTO s.plain (k) VALUES ({k})", Quorum), node: 0);
        }

        replica.Start();
        script.Wait(40);
        Assert.Equal(Later, Stored(replica, "s.plain"));
        Assert.NotEmpty(holder.Node!.HintsWaiting);

        isBlocked = false;
        script.Wait(120);
        Assert.Empty(holder.Node.HintsWaiting);
    });

    [Theory]
    [InlineData("CREATE INDEX ON s.t (v)")]
    [InlineData("ALTER TABLE s.t WITH feed = {'shards': 1}")]
    public void Expired_rows_leave_a_table_with_an_index_or_a_feed(string statement) => Script.Run(Options, script =>
    {
        Create(script);
        script.Must(statement, "INSERT INTO s.t (k, v) VALUES (1, 7)", "INSERT INTO s.t (k, v) VALUES (2, 7) USING TTL 0");
        Pass(script, TimeSpan.FromHours(28));
        Assert.Equal(1, Stored(script, "s.t"));
        Assert.Equal([2L], script.Longs("SELECT k FROM s.t WHERE v = 7 ALLOW FILTERING", All));
    });

    private static void Create(Script script, string? replication = null) =>
        script.Must($"CREATE KEYSPACE s WITH replication = {replication ?? Replication.Three.ToString()}", $"CREATE TABLE s.t {Events}");

    private static void Pass(Script script, TimeSpan time)
    {
        foreach (var node in script.Cluster.Nodes)
        {
            node.Machine.Clock.Offset += time;
        }

        Work(script, 100);
    }

    /// <summary>
    /// Runs the cluster while repeatedly writing one entry. The comparisons of an idle table are scheduled by the monotonic clock,
    /// which the jumps do not move.
    /// </summary>
    private static void Work(Script script, int seconds)
    {
        for (var passed = 0; passed < seconds; passed += 20)
        {
            script.Must(new CqlRequest("DELETE FROM s.t WHERE k = -1", Quorum), node: 1);
            script.Wait(20);
        }
    }

    /// <summary>The most entries of the table that any node stores, not counting the entry that <see cref="Work"/> writes.</summary>
    private static int Stored(Script script, string table) => script.Cluster.Nodes.Max(node => Stored(node, table));

    private static int Stored(SimulatedNode node, string table)
    {
        var name = table.Split('.');
        var range = KeyRange.Of(node.LastMetadata.Table(name[0], name[1])!.StorageId);
        using var cursor = node.Engine!.Scan(StorageArea.Data, range.Lower, range.Upper, reverse: false);
        var entries = table == "s.t" ? -1 : 0;
        while (cursor.MoveNext())
        {
            entries++;
        }

        return entries;
    }
}
