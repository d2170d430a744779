using System.Globalization;
using Coterie.Tools.Lab;
using Coterie.WebConsole.Cluster;

namespace Coterie.WebConsole.Lab;

/// <summary>
/// Describes the lab's state in a few sentences. Screen readers read them out, so they change with events and not with every number.
/// </summary>
public static class LabSentence
{
    /// <summary>A keyspace is described as waiting after this long without an acknowledgement.</summary>
    private const double WaitsMs = 400;

    /// <summary>The length of the window in which writes count as recent. The window never starts before the last fault.</summary>
    private const double LatelySeconds = 10;

    /// <summary>The minimum number of write outcomes needed to report the share of unacknowledged writes.</summary>
    private const int OutcomesMin = LabRun.Rate / 2;

    /// <summary>The number of writes in flight in a healthy cluster.</summary>
    private const int InFlightUsual = LabRun.Rate / 5;

    public static string Of(LabSnapshot lab) => lab.Phase switch
    {
        LabPhase.Writing => $"{Sick(lab)}{Writing(lab)}{Conditional(lab)}",
        LabPhase.Checking => $"The writes have stopped. Checking that every acknowledged write is there. {Away(lab)}".TrimEnd(),
        LabPhase.Done => $"{Found(lab)}{Advice(lab)}",
        _ => $"{Sick(lab)}{Away(lab)}".TrimEnd() is { Length: > 0 } faults
            ? $"{faults} Start the writes to see what that costs."
            : "Start the writes. Then kill the leader.",
    };

    /// <summary>Which of the two keyspaces currently acknowledges no writes.</summary>
    public static (bool Leaderless, bool LeaderBased) Waits(LabSnapshot lab) => lab.Phase == LabPhase.Writing
        ? (lab.Leaderless.CurrentGapMs > WaitsMs, lab.LeaderBased.CurrentGapMs > WaitsMs)
        : (false, false);

    public static bool AnyWaits(LabSnapshot lab) => Waits(lab) != (false, false) || ConditionalWaits(lab);

    private static bool ConditionalWaits(LabSnapshot lab) => lab.Phase == LabPhase.Writing && lab.Conditional.CurrentGapMs > WaitsMs;

    /// <summary>Returns a sentence if conditional writes are waiting while other writes to their keyspace continue; otherwise an empty string.</summary>
    private static string Conditional(LabSnapshot lab) => ConditionalWaits(lab) && !Waits(lab).Leaderless ? " Conditional writes to the leaderless keyspace are waiting." : "";

    private static string Writing(LabSnapshot lab)
    {
        var away = lab.Nodes.Count(IsAway);
        var waits = Waits(lab);
        if (away == 0)
        {
            var isAnySick = lab.Nodes.Any(IsSick);
            var calm = waits switch
            {
                (false, false) when ConditionalWaits(lab) => "Both keyspaces take other writes.",
                (false, false) when isAnySick || HasFailedLately(lab) => "Both keyspaces keep taking writes.",
                (false, false) => "Both keyspaces take every write.",
                (false, true) => "Leader-based writes are waiting. Leaderless writes continue.",
                (true, false) => "Leaderless writes are waiting. Leader-based writes continue.",
                _ => "Both keyspaces are waiting.",
            };
            return !isAnySick && lab.Faults is [.., var last] ? $"{last.Node} is back. {Leader(lab)}{calm}" : $"{Leader(lab)}{calm}";
        }

        if (lab.Nodes.Count > LabStreams.Replicas)
        {
            return OfMany(lab, away, waits);
        }

        if (2 * away >= lab.Nodes.Count)
        {
            return $"{Away(lab)} There is no majority, so neither keyspace can take writes at QUORUM until a node comes back.";
        }

        return OfOne(lab, waits);
    }

