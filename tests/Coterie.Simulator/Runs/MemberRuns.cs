using Coterie.Simulator.Checkers;
using Coterie.Simulator.Cluster;
using Coterie.Simulator.Faults;
using Coterie.Simulator.Workloads;

namespace Coterie.Simulator.Runs;

/// <summary>Runs with overlapping membership and replication changes under faults. All the usual guarantees must hold.</summary>
public static class MemberRuns
{
    private static readonly FaultOptions Faults = new() { Join = 4, Leave = 4, Keep = 2, Alter = 2, Repair = 16 };

    private static readonly TimeSpan Span = TimeSpan.FromSeconds(60);

    private static readonly TimeSpan HealLimit = TimeSpan.FromMinutes(3);

    public static RegisterRun Registers { get; } = Of(RegisterRuns.InOrder with { Workload = new() { Keys = 24 } });

    /// <summary>The only faults are message delays, so nodes learn of each step at different times. No request may fail.</summary>
    public static RegisterRun Steady { get; } = Registers with
    {
        Cluster = ToleratingSlowLinks(Registers.Cluster),
        Faults = FaultOptions.None with { Join = 2, Leave = 2, Keep = 1, Alter = 1, SlowLink = 2, Repair = 2, StallChance = 0.01 },
    };

    /// <summary>Replication factor 1 and no hints, so any data that a range move leaves behind is lost.</summary>
    public static RegisterRun SingleCopies { get; } = Registers with
    {
        Replication = new(1),
        HasHints = false,
        Faults = Faults with { Alter = 0 },
        Span = TimeSpan.FromSeconds(45),
    };

    /// <summary>Writes at ANY with one replica. A hint may be the only copy, and the node that holds it may leave.</summary>
    public static RegisterRun Hints { get; } = SingleCopies with
    {
        Cluster = SingleCopies.Cluster with { Nodes = 6 },
        Faults = SingleCopies.Faults with { Join = 8, Leave = 8 },
        HasHints = true,
        Rule = RegisterRule.Real,
        Workload = SingleCopies.Workload with { WriteConsistency = RegisterWorkloadOptions.Any },
    };

    /// <summary>Nodes move between racks, and the data must follow.</summary>
    public static RegisterRun Racks { get; } = Registers with
    {
        Cluster = Registers.Cluster with { Nodes = 5, Racks = 3 },
        Replication = new(3, MindsRacks: true),
        Faults = Faults with { Join = 0, Leave = 0, Keep = 0, Alter = 0, ChangeRack = 4 },
    };

    public static PaxosRun Paxos { get; } = Of(new PaxosRun());

    /// <summary>Registers replicated by Raft, where other nodes replace the members that leave.</summary>
    public static LeaderRun Leaders { get; } = WithLostDisks(Of(LeaderRun.FiveNodes));

    /// <summary>Starts with three nodes and one Raft group, which splits as soon as more nodes join.</summary>
    public static LeaderRun DividedLeaders { get; } = WithLostDisks(Of(new LeaderRun()));

    /// <summary>Starts with three machines of two nodes, so that placement skips nodes.</summary>
    public static RegisterRun MachineRegisters { get; } = Registers with { Cluster = Registers.Cluster with { Nodes = 3, NodesPerMachine = 2 } };

    /// <inheritdoc cref="MachineRegisters"/>
    public static LeaderRun MachineLeaders { get; } = DividedLeaders with { Cluster = DividedLeaders.Cluster with { NodesPerMachine = 2 } };

    /// <summary>Membership changes without faults. No write may fail or take half a second.</summary>
    public static LeaderRun SteadyLeaders { get; } = DividedLeaders with
    {
        Faults = FaultOptions.None with { Join = 2, Leave = 2, Alter = 1, Repair = 2 },
        WaitMax = TimeSpan.FromMilliseconds(500),
    };

    /// <summary>Raft logs are so short that a new member must fetch a snapshot.</summary>
    public static LeaderRun LeadersShortLogs { get; } = Of(LeaderRun.FiveNodes.WithLogs(4096));

    public static LeaderBatchRun LeaderBatches { get; } = Of(LeaderBatchRun.FiveNodes);

    /// <summary>Tombstones in leader-based tables are swept during membership changes.</summary>
    public static LeaderDeleteRun LeaderDeletes { get; } = Of(new LeaderDeleteRun());

    /// <summary>Items with indexes and transactions, whose Raft groups split and move.</summary>
    public static ItemRun Items { get; } = WithLostDisks(Of(ItemRuns.Indexes));

    public static ItemRun Streams { get; } = WithLostDisks(Of(ItemRuns.Indexes with { Workload = ItemRuns.Stream.Workload with { SwitchShare = 0.005 } }));

    public static ItemRun AgreedItems { get; } = Of(ItemRuns.AgreedIndexes);

    /// <summary>Two data centres. A range that moves to a data centre without a copy is fetched only once for all its new replicas there.</summary>
    public static RowRun Rows { get; } = InTwoDatacenters(Of(new RowRun()));

    public static BatchRun Batches { get; } = Of(new BatchRun());

    public static CounterRun Counters { get; } = Of(new CounterRun());

