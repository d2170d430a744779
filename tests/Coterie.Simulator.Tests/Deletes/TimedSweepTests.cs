using Coterie.Cluster.Transport;
using Coterie.Model.Ids;
using Coterie.Model.Keys;
using Coterie.Model.Schema;
using Coterie.Simulator.Client;
using Coterie.Simulator.Cluster;
using Coterie.Simulator.Mistakes;
using Coterie.Simulator.Runs;
using Coterie.Simulator.Tests.Datacenters;
using Coterie.Simulator.Tests.Runs;
using Coterie.Simulator.Workloads;
using Coterie.Storage;
using static Coterie.Simulator.Workloads.RegisterWorkloadOptions;

namespace Coterie.Simulator.Tests.Deletes;

/// <summary>Tests the sweeps of tables with <c>max_ttl</c> while replicas are away. Days pass in jumps of all clocks.</summary>
public sealed class TimedSweepTests(ITestOutputHelper output)
{
    private const string Columns = "(k bigint PRIMARY KEY, v bigint)";
    private const string Table = $"CREATE TABLE s.t {Columns} WITH max_ttl = 86400";
    private const string WithFeed = $"{Table} AND feed = {{'shards': 1}}";
    private const string Records = "SELECT k FROM s.t_feed";

    private static readonly string Keyspace = $"CREATE KEYSPACE s WITH replication = {Replication.Three}";
    private static readonly TimeSpan Day = TimeSpan.FromDays(1);
    private static readonly SimulatedClusterOptions Options = new() { Configure = Hurried.Sweeps };

    [Fact]
    public void While_a_member_is_away_only_a_table_with_the_option_stops_growing_and_the_other_is_reported() =>
        Script.Run(Options, script =>
    {
        const int PerDay = 24;
        var days = Tier.Count(3, 21);
        script.Must(Keyspace, Table, $"CREATE TABLE s.held {Columns} WITH default_time_to_live = 86400", $"CREATE TABLE s.plain {Columns}");
        var (near, away) = (script.Cluster.Nodes[0], script.Cluster.Nodes[2]);
        var awayId = away.Node!.Id;
        away.Crash(silent: false);
        var most = 0;
        for (var k = 0; k < days * PerDay; k++)
        {
            script.Must([.. "t held plain".Split().Select(table => $"INSERT INTO s.{table} (k) VALUES ({k})")]);
            Assert.Equal(Math.Min(k + 1, PerDay), script.Longs("SELECT k FROM s.t").Count);
            Assert.True(k > PerDay || near.Node!.HeldSweeps.Count == 0);
            most = Math.Max(most, Stored(near, TableOf(near)));
            Pass(script, Day / PerDay, seconds: 20);
        }

        output.WriteLine($"most rows stored, for {PerDay} live ones: {most}");
        Assert.InRange(most, 2 * PerDay, PerDay * 9 / 4);
        Assert.Equal(days * PerDay, Stored(near, TableOf(near, "held")));
        var held = Assert.Single(near.Node!.HeldSweeps);
        Assert.Equal(("held", awayId), (held.Table, Assert.Single(held.Awaited)));

        away.Start();
        script.Wait(120);
        Assert.Equal(script.Longs("SELECT k FROM s.held", All), script.Longs("SELECT k FROM s.t", All));
        Assert.Null(script.Cluster.Divergence(3));
        Assert.Empty(near.Node.HeldSweeps);
    });

