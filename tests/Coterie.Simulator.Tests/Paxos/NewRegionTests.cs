using Coterie.Simulator.Client;
using Coterie.Simulator.Runs;
using Coterie.Simulator.Tests.Runs;
using static Coterie.Simulator.Workloads.RegisterWorkloadOptions;

namespace Coterie.Simulator.Tests.Paxos;

/// <summary>Conditional writes at SERIAL through a region whose copies have not arrived yet.</summary>
public sealed class NewRegionTests
{
    [Fact]
    public void A_write_whose_local_level_cannot_be_met_is_refused_before_it_is_proposed() =>
        Script.Run(new() { Nodes = 2, Datacenters = 2, Configure = Hurried.Members }, static script =>
        {
            script.Must(
                "CREATE KEYSPACE k WITH replication = {'class': 'NetworkTopologyStrategy', 'dc1': 1}",
                "CREATE TABLE k.t (p bigint PRIMARY KEY)",
                "ALTER KEYSPACE k WITH replication = {'class': 'NetworkTopologyStrategy', 'dc1': 1, 'dc2': 1}");
            var outcomes = new List<CqlOutcome>();
            while (!script.Cluster.Nodes.All(static node => node.IsAtRest))
            {
                outcomes.Add(script.AskOnce($"INSERT INTO k.t (p) VALUES ({outcomes.Count}) IF NOT EXISTS", node: 1, LocalQuorum).Outcome);
                script.Wait(0.25);
            }

            Assert.Contains(CqlOutcome.Unavailable, outcomes);
            Assert.Equal(
                outcomes.Index().Where(static one => one.Item == CqlOutcome.Ok).Select(static one => (long)one.Index),
                script.Longs("SELECT p FROM k.t").Order());
        });
}
