using System.Net;
using Coterie.Simulator.Cluster;
using Coterie.Simulator.Workloads;

namespace Coterie.Simulator.Runs;

/// <summary>
/// Clients write to a table and follow its feed under faults. Numbers must be dense and stable, every promised write must appear, and the
/// merged records must equal the table.
/// </summary>
public sealed record FeedRun : WorkloadRun
{
    private static readonly TimeSpan ComparedEvery = TimeSpan.FromSeconds(4);

    /// <summary>A write whose hints were lost needs anti-entropy, which is hurried. The outboxes are so small that they overflow.</summary>
    public FeedRun() => Cluster = new() { Configure = static options => Hurried.Members(options) with { FeedOutboxBytes = 8 * 1024 } };

    public static FeedRun Leaders { get; } = new() { Workload = new() { IsLeaderBased = true, Partitions = 6 } };

    public static FeedRun Breaks { get; } = new() { Workload = new() { HasBreaks = true } };

    public static FeedRun LeaderBreaks { get; } = new() { Workload = Leaders.Workload with { HasBreaks = true } };

    /// <summary>Logs are so short that members fetch rows, disks are lost, and fast clocks sweep tombstones at once.</summary>
    public static FeedRun SweptLeaders { get; } = Leaders with
    {
        Cluster = new LeaderDeleteRun().Cluster,
        Faults = new LeaderDeleteRun().Faults,
        Workload = Leaders.Workload with { IsSwept = true },
    };

    /// <summary>With one replica, a write at ANY often exists only as a hint.</summary>
    public static FeedRun SingleCopies { get; } = new() { Replication = new(1) };

    /// <summary>Without hints, and with anti-entropy at its usual pace, a write at ONE can stay on one replica for long.</summary>
    public static FeedRun WithoutHints { get; } = new() { Cluster = new() { HintWindow = TimeSpan.Zero } };

    public static FeedRun TwoDatacenters { get; } = new()
    {
        Cluster = new FeedRun().Cluster with { Nodes = 6, Datacenters = 2 },
        Faults = new() { CutDatacenter = 3 },
        Replication = new(2, Datacenters: 2),
    };

    /// <summary>Tombstones are swept under client load, while nodes stay away for longer than the grace period.</summary>
    public static FeedRun Swept { get; } = new()
    {
        Cluster = DeleteRuns.SweptRowsFiveNodes.Cluster,
        Faults = DeleteRuns.SweptRows.Faults,
        Workload = new() { IsSwept = true, Partitions = 40, ThinkTime = TimeSpan.FromMilliseconds(800) },
        Span = DeleteRuns.SweptRows.Span,
        HealLimit = TimeSpan.FromSeconds(60),
    };

    public FeedWorkloadOptions Workload { get; init; } = new();

    public Replication Replication { get; init; } = Replication.Three;

    public override StartedWorkload Start(SimulatedCluster cluster, IReadOnlyList<IPEndPoint> nodes)
    {
        var workload = new FeedWorkload(cluster, nodes, Workload);
        workload.CreateTable(Replication, TimeSpan.FromSeconds(30));
        workload.Start();
        return new(() => workload.Clients.Stop(TimeSpan.FromMinutes(2)), report => Check(cluster, workload, report));
    }

    private void Check(SimulatedCluster cluster, FeedWorkload workload, RunReport report)
    {
        var end = cluster.Simulation.Now + (3 * HealLimit);
        string? lacking;
        do
        {
            cluster.Simulation.RunFor(ComparedEvery);
            lacking = workload.ReadBack(HealLimit) ?? Backlog(cluster);
        }
        while (lacking is not null && workload.Wrong is null && cluster.Simulation.Now < end);

        (report.Succeeded, report.Failed) = (workload.Clients.Succeeded, workload.Clients.Failed);
        report.Wrong = workload.Wrong ?? lacking;
    }

    private static string? Backlog(SimulatedCluster cluster) => (
        from node in cluster.Nodes
        from backlog in node.Node?.FeedBacklogs ?? []
        where backlog.Writes > 0
        select $"{node.Machine.Name} still has {backlog}").FirstOrDefault();
}
