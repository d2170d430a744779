using Coterie.Simulator.Cluster;
using Coterie.Simulator.Faults;
using Coterie.Simulator.Workloads;

namespace Coterie.Simulator.Runs;

/// <summary>Devices check out shared carts under faults. Each line is in the cart, was removed, or is in exactly one order.</summary>
public sealed record CheckoutRun : ClusterRun
{
    public CheckoutMistake Mistake { get; init; }

    protected override void Run(SimulatedCluster cluster, FaultPlan faults, RunReport report)
    {
        var workload = new CheckoutWorkload(cluster, Mistake);
        workload.Start();
        faults.RunFor(Span);
        faults.HealAll();
        workload.Stop();
        cluster.AwaitServing(HealLimit);
        cluster.Simulation.RunFor(TimeSpan.FromSeconds(10));
        report.Wrong = workload.Check();
        (report.Succeeded, report.Failed) = (workload.Succeeded, workload.Failed);
    }
}