    /// <summary>Each round changes some rows while one replica is away, and all replicas must agree with a model once it is back.</summary>
    [Theory]
    [InlineData("")]
    [InlineData("AND sweep_expired = 'after_grace'")]
    public void Deleted_and_overwritten_values_never_return_and_live_ones_stay(string option) =>
        Script.Run(Options with { HintWindow = TimeSpan.Zero }, script =>
        {
            const int Keys = 40;
            var random = script.Cluster.Simulation.RandomStream("rounds");
            var (hour, rows) = (0, new Dictionary<long, (long Value, int ExpiresAt)>());
            script.Must(Keyspace, $"CREATE TABLE s.t (k bigint, c int, v bigint, PRIMARY KEY (k, c)) WITH max_ttl = 86400 {option}");
            for (var round = 0; round < Tier.Count(3, 30); round++)
            {
                Change(node: 0);
                var away = script.Cluster.Nodes[1 + random.Next(2)];
                away.Crash(silent: false);
                for (var step = random.Next(1, 4); step > 0; step--)
                {
                    Change(node: 0);
                    var hours = 2 * random.Next(1, 9);
                    Pass(script, TimeSpan.FromHours(hours), seconds: 20);
                    hour += hours;
                }

                away.Start();
                script.Cluster.AwaitServing(Script.Limit);
                var live = rows.Values.Where(row => row.ExpiresAt > hour).Select(static row => row.Value).Order();
                Assert.Equal(live, script.Longs("SELECT v FROM s.t", All).Order());
            }

            // Updates or deletes random rows. Reads come at even hours, so a TTL of an odd number of hours never ends close to a
            // read, and the longest TTL, of 24 hours, ends just before a read.
            void Change(int node)
            {
                foreach (var k in Enumerable.Range(0, Keys).Where(_ => random.Next(3) == 0))
                {
                    var (value, hours) = (random.NextInt64(), random.Next(2) == 0 ? 24 : (2 * random.Next(12)) + 1);
                    var (statement, isDeletion) = random.Next(7) switch
                    {
                        0 => ($"DELETE FROM s.t WHERE k = {k}", true),
                        1 => ($"DELETE FROM s.t WHERE k = {k} AND c >= 0", true),
                        2 => ($"DELETE FROM s.t WHERE k = {k} AND c = 0 IF EXISTS", true),
                        _ => ($"UPDATE s.t USING TTL {hours * 3600} SET v = {value} WHERE k = {k} AND c = 0", false),
                    };
                    script.Must(new CqlRequest(statement, Quorum), node);
                    rows[k] = (value, isDeletion ? 0 : hour + hours);
                }
            }
        });

    /// <summary>Neither side has a majority, so clocks cannot jump. The TTL is a minute instead.</summary>
    [Theory]
    [InlineData(6, 0)]
    [InlineData(4, 1)]
    public void Both_sides_of_a_cut_sweep_unless_they_have_fewer_than_three_nodes(int nodes, int left) =>
        Script.Run(new() { Nodes = nodes, Datacenters = 2, Configure = Hurried.Repair }, script =>
        {
            script.Must(
                $"CREATE KEYSPACE s WITH replication = {new Replication(nodes / 2, 2)}", $"CREATE TABLE s.t {Columns} WITH max_ttl = 60");
            script.CutOff("dc2");
            script.Must(new CqlRequest("INSERT INTO s.t (k) VALUES (1)", LocalQuorum), node: 0);
            script.Must(new CqlRequest("INSERT INTO s.t (k) VALUES (2)", LocalQuorum), node: 1);
            script.Wait(120);
            Assert.All(script.Cluster.Nodes, node => Assert.Equal(1, Stored(node, TableOf(node))));

            script.Wait(65);
            Assert.All(script.Cluster.Nodes, node => Assert.Equal(left, Stored(node, TableOf(node))));
        });

    [Fact]
    public void A_node_that_starts_alone_with_a_wrong_clock_sweeps_nothing() => Script.Run(Options, script =>
    {
        script.Must(Keyspace, Table);
        script.Must(new CqlRequest("INSERT INTO s.t (k) VALUES (1)", All));
        var alone = script.Cluster.Nodes[2];
        script.CutOff(alone);
        alone.Crash(silent: false);
        alone.Machine.Clock.Offset += 30 * Day;
        alone.Start();
        script.Wait(120);
        Assert.Equal(1, Stored(alone, TableOf(alone)));
    });

    [Fact]
    public void After_most_clocks_were_ahead_writes_are_refused_and_not_swept_unseen() => Script.Run(Options, script =>
    {
        script.Must(Keyspace, $"{Table} AND gc_grace_seconds = 864000");
        script.Cluster.Nodes[2].Crash(silent: false);
        Pass(script, 30 * Day, seconds: 20);
        Pass(script, -30 * Day, seconds: 20);
        Assert.Contains("coterie reset-floors", script.AskOnce("INSERT INTO s.t (k) VALUES (1)", node: 0).Text, StringComparison.Ordinal);
    });

