using System.Net;
using Coterie.Simulator.Cluster;
using Coterie.Simulator.Workloads;

namespace Coterie.Simulator.Runs;

/// <summary>Clients follow a feed under faults. A majority must have the row of each record that they read.</summary>
public sealed record ProjectionRun : WorkloadRun
{
    public Replication Replication { get; init; } = Replication.Three;

    /// <summary>The maximum pause between two actions of a client.</summary>
    public TimeSpan ThinkTime { get; init; } = TimeSpan.FromMilliseconds(250);

    public override StartedWorkload Start(SimulatedCluster cluster, IReadOnlyList<IPEndPoint> nodes)
    {
        var workload = new ProjectionWorkload(cluster.Simulation, nodes);
        workload.CreateTable(Replication, TimeSpan.FromSeconds(30));
        workload.Start(ThinkTime);
        return new(() => workload.Clients.Stop(TimeSpan.FromSeconds(30)), report => Check(workload, report));
    }

    private void Check(ProjectionWorkload workload, RunReport report)
    {
        workload.ReadBack(HealLimit);
        (report.Succeeded, report.Failed) = (workload.Clients.Succeeded, workload.Clients.Failed);
        report.Wrong = workload.Wrong;
    }
}
