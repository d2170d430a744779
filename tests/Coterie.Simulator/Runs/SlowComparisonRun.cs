using Coterie.Simulator.Cluster;
using Coterie.Simulator.Faults;
using Coterie.Simulator.Workloads;
using static Coterie.Simulator.Workloads.RegisterWorkloadOptions;

namespace Coterie.Simulator.Runs;

/// <summary>While the comparison of one table takes minutes, a table beside it must be compared at its usual interval.</summary>
public sealed record SlowComparisonRun : ClusterRun
{
    private const int Rows = 600;

    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(10);

    public SlowComparisonRun()
    {
        HasHints = false;
        Cluster = new() { Configure = static node => node with { Repair = node.Repair with { Interval = Interval, RowsPerSecond = 5 } } };
    }

    protected override void Run(SimulatedCluster cluster, FaultPlan faults, RunReport report)
    {
        var clients = new ClientPool(cluster.Simulation, cluster.CqlAddresses, cluster.Simulation.RandomStream("rows"), 1, network: 7);
        clients.Prepare(
            [
                $"CREATE KEYSPACE IF NOT EXISTS sim WITH replication = {Replication.Three}",
                "CREATE TABLE IF NOT EXISTS sim.large (p int, k int, PRIMARY KEY (p, k))",
                "CREATE TABLE IF NOT EXISTS sim.small (k int PRIMARY KEY)",
            ],
            HealLimit);
        cluster.Nodes[0].Crash(silent: false);
        var inserts = Enumerable.Range(0, Rows).Select(static key => $"INSERT INTO sim.large (p, k) VALUES (1, {key});");
        clients.Insist($"BEGIN UNLOGGED BATCH {string.Concat(inserts)} APPLY BATCH", Quorum, HealLimit);
        cluster.Nodes[0].Start();
        cluster.AwaitServing(HealLimit);
        for (var turn = 0; turn < 6; turn++)
        {
            clients.Insist($"INSERT INTO sim.small (k) VALUES ({turn})", All, HealLimit);
            report.Succeeded++;
            cluster.Simulation.RunFor(Interval);
        }

        var (large, small) = (OldestComparison(cluster, "large"), OldestComparison(cluster, "small"));
        report.Wrong = large < 5 * Interval ? $"the large table was compared {large} ago, so the run has tested nothing"
            : small > 1.5 * Interval ? $"the small table was last compared {small} ago"
            : null;
    }

    private static TimeSpan OldestComparison(SimulatedCluster cluster, string table) => (
        from node in cluster.Nodes
        from bound in node.Node!.Staleness
        where bound.Table == table
        select bound.Age ?? TimeSpan.MaxValue).Max();
}
