using Coterie.Model.Threading;

namespace Coterie.Tools.Lab;

/// <summary>
/// The outcomes of one stream's writes over time. It is thread-safe. Writes are added in the order in which they end, so the times of the
/// acknowledgements are sorted. A gap is the time between two acknowledgements.
/// </summary>
public sealed class LabTimeline
{
    /// <summary>The number of bars in a report, which cover the last minute.</summary>
    public const int BarsShown = 600;

    public const int BarsPerSecond = 10;

    /// <summary>The shortest gap between acknowledgements that is drawn. It is several times the normal interval between writes.</summary>
    public static readonly TimeSpan GapDrawn = TimeSpan.FromMilliseconds(200);

    private static readonly TimeSpan Bar = TimeSpan.FromSeconds(1) / BarsPerSecond;

    /// <summary>How long after a fault a gap in acknowledgements can begin and still be attributed to that fault. By then a new leader is elected, and clients
    /// avoid the faulty node.</summary>
    private static readonly TimeSpan FaultCounted = TimeSpan.FromSeconds(10);

    private readonly TrackedLock _gate = new();
    private readonly List<TimeSpan> _acknowledged = [];
    private readonly List<(TimeSpan From, TimeSpan To)> _gaps = [];
    private readonly List<int> _bars = [];
    private readonly List<int> _redBars = [];
    private TimeSpan _longest;
    private long _failed;
    private long _unknown;

    /// <summary>
    /// Adds a write that has ended. An unacknowledged write counts at its due time, because its failure may be known much later.
    /// </summary>
    public void Add(LabWrite write)
    {
        using (_gate.Enter())
        {
            var bar = (int)((write.Outcome == LabOutcome.Acknowledged ? write.Ended : write.Due) / Bar);
            while (_bars.Count <= bar)
            {
                _bars.Add(0);
                _redBars.Add(0);
            }

            if (write.Outcome == LabOutcome.Acknowledged)
            {
                _bars[bar]++;
                Acknowledge(write.Ended);
                return;
            }

            _redBars[bar]++;
            _failed += write.Outcome == LabOutcome.Failed ? 1 : 0;
            _unknown += write.Outcome == LabOutcome.Failed ? 0 : 1;
        }
    }

    /// <param name="sent">How many writes were sent.</param>
    /// <param name="now">The current time, or the end of the run.</param>
    public LabStreamReport Report(long sent, TimeSpan now, LabFinding? finding)
    {
        using (_gate.Enter())
        {
            // Ignore acknowledgements that arrived after the end of the run, so that they do not hide a gap that lasted until the end.
            var until = CountUntil(_acknowledged, now);
            var last = until == 0 ? TimeSpan.Zero : _acknowledged[until - 1];
            var current = now - last;
            var first = Math.Max(0, (int)(now / Bar) - BarsShown + 1);
            var gaps = _gaps.Where(gap => gap.To > first * Bar)
                .Select(static gap => new LabGap(gap.From.TotalSeconds, gap.To.TotalSeconds)).ToList();
            if (current >= GapDrawn && until == _acknowledged.Count)
            {
                gaps.Add(new LabGap(last.TotalSeconds, null));
            }

            return new LabStreamReport(
                _acknowledged.Count,
                _failed,
                _unknown,
                Math.Max(0, sent - _acknowledged.Count - _failed - _unknown),
                Math.Max(_longest.TotalMilliseconds, current.TotalMilliseconds),
                current.TotalMilliseconds,
                first,
                [.. _bars.Skip(first)],
                [.. _redBars.Skip(first)],
                gaps,
                finding);
        }
    }

    /// <summary>Returns the longest write outage caused by each fault so far. A gap counts in full, towards one fault at most.</summary>
    /// <param name="faults">The faults in the order of their start.</param>
    /// <param name="now">The current time, or the end of the run. An open gap ends here.</param>
    public IReadOnlyList<LabCost> CostsOf(IReadOnlyList<LabFault> faults, TimeSpan now)
    {
        using (_gate.Enter())
        {
            return [.. faults.Select((_, place) => CostOf(faults, place, now))];
        }
    }

    /// <summary>
    /// Returns the longest gap that began while no node had a fault, up to the next fault. Gaps of the warm-up after the start and after a
    /// recovery are left out.
    /// </summary>
    /// <inheritdoc cref="CostsOf"/>
    public TimeSpan LongestCalmGap(IReadOnlyList<LabFault> faults, TimeSpan now)
    {
        using (_gate.Enter())
        {
            return _acknowledged.Count == 0 ? TimeSpan.Zero : _gaps.Append((From: _acknowledged[^1], To: now))
                .Where(gap => gap.To - _acknowledged[0] > LabFigures.Settling)
                .Where(gap => !faults.Any(fault => fault.From <= gap.From && gap.From <= (fault.To ?? now) + LabFigures.Settling))
                .Select(gap => faults.Select(static fault => fault.From).Where(from => from > gap.From).Append(gap.To).Min() - gap.From)
                .Append(TimeSpan.Zero).Max();
        }
    }

