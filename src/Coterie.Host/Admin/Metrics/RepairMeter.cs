using System.Diagnostics.Metrics;
using Coterie.Node;
using Coterie.Repair;
using Coterie.Repair.Exchanges;
using Coterie.Storage.Merkle;

namespace Coterie.Host.Admin;

/// <summary>Metrics for Merkle trees and anti-entropy repair.</summary>
internal static class RepairMeter
{
    /// <summary>The maximum number of (keyspace, table, peer) series per metric. Further pairs appear only in the totals.</summary>
    public const int PairsMax = 1_000;

    public static void Add(Meter meter, CoterieNode node)
    {
        AddTrees(meter, node);
        AddExchanges(meter, node.Counters.Repair);
        AddPairs(meter, node);
    }

    private static void AddTrees(Meter meter, CoterieNode node)
    {
        var counters = node.Counters.Trees;
        Gauge(meter, "tree_leaves", "Leaves of the trees that replicas compare", () => Sum(node.Leaves, static table => table.Leaves));
        Gauge(meter, "tree_leaves_dirty", "Leaves that have no hash yet", () => Sum(node.Leaves, static table => table.Dirty));
        Counter(meter, "tree_clean_leaves_read", "Leaves read again, to verify their hash", () => counters.CleanLeavesRead.Value);
        Counter(meter, "tree_leaves_wrong", "Leaves whose rows did not match their hash, here or on a replica that this node compared",
            () => counters.LeavesWrong.Value + node.Counters.Repair.Total().LeavesWrong);
        Counter(meter, "tree_leaves_rehashed", "Leaves that got their hash by being read", () => counters.LeavesHashed.Value);
        Counter(meter, "tree_rows_read", "Rows read to keep the trees current and to answer other replicas about them", () => counters.RowsRead.Value);
        Counter(meter, "tree_rows_repaired", "Rows taken from other replicas because they were missing or older here", () => counters.RowsRepaired.Value);
        Counter(meter, "tree_repairs_refused", "Pages of rows refused as outdated, or as a second copy", () => counters.RepairsRefused.Value);
        Counter(meter, "tree_requests_malformed", "Requests of other replicas about trees that could not be decoded", () => counters.Malformed.Value);
        Counter(meter, "tree_reads_corrupt", "Times that a read for a tree hit damaged data", () => counters.Corrupt.Value);
        Gauge(meter, "tree_records_damaged", "Records of leaves that could not be read at the start", () => node.Leaves.DamagedRecords);
    }

    private static void AddExchanges(Meter meter, RepairCounters counters)
    {
        Counter(meter, "repair_exchanges", "Comparisons with another replica that this node drove", () => counters.Exchanges);
        Counter(meter, "repair_exchanges_failed", "Comparisons that did not finish", () => counters.ExchangesFailed);
        Total("repair_ranges_compared", "Ranges of keys whose hashes were compared", static total => total.RangesCompared);
        Total("repair_rows_read", "Rows that both sides read for these comparisons", static total => total.RowsRead);
        Total("repair_rows_different", "Rows that were different", static total => total.RowsDifferent);
        Total("repair_rows_sent", "Rows sent in either direction", static total => total.RowsSent);
        Total("repair_sent_bytes", "Bytes of all messages of these comparisons between the two nodes", static total => total.BytesSent);
        Counter(meter, "repair_groups_equal", "Comparisons that found all members of a Raft group equal", () => counters.GroupsEqual.Value);
        Counter(meter, "repair_groups_different", "Comparisons that found them different", () => counters.GroupsDifferent.Value);
        Counter(meter, "repair_members_refilled", "Raft members told to replace their rows", () => counters.MembersRefilled.Value);

        void Total(string name, string description, Func<ExchangeFigures, long> read) => Counter(meter, name, description, () => read(counters.Total()));
    }

    private static void AddPairs(Meter meter, CoterieNode node)
    {
        Gauge(meter, "repair_pairs", "Pairs of replicas and a table that this node compares", () => Pairs(node).Count);
        Gauge(
            meter,
            "repair_pairs_failed",
            "Pairs whose last comparison did not finish",
            () => Pairs(node).Count(static pair => pair.Failure is not null));
        Gauge(
            meter,
            "staleness_unknown",
            "Pairs of a table and a peer for which this node has no bound",
            () => node.Staleness.Count(static bound => bound.Age is null));
        meter.CreateObservableGauge(
            "coterie.staleness",
            () => Staleness(node),
            "s",
            $"This node has every write to a table that a peer acknowledged longer ago than this; the {PairsMax} greatest");
    }

    private static IEnumerable<Measurement<double>> Staleness(CoterieNode node) =>
    [
        .. from pair in node.Staleness.Where(static bound => bound.Age is not null).OrderByDescending(static one => one.Age).Take(PairsMax)
           select new Measurement<double>(
               pair.Age.GetValueOrDefault().TotalSeconds,
               new KeyValuePair<string, object?>("keyspace", pair.Keyspace),
               new KeyValuePair<string, object?>("table", pair.Table),
               new KeyValuePair<string, object?>("peer", pair.Peer.ToString())),
    ];

    private static IReadOnlyList<RepairPair> Pairs(CoterieNode node) => node.Repair?.Pairs() ?? [];

    private static long Sum(MerkleLeaves leaves, Func<TableLeaves, long> read) => leaves.Survey.Tables().Sum(table => read(leaves.Survey.Describe(table)));

    private static void Counter(Meter meter, string name, string description, Func<long> read) =>
        meter.CreateObservableCounter($"coterie.{name}", read, null, description);

    private static void Gauge(Meter meter, string name, string description, Func<long> read) =>
        meter.CreateObservableGauge($"coterie.{name}", read, null, description);
}
