using System.Net;
using Coterie.Simulator.Cluster;
using Coterie.Simulator.Workloads;

namespace Coterie.Simulator.Runs;

/// <summary>Tables with rows are truncated, dropped and altered under faults. See <see cref="TableChangeWorkload"/>.</summary>
public sealed record TableChangeRun : WorkloadRun
{
    public Replication Replication { get; init; } = Replication.Three;

    public override StartedWorkload Start(SimulatedCluster cluster, IReadOnlyList<IPEndPoint> nodes)
    {
        var workload = new TableChangeWorkload(cluster, nodes, HealLimit);
        workload.Start(Replication, Span);
        return new(() => workload.Clients.Stop(TimeSpan.FromSeconds(30)), report =>
        {
            report.Wrong = workload.Check();
            (report.Succeeded, report.Failed) = (workload.Clients.Succeeded, workload.Clients.Failed);
        });
    }
}
