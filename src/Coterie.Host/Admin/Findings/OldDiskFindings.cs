using Coterie.Replica.Stores;
using static Coterie.Host.Admin.Findings.FindingText;

namespace Coterie.Host.Admin.Findings;

/// <summary>
/// Finds stores that are old, abandoned or in dispute. Its advice moves a store away only if the other nodes are known to be better.
/// </summary>
internal static class OldDiskFindings
{
    public const string ForAbandoned = "If the rollback was intended, start the node that missed it on the same snapshot. "
        + "Only if it has none, move its `store` away, which gives up the rows that have no other copy. "
        + "If the rollback was a mistake, or was undone, keep that store: it is the best copy.";

    public const string ForDispute = "Move no store away until you know which nodes have the data that you want. "
        + "Then stop the others, move their stores away, and start them. "
        + "If the nodes were all restored from snapshots of their volumes, run `coterie declare-rollback` instead.";

    private const string Accept = "To keep its rows, although deleted ones may return, start it once with `--AcceptOldDisk=true`.";

    public static IEnumerable<Finding> Of(ClusterSurvey survey) =>
        survey.Answering.Select(one => Of(survey, one.Member, one.Report)).OfType<Finding>();

    private static Finding? Of(ClusterSurvey survey, Member member, StatusReport report) => report switch
    {
        { OldDisk: true } => new Finding
        {
            Kind = FindingKinds.OldDisk,
            Effect = $"{member.Name} serves no clients and takes no part in quorums",
            Cause = report.JoinObstacle ?? "its disk is an earlier copy",
            Next = Advice(Enum.TryParse<StoreHoldKind>(report.OldDiskKind, out var kind) ? kind : StoreHoldKind.Old),
        },
        { Serving: true, DisputedWith: [_, ..] peers } => new Finding
        {
            Kind = FindingKinds.OldDisk,
            Effect = $"{member.Name} exchanges nothing with {List(survey.MembersOf(peers))}",
            Cause = "their stores contradict each other, and no recorded rollback decides which is old",
            Next = ForDispute,
        },
        _ => null,
    };

    private static string Advice(StoreHoldKind kind) => kind switch
    {
        StoreHoldKind.Abandoned => ForAbandoned,
        StoreHoldKind.Disputed => ForDispute,
        StoreHoldKind.OldAndReplaceable =>
            $"To give up the writes that only it has, stop it, move its `store` away, and start it. {Accept}",
        _ => "Start the nodes that are down, and keep this store: it may be the best copy of some rows. "
            + $"If the nodes were all restored from snapshots of their volumes, run `coterie declare-rollback`. {Accept}",
    };
}
