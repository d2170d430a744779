using System.Globalization;
using Coterie.Cluster.Health;
using Coterie.Host.Configuration;
using static Coterie.Host.Admin.Findings.FindingText;

namespace Coterie.Host.Admin.Findings;

/// <summary>Finds the faults of single nodes that are running: their disks, clocks, links and configuration.</summary>
internal static class NodeFindings
{
    public const string WaysToFreeSpace =
        "Delete other files, enlarge the volume, or clear a snapshot (`coterie snapshot --list`). "
        + "If some space is left, you can also drop a table or add a node. Writes resume by themselves.";

    public static Finding NoAnswer { get; } = new()
    {
        Kind = FindingKinds.NoAnswer,
        Outage = true,
        Effect = "Requests probably fail",
        Cause = "no node answers at its admin address",
        Next = $"Ask another node with `coterie status --contact HOST`, or start the nodes{Deployment.Here.Start}.",
    };

    public static IEnumerable<Finding> Of(ClusterSurvey survey) =>
        survey.Members.SelectMany(member => Sicknesses(survey, member))
            .Concat(survey.Answering.SelectMany(one => Storage(survey, one.Member, one.Report)))
            .Concat(survey.Answering.SelectMany(one => Setup(one.Member, one.Report)));

    /// <summary>Returns the finding for a survey without members: no node answers, or none that answers is in a cluster.</summary>
    public static Finding WithoutMembers(ClusterSurvey survey) => survey.Reports.Count == 0
        ? NoAnswer
        : new Finding
        {
            Kind = FindingKinds.NotServing,
            Outage = true,
            Effect = "Clients cannot connect",
            Cause = $"the node is not a member of a cluster yet{Obstacle(survey.Newest!)}",
            Next = "Start the other nodes that its InitialNodes or Join names, and read its log.",
        };

    public static bool Has(Member member, Sickness cause) => member.Sickness.Contains(cause.Describe());

    private static IEnumerable<Finding> Sicknesses(ClusterSurvey survey, Member member)
    {
        // A node counts as sick only if most of its peers have faster disks. IsDiskTooSlow also covers equally slow disks.
        var isSick = Has(member, Sickness.SlowDisk);
        if (isSick || member.Report is { IsDiskTooSlow: true })
        {
            yield return new Finding
            {
                Kind = FindingKinds.SlowDisk,
                Effect = $"Requests that need {member.Name} {(isSick ? "are slow, and it may refuse its own clients" : "can time out")}",
                Cause = $"{member.Name} {(isSick ? "is sick: slow disk" : Trouble.SlowDisk.OfOne)}",
                Next = "If that lasts, check its disk with `iostat -x 1` and `dmesg`, and its CPU limit. "
                    + "Stop other work on that disk, or replace it.",
            };
        }

        // A node that is cut off from all others has its own finding.
        if (member.IsUp && Has(member, Sickness.BadNetwork))
        {
            var unseen = (member.Report?.Nodes ?? []).Where(static peer => !peer.Up).Select(static peer => peer.Id);
            var cut = survey.MembersOf(unseen).FindAll(static other => other.IsUp);
            yield return new Finding
            {
                Kind = FindingKinds.BadNetwork,
                Effect = $"Requests through {member.Name} can time out",
                Cause = $"{member.Name} is sick: bad network{(cut.Count > 0 ? $", and it cannot reach {List(cut)}" : "")}",
                Next = "Check its links to the other nodes with `ping` or `mtr`.",
            };
        }

        if (member.IsUp && Has(member, Sickness.Starved))
        {
            yield return new Finding
            {
                Kind = FindingKinds.Starved,
                Effect = $"Requests through {member.Name} are slow, and can time out",
                Cause = $"{member.Name} is sick: too little CPU time",
                Next = "Check its CPU limit, other work on its machine with `top`, and swapping with `vmstat 1`.",
            };
        }

        if (Has(member, Sickness.WrongClock))
        {
            var offset = member.Report?.ClockOffsetSeconds ?? 0;
            var size = Math.Abs(offset) < 60 ? Math.Abs(offset).ToString("0.0 s", CultureInfo.InvariantCulture) : Age(Math.Abs(offset));
            yield return new Finding
            {
                Kind = FindingKinds.WrongClock,
                Effect = "Data will expire at the wrong time if most clocks go wrong",
                Cause = $"{member.Name} is sick: wrong clock"
                    + (offset == 0 ? "" : $", {size} {(offset > 0 ? "ahead of" : "behind")} the other nodes' clocks"),
                Next = $"Correct the clock of {member.Name}: `timedatectl set-ntp true`. The node needs no restart.",
            };
        }
    }

