using System.Globalization;

namespace Coterie.Host.Admin;

/// <summary>Summarizes the progress of range movement in one line, from the nodes' own status reports.</summary>
public static class MovingRanges
{
    /// <returns>The summary, or null if no ranges are moving.</returns>
    public static string? Describe(IEnumerable<StatusReport> reports)
    {
        var all = reports.ToList();
        if (all.MaxBy(static report => report.Epoch) is not { Moving: { } moving } newest)
        {
            return null;
        }

        var who = string.Join(" and ", new[] { Count(newest, Membership.Joining, "is joining", "are joining"), Count(newest, Membership.Leaving, "is leaving", "are leaving") }.OfType<string>());
        var (ready, total) = (all.Sum(static report => report.Moving?.Ready ?? 0), all.Sum(static report => report.Moving?.All ?? 0));
        var progress = total == 0 ? "" : string.Create(CultureInfo.InvariantCulture, $"; {ready} of {total} tables and groups of replicas are ready{Straggler(all)}");
        return (who.Length > 0 ? $"{who}: " : "") + moving.Step switch
        {
            "Filling" => $"step 1 of 2, copying data to the new replicas{progress}",
            "Joint" => $"step 2 of 2, old and new replicas answer together{progress}",
            MovingReport.Seats => "other nodes are joining the groups of leader-based keyspaces",
            MovingReport.Handover => Waiting(newest) ?? "its data has moved, and it hands its hints and batches to other nodes",
            _ => Waiting(newest) ?? "ranges will start moving in a moment",
        };
    }

    /// <summary>If exactly one node is not ready, names it, so that the operator can check its log.</summary>
    private static string Straggler(List<StatusReport> reports) =>
        reports.FindAll(static report => report.Moving?.Ready < report.Moving?.All) is [var last] && last.Nodes.FirstOrDefault(node => node.Id == last.Node) is { } own
            ? $", the rest is up to {own.Label}"
            : "";

    private static string? Waiting(StatusReport report)
    {
        var down = report.Nodes.Where(static node => !node.Up && !node.Removed).Select(static node => node.Label).ToList();
        return down.Count > 0 ? $"work that needs {string.Join(" and ", down)} is waiting until it is back or removed" : null;
    }

    private static string? Count(StatusReport report, string membership, string one, string more) => report.Nodes.Count(node => node.Membership == membership) switch
    {
        0 => null,
        1 => $"1 node {one}",
        var count => string.Create(CultureInfo.InvariantCulture, $"{count} nodes {more}"),
    };
}
