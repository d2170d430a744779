using System.Net;
using Coterie.Model.Metadata.Ring;
using Coterie.Model.Schema;
using Coterie.Simulator.Client;
using Coterie.Simulator.Cluster;
using Coterie.Simulator.Kernel;
using Coterie.Simulator.Tests.Runs;
using static Coterie.Simulator.Tests.Datacenters.RegionScripts;
using static Coterie.Simulator.Workloads.RegisterWorkloadOptions;

namespace Coterie.Simulator.Tests.Datacenters;

/// <summary>Tests that applications start while another data centre is unreachable, and that a takeover removes it.</summary>
public sealed class LostDatacenterTests
{
    private const string Both = "replication = {'class': 'NetworkTopologyStrategy', 'dc1': 2, 'dc2': 2}";

    private static readonly TimeSpan Limit = 5 * Script.Limit;

    [Fact]
    [Quick]
    public void An_application_starts_without_most_voters() =>
        Script.Run(SimulatedClusterOptions.Regions(3, 3) with { NeedsLogin = true }, static script =>
    {
        string[] schema =
        [
            $"CREATE KEYSPACE IF NOT EXISTS a WITH {Both}",
            "CREATE TYPE IF NOT EXISTS a.point (x int)",
            "CREATE TABLE IF NOT EXISTS a.t (k int PRIMARY KEY, v int)",
            "CREATE INDEX IF NOT EXISTS by_v ON a.t (v)",
        ];
        script.Must(schema);
        script.CutOff("dc2");

        Assert.All(schema, statement => Assert.Equal(CqlOutcome.Ok, script.AskOnce(statement, node: 3).Outcome));
        Assert.Equal(CqlOutcome.Ok, script.AskOnce("INSERT INTO a.t (k) VALUES (1)", node: 3, LocalQuorum).Outcome);
        string[] changes =
            ["CREATE TABLE IF NOT EXISTS a.other (k int PRIMARY KEY)", "DROP TABLE IF EXISTS a.other", "SELECT * FROM a.other"];
        Assert.All(changes, statement => Assert.Equal(CqlOutcome.Unavailable, script.AskOnce(statement, node: 3).Outcome));

        script.CutOff(script.Cluster.Nodes[3]);
        script.Wait(10);
        Assert.Equal(CqlOutcome.Unavailable, script.AskOnce(schema[0], node: 3).Outcome);
    });

    [Fact]
    public void A_new_client_prepares_its_statements_without_most_voters() =>
        Script.Run(SimulatedClusterOptions.Regions(2, 3), static script =>
    {
        script.CreateTable();
        script.CutOff("dc1");
        var (simulation, clients) =
            (script.Cluster.Simulation, new DotNetClients(script.Cluster, ClientKind.DotNet) { Settings = "Local Datacenter=dc1" });
        var app = new SimulatedMachine(simulation, "app", 101, new IPAddress([10, 0, 1, 2]), new SimulatedClock()).Start();
        simulation.Network.Place(app.Address, "dc1");
        simulation.Network.CutOff("dc1");

        var request = new CqlRequest("UPDATE s.t SET v = 'v' WHERE k = 1 AND c = 2", LocalQuorum);
        var answer = simulation.Run(app, () => clients.QueryAsync(app, request, Script.Limit), Script.Limit);
        Assert.True(answer.Outcome == CqlOutcome.Ok, answer.Text);
    });

    /// <summary>Above 32 nodes, each node monitors only some peers by heartbeats, and learns of other failures by gossip.</summary>
    [Fact]
    [Long]
    public void A_large_cluster_has_a_majority_within_fifteen_seconds() =>
        Script.Run(SimulatedClusterOptions.Regions(16, 16, 1), static script =>
    {
        const string Copies = "replication = {'class': 'NetworkTopologyStrategy', 'dc1': 2, 'dc2': 2, 'dc3': 1}";
        script.Must(
            $"CREATE KEYSPACE s WITH {Copies}",
            "CREATE TABLE s.t (k int PRIMARY KEY)",
            $"CREATE KEYSPACE g WITH {Copies} AND consistency = 'global'",
            "CREATE TABLE g.t (k int PRIMARY KEY)");
        script.Wait(10);
        script.Cluster.Simulation.Network.CutOff("dc1");
        var cut = script.Now;
        AssertSucceed(static key => $"INSERT INTO s.t (k) VALUES ({key})", LocalQuorum);

        script.Wait(15 - (script.Now - cut).TotalSeconds);
        AssertSucceed(static key => $"INSERT INTO g.t (k) VALUES ({key})", Quorum);
        AssertSucceed(static key => $"DELETE FROM s.t WHERE k = {key} IF EXISTS", Quorum);
        Assert.Equal(CqlOutcome.Ok, script.AskOnce("CREATE TABLE s.later (k int PRIMARY KEY)", node: 16).Outcome);

        void AssertSucceed(Func<int, string> statement, ushort level) => Assert.All(Enumerable.Range(16, 16), node =>
            Assert.Equal(CqlOutcome.Ok, script.AskOnce(statement(node), node, level).Outcome));
    });

