using System.Net;
using Coterie.Simulator.Cluster;
using Coterie.Simulator.Workloads;

namespace Coterie.Simulator.Runs;

/// <summary>Clients write logged batches under faults. After healing, each batch must be fully applied or absent.</summary>
public sealed record BatchRun : WorkloadRun
{
    private static readonly TimeSpan HandOffLimit = TimeSpan.FromSeconds(90);

    public BatchWorkloadOptions Workload { get; init; } = new();

    public Replication Replication { get; init; } = Replication.Three;

    public override StartedWorkload Start(SimulatedCluster cluster, IReadOnlyList<IPEndPoint> nodes)
    {
        var workload = new BatchWorkload(cluster.Simulation, nodes, Workload);
        workload.CreateTable(Replication, TimeSpan.FromSeconds(30));
        workload.Start();
        return new(() => workload.Stop(TimeSpan.FromSeconds(30)), report => Check(cluster, workload, report));
    }

    private void Check(SimulatedCluster cluster, BatchWorkload workload, RunReport report)
    {
        (report.Succeeded, report.Failed) = (workload.Succeeded, workload.Failed);
        report.Wrong = cluster.AwaitDrained(HandOffLimit)
            ? workload.Check(HealLimit)
            : $"batches or hints are still kept {HandOffLimit} after everything was healed";
        report.Probes.Hit("batch of unknown end is there whole", workload.UnknownButWhole);
    }
}
