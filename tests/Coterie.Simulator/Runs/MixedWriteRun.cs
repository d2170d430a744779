using Coterie.Simulator.Cluster;
using Coterie.Simulator.Faults;
using Coterie.Simulator.Workloads;

namespace Coterie.Simulator.Runs;

/// <summary>Mixes plain and conditional writes under faults. A condition must see all acknowledged writes, even if only one replica is read.</summary>
public sealed record MixedWriteRun : ClusterRun
{
    public Replication Replication { get; init; } = Replication.Three;

    protected override void Run(SimulatedCluster cluster, FaultPlan faults, RunReport report)
    {
        var workload = new MixedWriteWorkload(cluster.Simulation, cluster.CqlAddresses);
        workload.CreateTable(Replication, TimeSpan.FromSeconds(30));
        workload.Start(TimeSpan.FromMilliseconds(50));
        faults.RunFor(Span);
        faults.HealAll();
        workload.Clients.Stop(TimeSpan.FromSeconds(30));
        (report.Succeeded, report.Failed) = (workload.Clients.Succeeded, workload.Clients.Failed);
        report.Wrong = workload.Check();
    }
}
