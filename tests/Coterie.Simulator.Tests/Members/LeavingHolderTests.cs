using System.Net;
using Coterie.Simulator.Client;
using Coterie.Simulator.Cluster;
using Coterie.Simulator.Kernel;
using Coterie.Simulator.Tests.Runs;
using Coterie.Simulator.Workloads;

namespace Coterie.Simulator.Tests.Members;

/// <summary>Logged batches and writes at ANY are applied even if the nodes that store them leave before they can deliver them.</summary>
public sealed class LeavingHolderTests
{
    private const int Keys = 30;

    private static readonly TimeSpan MaxWait = TimeSpan.FromMinutes(3);
    private static readonly SimulatedClusterOptions AtLevel10 = new() { Nodes = 4, Program = new(10) };
    private static readonly string Batch = $"BEGIN BATCH {string.Join("; ", Enumerable.Range(0, Keys).Select(Update))}; APPLY BATCH";

    /// <summary>Below format level 11, a node serves clients for some seconds after it has left, and may die with its hints.</summary>
    [Fact]
    public void No_acknowledged_write_at_ANY_depends_on_a_node_that_has_left() => Script.Run(AtLevel10, static script =>
    {
        var (down, departed) = (script.Cluster.Nodes[1], LetLastNodeLeave(script));
        down.Crash(silent: false);
        script.Wait(1);

        var acknowledged = Enumerable.Range(0, Keys).Count(key => Send(Update(key)) == CqlOutcome.Ok);
        var batch = Send(Batch);
        departed.Crash(silent: false);
        down.Start();
        script.Wait(20);

        Assert.InRange(acknowledged, 1, CountRows(script));
        Assert.Equal(CqlOutcome.Unavailable, batch);

        CqlOutcome Send(string statement) => script.AskOnce(statement, departed.Cql, RegisterWorkloadOptions.Any).Outcome;
    });

    [Fact]
    public void A_batch_outlives_a_coordinator_that_has_left() => Script.Run(AtLevel10 with { HintWindow = TimeSpan.Zero }, script =>
    {
        var (full, departed) = (script.Cluster.Nodes[1], LetLastNodeLeave(script));
        full.Disk.NoSpace = true;
        Assert.NotEqual(CqlOutcome.Ok, script.AskOnce(Batch, departed.Cql).Outcome);
        departed.Crash(silent: false);
        full.Disk.NoSpace = false;
        script.Wait(20);

        Assert.Equal(Keys, CountRows(script));
    });

    /// <summary>The only replica of some partitions is down and hints are off, so the batch log has the only copy of the writes.</summary>
    [Fact]
    public void A_batch_outlives_the_nodes_that_hold_its_log() => Seeds.Run(2, seed =>
    {
        var cluster = new SimulatedCluster(seed, new() { Nodes = 5, HintWindow = TimeSpan.Zero });
        var simulation = cluster.Simulation;
        var client = new SimulatedMachine(simulation, "client", 100, new IPAddress([10, 0, 1, 1]), new SimulatedClock()).Start();
        cluster.Start(MaxWait);
        Ask($"CREATE KEYSPACE s WITH replication = {new Replication(1)}");
        Ask("CREATE TABLE s.kv (k int PRIMARY KEY, v text)");
        Assert.True(cluster.AwaitPaxos(MaxWait));

        var down = cluster.Nodes[1];
        down.Crash(silent: true);
        var connection = new CqlClient(client, cluster.Nodes[^1].Cql);
        simulation.Run(client, () => connection.QueryAsync(new CqlRequest(Batch, RegisterWorkloadOptions.One), MaxWait), MaxWait);
        var holders = cluster.Nodes.Where(static node => node.Node?.BatchesHeld > 0).ToList();
        Assert.Equal(2, holders.Count);

        Assert.True(holders.TrueForAll(cluster.Leave));
        Assert.True(simulation.RunUntil(() => !cluster.Nodes.Intersect(holders).Any(), MaxWait), cluster.DescribeRing());
        down.Start();
        cluster.AwaitServing(MaxWait);
        Assert.True(cluster.AwaitHandedOff(MaxWait));
        Assert.Equal(Keys, Ask("SELECT k FROM s.kv").Rows!.Count);
        return simulation;

        CqlAnswer Ask(string statement)
        {
            var answer = simulation.Insist(client, cluster.CqlAddresses, new CqlRequest(statement, RegisterWorkloadOptions.One), MaxWait);
            Assert.True(answer.Outcome == CqlOutcome.Ok, answer.Text);
            return answer;
        }
    });

    /// <summary>Creates the table, and returns the last node as soon as it is no member any more.</summary>
    private static SimulatedNode LetLastNodeLeave(Script script)
    {
        var node = script.Cluster.Nodes[^1];
        script.Must($"CREATE KEYSPACE s WITH replication = {new Replication(1)}", "CREATE TABLE s.kv (k int PRIMARY KEY, v text)");
        Assert.True(script.Cluster.Leave(node));
        script.Await(() => !node.LastMetadata.Nodes.ContainsKey(node.Node!.Id));
        return node;
    }

    private static string Update(int key) => $"UPDATE s.kv SET v = 'v' WHERE k = {key}";

    private static long CountRows(Script script) => script.Longs("SELECT COUNT(*) FROM s.kv")[0];
}