    /// <summary>Old increment ids are folded while nodes join and leave and the replication factor changes.</summary>
    public static CounterRun CounterIds { get; } = Of(CounterRun.Insisting) with { Faults = Faults with { Alter = 4, ClockStep = 0, FreezeClock = 0 } };

    public static CollectionRun Collections { get; } = Of(new CollectionRun());

    /// <summary>Dropped tables must move with the live ones, and are then restored.</summary>
    public static UndropRun Undrops { get; } = Of(new UndropRun());

    /// <summary>Tombstones are swept during membership changes, so ranges move to nodes whose other ranges have later horizons.</summary>
    public static RowRun DeletedRows { get; } = InTwoDatacenters(Of(DeleteRuns.SweptRows)) with
    {
        Faults = DeleteRuns.SweptRows.Faults with { Join = 3, Leave = 3, Keep = 1, Alter = 1 },
        Span = DeleteRuns.SweptRows.Span,
    };

    public static CheckoutRun Checkouts { get; } = Of(new CheckoutRun());

    /// <summary>Carts whose ranges move while their tombstones are swept.</summary>
    public static CartRun Carts { get; } = Of(CartRun.Swept) with
    {
        Faults = CartRun.Swept.Faults with { Join = 3, Leave = 3, Keep = 1, Alter = 1 },
        Span = CartRun.Swept.Span,
    };

    /// <summary>All at once: ranges move, tombstones are swept, and disks are lost.</summary>
    public static CartRun LostDiskCarts { get; } = WithLostDisks(Carts);

    /// <summary>Feeds whose pending rows and logs move, while disks are lost.</summary>
    public static FeedRun Feeds { get; } = WithLostDisks(Of(new FeedRun { Workload = new() { Partitions = 60 } }));

    public static FeedRun LeaderFeeds { get; } = WithLostDisks(Of(FeedRun.Leaders));

    /// <summary>Nodes die or hang and are removed or replaced, while others join, leave or are removed too.</summary>
    public static RegisterRun Removals { get; } = Removing(Registers);

    /// <summary>Four or five replicas on seven nodes, so that two replicas of a range can be removed at once.</summary>
    public static RegisterRun DoubleRemovals { get; } = OfSeven(Removals) with { Replication = new(5) };

    public static PaxosRun PaxosRemovals { get; } = Removing(Paxos);

    public static PaxosRun DoublePaxosRemovals { get; } = OfSeven(PaxosRemovals) with { Replication = new(5) };

    /// <summary>A replica that lost its disk recovers its Paxos promises from the others, one of which may be removed first.</summary>
    public static PaxosRun LostDiskRemovals { get; } = PaxosRemovals with { Faults = PaxosRemovals.Faults with { LoseStore = 8, CopiesMin = 3 } };

    public static LeaderRun LeaderRemovals { get; } = Removing(Leaders);

    public static LeaderRun DoubleLeaderRemovals { get; } = OfSeven(LeaderRemovals) with { Replication = new(5) };

    public static CounterRun CounterRemovals { get; } = Removing(Counters);

    /// <summary>Paged scans run while nodes are removed.</summary>
    public static RowRun RowRemovals { get; } = Removing(Rows);

    public static RowRun DeletedRowRemovals { get; } = Removing(DeletedRows);

    /// <summary>A node is removed while it coordinates batches or stores their log records. The node with the other copy must finish those batches.</summary>
    public static BatchRun BatchRemovals { get; } = Removing(Batches with { Cluster = Batches.Cluster with { Nodes = 5 }, Faults = Batches.Faults with { SparesBatches = true } });

    private static RowRun InTwoDatacenters(RowRun run) => run with { Cluster = run.Cluster with { Datacenters = 2 } };

    /// <summary>Adds disk losses, and keeps the replication factor at three or more so that a majority survives each loss.</summary>
    private static T WithLostDisks<T>(T run)
        where T : ClusterRun => (T)(run with { Faults = run.Faults with { LoseStore = 4, CopiesMin = 3 } });

    private static T Removing<T>(T run)
        where T : ClusterRun => (T)(run with { Faults = run.Faults with { Join = 6, Leave = 6, Keep = 1, Alter = 2, Remove = 8, Repair = 32 } });

    private static T OfSeven<T>(T run)
        where T : ClusterRun => (T)(run with { Cluster = run.Cluster with { Nodes = 7 }, Faults = run.Faults with { Remove = 12, CopiesMin = 4, NodesMax = 9 } });

    private static T Of<T>(T run)
        where T : ClusterRun
    {
        var configure = run.Cluster.Configure;
        return (T)(run with
        {
            Cluster = run.Cluster with { Configure = options => Hurried.Members(configure(options)) },
            Faults = Faults with { ClockStepMax = run.Faults.ClockStepMax },
            Span = Span,
            HealLimit = HealLimit,
        });
    }

    /// <summary>By default a node whose links are all slow sends its clients away, and the plain client cannot go to another node.</summary>
    internal static SimulatedClusterOptions ToleratingSlowLinks(SimulatedClusterOptions cluster) => cluster with
    {
        Configure = options => cluster.Configure(options with { FailureDetection = new() { SlowAfter = TimeSpan.FromSeconds(1) } }),
    };
}
