using Coterie.Cluster.Transport;
using Coterie.Model.Consistency;
using static Coterie.Host.Admin.Findings.FindingText;

namespace Coterie.Host.Admin.Findings;

/// <summary>Finds the members that are down, and the quorums that cannot be reached.</summary>
internal static class QuorumFindings
{
    public const string AfterTakeOver = "First mend the Raft groups that can elect no leader.";

    private const string MoreNodes = "Add nodes with `coterie start --join PEER`, or lower the replication factor with `ALTER KEYSPACE`.";

    public static IEnumerable<Finding> Of(ClusterSurvey survey)
    {
        // A lost majority is reported first. Other findings tell the user to wait for recoveries and moves, and those cannot end
        // until the majority is restored.
        if (MajorityLost(survey) is { } majority)
        {
            yield return majority;
        }

        var lost = Losses(survey).ToList();
        foreach (var same in lost.GroupBy(static loss => (loss.Requests, loss.Level, loss.Outcome, loss.Cause)))
        {
            var keyspaces = same.SelectMany(static loss => loss.Keyspaces).Order(StringComparer.Ordinal).ToList();
            var leaderBased = keyspaces.Intersect(survey.Placement!.LeaderBased).ToList();
            var otherLevels = leaderBased.Count > 0 && same.Key is { Requests: not "Reads", Level: "QUORUM" }
                ? $", as do writes to {List(leaderBased)} at every level"
                : "";
            yield return new Finding
            {
                Kind = FindingKinds.QuorumLost,
                Outage = true,
                Effect = $"{same.Key.Requests} at {same.Key.Level} to {List(keyspaces)} {same.Key.Outcome}{otherLevels}",
                Cause = same.Key.Cause,
                Next = Remedy(survey, same.First().Culprits),
            };
        }

        var named = lost.SelectMany(static loss => loss.Culprits).ToHashSet();
        if (VotersDown(survey) is { } voters)
        {
            var next = named.IsSupersetOf(voters) ? "This ends with the outage." : Remedy(survey, voters);
            named.UnionWith(voters);
            var isPlacementKnown = survey.Placement is not null;
            yield return new Finding
            {
                Kind = isPlacementKnown ? FindingKinds.VotersDown : FindingKinds.QuorumLost,
                Outage = !isPlacementKnown,
                Effect = isPlacementKnown ? "Changes of the schema, the roles and the members fail" : "Requests at QUORUM probably fail",
                Cause = Describe(voters, static member => member.Absence),
                Next = next,
            };
        }

        if (survey.Members.Where(member => member is { IsUp: false, Peer.Removed: false } && !named.Contains(member)).ToList()
            is [_, ..] absent)
        {
            yield return new Finding
            {
                Kind = FindingKinds.NodeDown,
                Effect = EffectOfAbsence(survey, absent),
                Cause = Describe(absent, static member => member.Absence),
                Next = Remedy(survey, absent),
            };
        }
    }

    /// <summary>How many more members the quorum could lose. Negative if it has lost too many.</summary>
    public static int Spare(ClusterSurvey survey, QuorumReport quorum, Func<Member, Trouble?> troubleOf) =>
        quorum.Nodes.Count(id => survey.ById.TryGetValue(id, out var member) && troubleOf(member) is null) - quorum.Needed;

    public static bool IsAnyLost(ClusterSurvey survey) => Losses(survey).Any();

    /// <summary>Whether Raft groups have lost most of their copies, so that waiting cannot help.</summary>
    public static bool NeedsTakeOver(ClusterSurvey survey) => MajorityLost(survey) is { Outage: true };

    private static IEnumerable<Loss> Losses(ClusterSurvey survey) =>
        (survey.Placement?.Layouts ?? []).Select(layout => LossOf(survey, layout)).OfType<Loss>();

