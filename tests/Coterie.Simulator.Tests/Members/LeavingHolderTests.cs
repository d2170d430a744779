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
    private static readonly string Batch = $"BEGIN BATCH {string.Join("; ", Enumerable.Range(0, Keys).Select(Update))}; APPLY BATCH";

    [Fact]
    public void A_leaving_node_acknowledges_no_write_at_ANY_that_only_its_hints_would_hold() => Script.Run(new() { Nodes = 4 }, script =>
    {
        var (staying, down, leaving) = (script.Cluster.Nodes[0], script.Cluster.Nodes[1], script.Cluster.Nodes[^1]);
        script.Must($"CREATE KEYSPACE s WITH replication = {new Replication(1)}", "CREATE TABLE s.kv (k int PRIMARY KEY, v text)");
        Assert.True(script.Cluster.Leave(leaving));
        down.Crash(silent: false);
        script.Wait(1);

        Assert.Equal(Keys, Acknowledged(staying));
        Assert.InRange(Acknowledged(leaving), 1, Keys - 1);
        Assert.Equal(CqlOutcome.Unavailable, Send(Batch, leaving));

        int Acknowledged(SimulatedNode node) => Enumerable.Range(0, Keys).Count(key => Send(Update(key), node) == CqlOutcome.Ok);

        CqlOutcome Send(string statement, SimulatedNode node) => script.AskOnce(statement, node.Cql, RegisterWorkloadOptions.Any).Outcome;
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

    private static string Update(int key) => $"UPDATE s.kv SET v = 'v' WHERE k = {key}";
}
