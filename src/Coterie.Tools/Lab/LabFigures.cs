using System.Text.Json.Serialization;

namespace Coterie.Tools.Lab;

/// <summary>One completed round of a scripted lab: a fault and the recovery. Times are relative to the start of the lab.</summary>
/// <param name="Node">The CQL address of the node.</param>
/// <param name="From">When the fault was injected.</param>
/// <param name="Back">When the fault was undone.</param>
/// <param name="To">When all nodes were ready and saw each other again.</param>
public readonly record struct LabRound(int Round, string Node, TimeSpan From, TimeSpan Back, TimeSpan To);

/// <summary>The statistics of one finished stream of writes. <c>coterie lab --json</c> prints the properties in this order.</summary>
public sealed record LabFigures
{
    /// <summary>The warm-up time after the start and after each recovery. It is excluded from the fault-free (calm) statistics.</summary>
    public static readonly TimeSpan Settling = TimeSpan.FromSeconds(2);

    private const int ExamplesMax = 20;

    public long Acked { get; init; }

    /// <summary>Writes that the cluster reported as not applied.</summary>
    public long Failed { get; init; }

    /// <summary>Writes that may or may not have been applied.</summary>
    public long Unknown { get; init; }

    /// <summary>The number of acknowledged writes that were lost. <see cref="LabFindings"/> explains this property and the next four.</summary>
    public long Lost { get; init; }

    public long Returned { get; init; }

    public long Unread { get; init; }

    public long UnknownFound { get; init; }

    public long FailedFound { get; init; }

    public double LongestGapMs { get; init; }

    /// <summary>The median of <see cref="GapsMs"/>. With an even number of rounds, it is the mean of the middle two.</summary>
    public double MedianGapMs { get; init; }

    /// <summary>The longest gap between acknowledgements that overlaps the recovery of a node.</summary>
    public double ReturnGapMs { get; init; }

    /// <summary>The longest gap between acknowledgements in fault-free periods, which shows the machine's own noise.</summary>
    public double CalmGapMs { get; init; }

    /// <summary>The median latency in fault-free periods.</summary>
    public double P50Ms { get; init; }

    /// <summary>The 99th percentile of the latency in fault-free periods.</summary>
    public double P99Ms { get; init; }

    /// <summary>The 99.9th percentile of the latency of all acknowledged writes.</summary>
    public double P999Ms { get; init; }

    /// <summary>For each round, the longest gap between acknowledgements that overlaps the time when the node was down.</summary>
    /// <remarks>If the writes had stalled before the fault, the gap counts only from the fault on.</remarks>
    public required IReadOnlyList<double> GapsMs { get; init; }

    /// <summary>For each round, how long the writes had already stalled when the fault was injected; 0 if they had not.</summary>
    public required IReadOnlyList<double> StalledBeforeMs { get; init; }

    public required IReadOnlyList<int> AckedBySecond { get; init; }

    /// <summary>Failed or unknown writes, by the second in which the client learned the outcome.</summary>
    public required IReadOnlyList<int> NotAckedBySecond { get; init; }

    /// <summary>The number of unacknowledged writes for each reason.</summary>
    public required IReadOnlyDictionary<string, long> Reasons { get; init; }

    /// <summary>The first few of the lost writes.</summary>
    public IReadOnlyList<string> LostWrites { get; init; } = [];

    /// <summary>The first few of the writes that are present but should not be.</summary>
    public IReadOnlyList<string> ReturnedWrites { get; init; } = [];

    /// <summary>The counts of reads and writes together.</summary>
    public LabRequests Requests { get; init; } = new(0, 0, 0, 0, 0, 0);

    [JsonIgnore]
    public bool IsRight => Lost == 0 && Returned == 0 && Unread == 0 && FailedFound == 0;

