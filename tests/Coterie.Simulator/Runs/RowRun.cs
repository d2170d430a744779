using System.Net;
using Coterie.Simulator.Cluster;
using Coterie.Simulator.Workloads;

namespace Coterie.Simulator.Runs;

/// <summary>Clients write, delete and scan rows under faults. After healing, everything is read twice at ALL.</summary>
public sealed record RowRun : WorkloadRun
{
    public RowWorkloadOptions Workload { get; init; } = new();

    public Replication Replication { get; init; } = Replication.Three;

    /// <summary>The idle time between the two final reads: enough to sweep tombstones and for shadowed data to resurface.</summary>
    public TimeSpan Settling { get; init; }

    public override StartedWorkload Start(SimulatedCluster cluster, IReadOnlyList<IPEndPoint> nodes)
    {
        var workload = new RowWorkload(cluster.Simulation, nodes, Workload);
        workload.CreateTable(Replication, TimeSpan.FromSeconds(30));
        workload.Start();
        return new(() => workload.Stop(TimeSpan.FromMinutes(2)), report => Check(cluster, workload, report));
    }

    private void Check(SimulatedCluster cluster, RowWorkload workload, RunReport report)
    {
        workload.ReadBack(HealLimit);
        workload.SearchAll(HealLimit);
        cluster.Simulation.RunFor(Settling);
        (report.Succeeded, report.Failed) = (workload.Succeeded, workload.Failed);
        report.Probes.Hit("scan of several pages", workload.PagedScans);
        report.Wrong = workload.Check();
        if (report.Wrong is null && Workload.ReadRepair == "BLOCKING")
        {
            // Data shadowed by a later deletion may differ for ever without being visible, so compare replies instead of stored bytes.
            var differences = DifferencesIn(cluster, RowWorkload.Table, () => workload.ReadBack(HealLimit));
            report.Wrong = workload.Check() ?? differences;
        }
    }
}
