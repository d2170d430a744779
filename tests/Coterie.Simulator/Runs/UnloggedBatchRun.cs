using System.Net;
using Coterie.Simulator.Cluster;
using Coterie.Simulator.Workloads;

namespace Coterie.Simulator.Runs;

/// <summary>Clients write multi-partition unlogged batches under faults. After healing, every batch is checked.</summary>
public sealed record UnloggedBatchRun : WorkloadRun
{
    public UnloggedBatchWorkloadOptions Workload { get; init; } = new();

    public Replication Replication { get; init; } = Replication.Three;

    public override StartedWorkload Start(SimulatedCluster cluster, IReadOnlyList<IPEndPoint> nodes)
    {
        var workload = new UnloggedBatchWorkload(cluster.Simulation, nodes, Workload);
        workload.CreateTable(Replication, TimeSpan.FromSeconds(30));
        workload.Start();
        return new(() => workload.Clients.Stop(TimeSpan.FromSeconds(30)), report => Check(cluster, workload, report));
    }

    private void Check(SimulatedCluster cluster, UnloggedBatchWorkload workload, RunReport report)
    {
        workload.ReadBack(HealLimit);
        (report.Succeeded, report.Failed) = (workload.Clients.Succeeded, workload.Clients.Failed);
        report.Probes.Hit("batch with unknown outcome", workload.Unknown);
        report.Wrong = workload.Check() ?? cluster.Divergence(Workload.Keyspace);
    }
}
