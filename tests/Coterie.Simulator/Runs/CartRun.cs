using System.Net;
using Coterie.Simulator.Cluster;
using Coterie.Simulator.Workloads;

namespace Coterie.Simulator.Runs;

/// <summary>Devices share carts under faults. No add may be lost or count twice, and no removed line may be back.</summary>
public sealed record CartRun : WorkloadRun
{
    /// <summary>Tombstones are swept under client load, while nodes stay away for longer than the grace period.</summary>
    public static CartRun Swept { get; } = new()
    {
        Cluster = DeleteRuns.SweptRowsFiveNodes.Cluster,
        Faults = DeleteRuns.SweptRows.Faults,
        Workload = new() { Carts = 24, ThinkTime = TimeSpan.FromMilliseconds(600) },
        Span = TimeSpan.FromSeconds(6 * CartWorkload.GraceSeconds),
        HealLimit = TimeSpan.FromSeconds(60),
        Settling = TimeSpan.FromSeconds(3 * CartWorkload.GraceSeconds),
    };

    /// <summary>Disks are lost too.</summary>
    public static CartRun LostDisks { get; } = Swept with { Faults = Swept.Faults with { LoseStore = 4 } };

    public CartWorkloadOptions Workload { get; init; } = new();

    public Replication Replication { get; init; } = Replication.Three;

    /// <summary>The idle time between the two final reads: enough to sweep tombstones, and for shadowed rows to resurface.</summary>
    public TimeSpan Settling { get; init; }

    public override StartedWorkload Start(SimulatedCluster cluster, IReadOnlyList<IPEndPoint> nodes)
    {
        var workload = new CartWorkload(cluster, nodes, Workload);
        workload.CreateTable(Replication, TimeSpan.FromSeconds(30));
        workload.Start();
        return new(() => workload.Clients.Stop(TimeSpan.FromMinutes(2)), report => Check(cluster, workload, report));
    }

    private void Check(SimulatedCluster cluster, CartWorkload workload, RunReport report)
    {
        workload.ReadBack(HealLimit);
        cluster.Simulation.RunFor(Settling);
        workload.ReadBack(HealLimit);
        (report.Succeeded, report.Failed) = (workload.Clients.Succeeded, workload.Clients.Failed);
        report.Wrong = workload.Wrong;
    }
}