    private static Loss? LossOf(ClusterSurvey survey, LayoutReport layout)
    {
        var writes = layout.Quorums.Where(quorum => Spare(survey, quorum, static member => member.WriteTrouble) < 0).ToList();
        var reads = layout.Quorums.Where(quorum => Spare(survey, quorum, static member => member.ReadTrouble) < 0).ToList();
        var failing = writes.Union(reads).ToList();
        if (failing.Count == 0)
        {
            return null;
        }

        var culprits = survey.MembersOf(failing.SelectMany(static quorum => quorum.Nodes)).FindAll(member => TroubleOf(member) is not null);
        var share = failing.Sum(static quorum => quorum.Share);
        var cause = failing.Find(static quorum => quorum.Nodes.Count < quorum.Needed) is { } scarce && culprits.Count == 0
            ? $"a quorum needs {scarce.Needed} replicas, and there {(scarce.Nodes.Count == 1 ? "is" : "are")} only {scarce.Nodes.Count}"
            : Describe(culprits, TroubleOf);
        var hasNoReplica = failing.TrueForAll(quorum => Spare(survey, quorum, static member => member.Absence) == -quorum.Needed);

        // A recovering node refuses reads only of the tables that it still lacks, and its report does not name them.
        var verb = writes.Count == 0 ? "can fail" : "fail";
        return new Loss(
            layout.Keyspaces,
            hasNoReplica && layout.Level == "QUORUM" ? "every level" : layout.Level,
            reads.Count == 0 ? "Writes" : writes.Count == 0 ? "Reads" : "Writes and reads",
            failing.Count < layout.Quorums.Count ? $"{verb} for {Percent(share)} of the keys" : verb,
            cause,
            culprits);

        Trouble? TroubleOf(Member member) =>
            (writes.Count > 0 ? member.WriteTrouble : null) ?? (reads.Count > 0 ? member.ReadTrouble : null);
    }

    /// <returns>The voters that are absent, if the others are no majority; otherwise null.</returns>
    private static List<Member>? VotersDown(ClusterSurvey survey)
    {
        var voters = VotersOf(survey);
        var absent = survey.MembersOf(voters.Nodes).FindAll(static member => !member.IsUp);
        return absent.Count > 0 && Spare(survey, voters, static member => member.Absence) < 0 ? absent : null;
    }

    /// <summary>
    /// Returns the quorum of the metadata log's voters. If the placement is unknown, all members are assumed to be voters, which is
    /// exact for up to five members.
    /// </summary>
    private static QuorumReport VotersOf(ClusterSurvey survey)
    {
        var all = survey.Members.Where(static member => member.Peer is { Removed: false, Membership: not Membership.Joining }).ToList();
        return survey.Placement?.Voters
            ?? new QuorumReport(all.ConvertAll(static member => member.Peer.Id), ReplicaCounts.Majority(all.Count), Share: 1);
    }

    private static string EffectOfAbsence(ClusterSurvey survey, List<Member> absent)
    {
        if (survey.Placement is not { } placement)
        {
            return "Requests at ALL fail, and those at QUORUM may";
        }

        var ids = absent.Select(static member => member.Peer.Id).ToHashSet(StringComparer.Ordinal);
        var hit = (from layout in placement.Layouts
                   from quorum in layout.Quorums
                   where quorum.Nodes.Any(ids.Contains)
                   select (layout, quorum, Spare: Spare(survey, quorum, static member => member.Absence))).ToList();
        var atRisk =
            from one in hit
            where one.Spare == 0 || (one.Spare > 0 && one.Spare < MostOnOneMachine(one.quorum))
            from keyspace in one.layout.Keyspaces
            group keyspace by one.layout.Level into level
            select $"{level.Key} for {List(level.Order(StringComparer.Ordinal))}";
        return hit.Count == 0 ? "Clients have fewer nodes to use"
            : string.Join(", or ", atRisk) is { Length: > 0 } levels ? $"Requests at ALL fail, and one more failure would stop {levels}"
            : "Requests at ALL fail, but QUORUM still works";

        int MostOnOneMachine(QuorumReport quorum) => survey.MembersOf(quorum.Nodes).Where(static member => member.IsUp)
            .CountBy(static member => member.Peer.MachineId).Max(static machine => machine.Value);
    }

    private static string Remedy(ClusterSurvey survey, List<Member> culprits)
    {
        var steps = culprits.GroupBy(static member => member.WriteTrouble ?? member.ReadTrouble).Select(same =>
            same.Key == Trouble.Down ? Restart(survey, [.. same])
            : same.Key == Trouble.Unconnected ? ConnectionFindings.MendFirst
            : same.Key == Trouble.CutOff ? $"Check the network between {List(same)} and the other nodes: firewall, routes and certificates."
            : same.Key == Trouble.Full ? $"Free disk space on {List(same)}. {NodeFindings.WaysToFreeSpace}"
            : same.Key == Trouble.OldDisk ? $"Follow the advice on the old disk of {List(same)}."
            : NeedsTakeOver(survey) ? AfterTakeOver
            : same.Key == Trouble.Removed ? $"{MoreNodes} If enough nodes remain, wait until the copies of {List(same)} are rebuilt."
            : $"Keep all nodes running, and wait for {List(same)}.");
        return string.Join(' ', steps.Distinct().DefaultIfEmpty(MoreNodes));
    }

