using Coterie.Cli.Cql;
using Coterie.Host.Admin;
using Coterie.Host.Configuration;
using Spectre.Console;

namespace Coterie.Cli.Status;

/// <summary>Prints one row for each node, then a line for each point on which the nodes disagree.</summary>
internal static class NodeTable
{
    private const int ColumnsMin = 5;

    private static readonly (string Name, bool RightAligned)[] Columns =
    [
        ("node", false), ("dc", false), ("rack", false), ("state", false), ("others see it", false),
        ("data", true), ("uptime", true), ("id", false),
    ];

    public static void Write(IAnsiConsole console, IReadOnlyList<NodeView> views)
    {
        // Where the first column has names, the addresses get a column of their own.
        var hasNames = views.Any(static view => view.Node.Name is not null);
        var columns = hasNames ? [.. Columns[..^1], ("cql", false), Columns[^1]] : Columns;
        var machines = Machines.Labels([.. views.Select(static view => view.Node)]);
        var ordered = views.OrderBy(view => machines.GetValueOrDefault(view.Node.Id), StringComparer.Ordinal)
            .ThenBy(view => machines.Count > 0 ? view.Node.Label : view.Node.ShortName, StringComparer.Ordinal).ToList();
        var rows = ordered.ConvertAll(view => Row(view, views, hasNames));
        if (machines.Count > 0)
        {
            columns = [("machine", false), .. columns];
            rows = [.. ordered.Zip(rows, string[] (view, row) => [machines[view.Node.Id], .. row])];
        }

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

    private static string[] Row(NodeView view, IReadOnlyList<NodeView> views, bool showsAddress)
    {
        var (node, report) = view;
        var (up, down) = Witnesses(node, views);
        return
        [
            node.Label,
            node.Datacenter,
            node.Rack,
            node.Membership == Membership.Member ? State(report) : $"{State(report)}, {node.Membership}",
            (up.Count, down.Count) switch
            {
                (0, 0) => "",
                (_, 0) => "up",
                (0, _) => "down",
                _ => $"{up.Count} up, {down.Count} down",
            },
            report is null ? "" : ByteSize.Describe(report.LoadBytes),
            report is null ? "" : Duration.Describe(TimeSpan.FromSeconds(report.UptimeSeconds)),
            .. showsAddress ? [node.HasAddress ? node.CqlAddress : "none"] : Array.Empty<string>(),
            node.Id,
        ];
    }

    private static string State(StatusReport? report) => report switch
    {
        null => "no answer",
        { Sickness: [_, ..] causes } => string.Join(", ", causes),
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
}
