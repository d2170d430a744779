using Coterie.Dynamo.Tables;
using Coterie.Simulator.Cluster;
using Coterie.Simulator.Faults;
using Coterie.Simulator.Workloads;

namespace Coterie.Simulator.Runs;

/// <summary>Items expire under faults. A minute after healing, exactly those whose TTL was extended must remain.</summary>
public sealed record ExpiryRun : ClusterRun
{
    public ExpiryRun() => Cluster = new() { Configure = Hurried.Members };

    public TableMode Mode { get; init; }

    protected override void Run(SimulatedCluster cluster, FaultPlan faults, RunReport report)
    {
        var workload = new ExpiryWorkload(cluster, Mode);
        workload.Start(TimeSpan.FromSeconds(30));
        faults.RunFor(Span);
        faults.HealAll();
        var end = cluster.Simulation.Now + TimeSpan.FromMinutes(1);
        workload.Clients.Stop(TimeSpan.FromSeconds(30));
        cluster.AwaitServing(HealLimit);
        cluster.Simulation.RunFor(end - cluster.Simulation.Now);
        report.Wrong = workload.Check(HealLimit);
        (report.Succeeded, report.Failed) = (workload.Clients.Succeeded, workload.Clients.Failed);
    }
}
