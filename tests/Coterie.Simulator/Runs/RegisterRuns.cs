using Coterie.Simulator.Checkers;
using Coterie.Simulator.Workloads;
using Coterie.Storage.Writer;

namespace Coterie.Simulator.Runs;

/// <summary>Register runs for several choices of N, R and W. Each checks the guarantee that docs/consistency.md gives for that choice.</summary>
public static class RegisterRuns
{
    /// <summary>The common case: QUORUM reads and writes on three replicas, with synchronized client clocks.</summary>
    public static RegisterRun InOrder { get; } = new() { Rule = RegisterRule.Full };

    /// <summary>Like InOrder, but clients must log in on every new connection.</summary>
    public static RegisterRun LoggedIn { get; } = InOrder with { Cluster = new() { NeedsLogin = true } };

    public static RegisterRun ClocksApart { get; } = new() { Workload = new() { ClientSkew = TimeSpan.FromMilliseconds(500) } };

    public static RegisterRun EqualTimestamps { get; } = new()
    {
        Workload = new() { Keys = 2, TimestampGrain = TimeSpan.FromMilliseconds(200) },
    };

    public static RegisterRun ServerTimestamps { get; } = new()
    {
        Cluster = new() { Configure = OwnClocks.Follow },
        Workload = new() { Timestamps = TimestampSource.Server, WriteShare = 0.7 },
        // A backward clock step must exceed a node's downtime. Otherwise the clock would catch up before the restart, and nothing would be tested.
        Faults = new() { ClockStep = 8, KillAll = 2, ClockStepMax = TimeSpan.FromSeconds(30) },
    };

    /// <summary>Clients send no timestamps to an ordinary table, so each coordinator's clock alone stamps their writes.</summary>
    public static RegisterRun ServerTimestampsAlone { get; } = ServerTimestamps with
    {
        Workload = ServerTimestamps.Workload with { Timestamps = TimestampSource.ServerAlone },
    };

    public static RegisterRun NoRepair { get; } = new() { ReadRepair = "NONE", Rule = RegisterRule.Recency };

    public static RegisterRun RepairBehind { get; } = new() { ReadRepair = "ASYNC", Rule = RegisterRule.Recency };

    public static RegisterRun ReadOneWriteAll { get; } = new()
    {
        Rule = RegisterRule.Recency,
        Workload = new() { ReadConsistency = RegisterWorkloadOptions.One, WriteConsistency = RegisterWorkloadOptions.All },
    };

    public static RegisterRun ReadAllWriteOne { get; } = new()
    {
        Rule = RegisterRule.Full,
        Workload = new() { ReadConsistency = RegisterWorkloadOptions.All, WriteConsistency = RegisterWorkloadOptions.One },
    };

    public static RegisterRun OneAndOne { get; } = new()
    {
        Rule = RegisterRule.Real,
        Workload = new() { ReadConsistency = RegisterWorkloadOptions.One, WriteConsistency = RegisterWorkloadOptions.One },
    };

    public static RegisterRun FiveNodesThreeReplicas { get; } = new() { Cluster = new() { Nodes = 5 }, Rule = RegisterRule.Full };

    public static RegisterRun FiveReplicasReadFour { get; } = Five(read: 4, write: 2, RegisterRule.Full);

    public static RegisterRun FiveReplicasReadTwo { get; } = Five(read: 2, write: 4, RegisterRule.Recency);

    /// <summary>Two data centres of three nodes, sometimes partitioned. Each is checked against its own acknowledged writes.</summary>
    public static RegisterRun LocalQuorums { get; } = TwoDatacenters(RegisterWorkloadOptions.LocalQuorum, RegisterRule.Full);

    /// <summary>Every write reaches a majority in each data centre, so a LOCAL_QUORUM read in any of them sees it.</summary>
    public static RegisterRun EachQuorumWrites { get; } = TwoDatacenters(RegisterWorkloadOptions.EachQuorum, RegisterRule.Recency);

    /// <summary>
    /// Writes do not wait for syncs, and machines lose power, but further apart than the sync interval plus the slowest sync. Pauses are
    /// off, because a paused process never syncs.
    /// </summary>
    public static RegisterRun Unsynced { get; } = new()
    {
        Rule = RegisterRule.Full,
        Cluster = new()
        {
            Configure = static options => options with
            {
                Writer = options.Writer with { Sync = SyncMode.Periodic },
                Repair = options.Repair with { Interval = TimeSpan.FromSeconds(1) },
            },
        },
        Faults = new() { Vanish = 8, VanishApart = TimeSpan.FromSeconds(2), Pause = 0, FailSync = 0 },
        HealLimit = TimeSpan.FromSeconds(60),
    };

    /// <summary>One of three nodes occasionally loses its store and recovers it from the others under client load.</summary>
    public static RegisterRun LostStores { get; } = new()
    {
        Cluster = new() { Configure = Hurried.Repair },
        Rule = RegisterRule.Full,
        Faults = new() { LoseStore = 8, ClockStep = 0, FreezeClock = 0, Repair = 16 },
        Workload = new() { Clients = 4, Keys = 12, ThinkTime = TimeSpan.FromMilliseconds(150) },
        Span = TimeSpan.FromSeconds(90),
        HealLimit = TimeSpan.FromSeconds(60),
    };

    private static RegisterRun TwoDatacenters(ushort writes, RegisterRule rule) => new()
    {
        Cluster = new() { Nodes = 6, Datacenters = 2 },
        Replication = new(3, Datacenters: 2),
        Faults = new() { CutDatacenter = 3, Repair = 16 },
        Rule = rule,
        Workload = new()
        {
            Clients = 6,
            Datacenters = 2,
            WriteConsistency = writes,
            ReadConsistency = RegisterWorkloadOptions.LocalQuorum,
            IsJudgedPerDatacenter = writes == RegisterWorkloadOptions.LocalQuorum,
        },
    };

    private static RegisterRun Five(int read, int write, RegisterRule rule) => new()
    {
        Cluster = new() { Nodes = 5 },
        Replication = new(5),
        Rule = rule,
        Workload = new() { ReadRequired = read, WriteRequired = write },
    };
}
