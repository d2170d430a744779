using Coterie.Dynamo.Tables;
using Coterie.Simulator.Checkers;
using Coterie.Simulator.Cluster;
using Coterie.Simulator.Faults;
using Coterie.Simulator.Workloads;

namespace Coterie.Simulator.Runs;

/// <summary>
/// One seed of a table of DynamoDB's API under faults. All requests together are strictly serializable, and a token counts once. Once all is healed, transactions come to their end, each index
/// equals its table, and its dead entries are swept.
/// </summary>
public sealed record ItemRun : ClusterRun
{
    /// <summary>Until a transaction is given up and ended, an index is filled, or replicas have caught up.</summary>
    private static readonly TimeSpan SettleLimit = TimeSpan.FromMinutes(1);

    /// <summary>An entry whose write may be on its way is left alone for a minute.</summary>
    private static readonly TimeSpan SweepLimit = TimeSpan.FromMinutes(2);

    public ItemWorkloadOptions Workload { get; init; } = new();

    protected override void Run(SimulatedCluster cluster, FaultPlan faults, RunReport report)
    {
        var workload = new ItemWorkload(cluster, Workload);
        workload.Start(Span, TimeSpan.FromSeconds(30));
        faults.RunFor(Span);
        faults.HealAll();
        workload.Clients.Stop(TimeSpan.FromSeconds(30));
        cluster.AwaitServing(HealLimit);
        var remains = new ItemRemains(cluster, workload.Clients, HealLimit);
        var open = remains.Await(remains.OpenRecord, SettleLimit);
        cluster.Probes.Hit("hold outlived its record", remains.Hold() is null ? 0 : 1);
        workload.RepeatTransactions(HealLimit);
        workload.ReadBack(HealLimit);
        (report.Succeeded, report.Failed) = (workload.Clients.Succeeded, workload.Clients.Failed);
        report.Wrong = workload.History.Check(isOrdered: Workload.Mode != TableMode.Eventual) ?? open ?? remains.ForgottenToken(workload.Tokens) ?? remains.Hold()
            ?? (Workload.HasIndexes ? CheckIndexes(cluster, remains) : null);
    }

    private static string? CheckIndexes(SimulatedCluster cluster, ItemRemains remains)
    {
        if ((remains.Await(remains.UnsettledIndex, SettleLimit) ?? remains.Await(remains.UnequalIndex, SettleLimit)) is { } wrong)
        {
            return wrong;
        }

        cluster.Probes.Hit("dead entries were left to sweep", remains.DeadEntry() is null ? 0 : 1);
        return remains.Await(remains.DeadEntry, SweepLimit) ?? remains.Await(remains.UnequalIndex, SettleLimit);
    }
}
