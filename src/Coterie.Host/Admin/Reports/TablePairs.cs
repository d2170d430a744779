namespace Coterie.Host.Admin;

/// <summary>
/// One table's comparisons and staleness, combined from all nodes. Each pair of replicas is compared by one of its two nodes. Pure.
/// </summary>
/// <param name="Pairs">The replica pairs, each with the display name of the node that compares it.</param>
public sealed record TablePairs(string Keyspace, string Table, IReadOnlyList<(string By, PairReport Pair)> Pairs)
{
    /// <summary>The value of <see cref="WhyNoPairs"/> when the nodes that compare the table may be down.</summary>
    internal const string NodesSilent = "unknown while nodes do not answer";

    /// <summary>Says why the table has no pairs, in place of a time. Null if it has some.</summary>
    public string? WhyNoPairs { get; init; }

    /// <summary>The bound in each region. Empty if no node that has answered shares the table's rows with another.</summary>
    public IReadOnlyList<RegionBound> Regions { get; init; } = [];

    /// <summary>The greatest of the bounds; null if one is unknown, or there is none.</summary>
    public double? SecondsStale => Regions.Any(static one => one.Seconds is null) ? null : Regions.Max(static one => one.Seconds);

    /// <summary>Pairs whose last comparison failed.</summary>
    public IEnumerable<(string By, PairReport Pair)> Failed => Pairs.Where(static one => one.Pair.Failure is not null);

    /// <param name="reports">Each node's display name and status report.</param>
    /// <param name="nameOf">Gives the display name of a node that may not have answered.</param>
    public static IEnumerable<TablePairs> Of(IEnumerable<(string Name, StatusReport Report)> reports, Func<PeerReport, string> nameOf)
    {
        var nodes = reports.ToList();
        var areNodesSilent = nodes.Exists(one => one.Report.Nodes.Count > nodes.Count);

        // Versions up to 0.11.0 report no version, and do not say whether a table is replicated.
        var areCopiesKnown = nodes.Exists(static one => one.Report.Version is not null);
        return
            from one in nodes
            from table in one.Report.Tables
            group (one.Name, one.Report, Table: table) by (table.Keyspace, table.Table) into same
            let pairs = same.SelectMany(static one => one.Table.Pairs, static (one, pair) => (one.Name, pair)).ToList()
            select new TablePairs(same.Key.Keyspace, same.Key.Table, pairs)
            {
                Regions = RegionBound.Of(same, nameOf),
                WhyNoPairs = pairs.Count > 0 ? null : Explain([.. same.Select(static one => one.Table)]),
            };

        string Explain(List<TableReport> tables) =>
            areCopiesKnown && !tables.Exists(static table => table.IsReplicated) ? "one copy: nothing to compare"
            : tables.Exists(static table => table.IsLeaderBased) ? "leader-based: kept in sync by a log"
            : areNodesSilent ? NodesSilent
            : "no comparison reported";
    }

    /// <summary>Replaces node ids in the text with display names.</summary>
    /// <param name="names">The display names, keyed by node id.</param>
    public static string Named(string text, IReadOnlyDictionary<string, string> names) =>
        names.Aggregate(text, static (named, node) => named.Replace(node.Key, node.Value, StringComparison.Ordinal));
}
