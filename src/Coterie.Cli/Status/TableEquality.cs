using Coterie.Host.Admin;

namespace Coterie.Cli.Status;

/// <summary>How long ago all replicas of a table were last known to be equal, combined from the nodes' repair reports.</summary>
/// <param name="SecondsSinceEqual">The maximum over all pairs. Null if any pair has not been found equal since the node that compares it started.</param>
/// <param name="Pairs">How many pairs of replicas the responding nodes compare.</param>
/// <param name="PairsNeverEqual">How many of those pairs are not known to have been equal.</param>
/// <param name="Failures">Pairs whose last comparison failed.</param>
internal sealed record TableEquality(
    string Keyspace, string Table, double? SecondsSinceEqual, int Pairs, int PairsNeverEqual, IReadOnlyList<PairFailure> Failures)
{
    /// <inheritdoc cref="TablePairs.WhyNoPairs"/>
    public string? WhyNoPairs { get; init; }

    public static IReadOnlyList<TableEquality> Of(IReadOnlyList<NodeView> views, Func<PeerReport, string> nameOf)
    {
        var names = views.ToDictionary(static view => view.Node.Id, view => nameOf(view.Node), StringComparer.Ordinal);
        return
        [
            .. from table in TablePairs.Of(views.Where(static view => view.Report is not null).Select(view => (nameOf(view.Node), view.Report!)))
               orderby table.Keyspace, table.Table
               select new TableEquality(
                   table.Keyspace,
                   table.Table,
                   table.SecondsSinceEqual,
                   table.Pairs.Count,
                   table.NeverEqual,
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