    private static IEnumerable<Finding> Storage(ClusterSurvey survey, Member member, StatusReport report)
    {
        if (report.Disk is { } disk)
        {
            yield return new Finding
            {
                Kind = FindingKinds.DiskFull,
                Effect = member.WriteTrouble == Trouble.Full ? $"Writes that need {member.Name} fail, such as those at ALL"
                    : disk == DiskState.Low || report.StoresSetAside is [_, ..] ? $"{member.Name} will refuse writes when its disk is full"
                    : "Dropped tables cannot be brought back, and writes will soon be refused",
                Cause = $"{member.Name} has a disk that is {disk}{FreeSpace(report)}",
                Next = SetAside(report) + WaysToFreeSpace,
            };
        }

        if (report.CutFromLogs is [_, ..] kept)
        {
            yield return new Finding
            {
                Kind = FindingKinds.TornLog,
                Effect = $"If there was no power cut or system crash, {member.Name} may have lost its last writes",
                Cause = $"it has cut an unreadable end off its log, and kept it in {string.Join(", ", kept)}",
                Next = "After a power cut, nothing is needed. Otherwise check its disk with `dmesg` and `smartctl`. Writes that other "
                    + "replicas have come back by themselves. This ends after a day, or when you delete what was kept.",
            };
        }

        if (member.IsRecovering)
        {
            var remains =
                report.Incomplete > 0 ? $"tables and groups of replicas to recover: {report.Incomplete}" : "its Paxos state remains";
            var giveUp = report.Incomplete > 0 ? "`coterie repair --accept-loss NODE`" : "`coterie replace` or `coterie remove`";
            yield return new Finding
            {
                Kind = FindingKinds.NodeIncomplete,
                Effect = report.Incomplete > 0
                    ? $"Some rows have one copy fewer, and reads that need {member.Name} fail"
                    : "Conditional writes and schema changes can fail while any other node is down",
                Cause = $"{member.Name} has not recovered all the data it lost ({remains})",
                Next = QuorumFindings.NeedsTakeOver(survey)
                    ? QuorumFindings.AfterTakeOver
                    : "Keep all other nodes running and their data intact: it recovers by itself. "
                        + $"Only if one of them is gone for good: {giveUp}.",
            };
        }

        if (report.FloorsAhead > 0)
        {
            yield return new Finding
            {
                Kind = FindingKinds.FloorsAhead,
                Outage = true,
                Effect = $"Writes to {Count(report.FloorsAhead, "table")} are refused by {member.Name}",
                Cause = "a wrong clock has moved their floors into the future",
                Next = "Correct all clocks, then run `coterie reset-floors`.",
            };
        }
    }

    private static IEnumerable<Finding> Setup(Member member, StatusReport report)
    {
        var isStarting = member is { IsUp: true, Peer.Membership: not Membership.Joining } && report.Serving == false;
        if (!report.OldDisk && (isStarting || report.JoinObstacle is not null))
        {
            yield return new Finding
            {
                Kind = FindingKinds.NotServing,
                Effect = $"Clients cannot connect to {member.Name}",
                Cause = report.JoinObstacle ?? $"it is {report.ServiceDescription ?? "starting or stopping"}",
                Next = $"If that lasts, start the nodes that are down, and read its log{Deployment.Named(report.RunBy).Log}.",
            };
        }

        if (report.IsConfiguredAlone)
        {
            yield return new Finding
            {
                Kind = FindingKinds.ConfiguredAlone,
                Effect = $"Clients would reach a second, empty cluster if {member.Name} lost its disk",
                Cause = "it names only itself in InitialNodes",
                Next = "In its configuration, replace `InitialNodes` with `Join` and name other members. A file needs no restart.",
            };
        }
    }

    private static string SetAside(StatusReport report) => report.StoresSetAside is [_, ..] stores
        ? $"Earlier stores take space: {string.Join(", ", stores)}. Move them to another disk. "
            + "Do not delete them: one may have the only copy of some rows. Dropped tables are kept while they exist. "
        : "";

    private static string FreeSpace(StatusReport report) => report is { FreeBytes: { } free, DiskBytes: { } size }
        ? $" ({ByteSize.Describe(free)} of {ByteSize.Describe(size)} are free)"
        : "";

    private static string Obstacle(StatusReport report) => report.JoinObstacle is { } obstacle ? $": {obstacle}" : "";
}
