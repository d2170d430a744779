using Coterie.Simulator.Client;
using Coterie.Simulator.Cluster;
using Coterie.Simulator.Tests.Runs;

namespace Coterie.Simulator.Tests.Leaders;

public sealed class FarScanTests
{
    /// <summary>With the first seed, the scan takes 1.3 s. Asking the eight leaders in turn makes that 2.1 s.</summary>
    [Fact]
    public void A_scan_asks_the_leaders_of_all_groups_at_once() => Script.Run(SimulatedClusterOptions.Regions(4, 4), static script =>
    {
        script.Must(
            "CREATE KEYSPACE g WITH replication = {'class': 'NetworkTopologyStrategy', 'dc1': 2, 'dc2': 2} AND consistency = 'global'",
            "CREATE TABLE g.t (k int PRIMARY KEY)",
            "SELECT * FROM g.t");

        var began = script.Now;
        Assert.Equal(CqlOutcome.Ok, script.AskOnce("SELECT * FROM g.t", node: 0).Outcome);
        Assert.InRange((script.Now - began).TotalSeconds, 0, 1.7);
    });
}
