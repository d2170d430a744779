using System.Text.Json.Nodes;
using Coterie.Dynamo.Tables;
using Coterie.Model.Formats;
using Coterie.Simulator.Client;
using Coterie.Simulator.Cluster;
using Coterie.Simulator.Tests.Items;
using Coterie.Simulator.Tests.Runs;
using Coterie.Simulator.Workloads;
using static Coterie.Simulator.Workloads.RegisterWorkloadOptions;

namespace Coterie.Simulator.Tests.Feeds;

/// <summary>After a rollback of the whole cluster to a snapshot, no cursor skips records in silence.</summary>
public sealed class FeedRollbackTests
{
    private const string Newest = "SELECT newest FROM k.t_feed_shards";

    /// <summary>
    /// The cluster is rolled back to the snapshot twice. The second rollback must also invalidate the cursors from after the first.
    /// </summary>
    [Theory]
    [InlineData("eventual")]
    [InlineData("global")]
    public void A_cursor_from_after_the_snapshot_is_refused(string consistency) => Script.Run(new(), script =>
    {
        var snapshot = Prepare(script, consistency);
        for (var use = 1; use <= 2; use++)
        {
            var cursor = Write(script, 10, 11);
            RollBack(script.Cluster, snapshot, script.Cluster.Nodes);
            var start = script.Longs(Newest).Single();
            Write(script, 20, 21, 22);
            AssertRefused(script, cursor);
            Assert.Equal([20, 21, 22], script.Longs(After(start)).Order());
        }
    });

    /// <summary>
    /// The planted mistake is a store that is not marked as coming from a snapshot. The snapshots of 0.11.0 lack that mark.
    /// </summary>
    [Fact]
    public void A_snapshot_without_its_mark_lets_a_cursor_skip_records() => Script.Run(new(), static script =>
    {
        var snapshot = Prepare(script, "eventual");
        var cursor = Write(script, 10, 11);
        RollBack(script.Cluster, snapshot, script.Cluster.Nodes, isMarked: false);
        Write(script, 20, 21, 22);
        Assert.Single(script.Longs(After(cursor)));
    });

    [Fact]
    public void A_node_that_starts_late_on_the_snapshot_adds_no_second_break() => Script.Run(new(), static script =>
    {
        var (snapshot, nodes) = (Prepare(script, "eventual"), script.Cluster.Nodes);
        RollBack(script.Cluster, snapshot, [nodes[0], nodes[1]]);
        var cursor = Write(script, 10);
        nodes[2].Start();
        script.Cluster.AwaitServing(Script.Limit);
        Write(script, 11);
        Assert.Equal([11], script.Longs(After(cursor), node: 2));
        Assert.DoesNotContain(nodes, static node => node.SnapshotMark is not null);
    });

    /// <summary>The nodes raise the snapshot's level to 11, at which a rollback is not recorded but still gives the break.</summary>
    [Fact]
    public void A_snapshot_of_format_level_10_gets_its_break_too() => Script.Run(new() { Program = new(10) }, static script =>
    {
        var snapshot = Prepare(script, "eventual");
        script.Cluster.Nodes.ToList().ForEach(static node => node.Program = FormatLevel.Newest);
        script.RestartAll();
        var cursor = Write(script, 10, 11);
        RollBack(script.Cluster, snapshot, script.Cluster.Nodes);
        Write(script, 20, 21, 22);
        AssertRefused(script, cursor);
    });

    [Fact]
    public void A_stream_is_closed_and_followed_by_a_new_one()
    {
        var table = new OneTable(TableMode.Global, new());
        var updated = table.Do("UpdateTable", "'StreamSpecification': {'StreamEnabled': true, 'StreamViewType': 'KEYS_ONLY'}");
        var before = (string)updated["TableDescription"]!["LatestStreamArn"]!;
        table.Cluster.Simulation.RunFor(TimeSpan.FromSeconds(5));
        RollBack(table.Cluster, [.. table.Cluster.Nodes.Select(static node => node.CopyDisk())], table.Cluster.Nodes);
        table.Cluster.Simulation.RunFor(TimeSpan.FromSeconds(10));
        table.Do("PutItem", "'Item': {'p': {'S': 'a'}, 'c': {'N': '1'}}");
        table.Cluster.Simulation.RunFor(TimeSpan.FromSeconds(1));

        var after = (string)table.Do("DescribeTable", "'Limit': 1")["Table"]!["LatestStreamArn"]!;
        Assert.Equal(("DISABLED", 0), Read(before));
        Assert.Equal(("ENABLED", 1), Read(after));

        (string Status, int Records) Read(string arn)
        {
            var stream = table.Do("DescribeStream", $"'StreamArn': '{arn}'")["StreamDescription"]!;
            return ((string)stream["StreamStatus"]!, stream["Shards"]!.AsArray().Sum(shard => CountOf(arn, shard!)));
        }

        int CountOf(string arn, JsonNode shard)
        {
            var named = $"'StreamArn': '{arn}', 'ShardId': '{shard["ShardId"]}'";
            var from = table.Do("GetShardIterator", $"{named}, 'ShardIteratorType': 'TRIM_HORIZON'");
            return table.Do("GetRecords", $"'ShardIterator': '{from["ShardIterator"]}'")["Records"]!.AsArray().Count;
        }
    }

    private static string After(long cursor) => $"SELECT p FROM k.t_feed WHERE feed_shard = 0 AND feed_seq > {cursor}";

    private static void AssertRefused(Script script, long cursor) =>
        Assert.Contains("is at a break", script.Ask(new CqlRequest(After(cursor), Quorum)).Text, StringComparison.Ordinal);

    /// <summary>Creates the table with one record, and takes the snapshot.</summary>
    private static List<DiskCopy> Prepare(Script script, string consistency)
    {
        script.Must(
            $"CREATE KEYSPACE k WITH replication = {Replication.Three} AND consistency = '{consistency}'",
            "CREATE TABLE k.t (p bigint PRIMARY KEY) WITH feed = {'shards': 1}");
        Write(script, 1);
        return [.. script.Cluster.Nodes.Select(static node => node.CopyDisk())];
    }

    /// <returns>The newest number after the writes.</returns>
    private static long Write(Script script, params int[] keys)
    {
        script.Must([.. keys.Select(static key => $"INSERT INTO k.t (p) VALUES ({key})")]);
        script.Wait(3);
        return script.Longs(Newest).Single();
    }

    private static void RollBack(
        SimulatedCluster cluster, List<DiskCopy> snapshot, IReadOnlyList<SimulatedNode> started, bool isMarked = true)
    {
        foreach (var (node, copy) in cluster.Nodes.Zip(snapshot))
        {
            node.Crash(silent: false);
            node.RestoreDisk(copy);
            node.SnapshotMark = isMarked ? "before" : null;
        }

        started.ToList().ForEach(static node => node.Start());
        Assert.True(cluster.Simulation.RunUntil(() => started.All(static node => node.IsServing), Script.Limit), cluster.Log.Tail(60));
    }
}
