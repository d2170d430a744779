using System.Globalization;
using System.Net;
using System.Text.RegularExpressions;
using Coterie.Cluster.Transport;
using Coterie.Simulator.Client;
using Coterie.Simulator.Cluster;
using Coterie.Simulator.Kernel;
using Coterie.Simulator.Mistakes;
using Coterie.Simulator.Workloads;
using Coterie.Storage;

namespace Coterie.Simulator.Tests.Members;

/// <summary>Measures the network traffic that a joining node causes.</summary>
public sealed partial class MovedBytesTests
{
    private const int Rows = 1_200;
    private const int ValueBytes = 2_000;

    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(3);

    [Fact]
    public void A_node_that_joins_three_is_sent_its_share_and_little_more()
    {
        long sent = 0;
        var cluster = new SimulatedCluster(1, new SimulatedClusterOptions { Tampering = _ => new FrameTampering(Counted) });
        cluster.Start(Limit);
        var client = new SimulatedMachine(cluster.Simulation, "c1", 101, IPAddress.Parse("10.0.1.1"), new SimulatedClock()).Start();
        Must("CREATE KEYSPACE s WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 3}");
        Must("CREATE TABLE s.t (k int PRIMARY KEY, v text)");
        foreach (var chunk in Enumerable.Range(0, Rows).Chunk(50))
        {
            var inserts = string.Join("; ", chunk.Select(static key => string.Create(CultureInfo.InvariantCulture, $"INSERT INTO s.t (k, v) VALUES ({key}, '{new string('v', ValueBytes)}')")));
            Must($"BEGIN UNLOGGED BATCH {inserts}; APPLY BATCH");
        }

        sent = 0;
        var joined = cluster.Join();
        cluster.AwaitServing(Limit);
        var share = BytesOf(joined);
        Assert.InRange(share, Rows * ValueBytes / 2, Rows * ValueBytes);
        Assert.InRange((double)sent / share, 1, 1.1);

        (PeerFrameHeader Header, byte[] Body) Counted(Verb verb, PeerFrameHeader header, byte[] body)
        {
            sent += PeerFrame.HeaderBytes + body.Length;
            return (header, body);
        }

        void Must(string statement) => Assert.Equal(
            CqlOutcome.Ok, cluster.Simulation.Insist(client, [cluster.Nodes[0].Cql], new CqlRequest(statement, RegisterWorkloadOptions.All), Limit).Outcome);
    }

    /// <summary>The new data centre has three replicas. One is filled across data centres, and the other two are filled from it.</summary>
    [Fact]
    public void A_new_data_centre_is_sent_its_rows_once()
    {
        var cluster = new SimulatedCluster(1, new SimulatedClusterOptions { Nodes = 6, Datacenters = 2 });
        cluster.Start(Limit);
        var client = new SimulatedMachine(cluster.Simulation, "c1", 101, IPAddress.Parse("10.0.1.1"), new SimulatedClock()).Start();
        Must("CREATE KEYSPACE s WITH replication = {'class': 'NetworkTopologyStrategy', 'dc1': 3}");
        Must("CREATE TABLE s.t (k int PRIMARY KEY, v int)");
        for (var key = 0; key < Rows; key += 50)
        {
            var inserts = string.Join("; ", Enumerable.Range(key, 50).Select(static one => string.Create(CultureInfo.InvariantCulture, $"INSERT INTO s.t (k, v) VALUES ({one}, 1)")));
            Must($"BEGIN UNLOGGED BATCH {inserts}; APPLY BATCH");
        }

        Must("ALTER KEYSPACE s WITH replication = {'class': 'NetworkTopologyStrategy', 'dc1': 3, 'dc2': 3}");
        cluster.AwaitServing(Limit);
        Assert.Null(cluster.Divergence(6));
        var there = cluster.Nodes.Where(static node => node.Datacenter == "dc1").Select(static node => node.Node!.Id.ToString()).ToHashSet();
        var sent = Repaired().Matches(cluster.Log.Tail(int.MaxValue))
            .ToLookup(match => there.Contains(match.Groups[1].Value), static match => int.Parse(match.Groups[2].Value, CultureInfo.InvariantCulture));
        Assert.InRange(sent[true].Sum(), Rows, Rows * 1.1);
        Assert.InRange(sent[false].Sum(), Rows * 2, Rows * 2.2);

        void Must(string statement) => Assert.Equal(
            CqlOutcome.Ok, cluster.Simulation.Insist(client, [cluster.Nodes[0].Cql], new CqlRequest(statement, RegisterWorkloadOptions.All), Limit).Outcome);
    }

    [GeneratedRegex(@"Repaired s\.t with (\S+): \d+ rows differed, (\d+) were sent")]
    private static partial Regex Repaired();

    private static long BytesOf(SimulatedNode node)
    {
        long bytes = 0;
        using var rows = node.Engine!.Scan(StorageArea.Data, [], [0xFF, 0xFF, 0xFF, 0xFF, 0xFF], reverse: false);
        while (rows.MoveNext())
        {
            bytes += rows.Key.Length + rows.Value.Length;
        }

        return bytes;
    }
}
