using static Coterie.Host.Admin.Findings.FindingText;

namespace Coterie.Host.Admin.Findings;

/// <summary>Finds background work that has stalled: range moves, anti-entropy, sweeps, feeds and their processors, and backups.</summary>
internal static class UpkeepFindings
{
    /// <summary>The lag above which a feed or a processor is reported as behind. Under load, both always lag a little.</summary>
    public const double LagSecondsMax = 60;

    public static IEnumerable<Finding> Of(ClusterSurvey survey) =>
    [
        .. Move(survey), .. Comparisons(survey), .. Differences(survey), .. Sweeps(survey), .. Feeds(survey), .. Processors(survey),
        .. UnreadLeases(survey), .. Backups(survey),
    ];

    /// <summary>The report of the latest complete backup or, if none is known, of the node that has waited longest for one.</summary>
    public static BackupReport? LatestBackup(IEnumerable<StatusReport> reports)
    {
        var backups = reports.Select(static report => report.Backup).OfType<BackupReport>().ToList();
        return backups.Where(static backup => backup.Last is not null).MinBy(static backup => backup.AgeSeconds)
            ?? backups.MaxBy(static backup => backup.AgeSeconds);
    }

    /// <summary>
    /// Reports a move of data that is blocked by a member that cannot accept writes. Its duration is no sign of a problem, since a
    /// healthy move can take hours.
    /// </summary>
    private static IEnumerable<Finding> Move(ClusterSurvey survey)
    {
        var blocking = survey.Members.Where(static member => member is { WriteTrouble: not null, Peer.Removed: false }).ToList();
        if (survey.Newest!.Moving is null || blocking.Count == 0)
        {
            yield break;
        }

        var changing = survey.Members.Where(static member => member.Peer.Membership != Membership.Member)
            .Select(static member => $"the {(member.Peer.Membership == Membership.Joining ? "join" : "leave")} of {member.Name}");
        yield return new Finding
        {
            Kind = FindingKinds.MoveStuck,
            Effect = $"Data cannot finish moving for {List(changing.DefaultIfEmpty("the last change of members, replication or racks"))}",
            Cause = Describe(blocking, static member => member.WriteTrouble),
            Next = $"Mend {List(blocking)}, and the move continues by itself.",
        };
    }

    private static IEnumerable<Finding> Comparisons(ClusterSurvey survey)
    {
        const string Risk = "can stay different, so reads at ONE can be stale, and deleted data stays on disk";
        var idle = survey.Members.Where(static member => member.Report?.RepairIntervalSeconds == 0).ToList();
        if (idle.Count > 0 && survey.Members.Count > 1)
        {
            yield return new Finding
            {
                Kind = FindingKinds.NotCompared,
                Effect = $"Replicas {Risk}",
                Cause = $"Repair:Enabled is false on {List(idle)}",
                Next = "Remove that setting, and restart the node. Until then, run `coterie repair` regularly. "
                    + "Joins, leaves and the refill of a lost disk may not finish meanwhile.",
            };
        }

        var overdue = survey.Answering.SelectMany(one => OverduePairs(survey, one.Member, one.Report)).ToList();
        if (overdue.MaxBy(static pair => (pair.Failure is not null, pair.Seconds)) is { } worst)
        {
            var names = survey.Members.ToDictionary(static member => member.Peer.Id, static member => member.Name, StringComparer.Ordinal);
            yield return new Finding
            {
                Kind = FindingKinds.NotCompared,
                Effect = $"Replicas of {List(overdue.Select(static pair => $"{pair.Keyspace}.{pair.Table}"))} {Risk}",
                Cause = $"{worst.Nodes} have not finished a comparison for {Age(worst.Seconds)}"
                    + (worst.Failure is { } failure ? $" ({TablePairs.Named(failure, names)})" : ""),
                Next = $"Compare them now: `coterie repair {worst.Keyspace} {worst.Table}`. If that works, raise `Repair:RowsPerSecond`.",
            };
        }
    }