    public static LabFigures Of(IReadOnlyList<LabWrite> writes, IReadOnlyList<LabRound> faults, TimeSpan end)
    {
        var acked = writes.Where(static write => write.Outcome == LabOutcome.Acknowledged).ToList();
        var others = writes.Where(static write => write.Outcome != LabOutcome.Acknowledged).ToList();
        var answers = acked.Select(static write => write.Ended).Order().ToList();
        var interval = writes.Count < 2 ? TimeSpan.Zero : (writes[^1].Due - writes[0].Due) / (writes.Count - 1);
        var stalls = faults.Select(fault => fault.From - answers.LastOrDefault(answer => answer <= fault.From))
            .Select(wait => wait >= interval + LabTimeline.GapDrawn ? wait : TimeSpan.Zero).ToList();

        // Split each such stall at its fault, so that the first part counts as a gap with nothing failing.
        answers.AddRange(faults.Where((_, round) => stalls[round] > TimeSpan.Zero).Select(static fault => fault.From));
        answers.Sort();
        var calm = Latencies(acked.Where(write => IsCalm(write.Due, write.Ended, faults, end)));
        var gaps = faults.Select(fault => LongestGap(answers, fault.From, fault.Back).TotalMilliseconds).ToList();
        var sorted = gaps.Order().ToList();
        return new LabFigures
        {
            Acked = acked.Count,
            Failed = others.Count(static write => write.Outcome == LabOutcome.Failed),
            Unknown = others.Count(static write => write.Outcome != LabOutcome.Failed),
            GapsMs = gaps,
            StalledBeforeMs = [.. stalls.Select(static stall => stall.TotalMilliseconds)],
            LongestGapMs = sorted.LastOrDefault(),
            MedianGapMs = sorted.Count == 0 ? 0 : (sorted[(sorted.Count - 1) / 2] + sorted[sorted.Count / 2]) / 2,
            ReturnGapMs = faults.Select(fault => LongestGap(answers, fault.Back, fault.To).TotalMilliseconds).DefaultIfEmpty().Max(),
            CalmGapMs = LongestCalmGap(answers, faults, end).TotalMilliseconds,
            P50Ms = Percentile(calm, 0.5),
            P99Ms = Percentile(calm, 0.99),
            P999Ms = Percentile(Latencies(acked), 0.999),
            AckedBySecond = BySecond(acked, end),
            NotAckedBySecond = BySecond(others, end),
            Reasons = new SortedDictionary<string, long>(
                others.GroupBy(static write => write.Reason ?? "no answer")
                    .ToDictionary(static same => same.Key, static same => same.LongCount()),
                StringComparer.Ordinal),
        };
    }

    /// <summary>Returns the longest gap between acknowledgements that overlaps the interval. An open-ended gap is clipped to the interval.</summary>
    /// <param name="answers">The times of the acknowledgements, sorted.</param>
    public static TimeSpan LongestGap(List<TimeSpan> answers, TimeSpan from, TimeSpan to) => LabTimeline.Gaps(answers, from, from, to)
        .TakeWhile(gap => gap.Begin < to).Select(static gap => gap.End - gap.Begin).DefaultIfEmpty().Max();

    /// <summary>Adds the result of verifying the writes, and rounds the times to two decimals.</summary>
    public LabFigures ForReport(LabFindings findings) => this with
    {
        Lost = findings.Lost.Count,
        Returned = findings.Returned.Count,
        Unread = findings.Unread,
        UnknownFound = findings.UnknownFound,
        FailedFound = findings.FailedFound,
        LongestGapMs = Round(LongestGapMs),
        MedianGapMs = Round(MedianGapMs),
        ReturnGapMs = Round(ReturnGapMs),
        CalmGapMs = Round(CalmGapMs),
        P50Ms = Round(P50Ms),
        P99Ms = Round(P99Ms),
        P999Ms = Round(P999Ms),
        GapsMs = [.. GapsMs.Select(Round)],
        StalledBeforeMs = [.. StalledBeforeMs.Select(Round)],
        LostWrites = [.. findings.Lost.Order(StringComparer.Ordinal).Take(ExamplesMax)],
        ReturnedWrites = [.. findings.Returned.Order(StringComparer.Ordinal).Take(ExamplesMax)],
    };

    private static double Round(double milliseconds) => Math.Round(milliseconds, 2);

    private static TimeSpan LongestCalmGap(List<TimeSpan> answers, IReadOnlyList<LabRound> faults, TimeSpan end)
    {
        var longest = TimeSpan.Zero;
        for (var i = 1; i < answers.Count; i++)
        {
            if (answers[i] - answers[i - 1] > longest && IsCalm(answers[i - 1], answers[i], faults, end))
            {
                longest = answers[i] - answers[i - 1];
            }
        }

        return longest;
    }

    /// <summary>Whether the whole interval is calm: it overlaps no fault and no warm-up time.</summary>
    private static bool IsCalm(TimeSpan from, TimeSpan to, IReadOnlyList<LabRound> faults, TimeSpan end)
    {
        if (from < Settling || to > end)
        {
            return false;
        }

        foreach (var fault in faults)
        {
            if (from < fault.To + Settling && to > fault.From)
            {
                return false;
            }
        }

        return true;
    }

    private static List<double> Latencies(IEnumerable<LabWrite> writes) =>
        [.. writes.Select(static write => (write.Ended - write.Due).TotalMilliseconds).Order()];

    /// <param name="sorted">The values in ascending order. If there are none, the result is zero.</param>
    private static double Percentile(List<double> sorted, double part) =>
        sorted.Count == 0 ? 0 : sorted[Math.Min(sorted.Count - 1, Math.Max(0, (int)Math.Ceiling(sorted.Count * part) - 1))];

    private static int[] BySecond(List<LabWrite> writes, TimeSpan end)
    {
        var seconds = new int[(int)Math.Ceiling(end.TotalSeconds)];
        foreach (var write in writes)
        {
            var second = (int)write.Ended.TotalSeconds;
            if (write.Outcome != LabOutcome.Pending && second < seconds.Length)
            {
                seconds[second]++;
            }
        }

        return seconds;
    }
}