    /// <summary>Describes faults in a cluster with more nodes than replicas. Some rows may stay writable, so the text reports only what was measured.</summary>
    private static string OfMany(LabSnapshot lab, int away, (bool Leaderless, bool LeaderBased) waits)
    {
        var fault = lab.Faults is [.., var last] ? last.From : 0;
        if (away == 1 && lab.Seconds - fault < LatelySeconds)
        {
            return OfOne(lab, waits);
        }

        if (waits == (true, true))
        {
            return $"{Away(lab)} No writes are being acknowledged.";
        }

        var from = Math.Max(fault, lab.Seconds - LatelySeconds);
        if (Missing(lab.Leaderless, from) is not { } leaderless || Missing(lab.LeaderBased, from) is not { } leaderBased)
        {
            return Away(lab);
        }

        if (waits == (false, false) && (leaderless, leaderBased) == (0, 0))
        {
            return away == 1 ? OfOne(lab, waits) : $"{Away(lab)} Both keyspaces keep taking writes.";
        }

        var why = away > 1 ? "Rows with two replicas down cannot be written. Recently," : "Recently,";
        var wait = waits.Leaderless ? " Leaderless writes are waiting." : waits.LeaderBased ? " Leader-based writes are waiting." : "";
        return $"{Away(lab)} {why} {Share(leaderless)} of the leaderless and {Share(leaderBased)} of the leader-based writes were not acknowledged.{wait}";
    }

    /// <summary>The share of unacknowledged writes since the given time, or null if there are too few writes.</summary>
    private static double? Missing(LabStreamReport stream, double from)
    {
        var old = Math.Max(0, (int)Math.Ceiling(from * LabTimeline.BarsPerSecond) - stream.FirstBar);
        var acknowledged = stream.Bars.Skip(old).Sum();
        var missing = stream.RedBars.Skip(old).Sum() + (stream.Waiting > InFlightUsual ? stream.Waiting : 0);
        return acknowledged + missing < OutcomesMin ? null : (double)missing / (acknowledged + missing);
    }

    /// <summary>Describes a fraction in words, such as "about half", so that the text changes less often than a number would.</summary>
    private static string Share(double share) => share switch
    {
        0 => "none",
        < 0.125 => "a few",
        < 0.375 => "about a quarter",
        < 0.625 => "about half",
        < 0.875 => "about three quarters",
        < 1 => "nearly all",
        _ => "all",
    };

    private static string OfOne(LabSnapshot lab, (bool Leaderless, bool LeaderBased) waits) =>
        lab.Faults.LastOrDefault(one => one.To is null && !IsSick(lab.Nodes.First(node => node.Name == one.Node))) is { } fault
            ? During(lab, fault, waits)
            : $"{Away(lab)} {Leader(lab)}";

    private static string During(LabSnapshot lab, LabFaultReport fault, (bool Leaderless, bool LeaderBased) waits)
    {
        if (lab.Nodes.First(node => node.Name == fault.Node).State == LabNodeState.Starting)
        {
            return $"{fault.Node} is starting and catching up.";
        }

        var did = fault.What == "died" ? "died" : $"was {fault.What}";
        if (Enum.GetValues<LabStreamKind>().Max(fault.StalledMs) is var stalled and > 0)
        {
            return $"{fault.Node} {did}. Writes had already paused for {Milliseconds(stalled)}, which is not charged to this fault.";
        }

        if (!fault.Led)
        {
            return $"{fault.Node} {did}. It was not a leader, so no election is needed. "
                + (waits == (false, false) ? "Both keyspaces keep taking writes." : "Its requests are being retried on other nodes.");
        }

        if (lab.Nodes.All(static node => node.Leads == 0) || waits.LeaderBased)
        {
            return $"The leader, {fault.Node}, {did}. Leader-based writes are waiting for an election. "
                + (waits.Leaderless ? "Leaderless writes are waiting for an answer." : "Leaderless writes continue.");
        }

        var leaderBased = Waited(LabStreamKind.LeaderBased);
        var leaderless = Waited(LabStreamKind.Leaderless);
        var conditional = Waited(LabStreamKind.Conditional);

        // With several Raft groups, only writes to the failed leader's groups waited, so the measured pause understates their wait.
        return lab.Nodes.Max(static node => node.Groups) > 1
            ? $"The leader, {fault.Node}, {did}. {Leader(lab)}Writes to its groups waited for an election. "
                + $"Longest pauses: leader-based {leaderBased}, leaderless {leaderless}, conditional {conditional}."
            : $"The leader, {fault.Node}, {did}. {Leader(lab)}Leader-based writes waited {leaderBased}, leaderless writes {leaderless}, conditional ones {conditional}.";

        string Waited(LabStreamKind stream) => Milliseconds(lab.Charged(fault, stream).GapMs(stream));
    }

