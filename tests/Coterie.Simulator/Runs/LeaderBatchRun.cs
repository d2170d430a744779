using Coterie.Simulator.Checkers;
using Coterie.Simulator.Cluster;
using Coterie.Simulator.Faults;
using Coterie.Simulator.Workloads;

namespace Coterie.Simulator.Runs;

/// <summary>
/// Runs multi-partition logged batches in a leader-based keyspace under faults. After healing, the nodes must finish every batch unaided.
/// Each must then be in all its partitions exactly once or in none, in the same order everywhere.
/// </summary>
public sealed record LeaderBatchRun : ClusterRun
{
    private static readonly TimeSpan LookedEvery = TimeSpan.FromSeconds(1);

    /// <summary>How long a healed cluster may take to finish the batches that their coordinators abandoned.</summary>
    private static readonly TimeSpan EndLimit = TimeSpan.FromSeconds(40);

    /// <summary>Partitions have different leaders, and a coordinator need not be a replica.</summary>
    public static LeaderBatchRun FiveNodes { get; } = new() { Cluster = new() { Nodes = 5 } };

    protected override void Run(SimulatedCluster cluster, FaultPlan faults, RunReport report)
    {
        var workload = new LeaderBatchWorkload(cluster.Simulation, cluster.CqlAddresses);
        workload.CreateTables(Replication.Three, TimeSpan.FromSeconds(30));
        workload.Start();
        faults.RunFor(Span);
        faults.HealAll();
        workload.Pool.Stop(TimeSpan.FromSeconds(30));
        cluster.AwaitServing(HealLimit);
        var remains = AwaitEnded(cluster);
        (report.Succeeded, report.Failed) = (workload.Pool.Succeeded, workload.Pool.Failed);
        cluster.Probes.Hit("batch timed out after its commit", workload.Promised);
        report.Wrong = cluster.BrokenGroup ?? workload.Check(HealLimit) ?? remains;
    }

    private static string? AwaitEnded(SimulatedCluster cluster)
    {
        for (var waited = TimeSpan.Zero; waited < EndLimit && BatchLeftovers.In(cluster) is not null; waited += LookedEvery)
        {
            cluster.Simulation.RunFor(LookedEvery);
        }

        return BatchLeftovers.In(cluster);
    }
}
