using Coterie.Simulator.Checkers;
using Coterie.Simulator.Faults;
using Coterie.Simulator.Workloads;

namespace Coterie.Simulator.Runs;

/// <summary>Nodes join and leave all the time, several at once, or stay after all, and keyspaces get more copies and fewer, while clients go on and faults are done. The same is promised as where the members stay.</summary>
public static class MemberRuns
{
    private static readonly FaultOptions Faults = new() { Join = 4, Leave = 4, Keep = 2, Alter = 2, Repair = 16 };

    private static readonly TimeSpan Span = TimeSpan.FromSeconds(60);

    private static readonly TimeSpan HealLimit = TimeSpan.FromMinutes(3);

    public static RegisterRun Registers { get; } = Of(RegisterRuns.InOrder with { Workload = new() { Keys = 24 } });

    /// <summary>Nothing is done but that messages take their time, so that nodes hear of each step at different moments: no request may fail.</summary>
    public static RegisterRun Steady { get; } = Registers with { Faults = FaultOptions.None with { Join = 2, Leave = 2, Keep = 1, Alter = 1, SlowLink = 2, Repair = 2, StallChance = 0.01 } };

    /// <summary>One copy of everything, and no hints: what is not brought along when a range moves is gone.</summary>
    public static RegisterRun SingleCopies { get; } = Registers with
    {
        Replication = new(1),
        HasHints = false,
        Faults = Faults with { Alter = 0 },
        Span = TimeSpan.FromSeconds(45),
    };

    /// <summary>Writes at ANY of one copy: a hint may be all that there is, and who keeps it leaves.</summary>
    public static RegisterRun Hints { get; } = SingleCopies with
    {
        Cluster = SingleCopies.Cluster with { Nodes = 6 },
        Faults = SingleCopies.Faults with { Join = 8, Leave = 8 },
        HasHints = true,
        Rule = RegisterRule.Real,
        Workload = SingleCopies.Workload with { WriteConsistency = RegisterWorkloadOptions.Any },
    };

    /// <summary>Nodes are carried from rack to rack, and rows follow.</summary>
    public static RegisterRun Racks { get; } = Registers with
    {
        Cluster = Registers.Cluster with { Nodes = 5, Racks = 3 },
        Replication = new(3, MindsRacks: true),
        Faults = Faults with { Join = 0, Leave = 0, Keep = 0, Alter = 0, ChangeRack = 4 },
    };

    public static AgreementRun Agreements { get; } = Of(new AgreementRun());

    /// <summary>Registers whose replicas agree by Raft: other nodes take the places of those that leave.</summary>
    public static LeaderRun Leaders { get; } = WithLostDisks(Of(LeaderRun.FiveNodes));

    /// <summary>Three nodes, whose one group is divided as soon as there are more.</summary>
    public static LeaderRun DividedLeaders { get; } = WithLostDisks(Of(new LeaderRun()));

    /// <summary>Nothing else happens: no write may fail, or wait for half a second.</summary>
    public static LeaderRun SteadyLeaders { get; } = DividedLeaders with
    {
        Faults = FaultOptions.None with { Join = 2, Leave = 2, Alter = 1, Repair = 2 },
        WaitMax = TimeSpan.FromMilliseconds(500),
    };

    /// <summary>Logs are so short that who comes into a group finds nothing in them: it fetches the rows.</summary>
    public static LeaderRun LeadersShortLogs { get; } = Of(LeaderRun.FiveNodes.WithLogs(4096));

    public static LeaderBatchRun LeaderBatches { get; } = Of(LeaderBatchRun.FiveNodes);

    /// <summary>Deletions in leader-based tables are swept meanwhile.</summary>
    public static LeaderDeleteRun LeaderDeletes { get; } = Of(new LeaderDeleteRun());

    /// <summary>Items with indexes and transactions, whose groups are divided and move.</summary>
    public static ItemRun Items { get; } = WithLostDisks(Of(ItemRuns.Indexes));

    public static ItemRun AgreedItems { get; } = Of(ItemRuns.AgreedIndexes);

    /// <summary>In two data centres: a range comes to one that had no copy of it, and is fetched once for all that are to keep it there.</summary>
    public static RowRun Rows { get; } = InTwoDatacenters(Of(new RowRun()));

    public static BatchRun Batches { get; } = Of(new BatchRun());

    public static CounterRun Counters { get; } = Of(new CounterRun());

    /// <summary>Old ids are folded while nodes come and go and the replication factor changes.</summary>
    public static CounterRun CounterIds { get; } = Of(CounterRun.Insisting) with { Faults = Faults with { Alter = 4, ClockStep = 0, FreezeClock = 0 } };

    public static CollectionRun Collections { get; } = Of(new CollectionRun());

    /// <summary>Tables that were dropped move with the others, and come back.</summary>
    public static UndropRun Undrops { get; } = Of(new UndropRun());

    /// <summary>Deletions are swept meanwhile: ranges come to nodes that have swept others further.</summary>
    public static RowRun DeletedRows { get; } = InTwoDatacenters(Of(DeleteRuns.SweptRows)) with
    {
        Faults = DeleteRuns.SweptRows.Faults with { Join = 3, Leave = 3, Keep = 1, Alter = 1 },
        Span = DeleteRuns.SweptRows.Span,
    };

    /// <summary>Nodes die or hang for good, and are removed or replaced by others, while others join, leave or are removed, too.</summary>
    public static RegisterRun Removals { get; } = Removing(Registers);

    /// <summary>Five copies, or four, on seven nodes: two replicas of a range are given up at once.</summary>
    public static RegisterRun DoubleRemovals { get; } = OfSeven(Removals) with { Replication = new(5) };

    public static AgreementRun AgreementRemovals { get; } = Removing(Agreements);

    public static AgreementRun DoubleAgreementRemovals { get; } = OfSeven(AgreementRemovals) with { Replication = new(5) };

    /// <summary>A replica that has lost its disk asks the others what it had promised, and one of them may be removed first.</summary>
    public static AgreementRun LostDiskRemovals { get; } = AgreementRemovals with { Faults = AgreementRemovals.Faults with { LoseStore = 8, CopiesMin = 3 } };

    public static LeaderRun LeaderRemovals { get; } = Removing(Leaders);

    public static LeaderRun DoubleLeaderRemovals { get; } = OfSeven(LeaderRemovals) with { Replication = new(5) };

    public static CounterRun CounterRemovals { get; } = Removing(Counters);

    /// <summary>Scans go from page to page meanwhile.</summary>
    public static RowRun RowRemovals { get; } = Removing(Rows);

    public static RowRun DeletedRowRemovals { get; } = Removing(DeletedRows);

    /// <summary>A node is given up with the batches that it coordinates or keeps, and the other one that keeps them finishes them.</summary>
    public static BatchRun BatchRemovals { get; } = Removing(Batches with { Cluster = Batches.Cluster with { Nodes = 5 }, Faults = Batches.Faults with { SparesBatches = true } });

    private static RowRun InTwoDatacenters(RowRun run) => run with { Cluster = run.Cluster with { Datacenters = 2 } };

    /// <summary>With three copies, of which a majority is left: of two, each is needed.</summary>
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
}
