using System.Net;
using Coterie.Dynamo.Tables;
using Coterie.Simulator.Checkers;
using Coterie.Simulator.Cluster;
using Coterie.Simulator.Workloads;

namespace Coterie.Simulator.Runs;

/// <summary>
/// Runs a DynamoDB table under faults. The requests must be strictly serializable, and each transaction token must apply once. After
/// healing, all transactions must finish, each index must match its table, and dead index entries must be swept. Streams must hold
/// every change once (<see cref="StreamChecker"/>).
/// </summary>
public sealed record ItemRun : WorkloadRun
{
    /// <summary>The time allowed for abandoned transactions to end, an index to be built, or replicas to catch up.</summary>
    private static readonly TimeSpan SettleLimit = TimeSpan.FromMinutes(1);

    /// <summary>Longer than the minute for which a sweep spares an index entry whose write may be in flight.</summary>
    private static readonly TimeSpan SweepLimit = TimeSpan.FromMinutes(2);

    /// <summary>The time allowed for the last changes to get their numbers.</summary>
    private static readonly TimeSpan StreamLimit = TimeSpan.FromSeconds(20);

    public ItemWorkloadOptions Workload { get; init; } = new();

    public override StartedWorkload Start(SimulatedCluster cluster, IReadOnlyList<IPEndPoint> nodes)
    {
        var workload = new ItemWorkload(cluster, Workload);
        workload.Start(Span, TimeSpan.FromSeconds(30));
        return new(() => workload.Clients.Stop(TimeSpan.FromSeconds(30)), report => Check(cluster, workload, report));
    }

    private void Check(SimulatedCluster cluster, ItemWorkload workload, RunReport report)
    {
        var remains = new ItemLeftovers(cluster, workload.Clients, HealLimit);
        var open = remains.Await(remains.OpenRecord, SettleLimit);
        cluster.Probes.Hit("hold outlived its record", remains.Hold() is null ? 0 : 1);
        workload.RepeatTransactions(HealLimit);
        workload.ReadBack(HealLimit);
        (report.Succeeded, report.Failed) = (workload.Clients.Succeeded, workload.Clients.Failed);
        report.Wrong = (workload.Follower is { } follower ? remains.Await(() => CheckStreams(workload, follower, remains), StreamLimit) : null)
            ?? workload.History.Check(isOrdered: Workload.Mode != TableMode.Eventual) ?? open ?? remains.ForgottenToken(workload.Tokens) ?? remains.Hold()
            ?? (Workload.HasIndexes ? CheckIndexes(cluster, remains) : null)
            ?? (Workload.Mode == TableMode.Regional ? remains.Await(remains.UnequalReplicas, SettleLimit) : null);
    }

    private static string? CheckStreams(ItemWorkload workload, StreamFollower follower, ItemLeftovers remains) => workload.Clients.Run(follower.CatchUpAsync)
        ? new StreamChecker(follower, workload.History).Check(remains.Scan("'ConsistentRead':true"))
        : "the streams cannot be read";

    private static string? CheckIndexes(SimulatedCluster cluster, ItemLeftovers remains)
    {
        if ((remains.Await(remains.UnsettledIndex, SettleLimit) ?? remains.Await(remains.UnequalIndex, SettleLimit)) is { } wrong)
        {
            return wrong;
        }

        cluster.Probes.Hit("dead entries were left to sweep", remains.DeadEntry() is null ? 0 : 1);
        return remains.Await(remains.DeadEntry, SweepLimit) ?? remains.Await(remains.UnequalIndex, SettleLimit);
    }
}