    private static string Restart(ClusterSurvey survey, List<Member> down)
    {
        var datacenters = survey.Members.Where(static member => !member.Peer.Removed).GroupBy(
            static member => member.Peer.Datacenter).ToList();
        if (datacenters.Count > 1 && datacenters.Find(same => same.Count() > 1 && same.ToHashSet().SetEquals(down)) is { Key: var lost })
        {
            return $"All of {lost} is down or cut off, and it catches up by itself when it returns. "
                + $"Only if it is gone for good, because that can lose data: `coterie take-over --datacenter {lost}`.";
        }

        var label = down is [var only] ? only.Peer.Label : "NODE";
        var replaced = down.DistinctBy(static member => member.Peer.MachineId).Count() == 1
            ? string.Join(',', down.Select(static member => member.Peer.Label))
            : label;
        var displaced = down.Find(static member => !member.Peer.HasAddress) is { } one
            ? $" Another member has the last address of {one.Name}."
            : "";
        if (down.TrueForAll(static member => member.ConnectFailures.Any(static one => one.Kind == ConnectFailureKind.OtherCluster)))
        {
            return $"{ConnectionFindings.MendFirst} If the other cluster's node is not {List(down)}, start that again.";
        }

        var running = survey.Members.Where(static member => member.IsUp).Select(static member => member.Peer.MachineId).ToHashSet();
        var start = down.TrueForAll(member => running.Contains(member.Peer.MachineId))
            ? $"Read the log of the machine of {List(down)}, whose other nodes are up{survey.Deployment.Log}.{displaced}"
            : $"Start {List(down)} again{survey.Deployment.Start}.{displaced}";
        var allDown = survey.Members.Where(static member => member.Absence == Trouble.Down).Select(static member => member.Peer.Label);

        // Suggest a takeover only if the voters lack a majority even when all running members are counted, since
        // those can be brought back.
        return Spare(survey, VotersOf(survey), static member => member.IsRunning ? null : member.Absence) < 0
            ? $"{start} The network may instead have cut off {List(survey.Members.Where(static member => member.IsUp))}, "
                + "so first ask one of the others for its status. "
                + "Only for nodes that are gone for good, because it can lose data: "
                + $"`coterie take-over {string.Join(' ', allDown)}`."
            : $"{start} If it is running, it is frozen or cut off. "
                + $"Only for a node that is gone for good: `coterie replace {replaced} --config FILE --join PEER` on a new machine or, "
                + $"if the other nodes are enough for all copies, `coterie remove {label}`.";
    }

    private static Finding? MajorityLost(ClusterSurvey survey)
    {
        // Members that are only down or starting have lost nothing.
        if (survey.Recovery is not { } lost
            || lost is { LacksVoters: false, Groups: 0 } or { Starting.Count: > 0 } or { Silent.Count: > 0, Emptied.Count: 0 })
        {
            return null;
        }

        var tables = List(lost.StoppedTables.DefaultIfEmpty("new leader-based tables"));
        var emptied = lost.Emptied.Count > 0
            ? $"{List(survey.MembersOf(lost.Emptied))} started with an empty disk"
            : "most copies are lost";
        return new Finding
        {
            Kind = FindingKinds.MajorityLost,
            Outage = lost.Groups > 0,
            Effect = lost.Groups == 0 ? "Changes of the schema and the members fail"
                : $"Writes and QUORUM reads of {tables} fail{(lost.LacksVoters ? ", as do changes of the schema and the members" : "")}",
            Cause = lost.Groups == 0 ? $"most voters have lost their votes, since {emptied}"
                : $"{Count(lost.Groups, "Raft group")} can elect no leader, since {emptied}",
            Next = survey.MembersOf(lost.Silent).Exists(static member => member.RefusesConnections) ? ConnectionFindings.MendFirst
                : lost.Silent.Count > 0 ? $"Start {List(survey.MembersOf(lost.Silent))} again. "
                    + "Only for disks that are lost for good: `coterie take-over`."
                : lost.Groups == 0 ? "This ends a minute after all members are up. Only if it does not: `coterie take-over`."
                : "If no lost disk can be brought back, continue from the surviving copies: `coterie take-over`.",
        };
    }

    /// <summary>A consistency level that some keyspaces cannot reach, and the members that are the cause.</summary>
    /// <param name="Requests">The kinds of request that fail.</param>
    /// <param name="Outcome">The words "fail" or "can fail", followed by the share of the keys unless all are affected.</param>
    private sealed record Loss(
        IReadOnlyList<string> Keyspaces, string Level, string Requests, string Outcome, string Cause, List<Member> Culprits);
}