    [Fact]
    public void A_feed_loses_its_expired_records_and_tombstones_and_keeps_its_position() => Script.Run(Options, script =>
    {
        script.Must(Keyspace, WithFeed);
        var (near, away) = (script.Cluster.Nodes[0], script.Cluster.Nodes[2]);
        away.Crash(silent: false);
        script.Must([.. Enumerable.Range(1, 5).Select(static k => $"INSERT INTO s.t (k) VALUES ({k})")]);
        script.Await(() => script.Longs(Records).Count == 5);
        var feed = TableOf(near).Feed!;
        Assert.Equal(5, Stored(near, feed.Pending));

        Pass(script, 1.2 * Day, seconds: 20);
        Assert.Equal((0, 1), (Stored(near, feed.Pending), Stored(near, feed.Log)));

        away.Start();
        script.Must("INSERT INTO s.t (k) VALUES (6)");
        script.Wait(60);
        Assert.Equal([6], script.Longs("SELECT k FROM s.t_feed WHERE feed_shard = 0 AND feed_seq > 5"));
        Assert.Equal([6], script.Longs("SELECT newest FROM s.t_feed_shards"));
    });

    /// <summary>
    /// The second replica refuses the write as too old. The third is down, so no exchange can show that it has the write.
    /// </summary>
    [Fact]
    public void A_write_whose_row_has_expired_gets_its_record() => Script.Run(Options with { HintWindow = TimeSpan.Zero }, script =>
    {
        script.Must(Keyspace, WithFeed);
        script.Cluster.Nodes[1].Crash(silent: false);
        script.Cluster.Nodes[2].Crash(silent: false);
        script.Wait(10);
        script.Must(new CqlRequest("INSERT INTO s.t (k) VALUES (1)", One));
        script.Cluster.Nodes[0].Crash(silent: false);
        Pass(script, 5 * Day, seconds: 0);
        script.Cluster.Nodes[0].Start();
        script.Cluster.Nodes[1].Start();
        script.Wait(90);
        Assert.Equal([1], script.Longs(Records));
        Assert.Equal(0, Stored(script.Cluster.Nodes[0], TableOf(script.Cluster.Nodes[0])));
    });

    /// <summary>The reply to a Paxos accept is lost, so the proposal is still pending when it becomes older than the floors.</summary>
    [Fact]
    public void A_conditional_write_that_is_applied_behind_the_floor_gets_its_record() => Script.Run(Options, script =>
    {
        script.Must(Keyspace, WithFeed);
        var (first, second) = (script.Cluster.Nodes[0], script.Cluster.Nodes[1]);
        script.Cluster.Nodes[2].Crash(silent: false);
        var (isAccepted, isBlocked) = (false, false);
        script.Reconnect(_ => new FrameTampering((verb, header, body) =>
        {
            isAccepted |= verb == Verb.PartitionAccept;
            return (header, isBlocked && verb is Verb.PartitionPrepare or Verb.PartitionAccept ? [] : body);
        }));
        script.Wait(10);
        script.Send("INSERT INTO s.t (k) VALUES (1) IF NOT EXISTS", node: 0);
        script.Await(() => isAccepted);
        isBlocked = true;
        script.Cluster.Simulation.Network.Cut(second.Machine.Address, first.Machine.Address);
        script.Wait(10);
        script.Heal();
        Pass(script, 5 * Day, seconds: 40);
        Assert.Equal([0], script.Longs("SELECT newest FROM s.t_feed_shards"));

        isBlocked = false;
        script.Wait(60);
        Assert.Equal([1], script.Longs(Records));
    });

    [Fact]
    public void The_expired_part_of_an_interrupted_batch_gets_its_record() =>
        Script.Run(Options with { Nodes = 6, Datacenters = 2 }, script =>
    {
        script.Must("CREATE KEYSPACE s WITH replication = {'class': 'NetworkTopologyStrategy', 'dc2': 3}", WithFeed);
        script.Must($"CREATE TABLE s.orders {Columns}");
        var isBlocked = true;
        script.Reconnect(_ => new FrameTampering((verb, header, body) =>
            (header, isBlocked && verb is Verb.Mutate or Verb.MutateStamped or Verb.Replay ? [] : body)));
        script.Wait(5);
        script.AskOnce("BEGIN BATCH INSERT INTO s.orders (k) VALUES (1); INSERT INTO s.t (k) VALUES (2); APPLY BATCH", node: 0);
        var holders = script.Cluster.Nodes.Where(static node => node.Node!.BatchesHeld > 0).ToList();
        holders.ForEach(static node => node.Crash(silent: false));
        isBlocked = false;
        Pass(script, 3 * Day, seconds: 20);
        holders.ForEach(static node => node.Start());
        script.Wait(90);
        Assert.Equal([1], script.Longs("SELECT k FROM s.orders"));
        Assert.Equal([2], script.Longs(Records).Distinct());
    });

