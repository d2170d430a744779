using System.Net;
using Coterie.Simulator.Cluster;
using Coterie.Simulator.Workloads;

namespace Coterie.Simulator.Runs;

/// <summary>Clients modify and read collections under faults. After healing, everything is read twice at ALL.</summary>
public sealed record CollectionRun : WorkloadRun
{
    public CollectionWorkloadOptions Workload { get; init; } = new();

    public Replication Replication { get; init; } = Replication.Three;

    /// <summary>How long the cluster idles between the two final reads.</summary>
    public TimeSpan Settling { get; init; }

    public override StartedWorkload Start(SimulatedCluster cluster, IReadOnlyList<IPEndPoint> nodes)
    {
        var workload = new CollectionWorkload(cluster.Simulation, nodes, Workload);
        workload.CreateTable(Replication, TimeSpan.FromSeconds(30));
        workload.Start();
        return new(() => workload.Clients.Stop(TimeSpan.FromSeconds(30)), report => Check(cluster, workload, report));
    }

    private void Check(SimulatedCluster cluster, CollectionWorkload workload, RunReport report)
    {
        workload.ReadBack(HealLimit);
        cluster.Simulation.RunFor(Settling);
        (report.Succeeded, report.Failed) = (workload.Clients.Succeeded, workload.Clients.Failed);
        report.Wrong = workload.Check();
        if (report.Wrong is null)
        {
            // Data shadowed by a later deletion may differ for ever without being visible, so compare replies instead of stored bytes.
            var differences = DifferencesIn(cluster, CollectionWorkload.Table, () => workload.ReadBack(HealLimit));
            report.Wrong = workload.Check() ?? differences;
        }
    }
}