    private static string Found(LabSnapshot lab)
    {
        var streams = lab.Streams();
        var findings = streams.Select(static stream => stream.Finding).OfType<LabFinding>().ToList();
        if (findings.Count < streams.Length)
        {
            return "The writes have stopped.";
        }

        var count = streams.Sum(static stream => stream.Acknowledged).ToString("N0", CultureInfo.InvariantCulture);
        var all = new LabFinding(
            findings.Sum(static one => one.Lost), findings.Sum(static one => one.Unread), findings.Sum(static one => one.Wrong));
        return all.IsRight ? $"All {count} acknowledged writes are there." : $"Of {count} acknowledged writes, {Defects(all)}.";
    }

    /// <summary>Lists what a check found wrong. It leaves out zeros: "0 are lost" is not known while writes are unread.</summary>
    public static string Defects(LabFinding found)
    {
        (long Count, string Text)[] kinds =
        [
            (found.Lost, ClusterText.Count(found.Lost, "is lost", "are lost")),
            (found.Unread, $"{ClusterText.Rate(found.Unread)} could not be read"),
            (found.Wrong, $"{ClusterText.Rate(found.Wrong)} should not be there"),
        ];
        return ClusterText.List([.. kinds.Where(static kind => kind.Count > 0).Select(static kind => kind.Text)]);
    }

    private static string Advice(LabSnapshot lab) => !lab.CanCheckAgain ? ""
        : lab.Nodes.Any(static node => IsAway(node) && node.State != LabNodeState.Starting) ? " Bring the nodes back, then check again."
        : " Check again to read them.";

    private static bool HasFailedLately(LabSnapshot lab) =>
        lab.Streams().Any(stream => Missing(stream, Math.Max(0, lab.Seconds - LatelySeconds)) > 0);

    /// <summary>Names the leader, with a trailing space. The result is empty if no leader is known.</summary>
    private static string Leader(LabSnapshot lab)
    {
        var leader = lab.Nodes.Where(static node => node.Leads > 0).MaxBy(static node => node.Leads);
        return leader is null ? "" : leader.Leads == leader.Groups ? $"{leader.Name} leads. " : $"{leader.Name} leads {leader.Leads} of {leader.Groups} groups. ";
    }

    private static bool IsAway(LabNodeReport node) => node.State is not (LabNodeState.Up or LabNodeState.Alone) && !IsSick(node);

    private static bool IsSick(LabNodeReport node) => node.State is LabNodeState.SlowDisk or LabNodeState.WrongClock;

    /// <summary>Names each sick node and its fault, with a trailing space.</summary>
    private static string Sick(LabSnapshot lab) =>
        string.Concat(lab.Nodes.Where(IsSick).Select(static node => $"{node.Name} has a {Word(node.State)}. "));

    private static string Away(LabSnapshot lab) => string.Join(' ', lab.Nodes.Where(IsAway).Select(static node => $"{node.Name} is {Word(node.State)}."));

    public static string Word(LabNodeState state) => state switch
    {
        LabNodeState.Up => "up",
        LabNodeState.Alone => "up, but sees no majority",
        LabNodeState.Starting => "coming up",
        LabNodeState.Paused => "paused",
        LabNodeState.CutOff => "cut off",
        LabNodeState.SlowDisk => "slow disk",
        LabNodeState.WrongClock => "wrong clock",
        _ => "dead",
    };

    public static string Milliseconds(double milliseconds) => milliseconds < 10_000
        ? $"{Math.Round(milliseconds).ToString("N0", CultureInfo.InvariantCulture)} ms"
        : $"{(milliseconds / 1000).ToString("N1", CultureInfo.InvariantCulture)} s";
}
