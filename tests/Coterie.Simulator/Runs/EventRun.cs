using Coterie.Simulator.Cluster;
using Coterie.Simulator.Faults;
using Coterie.Simulator.Workloads;

namespace Coterie.Simulator.Runs;

/// <summary>
/// Services append events under faults. Versions must have no gaps, each acknowledged event must be stored once, and the projection
/// must agree with the streams.
/// </summary>
public sealed record EventRun : ClusterRun
{
    public bool IsLeaderBased { get; init; }

    public EventMistake Mistake { get; init; }

    protected override void Run(SimulatedCluster cluster, FaultPlan faults, RunReport report)
    {
        var workload = new EventWorkload(cluster, IsLeaderBased, Mistake);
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
