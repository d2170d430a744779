using System.Net;
using Coterie.Simulator.Cluster;
using Coterie.Simulator.Faults;

namespace Coterie.Simulator.Runs;

/// <summary>
/// A run whose workload can also share a cluster with other workloads. The run that combines them then provides
/// the cluster and the faults.
/// </summary>
public abstract record WorkloadRun : ClusterRun
{
    /// <summary>Whether equal replicas reply with equal bytes. With a small limit on scanned entries, their pages may end apart.</summary>
    public bool ExpectsEqualReplies { get; init; } = true;

    /// <summary>Creates the workload's tables and starts its clients.</summary>
    /// <param name="nodes">The CQL addresses that the clients use.</param>
    public abstract StartedWorkload Start(SimulatedCluster cluster, IReadOnlyList<IPEndPoint> nodes);

    protected sealed override void Run(SimulatedCluster cluster, FaultPlan faults, RunReport report)
    {
        var workload = Start(cluster, NodesOfClients(cluster));
        faults.RunFor(Span);
        faults.HealAll();
        workload.Stop();
        cluster.AwaitServing(HealLimit);
        workload.Check(report);
    }

    /// <summary>Repeats reads at ALL, which have repaired the replicas. Returns a violation if they still find differences.</summary>
    protected string? DifferencesIn(SimulatedCluster cluster, Action reads)
    {
        var before = cluster.DigestMismatches;
        reads();
        return ExpectsEqualReplies && cluster.DigestMismatches - before is > 0 and var differences
            ? $"replicas differ after a read at ALL: {differences} reads met a difference"
            : null;
    }

    /// <summary>The addresses that the clients use if the workload runs alone.</summary>
    protected virtual IReadOnlyList<IPEndPoint> NodesOfClients(SimulatedCluster cluster) => cluster.CqlAddresses;
}

/// <param name="Stop">Waits until the clients have finished their current requests.</param>
/// <param name="Check">Reads a healed cluster back, and puts the numbers of requests and any violation into the report.</param>
public sealed record StartedWorkload(Action Stop, Action<RunReport> Check);
