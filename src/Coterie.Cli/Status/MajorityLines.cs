using Coterie.Host.Admin;
using Coterie.Model.Metadata.Ring;

namespace Coterie.Cli.Status;

/// <summary>Says what has stopped because most of its copies are lost, and what to do.</summary>
internal static class MajorityLines
{
    private const int TablesMax = 5;

    public static IEnumerable<string> Of(RecoveryReport report, IReadOnlyList<PeerReport> nodes)
    {
        // Members that are only down or starting have lost nothing.
        if (report is { LacksVoters: false, Groups: 0 } or { Starting.Count: > 0 } or { Silent.Count: > 0, Emptied.Count: 0 })
        {
            yield break;
        }

        if (report.LacksVoters)
        {
            yield return "Majority lost: most voters have lost their disks or are down, so the schema and the members cannot change";
        }

        if (report.Groups > 0)
        {
            var more = report.StoppedTables.Count > TablesMax ? $" and {report.StoppedTables.Count - TablesMax} more" : "";
            var tables = string.Join(", ", report.StoppedTables.Take(TablesMax).DefaultIfEmpty("new leader-based tables"));
            yield return $"Majority lost: {report.Groups} Raft {(report.Groups == 1 ? "group" : "groups")} can elect no leader, "
                + $"so writes and QUORUM reads of {tables}{more} fail";
        }

        if (report.Emptied.Count > 0)
        {
            yield return $"Started with an empty disk: {NamedNode.Labels(nodes, report.Emptied)}";
        }

        yield return report.Silent.Count > 0
            ? $"Start {NamedNode.Labels(nodes, report.Silent)} again. Only for disks that are lost for good: coterie take-over"
            : "If no lost disk can be brought back, continue from the surviving copies: coterie take-over";
    }
}
