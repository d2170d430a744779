using Coterie.Simulator.Client;
using Coterie.Simulator.Cluster;
using Coterie.Simulator.Runs;
using Coterie.Simulator.Tests.Runs;
using Coterie.Simulator.Workloads;
using static Coterie.Simulator.Workloads.RegisterWorkloadOptions;

namespace Coterie.Simulator.Tests.Feeds;

public sealed class FeedOutageTests
{
    private const string Table = "CREATE TABLE k.t (p bigint PRIMARY KEY)";
    private const string Feed = "WITH feed = {'shards': 1}";
    private const string Keys = "SELECT p FROM k.t_feed";

    private static readonly string Keyspace = $"CREATE KEYSPACE k WITH replication = {Replication.Three}";

    /// <summary>The write through the node that was cut off shows why the statement must not succeed without that node.</summary>
    [Fact]
    public void Turning_a_feed_on_times_out_until_every_node_has_confirmed_it() => Script.Run(new(), static script =>
    {
        script.Must(Keyspace, Table);
        script.CutOff(script.Cluster.Nodes[2]);
        script.Wait(10);
        Assert.Contains("Repeat the statement", script.Ask(new CqlRequest($"ALTER TABLE k.t {Feed}", Quorum)).Text, StringComparison.Ordinal);
        script.Must(Insert(1, One), node: 2);
        script.Must(Insert(2, One), node: 0);

        script.Cluster.Simulation.Network.HealAll();
        script.Must($"ALTER TABLE k.t {Feed}");
        script.Must(Insert(3, One), node: 2);
        script.Wait(10);
        Assert.Equal([2, 3], script.Longs(Keys).Order());
    });

    /// <summary>The backlog is ten times what the outbox holds.</summary>
    [Fact]
    public void Without_a_majority_writes_and_reads_at_ONE_go_on_and_the_feed_catches_up_later() => Script.Run(new FeedRun().Cluster, static script =>
    {
        const int Writes = 200;
        var node = script.Cluster.Nodes[0];
        script.Must(Keyspace, $"{Table} {Feed}", Insert(0, All).Statement);
        script.Wait(1);
        script.CutOff(node);
        script.Wait(10);
        for (var key = 1; key <= Writes; key++)
        {
            script.Must(Insert(key, One));
        }

        script.Wait(30);
        Assert.Equal([0], script.Longs($"{Keys} WHERE feed_shard = 0 AND feed_seq > 0", One));
        Assert.Equal(Writes, node.Node!.FeedBacklogs.Single().Writes);
        Assert.InRange(node.Node.FeedBacklogs.Single().Age.TotalSeconds, 30, 40);

        script.Cluster.Simulation.Network.HealAll();
        script.Wait(20);
        Assert.Equal(Enumerable.Range(0, Writes + 1).Select(static key => (long)key), script.Longs(Keys).Order());
        Assert.All(script.Cluster.Nodes, static one => Assert.Equal(0, one.Node!.FeedBacklogs.Single().Writes));
    });

    /// <summary>Each node is the sequencer of some shard, and is killed while rounds are running.</summary>
    [Fact]
    public void A_killed_node_pauses_a_feed_for_less_than_two_seconds() => Script.Run(new(), static script =>
    {
        var (cluster, simulation, key) = (script.Cluster, script.Cluster.Simulation, 0);
        script.Must(Keyspace, $"{Table} WITH feed = {{'shards': 8}}");
        var writers = new ClientPool(simulation, cluster.CqlAddresses, simulation.RandomStream("writers"), count: 4, network: 27);
        writers.Start((connection, _) => writers.QueryAsync(connection, Insert(++key, Quorum), TimeSpan.FromSeconds(3)), TimeSpan.FromMilliseconds(20));
        foreach (var node in cluster.Nodes)
        {
            script.Wait(0.5);
            node.Crash(silent: false);
            for (var look = 0; look < 60; look++)
            {
                script.Wait(0.05);
                Assert.All(cluster.Nodes.Where(other => other != node), static other => Assert.InRange(other.Node!.FeedBacklogs.Single().Age.TotalSeconds, 0, 2));
            }

            node.Start();
            cluster.AwaitServing(Script.Limit);
            script.Wait(2);
        }

        writers.Stop(Script.Limit);
    });