    private static IEnumerable<Finding> Differences(ClusterSurvey survey) =>
        from one in survey.Answering
        from @group in one.Report.Groups ?? []
        where @group.Differing is [_, ..]
        select new Finding
        {
            Kind = FindingKinds.ReplicasDiffer,
            Effect = $"Reads of {List(@group.Differing!)} can be wrong at every consistency level",
            Cause = $"{List(survey.MembersOf(@group.Members))} do not have the same rows at the same point of their Raft log",
            Next = "Run `coterie repair` with all of them up. It refills a copy that differs from a majority, or says that none agrees.",
        };

    /// <summary>
    /// Returns the pairs of replicas whose bound on staleness is too old, or has been unknown for too long. It leaves out pairs that
    /// another finding explains, and those that a move is still filling.
    /// </summary>
    private static IEnumerable<OverduePair> OverduePairs(ClusterSurvey survey, Member member, StatusReport report) =>
        from table in report.Tables
        from bound in table.Bounds ?? []
        let peer = survey.ById.GetValueOrDefault(bound.Peer)
        where report.RepairIntervalSeconds > 0 && member.ReadTrouble is null && peer is { ReadTrouble: null, Report: not null }
        let seconds = Math.Min(bound.Seconds ?? bound.SecondsUnknown ?? 0, peer.Report!.UptimeSeconds)
        let failure = table.Pairs.FirstOrDefault(pair => pair.Peer == bound.Peer)?.Failure
        where seconds > 600 + (5 * report.RepairIntervalSeconds) && (report.Moving is null || failure is not null)
        select new OverduePair(table.Keyspace, table.Table, $"{member.Name} and {peer.Name}", seconds, failure);

    /// <summary>
    /// Reports tables whose sweeps are held up by other members. Reports from nodes that are cut off are ignored: the other nodes
    /// name them as the cause, and the two findings would contradict each other.
    /// </summary>
    private static IEnumerable<Finding> Sweeps(ClusterSurvey survey)
    {
        var nodes = survey.Answering.Where(static one => one.Member.IsUp && one.Report.HeldSweeps is [_, ..]).ToList();
        var held = nodes.SelectMany(static one => one.Report.HeldSweeps!).ToList();
        if (survey.MembersOf(held.SelectMany(static table => table.Awaited)) is not [_, ..] awaited)
        {
            yield break;
        }

        var (first, seconds) = nodes.Select(static one => (one.Member, Seconds: SecondsUntilFull(one.Report)))
            .MinBy(static one => one.Seconds ?? double.MaxValue);
        yield return new Finding
        {
            Kind = FindingKinds.SweepsHeld,
            Effect = $"Expired and deleted rows of {List(held.Select(static table => $"{table.Keyspace}.{table.Table}"))} stay on disk"
                + (seconds is { } left ? $", and at the present rate the disk of {first.Name} is full in {Age(left)}" : ""),
            Cause = $"their sweeps are held up by {List(awaited)}",
            Next = $"Bring {List(awaited)} back. For a node that is lost for good: `coterie replace` or `coterie remove`.",
        };
    }

    /// <summary>Estimates when the node's disk will be full at its present rate of growth. Null if not within ten years.</summary>
    private static double? SecondsUntilFull(StatusReport report) =>
        report.FreeBytes / report.GrowthBytesPerSecond is >= 0 and < 3_650.0 * TimeSpan.SecondsPerDay and var seconds ? seconds : null;

    private static IEnumerable<Finding> Feeds(ClusterSurvey survey) =>
        from one in survey.Answering
        from feed in one.Report.Feeds ?? []
        where feed.OldestSeconds > LagSecondsMax
        group (one.Member, feed) by $"{feed.Keyspace}.{feed.Table}" into table
        select new Finding
        {
            Kind = FindingKinds.FeedBehind,
            Effect = $"Readers of the feed of {table.Key} get writes {Age(table.Max(static one => one.feed.OldestSeconds))} late",
            Cause = $"{Count(table.Max(static one => one.feed.Writes), "write")} on {List(table.Select(static one => one.Member))} "
                + "cannot be numbered, which needs a quorum",
            Next = "Mend the other findings. If there are none, reduce the rate of writes or add nodes. No record is lost.",
        };

