using static Coterie.Host.Admin.Findings.FindingText;

namespace Coterie.Host.Admin.Findings;

/// <summary>Finds the ranges that have lost all their copies or a quorum of them, and the stores that are damaged.</summary>
internal static class LossFindings
{
    public static IEnumerable<Finding> Of(ClusterSurvey survey) =>
        (survey.Newest?.Losses ?? []).GroupBy(static loss => loss.HasNoCopy).Select(same => Of(survey, same.Key, [.. same]))
            .Concat(survey.Answering.Where(static one => one.Report.DamagedStore is not null).Select(static one => new Finding
            {
                Kind = FindingKinds.StoreDamaged,
                Effect = $"Some reads that need {one.Member.Name} fail",
                Cause = $"its store is damaged, and stays in service because {one.Report.DamagedStore}",
                Next = "Keep that store, and keep all other nodes running. It is replaced by itself once they have its rows. "
                    + "A table that it names need not be damaged, but needs more copies. "
                    + "If tables are listed as lacking writes, accept that.",
            }));

    private static Finding Of(ClusterSurvey survey, bool hasNoCopy, List<LossReport> losses)
    {
        var tables = List(losses.SelectMany(static loss => loss.Tables).Order(StringComparer.Ordinal));
        var nodes = List(losses.SelectMany(static loss => loss.Nodes)
            .Select(id => survey.ById.GetValueOrDefault(id)?.Name ?? "a former member").Order(StringComparer.Ordinal));
        return hasNoCopy
            ? new Finding
            {
                Kind = FindingKinds.RowsLost,
                Outage = true,
                Effect = $"Reads and writes of some rows of {tables} fail",
                Cause = $"all their copies were lost with the data of {nodes}",
                Next = "If a lost store still exists, as on a volume that is not mounted, stop its node, put it back and start the node. "
                    + "Delete no `store.*` directory meanwhile. Only to go on without those rows: `coterie accept-loss`.",
            }
            : new Finding
            {
                Kind = FindingKinds.WritesMayBeLost,
                Effect = $"Acknowledged writes to {tables} may be missing",
                Cause = $"a quorum of their copies was lost or damaged at once, with the data of {nodes}",
                Next = "Keep those stores, and check the tables against a backup. "
                    + "Then dismiss this: `coterie accept-loss --only-warnings`.",
            };
    }
}