    /// <summary>The gaps between sorted acknowledgements, starting with the gap that contains <paramref name="from"/>.</summary>
    /// <param name="start">The beginning of the gap before the first acknowledgement.</param>
    /// <param name="end">The end of the gap after the last acknowledgement.</param>
    internal static IEnumerable<(TimeSpan Begin, TimeSpan End)> Gaps(List<TimeSpan> times, TimeSpan from, TimeSpan start, TimeSpan end)
    {
        for (var i = CountUntil(times, from) - 1; i < times.Count; i++)
        {
            var begin = i < 0 ? start : times[i];
            yield return (begin, i + 1 < times.Count ? times[i + 1] : Longer(end, begin));
        }
    }

    /// <summary>Returns the latest start of a gap attributed to this fault. That is never after the node's return or the next fault.</summary>
    private static TimeSpan CountedUntil(IReadOnlyList<LabFault> faults, int place, TimeSpan now)
    {
        var fault = faults[place];
        var until = Shorter(fault.To ?? now, fault.From + FaultCounted);
        return place + 1 < faults.Count ? Shorter(until, faults[place + 1].From) : until;
    }

    /// <summary>Whether a gap that contains this fault's start is charged to an earlier fault.</summary>
    private static bool IsOfAnEarlierFault(IReadOnlyList<LabFault> faults, int place, TimeSpan begin, TimeSpan now) =>
        Enumerable.Range(0, place).Any(earlier => begin <= faults[earlier].From
            ? faults[earlier].From - begin < GapDrawn
            : faults[place].From - begin >= GapDrawn && begin <= CountedUntil(faults, earlier, now));

    /// <summary>Whether a gap is charged to the next fault instead: it began just before that fault and lasted into it.</summary>
    private static bool IsOfTheNextFault(IReadOnlyList<LabFault> faults, int place, TimeSpan begin, TimeSpan end) =>
        place + 1 < faults.Count && end > faults[place + 1].From && faults[place + 1].From - begin < GapDrawn;

    private static TimeSpan Longer(TimeSpan one, TimeSpan other) => one > other ? one : other;

    private static TimeSpan Shorter(TimeSpan one, TimeSpan other) => one < other ? one : other;

    private LabCost CostOf(IReadOnlyList<LabFault> faults, int place, TimeSpan now)
    {
        var from = faults[place].From;
        var until = CountedUntil(faults, place, now);
        var longest = TimeSpan.Zero;
        var isInOutage = false;
        var stalled = TimeSpan.Zero;
        foreach (var (begin, end) in Gaps(_acknowledged, from, TimeSpan.Zero, now).TakeWhile(gap => gap.Begin <= Longer(from, until)))
        {
            if (begin <= from && IsOfAnEarlierFault(faults, place, begin, now))
            {
                isInOutage = end - begin >= GapDrawn;
            }
            else if (from - begin >= GapDrawn)
            {
                stalled = from - begin;
            }
            else if (begin <= from || !IsOfTheNextFault(faults, place, begin, end))
            {
                longest = Longer(longest, end - begin);
            }
        }

        return new LabCost(longest, isInOutage, stalled);
    }

    /// <summary>The number of acknowledgements up to and including this time.</summary>
    private static int CountUntil(List<TimeSpan> times, TimeSpan time)
    {
        var place = times.BinarySearch(time);
        return place < 0 ? ~place : place + 1;
    }

    private void Acknowledge(TimeSpan at)
    {
        // The wait for the first acknowledgement is startup time. It is reported only while it lasts.
        if (_acknowledged.Count > 0)
        {
            var gap = at - _acknowledged[^1];
            if (at - _acknowledged[0] > LabFigures.Settling)
            {
                _longest = Longer(_longest, gap);
            }

            if (gap >= GapDrawn)
            {
                _gaps.Add((_acknowledged[^1], at));
            }
        }

        _acknowledged.Add(at);
    }
}

/// <summary>The effect of a fault on one stream of writes.</summary>
/// <param name="LongestGap">The longest gap between acknowledgements that is charged to the fault.</param>
/// <param name="IsInOutage">True if the fault began during an outage that is charged to an earlier fault.</param>
/// <param name="StalledBefore">If the fault began during an outage that is charged to no fault, how long that had lasted; else zero.</param>
public readonly record struct LabCost(TimeSpan LongestGap, bool IsInOutage, TimeSpan StalledBefore = default);

/// <summary>A fault of a node, injected or observed. Times are relative to the start of the writes.</summary>
public sealed class LabFault(string node, string what, bool led, TimeSpan from)
{
    public string Node => node;

    public string What => what;

    public bool Led => led;

    public TimeSpan From => from;

    /// <summary>When the node served clients again or had another fault; null until then.</summary>
    public TimeSpan? To { get; set; }

    /// <summary>The node's next fault, if that fault began before the node served clients again; otherwise null.</summary>
    public string? Next { get; set; }
}
