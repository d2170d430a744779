using Coterie.Simulator.Cluster;
using Coterie.Simulator.Faults;
using Coterie.Simulator.Workloads;

namespace Coterie.Simulator.Runs;

/// <summary>
/// Clients append to lists in a leader-based keyspace under faults, with clocks up to an hour apart. Each acknowledged append must appear
/// once, in an order that respects real time, and every read must be a prefix of that order.
/// </summary>
public sealed record LeaderAppendRun : ClusterRun
{
    public LeaderAppendRun()
    {
        var apart = TimeSpan.FromHours(1);
        Cluster = new() { ClockOffsetMax = apart, Configure = OwnClocks.WithAnySkew };
        Faults = new() { ClockStepMax = apart };
    }

    public Replication Replication { get; init; } = Replication.Three;

    public ushort ReadConsistency { get; init; } = RegisterWorkloadOptions.Quorum;

    protected override void Run(SimulatedCluster cluster, FaultPlan faults, RunReport report)
    {
        var workload = new AppendWorkload(cluster.Simulation, cluster.CqlAddresses, ReadConsistency);
        workload.CreateTable(Replication, TimeSpan.FromSeconds(30));
        workload.Start();
        faults.RunFor(Span);
        faults.HealAll();
        workload.Pool.Stop(TimeSpan.FromSeconds(30));
        cluster.AwaitServing(HealLimit);
        workload.ReadBack(HealLimit);
        (report.Succeeded, report.Failed) = (workload.Pool.Succeeded, workload.Pool.Failed);
        report.Wrong = cluster.BrokenGroup ?? workload.Check();
    }
}
