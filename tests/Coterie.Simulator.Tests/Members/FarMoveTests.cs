using System.Net;
using Coterie.Simulator.Client;
using Coterie.Simulator.Cluster;
using Coterie.Simulator.Kernel;
using Coterie.Simulator.Workloads;

namespace Coterie.Simulator.Tests.Members;

/// <summary>
/// Tests the duration of a move between distant data centres. It needs a comparison for each table, replica group and peer, and
/// each comparison takes several round trips.
/// </summary>
public sealed class FarMoveTests
{
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(30);

    [Fact]
    public void A_join_does_not_wait_for_each_round_trip_to_another_data_centre_in_turn()
    {
        // A join takes 16 seconds of virtual time, and 37 if comparisons with far nodes run one at a time. The sudden delay also makes
        // nodes count as sick by chance, which can add 10 seconds, so the median decides.
        double[] seconds = [SecondsToJoin(1), SecondsToJoin(2), SecondsToJoin(3)];
        Assert.InRange(seconds.Order().ElementAt(1), 1, 24);
    }

    private static double SecondsToJoin(ulong seed)
    {
        var cluster = new SimulatedCluster(seed, new SimulatedClusterOptions { Nodes = 6, Datacenters = 2 });
        cluster.Start(Limit);
        var client = new SimulatedMachine(cluster.Simulation, "c1", 101, IPAddress.Parse("10.0.1.1"), new SimulatedClock()).Start();
        Must("CREATE KEYSPACE s WITH replication = {'class': 'NetworkTopologyStrategy', 'dc1': 2, 'dc2': 2}");
        foreach (var table in "abcd")
        {
            Must($"CREATE TABLE s.{table} (k int PRIMARY KEY, v int)");
        }

        var began = cluster.Simulation.Now;
        cluster.Join();
        foreach (var from in cluster.Nodes)
        {
            foreach (var to in cluster.Nodes.Where(to => to.Datacenter != from.Datacenter))
            {
                cluster.Simulation.Network.Slow(from.Machine.Address, to.Machine.Address, TimeSpan.FromMilliseconds(70));
            }
        }

        cluster.AwaitServing(Limit);
        return (cluster.Simulation.Now - began).TotalSeconds;

        void Must(string statement) => Assert.Equal(
            CqlOutcome.Ok,
            cluster.Simulation.Insist(
                client, [cluster.Nodes[0].Cql], new CqlRequest(statement, RegisterWorkloadOptions.All), Limit).Outcome);
    }
}
