namespace Coterie.Host.Admin;

/// <summary>
/// One table's repair status, combined from all nodes. Each replica pair is compared by one of its two nodes, which knows when the pair was
/// last equal. Pure.
/// </summary>
/// <param name="Pairs">The replica pairs, each with the display name of the node that compares it.</param>
public sealed record TablePairs(string Keyspace, string Table, IReadOnlyList<(string By, PairReport Pair)> Pairs)
{
    /// <summary>The value of <see cref="WhyNoPairs"/> when the nodes that compare the table may be down.</summary>
    internal const string NodesSilent = "unknown while nodes do not answer";

    /// <summary>Says why the table has no pairs, in place of a time. Null if it has some.</summary>
    public string? WhyNoPairs { get; init; }

    /// <summary>Pairs that are not known to have been equal since the node that compares them started.</summary>
    public int NeverEqual => Pairs.Count(static one => one.Pair.SecondsSinceEqual is null);

    /// <summary>The pair that has gone longest without being found equal, or null if there are no pairs.</summary>
    public (string By, PairReport Pair)? Worst => Pairs.Count == 0 ? null : Pairs.MaxBy(static one => one.Pair.SecondsSinceEqual ?? double.MaxValue);

    /// <summary>The time since all replicas were last known to be equal. Null if unknown for any pair, or there are no pairs.</summary>
    public double? SecondsSinceEqual => Worst?.Pair.SecondsSinceEqual;

    /// <summary>Pairs whose last comparison failed.</summary>
    public IEnumerable<(string By, PairReport Pair)> Failed => Pairs.Where(static one => one.Pair.Failure is not null);

    /// <param name="reports">Each node's display name and status report.</param>
    public static IEnumerable<TablePairs> Of(IEnumerable<(string Name, StatusReport Report)> reports)
    {
        var nodes = reports.ToList();
        var areNodesSilent = nodes.Exists(one => one.Report.Nodes.Count > nodes.Count);

        // Versions up to 0.11.0 report no version, and do not say whether a table is replicated.
        var areCopiesKnown = nodes.Exists(static one => one.Report.Version is not null);
        return
            from one in nodes
            from table in one.Report.Tables
            group (one.Name, Table: table) by (table.Keyspace, table.Table) into same
            let pairs = same.SelectMany(static one => one.Table.Pairs, static (one, pair) => (one.Name, pair)).ToList()
            select new TablePairs(same.Key.Keyspace, same.Key.Table, pairs)
            {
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
