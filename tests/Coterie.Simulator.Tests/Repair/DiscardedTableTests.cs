using Coterie.Repair;
using Coterie.Simulator.Cluster;
using Coterie.Simulator.Tests.Runs;
using Coterie.Simulator.Workloads;

namespace Coterie.Simulator.Tests.Repair;

public sealed class DiscardedTableTests
{
    private static readonly SimulatedClusterOptions KeepsNoDrops = new()
    {
        Configure = static node => node with { Drops = new() { KeepFor = TimeSpan.Zero, LookInterval = TimeSpan.FromSeconds(0.1) } },
    };

    [Fact]
    public void A_repair_does_not_fail_for_a_table_that_is_discarded_while_it_runs() => Script.Run(KeepsNoDrops, static script =>
    {
        script.Must($"CREATE KEYSPACE k WITH replication = {Replication.Three}");
        script.Must([.. Enumerable.Range(0, 20).Select(static table => $"CREATE TABLE k.t{table} (p int PRIMARY KEY)")]);

        // A narrow link makes the repair outlast the drop. The table is the last one by name.
        script.Cluster.Simulation.Network.LinkRate = 5_000;
        var runs = script.Cluster.Nodes.Select(Begin).ToList();
        script.Must("DROP TABLE k.t9");
        Assert.Contains(runs, static run => !run.IsDone);

        script.Await(() => runs.TrueForAll(static run => run.IsDone));
        Assert.All(runs.SelectMany(static run => run.Parts()), static part => Assert.Null(part.Failure));
    });

    private static RepairRun Begin(SimulatedNode node)
    {
        var run = new RepairRun("k", table: null, dryRun: false);
        node.Machine.Process!.Post(() => node.Node!.Repair!.Begin(run));
        return run;
    }
}