    [Fact]
    public void A_deletion_leaves_after_twice_the_longest_TTL() => Script.Run(Options, script =>
    {
        script.Must(Keyspace, Table);
        var near = script.Cluster.Nodes[0];
        script.Cluster.Nodes[2].Crash(silent: false);
        script.Must("DELETE FROM s.t WHERE k = 1");
        Pass(script, 1.9 * Day, seconds: 20);
        Assert.Equal(1, Stored(near, TableOf(near)));
        Pass(script, 0.3 * Day, seconds: 20);
        Assert.Equal(0, Stored(near, TableOf(near)));
    });

    /// <summary>The exchanges of the two live replicas begin, and never end.</summary>
    [Fact]
    public void An_exchange_holds_the_horizon_back_for_three_hours_at_most() => Script.Run(Options, script =>
    {
        script.Must(Keyspace, $"CREATE TABLE s.t {Columns} WITH max_ttl = 60");
        var near = script.Cluster.Nodes[0];
        script.Cluster.Nodes[2].Crash(silent: false);
        script.Wait(20);
        script.Reconnect(_ => new FrameTampering((verb, header, body) => (header, verb == Verb.TreeBarrier ? [] : body)));
        script.Must("INSERT INTO s.t (k) VALUES (1)");
        script.Wait(40);
        Pass(script, TimeSpan.FromHours(2), seconds: 20);
        Assert.Equal(1, Stored(near, TableOf(near)));
        Pass(script, TimeSpan.FromHours(2), seconds: 20);
        Assert.Equal(0, Stored(near, TableOf(near)));
    });

    [Fact]
    public void A_node_is_refilled_and_another_joins_while_the_horizon_rises() => Script.Run(new() { Configure = Hurried.Repair }, script =>
    {
        script.Must(Keyspace, $"CREATE TABLE s.t {Columns} WITH max_ttl = 60 AND feed = {{'shards': 1}}");
        var (emptied, written) = (script.Cluster.Nodes[2], 0);
        WriteUntil(() => written == 150);
        emptied.LoseStore();
        emptied.Start();
        WriteUntil(() => emptied.IsWhole);
        var joined = script.Cluster.Join();
        WriteUntil(() => joined.IsServing);
        Assert.Equal(Enumerable.Range(written - 50, 50), script.Longs("SELECT k FROM s.t", All).Order().TakeLast(50).Select(k => (int)k));

        void WriteUntil(Func<bool> isDone)
        {
            while (!isDone())
            {
                Assert.InRange(written, 0, 600);
                script.Must($"INSERT INTO s.t (k) VALUES ({written++})");
                script.Wait(1);
            }
        }
    });

    [Fact]
    public void Index_entries_leave_with_their_rows() => Script.Run(Options, script =>
    {
        script.Must(Keyspace, Table, "CREATE INDEX ON s.t (v)");
        var near = script.Cluster.Nodes[0];
        script.Cluster.Nodes[2].Crash(silent: false);
        Insert(from: 0);
        Pass(script, 3 * Day, seconds: 20);
        Insert(from: 20);
        script.Wait(60);
        Assert.Equal(20, script.Longs("SELECT k FROM s.t WHERE v = 7").Count);
        Assert.Equal(20, Stored(near, TableOf(near)));
        Assert.InRange(Stored(near, TableOf(near).Indexes.Values.Single().StorageId, StorageArea.Indexes), 20, 39);

        void Insert(int from) => script.Must([.. Enumerable.Range(from, 20).Select(static k => $"INSERT INTO s.t (k, v) VALUES ({k}, 7)")]);
    });

    /// <summary>Advances all clocks by the given time: by a jump, and then by running the cluster for the last seconds.</summary>
    private static void Pass(Script script, TimeSpan time, int seconds)
    {
        foreach (var node in script.Cluster.Nodes)
        {
            node.Machine.Clock.Offset += time - TimeSpan.FromSeconds(seconds);
        }

        script.Wait(seconds);
    }

    private static TableSchema TableOf(SimulatedNode node, string name = "t") => node.LastMetadata.Table("s", name)!;

    private static int Stored(SimulatedNode node, TableSchema table) => Stored(node, table.StorageId, StorageArea.Data);

    private static int Stored(SimulatedNode node, StorageId id, StorageArea area)
    {
        var range = KeyRange.Of(id);
        using var cursor = node.Engine!.Scan(area, range.Lower, range.Upper, reverse: false);
        var entries = 0;
        while (cursor.MoveNext())
        {
            entries++;
        }

        return entries;
    }
}
