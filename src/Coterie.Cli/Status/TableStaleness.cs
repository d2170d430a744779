using Coterie.Host.Admin;

namespace Coterie.Cli.Status;

/// <summary>How stale a table's replicas can be, combined from the nodes' reports.</summary>
/// <param name="SecondsStale">The greatest bound of the nodes that have answered. Null if one is unknown, or there is none.</param>
/// <param name="Pairs">How many pairs of replicas the responding nodes compare.</param>
/// <param name="Failures">Pairs whose last comparison failed.</param>
internal sealed record TableStaleness(
    string Keyspace, string Table, double? SecondsStale, IReadOnlyList<RegionBound> Regions, int Pairs, IReadOnlyList<PairFailure> Failures)
{
    /// <inheritdoc cref="TablePairs.WhyNoPairs"/>
    public string? WhyNoPairs { get; init; }

    public static IReadOnlyList<TableStaleness> Of(IReadOnlyList<NodeView> views, Func<PeerReport, string> nameOf)
    {
        var names = views.ToDictionary(static view => view.Node.Id, view => nameOf(view.Node), StringComparer.Ordinal);
        return
        [
            .. from table in TablePairs.Of(views.Where(static view => view.Report is not null).Select(view => (nameOf(view.Node), view.Report!)), nameOf)
               orderby table.Keyspace, table.Table
               select new TableStaleness(
                   table.Keyspace,
                   table.Table,
                   table.SecondsStale,
                   table.Regions,
                   table.Pairs.Count,
                   [.. table.Failed.Select(one => new PairFailure(one.By, names.GetValueOrDefault(one.Pair.Peer, one.Pair.Peer), TablePairs.Named(one.Pair.Failure!, names)))])
               {
                   WhyNoPairs = table.WhyNoPairs,
               },
        ];
    }
}

/// <param name="Node">The node that runs the comparison.</param>
/// <param name="Peer">The other replica.</param>
internal sealed record PairFailure(string Node, string Peer, string Reason);
