using Coterie.Model.Keys;
using Coterie.Simulator.Client;
using Coterie.Simulator.Cluster;
using Coterie.Simulator.Runs;
using Coterie.Simulator.Tests.Runs;
using Coterie.Simulator.Workloads;
using Coterie.Storage;
using static Coterie.Simulator.Workloads.RegisterWorkloadOptions;

namespace Coterie.Simulator.Tests.Members;

/// <summary>A joining node drops its rows if the join is cancelled, so nothing may depend on its copy alone.</summary>
public sealed class CancelledJoinTests
{
    /// <summary>
    /// Only the joining node has room for the writes. If it stored them, repair would copy their rows and their pending rows one table
    /// after the other. The node dies in between, and stays away until its join is cancelled.
    /// </summary>
    [Fact]
    public void A_failed_write_is_in_both_the_table_and_the_feed_or_in_neither() => Script.Run(new FeedRun().Cluster, static script =>
    {
        var (cluster, current) = (script.Cluster, script.Cluster.Nodes.ToList());
        var joining = BeginJoin(script, Replication.Three, "WITH feed = {'shards': 1}");
        current.ForEach(static node => node.Disk.NoSpace = true);
        script.Wait(1);
        for (var key = 0; key < 20; key++)
        {
            Assert.NotEqual(CqlOutcome.Ok, script.AskOnce(Insert(key), node: 0, One).Outcome);
        }

        script.Wait(1);
        current.ForEach(static node => node.Disk.NoSpace = false);
        script.Await(() => !HasRows(joining) || current.Exists(HasRows));
        joining.Crash(silent: false);
        script.Await(() => !cluster.Newest.Ring.IsMoving);
        script.Wait(10);

        Assert.Equal(script.Longs("SELECT p FROM k.t", All).Order(), script.Longs("SELECT p FROM k.t_feed").Order());
    });

    /// <summary>One partition's only replica is down, so the replay of the batch reaches only the joining node.</summary>
    [Fact]
    public void A_logged_batch_is_kept_until_a_current_replica_has_it() => Script.Run(WithHintWindow(0), static script =>
    {
        var (cluster, down) = (script.Cluster, script.Cluster.Nodes[1]);
        var joining = BeginJoin(script, new Replication(1));
        long[] keys = [KeyOn(cluster.Nodes[0]), KeyOn(down, joining)];
        down.Crash(silent: true);
        script.AskOnce($"BEGIN BATCH {Insert(keys[0])}; {Insert(keys[1])} APPLY BATCH", node: 0);
        script.Wait(15);
        Assert.True(HasRows(joining));

        Assert.True(cluster.Leave(joining));
        script.Await(() => !cluster.Nodes.Contains(joining));
        down.Start();
        cluster.AwaitServing(Script.Limit);
        Assert.True(cluster.AwaitHandedOff(Script.Limit));
        Assert.Equal(keys.Order(), script.Longs("SELECT p FROM k.t").Order());
    });

    /// <summary>The only replica has been down for too long to get hints.</summary>
    [Fact]
    public void A_hint_for_a_joining_node_does_not_acknowledge_a_write_at_ANY() => Script.Run(WithHintWindow(5), static script =>
    {
        var (down, joining) = (script.Cluster.Nodes[1], BeginJoin(script, new Replication(1)));
        var insert = Insert(KeyOn(down, joining));
        down.Crash(silent: false);
        Assert.Equal(CqlOutcome.Ok, script.AskOnce(insert, node: 0, Any).Outcome);

        script.Wait(15);
        joining.Crash(silent: false);
        Assert.NotEqual(CqlOutcome.Ok, script.AskOnce(insert, node: 0, Any).Outcome);
    });

    private static SimulatedClusterOptions WithHintWindow(int seconds) => new() { HintWindow = TimeSpan.FromSeconds(seconds) };

    /// <summary>Creates the table, and returns a new node as soon as ranges are moving to it.</summary>
    private static SimulatedNode BeginJoin(Script script, Replication replication, string tableOptions = "")
    {
        script.Must($"CREATE KEYSPACE k WITH replication = {replication}", $"CREATE TABLE k.t (p bigint PRIMARY KEY) {tableOptions}");
        var joining = script.Cluster.Join();
        script.Await(() => script.Cluster.Nodes.All(static node => node.LastMetadata.Ring.IsMoving));
        return joining;
    }

    private static string Insert(long key) => $"INSERT INTO k.t (p) VALUES ({key})";

    /// <summary>Finds a key whose writes go to exactly these nodes.</summary>
    private static long KeyOn(params SimulatedNode[] replicas)
    {
        var (map, ids) = (replicas[0].Node!.Maps!.For("k")!, Array.ConvertAll(replicas, static node => node.Node!.Id));
        return Enumerable.Range(0, byte.MaxValue)
            .First(key => map.LookupForWrite(Partitioner.TokenOf([0, 0, 0, 0, 0, 0, 0, (byte)key])).Nodes.SequenceEqual(ids));
    }

    private static bool HasRows(SimulatedNode node)
    {
        using var cursor = node.Engine!.Scan(StorageArea.Data, [0], [byte.MaxValue], reverse: false);
        return cursor.MoveNext();
    }
}