    /// <summary>
    /// Reports feed processors that lag. A healthy rebuild can take hours, so a processor that is rebuilding is reported only if no
    /// instance of it runs or a member is down.
    /// </summary>
    private static IEnumerable<Finding> Processors(ClusterSurvey survey) =>
        from processor in survey.Processors?.Processors ?? []
        where processor.LagSeconds > LagSecondsMax && !(processor is { Rebuilding: true, Instances: > 0 } && AreAllUp(survey))
        select new Finding
        {
            Kind = FindingKinds.ProcessorBehind,
            Effect = $"The processor '{processor.Name}' is {Age(processor.LagSeconds)} behind {processor.Keyspace}.{processor.Table}"
                + (processor.Rebuilding ? "" : $", by {Count(processor.LagRecords, "record")}"),
            Cause = processor.Instances == 0 ? "no instance of it is running"
                : processor.Rebuilding ? "it is rebuilding from the table, which needs all replicas"
                : "it is running, but has not caught up",
            Next = processor.Instances == 0
                ? $"Start the application that runs it. If the processor is retired, delete its rows from `{processor.Leases}`."
                : "If the lag has not fallen within a minute, the application's log says whether its handler fails.",
        };

    private static IEnumerable<Finding> UnreadLeases(ClusterSurvey survey)
    {
        if (survey.Processors?.Unreadable is [_, ..] tables && AreAllUp(survey) && !QuorumFindings.IsAnyLost(survey))
        {
            yield return new Finding
            {
                Kind = FindingKinds.ProcessorBehind,
                Effect = "A feed processor could be behind unnoticed",
                Cause = $"the processors of {List(tables)} could not be checked in time",
                Next = "If that lasts, delete the rows of retired processors, and watch the metric `coterie.client.feed.lag.seconds`.",
            };
        }
    }

    private static bool AreAllUp(ClusterSurvey survey) => survey.Members.All(static member => member.IsUp || member.Peer.Removed);

    /// <summary>
    /// Reports failing or overdue backups, separately for each destination. Each data centre may have its own destination, and
    /// successful backups to one must not hide failures at another.
    /// </summary>
    private static IEnumerable<Finding> Backups(ClusterSurvey survey) =>
        survey.Answering.GroupBy(static one => one.Report.Backup?.To).SelectMany(static same => BackupsOf([.. same]));

    private static IEnumerable<Finding> BackupsOf(List<(Member Member, StatusReport Report)> nodes)
    {
        if (LatestBackup(nodes.Select(static one => one.Report)) is not { } latest)
        {
            yield break;
        }

        // The same bound as in the alert CoterieBackupOld.
        var isOld = latest.AgeSeconds > (2 * latest.EverySeconds) + 1_800;
        var problems = nodes.Where(static one => one.Report.Backup?.Problem is not null)
            .GroupBy(static one => one.Report.Backup!.Problem, static one => one.Member)
            .Select(static same => $"{same.Key} (seen by {List(same)})").ToList();
        if (isOld || problems.Count > 0)
        {
            yield return new Finding
            {
                Kind = FindingKinds.BackupsFail,
                Effect = latest.Last is null
                    ? $"Backups fail, and {latest.To} has no complete one"
                    : $"Backups fail, so the writes of at least the last {Age(latest.AgeSeconds)} could not be restored",
                Cause = problems.Count > 0 ? string.Join("; ", problems.Take(3)) : "scheduled backups have not been completed",
                Next = "Mend that cause. Then make a backup with `coterie backup`, and check the others with `coterie backup --list`.",
            };
        }
    }

    private sealed record OverduePair(string Keyspace, string Table, string Nodes, double Seconds, string? Failure);
}
