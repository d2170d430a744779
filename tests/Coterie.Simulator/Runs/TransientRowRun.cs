using System.Net;
using Coterie.Simulator.Cluster;
using Coterie.Simulator.Workloads;

namespace Coterie.Simulator.Runs;

/// <summary>Rows are deleted or expire while tombstones are swept. None may go early, stay late or come back.</summary>
public sealed record TransientRowRun : WorkloadRun
{
    private const int GraceSeconds = 60;

    public TransientRowOptions Workload { get; init; } = new();

    public Replication Replication { get; init; } = Replication.Three;

    public TimeSpan ThinkTime { get; init; } = TimeSpan.FromMilliseconds(250);

    public override StartedWorkload Start(SimulatedCluster cluster, IReadOnlyList<IPEndPoint> nodes)
    {
        var workload = new TransientRowWorkload(cluster.Simulation, nodes, Workload);
        workload.CreateTable(Replication, GraceSeconds, TimeSpan.FromSeconds(30));
        workload.Start(ThinkTime);
        return new(() => workload.Clients.Stop(TimeSpan.FromSeconds(30)), report =>
        {
            workload.ReadBack(HealLimit);
            (report.Succeeded, report.Failed) = (workload.Clients.Succeeded, workload.Clients.Failed);
            report.Wrong = workload.Check();
        });
    }
}
