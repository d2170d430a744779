using Coterie.Tools.Workloads;

namespace Coterie.Tools.Lab;

/// <summary>One stream of writes: its table, the outcome of each write, and the result of verifying them at the end.</summary>
public sealed class LabStream
{
    internal LabStream(string table, Func<string, IWorkload> createWorkload, LabLoad load, long began)
    {
        var workload = createWorkload(table);
        Table = table;
        TableDefinition = workload.TableDefinition;
        Writes = new LabWrites(workload, load, began) { Ended = Timeline.Add };
    }

    public LabWrites Writes { get; }

    public LabTimeline Timeline { get; } = new();

    /// <summary>The result of the latest check; null until that has ended.</summary>
    public LabFinding? Finding { get; private set; }

    internal string Table { get; }

    internal string TableDefinition { get; }

    public LabStreamReport Report(TimeSpan now) => Timeline.Report(Writes.Count, now, Finding) with { Checked = Writes.Checked };

    public async Task<LabFindings> CheckAsync(CancellationToken cancellationToken)
    {
        Finding = null;
        var found = await Writes.CheckAsync(cancellationToken);
        Finding = new LabFinding(found.Lost.Count, found.Unread, found.Returned.Count + found.FailedFound);
        return found;
    }
}

/// <summary>The state of one stream of writes at one moment.</summary>
/// <param name="Waiting">Writes that were sent and have no answer yet.</param>
/// <param name="LongestGapMs">The longest gap between acknowledgements so far, ignoring the first two seconds of writes.</param>
/// <param name="CurrentGapMs">The time since the last acknowledgement.</param>
/// <param name="FirstBar">The index of the first bar. Each bar covers a tenth of a second.</param>
/// <param name="Bars">Acknowledged writes per bar.</param>
/// <param name="RedBars">Failed or unknown writes per bar.</param>
/// <param name="Gaps">The gaps between acknowledgements that are long enough to draw.</param>
/// <param name="Finding">The result of verifying the writes, or null before that.</param>
public sealed record LabStreamReport(
    long Acknowledged,
    long Failed,
    long Unknown,
    long Waiting,
    double LongestGapMs,
    double CurrentGapMs,
    int FirstBar,
    IReadOnlyList<int> Bars,
    IReadOnlyList<int> RedBars,
    IReadOnlyList<LabGap> Gaps,
    LabFinding? Finding)
{
    public static LabStreamReport Nothing { get; } = new(0, 0, 0, 0, 0, 0, 0, [], [], [], null);

    /// <summary>The progress of verifying the writes, or null before that has begun.</summary>
    public LabProgress? Checked { get; init; }
}

/// <param name="Done">The reads that have ended, with or without an answer.</param>
/// <param name="Total">The reads that the check needs.</param>
public sealed record LabProgress(int Done, int Total);

/// <param name="To">The end of the gap in seconds, or null while it lasts.</param>
public sealed record LabGap(double From, double? To);

/// <param name="Lost">Acknowledged writes that are missing or changed.</param>
/// <param name="Unread">Acknowledged writes that could not be read back.</param>
/// <param name="Wrong">Writes that are present but should not be.</param>
public sealed record LabFinding(long Lost, long Unread, long Wrong)
{
    public bool IsRight => Lost == 0 && Unread == 0 && Wrong == 0;
}
