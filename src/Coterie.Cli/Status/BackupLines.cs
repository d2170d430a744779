using Coterie.Host.Admin;
using Coterie.Host.Configuration;

namespace Coterie.Cli.Status;

/// <summary>Describes the last complete backup, and what keeps nodes from making the next.</summary>
internal static class BackupLines
{
    public static IEnumerable<string> Of(IReadOnlyList<NodeView> views)
    {
        var reports = views.Select(static view => view.Report?.Backup).OfType<BackupReport>().ToList();
        if (reports.Where(static report => report.Last is not null).MinBy(static report => report.AgeSeconds) is { } newest)
        {
            yield return $"The last complete backup, {newest.Last}{(newest.To is null ? "" : $" in {newest.To}")}, "
                + $"began {Duration.Describe(TimeSpan.FromSeconds(newest.AgeSeconds))} ago";
        }
        else if (reports.Count > 0)
        {
            yield return $"No complete backup of this cluster is known in {reports[0].To}";
        }

        foreach (var nodes in views.GroupBy(static view => view.Report?.Backup?.Problem, static view => view.Node.Label))
        {
            if (nodes.Key is { } problem)
            {
                yield return $"A problem with backups, seen by {string.Join(", ", nodes)}: {problem}";
            }
        }
    }
}