    /// <summary>A replica that was away for the first records gets the later ones first, since there are no hints.</summary>
    /// <remarks>It misses several rows of the log, because a read of the newest one may repair that.</remarks>
    [Fact]
    public void A_stale_replica_shows_no_record_behind_a_gap() =>
        Script.Run(new() { HintWindow = TimeSpan.Zero }, static script =>
        {
            var stale = script.Cluster.Nodes[2];
            script.Must(Keyspace, $"{Table} {Feed}");
            script.CutOff(stale);
            script.Wait(10);
            for (var key = 1; key <= 5; key++)
            {
                script.Must(Insert(key, Quorum));
                script.Wait(0.2);
            }

            script.Cluster.Simulation.Network.HealAll();
            script.Must(Insert(6, All));
            script.Wait(0.5);
            script.CutOff(stale);
            script.Wait(10);

            Assert.Single(script.Must(new CqlRequest($"{Keys} WHERE feed_shard = 0 AND feed_seq > 5", One), node: 2).Rows);
            Assert.Empty(script.Must(new CqlRequest($"{Keys} WHERE feed_shard = 0 AND feed_seq > 0", One), node: 2).Rows);
        });

    /// <summary>The log has 4 MB, in rows of about 40 KB.</summary>
    [Fact]
    public void A_read_of_one_record_fetches_only_a_few_rows_of_the_log() => Script.Run(new(), static script =>
    {
        script.Must(Keyspace, $"CREATE TABLE k.t (p bigint PRIMARY KEY, v text) {Feed}");
        script.Must([.. Enumerable.Range(0, 100).Select(static key => $"INSERT INTO k.t (p, v) VALUES ({key}, '{new string('v', 40_000)}')")]);
        script.Wait(2);
        var before = Received();
        Assert.Equal([7], script.Longs("SELECT feed_seq FROM k.t_feed WHERE feed_shard = 0 AND feed_seq > 6 LIMIT 1"));
        Assert.InRange(Received() - before, 1, 200_000);

        long Received() => script.Cluster.Nodes.Sum(static node => node.Node!.Messenger!.Counters.BytesReceived.Value);
    });

    /// <summary>The fourth node coordinates the writes, and keeps hints for the third until the pending rows' tombstones are swept.</summary>
    [Fact]
    [Long]
    public void A_very_late_hint_repeats_a_write_with_its_id() => Script.Run(new SimulatedClusterOptions { Nodes = 4, Configure = Hurried.Repair }, static script =>
    {
        const int Writes = 16;
        var (replica, coordinator) = (script.Cluster.Nodes[2].Machine, script.Cluster.Nodes[3].Machine);
        script.Must(Keyspace, $"{Table} {Feed}");
        script.Cluster.Simulation.Network.CutBothWays(replica.Address, coordinator.Address);
        script.Wait(10);
        for (var key = 0; key < Writes; key++)
        {
            script.Must(Insert(key, Quorum), node: 3);
        }

        script.Wait(15 * 60);
        Assert.Equal(Writes, script.Longs(Keys).Count);
        script.Cluster.Simulation.Network.HealAll();
        script.Wait(60);

        var records = script.Must(new CqlRequest("SELECT feed_id FROM k.t_feed", Quorum)).Rows;
        Assert.InRange(records.Count, Writes + 1, 2 * Writes);
        Assert.Equal(Writes, records.DistinctBy(static row => new Guid(row[0]!)).Count());
    });

    private static CqlRequest Insert(int key, ushort level) => new($"INSERT INTO k.t (p) VALUES ({key})", level);
}
