using System.Globalization;
using Coterie.Cli.Cql;
using Coterie.Host.Admin;
using Coterie.Host.Admin.Findings;
using Coterie.Host.Configuration;

namespace Coterie.Cli.Status;

/// <summary>Prints the text of <c>coterie status</c>.</summary>
internal static class StatusText
{
    public static void Show(StatusReport first, NodeView[] views, ClusterSurvey survey, IReadOnlyList<Finding> findings)
    {
        if (first.Nodes.Count > 0)
        {
            ShowNodes(first, views, survey);
            GroupTable.Show(GroupView.Of(views, NamedNode.Naming(json: false)));
            var silent = views.Where(static view => view.Report is null).Select(static view => view.Node.Label);
            StalenessTable.Show(TableStaleness.Of(views, NamedNode.Naming(json: false)), [.. silent]);
        }

        // These come last, so that a long list of tables does not push them off the screen.
        Print(FindingLines.OfAdvice(survey.Advice()));
        Print(KeyspaceAvailability.Describe(survey));
        Print(FindingLines.Of(findings).DefaultIfEmpty("No problems found"));
    }

    /// <summary>
    /// Describes how many nodes clients can use. Nodes that cannot reach a majority are counted separately: they are not ready, but
    /// they serve lower consistency levels.
    /// </summary>
    internal static string CountNodes(IReadOnlyList<NodeView> views)
    {
        var ready = views.Count(static view => view.Report is { Ready: true, IsRecovering: false, FloorsAhead: 0 });
        var alone = views.Count(static view => view.Report is { ServesWithoutMajority: true });
        return alone == 0 ? $"{ready} of {views.Count} nodes ready"
            : ready == 0 ? $"{alone} of {views.Count} nodes serving, without a majority"
            : $"{ready} of {views.Count} nodes ready, and {alone} serving without a majority";
    }

    private static void ShowNodes(StatusReport first, NodeView[] views, ClusterSurvey survey)
    {
        var machines = first.Nodes.DistinctBy(static node => node.MachineId).Count();
        var shared = machines < views.Length ? $", on {FindingText.Count(machines, "machine")}" : "";
        Console.WriteLine($"Cluster {first.Cluster} ({first.ClusterId}): {CountNodes(views)}{shared}");
        NodeTable.Write(ResultTable.CreateConsole(!Console.IsOutputRedirected), views);
        if (MovingRanges.Describe(survey.Reports) is { } moving)
        {
            Console.WriteLine(moving);
        }

        Print(views.SelectMany(view => Hints(view.Node, view.Report)).Concat(FeedLines.Of(views)));
        if (UpkeepFindings.LatestBackup(survey.Reports) is { } backup)
        {
            Console.WriteLine(backup.Last is null
                ? $"No complete backup of this cluster is known in {backup.To}"
                : $"The last complete backup, {backup.Last}{(backup.To is null ? "" : $" in {backup.To}")}, "
                    + $"began {Duration.Describe(TimeSpan.FromSeconds(backup.AgeSeconds))} ago");
            if (survey.Reports.Min(static report => report.Backup?.VerifiedAgeSeconds) is { } verified)
            {
                Console.WriteLine($"The last verified backup began {Duration.Describe(TimeSpan.FromSeconds(verified))} ago");
            }
        }
    }

    private static void Print(IEnumerable<string> lines)
    {
        foreach (var line in lines)
        {
            Console.WriteLine(line);
        }
    }

    private static IEnumerable<string> Hints(PeerReport node, StatusReport? report) =>
        from peer in report?.Nodes ?? []
        where peer.Hints is { Count: > 0 }
        select string.Create(
            CultureInfo.InvariantCulture,
            $"{node.Label} keeps {peer.Hints!.Count} {(peer.Hints.Count == 1 ? "write" : "writes")} that {peer.Label} missed: "
                + $"{ByteSize.Describe(peer.Hints.Bytes)}, "
                + $"the oldest {Duration.Describe(TimeSpan.FromSeconds(peer.Hints.OldestSeconds))} old");
}
