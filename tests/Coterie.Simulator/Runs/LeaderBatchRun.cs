using System.Net;
using Coterie.Simulator.Checkers;
using Coterie.Simulator.Cluster;
using Coterie.Simulator.Workloads;

namespace Coterie.Simulator.Runs;

/// <summary>
/// Runs multi-partition logged batches in a leader-based keyspace under faults. After healing, the nodes must finish every batch unaided.
/// Each must then be in all its partitions exactly once or in none, in the same order everywhere. Only if a batch has failed may an intent
/// remain, which the next batch must remove.
/// </summary>
public sealed record LeaderBatchRun : WorkloadRun
{
    private static readonly TimeSpan LookedEvery = TimeSpan.FromSeconds(1);

    /// <summary>How long a healed cluster may take to finish the batches that their coordinators abandoned.</summary>
    private static readonly TimeSpan EndLimit = TimeSpan.FromSeconds(40);

    /// <summary>Partitions have different leaders, and a coordinator need not be a replica.</summary>
    public static LeaderBatchRun FiveNodes { get; } = new() { Cluster = new() { Nodes = 5 } };

    public Replication Replication { get; init; } = Replication.Three;

    public string Keyspace { get; init; } = "sim";

    public override StartedWorkload Start(SimulatedCluster cluster, IReadOnlyList<IPEndPoint> nodes)
    {
        var workload = new LeaderBatchWorkload(cluster.Simulation, nodes, Keyspace);
        workload.CreateTables(Replication, TimeSpan.FromSeconds(30));
        workload.Start();
        return new(() => workload.Pool.Stop(TimeSpan.FromSeconds(30)), report => Check(cluster, workload, report));
    }

    private void Check(SimulatedCluster cluster, LeaderBatchWorkload workload, RunReport report)
    {
        var remains = AwaitEnded(cluster);
        if (remains is not null && workload.Uncommitted > 0 && !BatchLeftovers.HasRecord(cluster, Keyspace))
        {
            // No record lists an intent that arrived after its batch was aborted, so it stays until another batch meets it.
            cluster.Probes.Hit("intent without a record");
            workload.TouchAll(HealLimit);
            remains = AwaitEnded(cluster);
        }

        (report.Succeeded, report.Failed) = (workload.Pool.Succeeded, workload.Pool.Failed);
        cluster.Probes.Hit("batch timed out after its commit", workload.Promised);
        report.Wrong = cluster.BrokenGroup ?? workload.Check(HealLimit) ?? remains;
    }

    private string? AwaitEnded(SimulatedCluster cluster)
    {
        for (var waited = TimeSpan.Zero; waited < EndLimit && BatchLeftovers.In(cluster, Keyspace) is not null; waited += LookedEvery)
        {
            cluster.Simulation.RunFor(LookedEvery);
        }

        return BatchLeftovers.In(cluster, Keyspace);
    }
}
