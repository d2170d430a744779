using Coterie.Cli.Cql;
using Coterie.Host.Admin;
using Coterie.Host.Admin.Findings;
using Coterie.Host.Configuration;
using Spectre.Console;

namespace Coterie.Cli.Status;

/// <summary>Prints one row for each node, then a line for each point on which the nodes disagree.</summary>
internal static class NodeTable
{
    private const int ColumnsMin = 5;

    public static void Write(IAnsiConsole console, IReadOnlyList<NodeView> views)
    {
        var machines = Machines.Labels([.. views.Select(static view => view.Node)]);
        var ordered = views.OrderBy(view => machines.GetValueOrDefault(view.Node.Id), StringComparer.Ordinal)
            .ThenBy(view => machines.Count > 0 ? view.Node.Label : view.Node.ShortName, StringComparer.Ordinal);
        var shown = Columns(views, machines).ToList();
        var columns = shown.Select(static column => (column.Name, column.RightAligned)).ToArray();
        var rows = ordered.Select(view => shown.Select(column => column.Cell(view)).ToArray()).ToList();

        // A narrow window loses columns from the right. The ids go first: commands take a node's label too.
        var count = columns.Length;
        while (count > ColumnsMin && !ResultTable.Fits(console, columns[..count].Select(static column => column.Name), rows))
        {
            count--;
        }

        ResultTable.Write(console, columns[..count], [.. rows.Select(row => row[..count])]);
        var latest = views.Max(static view => view.Report?.Epoch);
        foreach (var (node, report) in views)
        {
            var (up, down) = Witnesses(node, views);
            if (down.Count > 0 && (up.Count > 0 || report is not null))
            {
                ResultTable.PlainWriter(console).WriteLine($"{node.Label} is seen as down by {string.Join(", ", down)}");
            }

            if (report?.Epoch < latest)
            {
                ResultTable.PlainWriter(console).WriteLine(
                    $"{node.Label} lacks the latest changes to the schema or the members: it has applied {report.Epoch} of {latest}");
            }
        }
    }

    private static IEnumerable<Column> Columns(IReadOnlyList<NodeView> views, Dictionary<string, string> machines)
    {
        if (machines.Count > 0)
        {
            yield return new("machine", view => machines[view.Node.Id]);
        }

        yield return new("node", static view => view.Node.Label);
        yield return new("dc", static view => view.Node.Datacenter);
        yield return new("rack", static view => view.Node.Rack);
        yield return new("state", static view => State(view.Report) + MembershipOf(view.Node));
        yield return new("others see it", view => Opinions(view.Node, views));
        if (views.Select(static view => view.Report).OfType<StatusReport>().DistinctBy(static report => report.Version).Count() > 1)
        {
            yield return new("version", OfReport(static report => report.Version ?? "0.11.0 or older"));
        }

        yield return new("data", OfReport(static report => ByteSize.Describe(report.LoadBytes)), RightAligned: true);
        yield return new("free", static view => view.Report?.FreeBytes is { } free ? ByteSize.Describe(free) : "", RightAligned: true);
        yield return new("uptime", OfReport(static report => FindingText.Age(report.UptimeSeconds)), RightAligned: true);

        // Where the first column has names, the addresses get a column of their own.
        if (views.Any(static view => view.Node.Name is not null))
        {
            yield return new("cql", static view => view.Node.HasAddress ? view.Node.CqlAddress : "none");
        }

        yield return new("id", static view => view.Node.Id);

        static Func<NodeView, string> OfReport(Func<StatusReport, string> cell) => view => view.Report is null ? "" : cell(view.Report);
    }

    private static string MembershipOf(PeerReport node) => node.Membership == Membership.Member ? "" : $", {node.Membership}";

    private static string Opinions(PeerReport node, IReadOnlyList<NodeView> views) => Witnesses(node, views) switch
    {
        ([], []) => "",
        (_, []) => "up",
        ([], _) => "down",
        var (up, down) => $"{up.Count} up, {down.Count} down",
    };

    private static string State(StatusReport? report) => report switch
    {
        null => "no answer",
        { Sickness: [_, ..] causes } => string.Join(", ", causes),
        { ServesWithoutMajority: true } => "serving, no majority",
        { Ready: false } => "not ready",
        { IsRecovering: true } => "incomplete",
        { FloorsAhead: > 0 } => "refuses writes",
        _ => "ready",
    };

    /// <summary>Returns the labels of the other nodes that see this one as up, and of those that see it as down.</summary>
    private static (List<string> Up, List<string> Down) Witnesses(PeerReport node, IReadOnlyList<NodeView> views)
    {
        var opinions = views.Where(view => view.Node.Id != node.Id)
            .ToLookup(view => view.Report?.Nodes.FirstOrDefault(peer => peer.Id == node.Id)?.Up, static view => view.Node.Label);
        return ([.. opinions[true]], [.. opinions[false]]);
    }

    private sealed record Column(string Name, Func<NodeView, string> Cell, bool RightAligned = false);
}
