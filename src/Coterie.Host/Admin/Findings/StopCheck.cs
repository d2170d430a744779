using Coterie.Cluster.Health;
using Coterie.Model.Consistency;
using static Coterie.Host.Admin.Findings.FindingText;

namespace Coterie.Host.Admin.Findings;

/// <summary>Answers "can I stop these nodes now?" with the findings that stopping them would cause.</summary>
internal static class StopCheck
{
    /// <summary>How long certificates must stay valid, so that a restart ends before they expire.</summary>
    private static readonly TimeSpan RestartTime = TimeSpan.FromMinutes(10);

    /// <returns>The reasons not to stop the members together; none if it is safe.</returns>
    public static IReadOnlyList<Finding> Of(ClusterSurvey survey, params IReadOnlyList<Member> members)
    {
        var stopped = members.Where(static member => !member.Peer.Removed).ToHashSet();
        if (stopped.Count == 0)
        {
            return [];
        }

        if (stopped.All(static member => member.Absence == Trouble.Down))
        {
            // A minority cannot tell dead nodes from the other side of a partition, which clients may still use.
            var machines = survey.Members.Where(static other => !other.Peer.Removed).ToLookup(static other => other.Peer.MachineId);
            return machines.Count(static nodes => nodes.Any(static other => other.IsUp)) >= ReplicaCounts.Majority(machines.Count)
                ? []
                : [Reason("The effect is not known", "most nodes cannot be reached, and may still be serving", "Ask one of them.")];
        }

        return survey.Placement is { } placement
            ? [.. Quorums(survey, placement, stopped), .. Certificates(survey, stopped), .. Work(survey, stopped)]
            : [Reason("The effect is not known", "the contact node is starting, or runs a version before 0.11.0", "Ask another node.")];
    }

    /// <summary>
    /// Finds the certificates that would prevent a restarted member from rejoining. Connections that are already open do
    /// not reveal such problems.
    /// </summary>
    private static IEnumerable<Finding> Certificates(ClusterSurvey survey, HashSet<Member> stopped)
    {
        var expired = survey.Members.Where(member => member.IsUp && member.Report?.CertificateEnds < survey.Now + RestartTime).ToList();
        if (expired.Count > 0)
        {
            var cause = $"the certificate of {List(expired)} has expired, or is about to";
            yield return Reason("Connections that a restart closes could not be opened again", cause, survey.Deployment.Renew);
        }

        foreach (var member in survey.Members.Where(member => stopped.Contains(member) && member.Report?.CertificateProblem is not null))
        {
            yield return Reason(
                $"{member.Name} could not rejoin the cluster", member.Report!.CertificateProblem!, survey.Deployment.Renew);
        }
    }

    private static IEnumerable<Finding> Quorums(ClusterSurvey survey, PlacementReport placement, HashSet<Member> stopped)
    {
        // Ignore the local level of a data centre whose nodes would all be stopped. Requests at that level go to a node of that
        // data centre, so there would be none.
        var unused = survey.Members.Where(static member => !member.Peer.Removed).GroupBy(static member => member.Peer.Datacenter)
            .Where(stopped.IsSupersetOf).Select(static same => PlacementReport.LocalLevelOf(same.Key));
        var lost =
            from layout in placement.Layouts
            where !unused.Contains(layout.Level)
            let quorums = layout.Quorums.Where(IsLost).ToList()
            where quorums.Count > 0
            group layout by (layout.Level, Why: Explain(quorums)) into same
            let keyspaces = List(same.SelectMany(static layout => layout.Keyspaces).Order(StringComparer.Ordinal))
            select Reason($"Requests at {same.Key.Level} to {keyspaces} would fail", same.Key.Why.Cause, same.Key.Why.Next);
        foreach (var finding in lost)
        {
            yield return finding;
        }

        if (IsLost(placement.Voters))
        {
            var (cause, next) = Explain([placement.Voters]);
            yield return Reason("Changes of the schema, the roles and the members would fail", cause, next);
        }

        bool IsLost(QuorumReport quorum) => survey.MembersOf(quorum.Nodes).Exists(stopped.Contains)
            && QuorumFindings.Spare(survey, quorum, other => stopped.Contains(other) ? Trouble.Down : TroubleOf(other)) < 0;

        (string Cause, string Next) Explain(List<QuorumReport> quorums) =>
            survey.MembersOf(quorums.SelectMany(static quorum => quorum.Nodes))
                .FindAll(other => !stopped.Contains(other) && TroubleOf(other) is not null) is [_, ..] troubled
                ? (Describe(troubled, TroubleOf), $"First mend or wait for {List(troubled)}.")
                : ($"a quorum needs {quorums[0].Needed} of {Count(quorums[0].Nodes.Count, "node")}",
                    stopped.Count > 1 && stopped.DistinctBy(static member => member.Peer.MachineId).Count() == 1
                        ? "Keep three copies on at least three machines, or accept the outage."
                    : stopped.Count > 1 ? "Stop fewer nodes at a time, or accept the outage."
                    : "Keep three copies on at least three nodes, or accept the outage.");
    }

    /// <summary>
    /// Finds the background work that must end before the members are stopped: recoveries and moves, which would pause,
    /// and the delivery of hints.
    /// </summary>
    private static IEnumerable<Finding> Work(ClusterSurvey survey, HashSet<Member> stopped)
    {
        var others = survey.Members.Where(other => !stopped.Contains(other) && other.IsUp).ToList();
        if (others.FindAll(static other => other.IsRecovering) is [_, ..] incomplete)
        {
            var cause = Describe(incomplete, static _ => Trouble.Incomplete);
            yield return Reason("A recovery would pause, because it needs every other replica", cause, "Wait until it has ended.");
        }

        if (survey.Newest!.Moving is not null && stopped.Any(static member => member.WriteTrouble is null))
        {
            yield return Reason("A move of data would pause", "nodes are joining or leaving, or replication is changing", "Wait for it.");
        }

        var hinted = survey.Answering.SelectMany(static one => one.Report.Nodes).Where(static peer => peer.Hints?.Count > 0);
        if (survey.MembersOf(hinted.Select(static peer => peer.Id)).FindAll(others.Contains) is [_, ..] behind)
        {
            yield return Reason(
                "Recent writes could be left with one live copy",
                $"hints are still waiting for {List(behind)}",
                "Wait until they are delivered.");
        }
    }

    /// <summary>
    /// Why a member cannot be counted toward a quorum; null if it can. It counts only if it is known to answer reads and writes in time.
    /// </summary>
    private static Trouble? TroubleOf(Member member) => member.WriteTrouble ?? member.ReadTrouble ?? member switch
    {
        { Report: null } => Trouble.Silent,
        { IsRecovering: true } => Trouble.Incomplete,
        { Report.FloorsAhead: > 0 } => Trouble.Refusing,
        { Report.Serving: false, Peer.Membership: not Membership.Joining } => Trouble.Starting,
        _ when Sicknesses.Causes.Any(one => one.Cause.DelaysRequests() && NodeFindings.Has(member, one.Cause)) => Trouble.Sick,
        { Report.IsDiskTooSlow: true } => Trouble.SlowDisk,
        _ => null,
    };

    public static Finding Reason(string effect, string cause, string next) =>
        new() { Kind = FindingKinds.UnsafeToStop, Effect = effect, Cause = cause, Next = next };
}
