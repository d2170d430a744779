using System.Net;
using Coterie.Simulator.Checkers;
using Coterie.Simulator.Cluster;
using Coterie.Simulator.Workloads;

namespace Coterie.Simulator.Runs;

/// <summary>
/// Runs registers in a leader-based keyspace under faults, with plain and conditional writes, and linearizable and ONE reads. Raft's
/// invariants are checked throughout. After healing, writes must succeed soon, no acknowledged write may be lost, and the replicas must
/// become byte-for-byte equal.
/// </summary>
public sealed record LeaderRun : WorkloadRun
{
    private static readonly TimeSpan ComparedEvery = TimeSpan.FromMilliseconds(500);

    /// <summary>By this time the keyspace exists and its Raft groups have elected their first leaders.</summary>
    private static readonly TimeSpan FirstElection = TimeSpan.FromSeconds(2);

    public LeaderRun()
    {
        var apart = TimeSpan.FromHours(1);
        Cluster = new() { ClockOffsetMax = apart, Configure = OwnClocks.WithAnySkew };
        Faults = new() { ClockStepMax = apart };
    }

    /// <summary>Five nodes, with up to ten Raft groups of three members each.</summary>
    public static LeaderRun FiveNodes { get; } = Of(nodes: 5);

    /// <summary>Raft logs are so short that a member that was briefly down must fetch a snapshot.</summary>
    public static LeaderRun ShortLogs { get; } = new LeaderRun().WithLogs(4096);

    /// <summary>Nodes occasionally restart with an empty disk. LostDisksShortLogs adds short Raft logs.</summary>
    public static LeaderRun LostDisks { get; } = new LeaderRun().WithLostDisks();

    public static LeaderRun LostDisksShortLogs { get; } = new LeaderRun().WithLogs(4096).WithLostDisks();

    public RegisterWorkloadOptions Workload { get; init; } = new() { Timestamps = TimestampSource.Leader, EventualReadShare = 0.3, ConditionalShare = 0.4 };

    public Replication Replication { get; init; } = Replication.Three;

    /// <summary>How long a healed cluster may take to accept a write.</summary>
    public TimeSpan WriteLimit { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>The maximum latency of any write, for runs with no fault that could delay one. Null for no limit.</summary>
    public TimeSpan? WaitMax { get; init; }

    public override StartedWorkload Start(SimulatedCluster cluster, IReadOnlyList<IPEndPoint> nodes)
    {
        var workload = new RegisterWorkload(cluster.Simulation, nodes, Workload);
        workload.CreateTable(Replication, "BLOCKING", TimeSpan.FromSeconds(30));
        workload.Start();
        return new(() => workload.Stop(TimeSpan.FromSeconds(30)), report => Check(cluster, workload, report));
    }

    private void Check(SimulatedCluster cluster, RegisterWorkload workload, RunReport report)
    {
        workload.WriteAll(WriteLimit);
        workload.ReadBack(RegisterWorkloadOptions.Quorum, HealLimit);
        (report.Succeeded, report.Failed) = (workload.Succeeded, workload.Failed);
        report.Wrong = cluster.BrokenGroup ?? workload.Check(RegisterRule.Full) ?? SlowWrite(workload) ?? AwaitEqual(cluster);
    }

    public LeaderRun WithLogs(long bytes)
    {
        var configure = Cluster.Configure;
        return this with { Cluster = Cluster with { Configure = options => configure(options) with { Groups = new() { LogBytesMax = bytes } } } };
    }

    private LeaderRun WithLostDisks() => this with { Span = TimeSpan.FromSeconds(60), Faults = Faults with { LoseStore = 20, Repair = 24 } };

    private static LeaderRun Of(int nodes)
    {
        var run = new LeaderRun();
        return run with { Cluster = run.Cluster with { Nodes = nodes }, Workload = run.Workload with { Keys = 8, Clients = 8 } };
    }

    private string? SlowWrite(RegisterWorkload workload) => (
        from history in workload.Histories
        from write in history.Writes
        where write.Invoked > FirstElection.Ticks && write.Acknowledged - write.Invoked > WaitMax?.Ticks
        select $"a write through {write.Coordinator} at {new TimeSpan(write.Invoked)} took {new TimeSpan(write.Acknowledged!.Value - write.Invoked)}").FirstOrDefault();

    /// <summary>Waits until the replicas are equal. Followers learn the commit index only with the next heartbeats.</summary>
    private string? AwaitEqual(SimulatedCluster cluster)
    {
        for (var waited = TimeSpan.Zero; waited < HealLimit; waited += ComparedEvery)
        {
            if (cluster.Divergence(Workload.Keyspace) is null && Incomplete(cluster) is null)
            {
                return null;
            }

            cluster.Simulation.RunFor(ComparedEvery);
        }

        return cluster.Divergence(Workload.Keyspace) ?? Incomplete(cluster);
    }

    private static string? Incomplete(SimulatedCluster cluster) => (
        from node in cluster.Nodes
        from member in node.Node?.Groups ?? []
        where member.IsPassive || member.IsClosed
        select $"{node.Machine.Name} has not everything of group {member.Group.Id}: {member}").FirstOrDefault();
}