    /// <summary>The first data centre has three of the five voters.</summary>
    [Theory]
    [InlineData(3, "dc2")]
    [InlineData(3, "dc1")]
    [InlineData(2, "dc1")]
    public void A_lost_data_centre_is_given_up_in_one_step(int nodesOfSecond, string lost) =>
        Script.Run(SimulatedClusterOptions.Regions(3, nodesOfSecond), script =>
        {
            var (cluster, kept) = (script.Cluster, lost == "dc1" ? "dc2" : "dc1");
            var (via, away) = lost == "dc1" ? (3, 0) : (0, 3);
            script.CreateTable();
            script.Must(
                $"CREATE KEYSPACE g WITH {Both} AND consistency = 'global'",
                "CREATE TABLE g.t (k int PRIMARY KEY)",
                "INSERT INTO g.t (k) VALUES (1)",
                $"CREATE KEYSPACE dropped WITH {Both} AND consistency = 'global'",
                "CREATE TABLE dropped.t (k int PRIMARY KEY)",
                "DROP KEYSPACE dropped",
                $"CREATE KEYSPACE far WITH replication = {{'class': 'NetworkTopologyStrategy', '{lost}': 3}}",
                "CREATE TABLE far.t (k int PRIMARY KEY)",
                "CREATE KEYSPACE wide WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 4}",
                "CREATE TABLE wide.t (k int PRIMARY KEY)");
            script.WriteLocally(Inserts(Enumerable.Range(0, 20), "before"));
            script.Wait(2);
            script.CutOff(lost);
            script.WriteLocally(Inserts(Enumerable.Range(100, 5), "given up"), node: away);

            var report = GiveUp(script, via, lost);
            Assert.Contains("far.t", report.LostTables);
            var staying = cluster.Nodes.Where(node => node.Datacenter == kept).ToList();
            Assert.True(
                cluster.Simulation.RunUntil(() => staying.TrueForAll(node => node.Node!.Metadata.Nodes.Count == staying.Count), Limit),
                cluster.DescribeRing());
            Assert.All(["s", "g", "far"], name => Assert.Equal(
                [kept], Assert.IsType<NetworkTopologyStrategy>(cluster.Newest.Keyspaces[name].Replication).ReplicationFactors.Keys));

            // If the lost data centre has most of the nodes, it goes on by itself, and tries to deliver its hints.
            var gone = cluster.Nodes.Except(staying).ToList();
            gone.ForEach(static node => (node.WasGivenUp, node.MayBeRefused) = (true, true));
            script.Heal();
            script.Wait(30);
            Assert.All(gone, node => Assert.Equal(gone.Count > staying.Count, node.IsServing));
            via = cluster.Nodes.ToList().IndexOf(staying[0]);
            Assert.Equal([20], script.Longs("SELECT count(*) FROM s.t", All, via));
            Assert.Equal([1], script.Longs("SELECT count(*) FROM g.t", Quorum, via));
            Assert.All(["g", "far", "wide"], name => script.Must(new CqlRequest($"INSERT INTO {name}.t (k) VALUES (2)", All), via));
        });

    private static RecoveryReport GiveUp(Script script, int via, string lost)
    {
        var contact = script.Cluster.Nodes[via];
        var gone = contact.Node!.Metadata.Nodes.Values.Where(node => node.Datacenter == lost).Select(static node => node.Id).ToList();
        var (report, _) = Ask(null);
        var (_, refusal) = Ask(report);
        Assert.True(refusal is null, refusal);
        return report;

        (RecoveryReport, string?) Ask(RecoveryReport? accepted) => script.Cluster.Simulation.Run(
            contact.Machine.Process!, () => contact.Node.Recovery!.TakeOverAsync([.. gone], accepted is not null, accepted, lost), Limit);
    }
}
