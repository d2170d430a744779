using Coterie.Dynamo.Tables;
using Coterie.Simulator.Mistakes;

namespace Coterie.Simulator.Runs;

/// <summary>The runs that a campaign can ask for by name.</summary>
public static class RunCatalog
{
    /// <summary>A run that must fail: acknowledgements before the sync. It shows that a campaign can find something, and is part of none but its own.</summary>
    public const string Canary = "canary";

    /// <summary>Takes minutes for each seed, and so is part of none but its own.</summary>
    public const string Day = "day";

    /// <summary>A thousand nodes: the same.</summary>
    public const string ManyNodes = "many-nodes";

    /// <summary>Ten more that join them: the same.</summary>
    public const string ManyNodesJoin = "many-nodes-join";

    private static readonly SortedDictionary<string, ClusterRun> Runs = new(StringComparer.Ordinal)
    {
        ["registers"] = RegisterRuns.InOrder,
        ["registers-clocks-apart"] = RegisterRuns.ClocksApart,
        ["registers-equal-timestamps"] = RegisterRuns.EqualTimestamps,
        ["registers-server-timestamps"] = RegisterRuns.ServerTimestamps,
        ["registers-server-timestamps-alone"] = RegisterRuns.ServerTimestampsAlone,
        ["registers-no-repair"] = RegisterRuns.NoRepair,
        ["registers-repair-behind"] = RegisterRuns.RepairBehind,
        ["registers-read-one-write-all"] = RegisterRuns.ReadOneWriteAll,
        ["registers-read-all-write-one"] = RegisterRuns.ReadAllWriteOne,
        ["registers-five-nodes"] = RegisterRuns.FiveNodesThreeReplicas,
        ["registers-five-read-four"] = RegisterRuns.FiveReplicasReadFour,
        ["registers-five-read-two"] = RegisterRuns.FiveReplicasReadTwo,
        ["registers-local-quorum"] = RegisterRuns.LocalQuorums,
        ["registers-each-quorum"] = RegisterRuns.EachQuorumWrites,
        ["registers-logged-in"] = RegisterRuns.LoggedIn,
        ["registers-unsynced"] = RegisterRuns.Unsynced,
        ["leaders"] = new LeaderRun(),
        ["leaders-short-logs"] = LeaderRun.ShortLogs,
        ["leaders-lost-disks"] = LeaderRun.LostDisks,
        ["leaders-lost-disks-short-logs"] = LeaderRun.LostDisksShortLogs,
        ["leaders-five-nodes"] = LeaderRun.FiveNodes,
        ["leaders-batches"] = new LeaderBatchRun(),
        ["leaders-batches-five-nodes"] = LeaderBatchRun.FiveNodes,
        ["leaders-deletes"] = new LeaderDeleteRun(),
        ["leaders-appends"] = new LeaderAppendRun(),
        ["agreements"] = new AgreementRun(),
        ["agreements-five-nodes"] = AgreementRun.FiveNodes,
        ["agreements-racing"] = new AgreementRun().Racing(),
        ["agreements-lost-disks"] = AgreementRun.LostDisks,
        ["agreements-four-replicas"] = AgreementRun.FourReplicas,
        ["agreements-one-datacenter"] = AgreementRun.OneDatacenter,
        ["agreements-unsynced"] = AgreementRun.Unsynced,
        ["agreements-plain-reads"] = AgreementRun.PlainReads,
        ["agreements-plain-writes"] = new MixedWriteRun(),
        ["items"] = ItemRuns.Items,
        ["items-agreed"] = ItemRuns.AgreedItems,
        ["item-transactions"] = ItemRuns.Transactions,
        ["item-transactions-five-nodes"] = ItemRuns.FiveNodeTransactions,
        ["item-transactions-agreed"] = ItemRuns.AgreedTransactions,
        ["item-indexes"] = ItemRuns.Indexes,
        ["item-indexes-agreed"] = ItemRuns.AgreedIndexes,
        ["item-indexes-eventual"] = ItemRuns.EventualIndexes,
        ["items-crowded"] = ItemRuns.Crowded,
        ["items-crowded-indexes"] = ItemRuns.CrowdedIndexes,
        ["items-crowded-indexes-agreed"] = ItemRuns.CrowdedAgreedIndexes,
        ["hot-item"] = new HotItemRun(),
        ["hot-item-agreed"] = new HotItemRun { Mode = TableMode.Agreed },
        ["item-expiry"] = new ExpiryRun(),
        ["item-expiry-agreed"] = new ExpiryRun { Mode = TableMode.Agreed },
        ["item-expiry-eventual"] = new ExpiryRun { Mode = TableMode.Eventual },
        ["rows"] = new RowRun(),
        ["rows-five-nodes"] = new RowRun { Cluster = new() { Nodes = 5 } },
        ["collections"] = new CollectionRun(),
        ["collections-five-nodes"] = new CollectionRun { Cluster = new() { Nodes = 5 } },
        ["counters"] = new CounterRun(),
        ["counters-five-nodes"] = new CounterRun { Cluster = new() { Nodes = 5 } },
        ["counters-insisting"] = CounterRun.Insisting,
        ["counters-lost-stores"] = CounterRun.LostStores,
        ["counters-unsynced"] = CounterRun.Unsynced,
        ["batches"] = new BatchRun(),
        ["batches-five-nodes"] = new BatchRun { Cluster = new() { Nodes = 5 } },
        ["unlogged-batches"] = new UnloggedBatchRun(),
        ["unlogged-batches-five-nodes"] = new UnloggedBatchRun { Cluster = new() { Nodes = 5 } },
        ["hints"] = new HintRun(),
        ["hints-any"] = HintRun.Any,
        ["missed-writes"] = new MissedWritesRun(),
        ["missed-writes-one-partition"] = new MissedWritesRun { OnePartition = true },
        ["deleted-rows"] = DeleteRuns.Rows,
        ["deleted-elements"] = DeleteRuns.Elements,
        ["swept-rows"] = DeleteRuns.SweptRows,
        ["swept-rows-five-nodes"] = DeleteRuns.SweptRowsFiveNodes,
        ["lost-stores"] = RegisterRuns.LostStores,
        ["lost-store-of-a-quorum"] = new LostStoreRun(),
        ["removed-node-of-a-quorum"] = new RemovedNodeRun(),
        ["schema"] = new SchemaRun(),
        ["schema-five-nodes"] = new SchemaRun { Cluster = new() { Nodes = 5 } },
        ["schema-lost-stores"] = SchemaRun.LostStores,
        ["schema-short-logs"] = SchemaRun.ShortLogs,
        ["take-over"] = new TakeOverRun(),
        ["take-over-returns"] = new TakeOverRun { TheyReturn = true },
        ["dropped-column"] = new DroppedColumnRun(),
        ["filtered-rows"] = new FilterRun(),
        ["indexed-rows"] = FilterRun.Indexed,
        ["upgrade"] = new UpgradeRun(),
        ["members"] = MemberRuns.Registers,
        ["members-steady"] = MemberRuns.Steady,
        ["members-steady-leaders"] = MemberRuns.SteadyLeaders,
        ["members-steady-counters"] = SteadyMemberRuns.Counters,
        ["members-steady-rows"] = SteadyMemberRuns.Rows,
        ["members-steady-searches"] = SteadyMemberRuns.Searches,
        ["members-steady-batches"] = SteadyMemberRuns.Batches,
        ["members-steady-unlogged-batches"] = SteadyMemberRuns.UnloggedBatches,
        ["members-steady-collections"] = SteadyMemberRuns.Collections,
        ["members-steady-agreements"] = SteadyMemberRuns.Agreements,
        ["members-single-copies"] = MemberRuns.SingleCopies,
        ["members-hints"] = MemberRuns.Hints,
        ["members-racks"] = MemberRuns.Racks,
        ["members-agreements"] = MemberRuns.Agreements,
        ["members-leaders"] = MemberRuns.Leaders,
        ["members-leaders-divided"] = MemberRuns.DividedLeaders,
        ["members-leaders-short-logs"] = MemberRuns.LeadersShortLogs,
        ["members-leader-batches"] = MemberRuns.LeaderBatches,
        ["members-leader-deletes"] = MemberRuns.LeaderDeletes,
        ["members-items"] = MemberRuns.Items,
        ["members-items-agreed"] = MemberRuns.AgreedItems,
        ["members-rows"] = MemberRuns.Rows,
        ["members-batches"] = MemberRuns.Batches,
        ["members-counters"] = MemberRuns.Counters,
        ["members-collections"] = MemberRuns.Collections,
        ["members-deleted-rows"] = MemberRuns.DeletedRows,
        ["members-undrop"] = MemberRuns.Undrops,
        ["members-removed"] = MemberRuns.Removals,
        ["members-removed-agreements"] = MemberRuns.AgreementRemovals,
        ["members-removed-lost-disks"] = MemberRuns.LostDiskRemovals,
        ["members-removed-leaders"] = MemberRuns.LeaderRemovals,
        ["members-removed-counters"] = MemberRuns.CounterRemovals,
        ["members-removed-rows"] = MemberRuns.RowRemovals,
        ["members-removed-deleted-rows"] = MemberRuns.DeletedRowRemovals,
        ["members-removed-batches"] = MemberRuns.BatchRemovals,
        ["members-removed-two"] = MemberRuns.DoubleRemovals,
        ["members-removed-two-agreements"] = MemberRuns.DoubleAgreementRemovals,
        ["members-removed-two-leaders"] = MemberRuns.DoubleLeaderRemovals,
        ["missed-range-deletion"] = new MissedRangeDeletionRun(),
        ["steady"] = new SteadyRun(),
        [Day] = SteadyRun.Day,
        [ManyNodes] = new ManyNodesRun(),
        [ManyNodesJoin] = new ManyNodesJoinRun(),
        [Canary] = RegisterRuns.InOrder with { Cluster = new() { Engine = static engine => new EarlyAcknowledgement(engine) } },
    };

    public static IReadOnlyCollection<string> Names => Runs.Keys;

    /// <summary>Those that must hold.</summary>
    public static IEnumerable<string> All => Runs.Keys.Where(static name => name is not (Canary or Day or ManyNodes or ManyNodesJoin));

    public static ClusterRun Find(string name) => Runs[name];
}
