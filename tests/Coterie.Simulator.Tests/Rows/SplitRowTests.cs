using Coterie.Simulator.Cluster;
using Coterie.Simulator.Tests.Runs;

namespace Coterie.Simulator.Tests.Rows;

/// <summary>A row whose two cells were written to different majorities, and that no replica of a read has whole.</summary>
public sealed class SplitRowTests
{
    private static readonly SimulatedClusterOptions Unrepaired = new()
    {
        Nodes = 3,
        HintWindow = TimeSpan.Zero,
        Configure = static node => node with { Repair = node.Repair with { Enabled = false } },
    };

    [Theory]
    [InlineData("a = 1", "b = 1", "a = 1 AND b = 1")]
    [InlineData("a = 1", "indexed = 1", "a > 0 AND indexed = 1")]
    [InlineData("s = s + {1}", "s = s + {2}", "s CONTAINS 1 AND s CONTAINS 2")]
    public void A_filter_on_both_cells_finds_it(string first, string second, string filter) => Script.Run(Unrepaired, script =>
    {
        var nodes = script.Cluster.Nodes;
        script.Must(
            "CREATE KEYSPACE k WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 3}",
            "CREATE TABLE k.t (k bigint PRIMARY KEY, a int, b int, indexed int, s set<int>)",
            "CREATE INDEX ON k.t (indexed)");
        foreach (var (absent, cell, key) in new[] { (nodes[1], first, 2), (nodes[2], second, 3) })
        {
            absent.Kill();
            script.Wait(10);
            script.Must($"UPDATE k.t SET {cell} WHERE k IN (1, {key})");
            absent.Start();
            script.Await(() => absent.IsServing);
            script.Wait(5);
        }

        nodes[0].Kill();
        script.Wait(10);

        Assert.Equal([1], script.Longs($"SELECT k FROM k.t WHERE {filter} LIMIT 1 ALLOW FILTERING", node: 1));
    });
}
