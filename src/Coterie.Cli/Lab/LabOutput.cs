using System.Globalization;
using System.Text.Json;
using Coterie.Cli.Cql;
using Coterie.Cli.Terminals;
using Coterie.Tools.Lab;

namespace Coterie.Cli.Lab;

/// <summary>Prints a lab's report as a timeline and a table, or as JSON. With JSON, progress goes to standard error.</summary>
internal sealed class LabOutput(bool json)
{
    private const int WidthMax = 100;
    private const int WidthLeast = 20;
    private const int Margin = 16;

    /// <summary>Describes the gap of one stream in one round.</summary>
    public static string Gap(LabFigures round) => string.Create(CultureInfo.InvariantCulture, $"{round.GapsMs[0]:0} ms")
        + (round.StalledBeforeMs[0] > 0 ? $" (writes had already stalled for {Time(round.StalledBeforeMs[0])} ms before the fault)" : "");

    public void Progress(string line) => (json ? Console.Error : Console.Out).WriteLine(line);

    public void Show(LabReport report)
    {
        if (json)
        {
            Console.WriteLine(JsonSerializer.Serialize(report, LabJson.Default.LabReport));
            return;
        }

        var isTerminal = !Console.IsOutputRedirected;
        var color = isTerminal && string.IsNullOrEmpty(Environment.GetEnvironmentVariable("NO_COLOR"));
        Console.WriteLine();
        foreach (var line in Timeline.Render(Rows(report), Marks(report), report.Rate, Width(isTerminal), color))
        {
            TerminalOutput.RawOut.WriteLine(line);
        }

        Console.WriteLine(
            $"each bar is one second: writes acknowledged, out of {report.Rate:0} that were due; "
                + $"{(color ? "red" : Timeline.Missed)}: some were not; {Timeline.Down} the leader was "
                + $"{LabFaultKind.Of(report).Done}; {Timeline.Up} it was ready again");
        ResultTable.Write(
            ResultTable.CreateConsole(isTerminal),
            [("", false), .. report.Streams.Select(static stream => (stream.Name, true))],
            Figures(report));
        Console.WriteLine("leaderless IF: conditional writes to the leaderless keyspace, whose replicas agree on each without a leader");
        Show("leader-based", report.Registers);
        Show("leaderless", report.LeaderlessRegisters);
        Complain("", report);
    }

    public void Show(LabSummary summary)
    {
        if (json)
        {
            Console.WriteLine(JsonSerializer.Serialize(summary, LabJson.Default.LabSummary));
            return;
        }

        SummaryTables.Write(ResultTable.CreateConsole(!Console.IsOutputRedirected), summary);
        foreach (var run in summary.Runs)
        {
            Complain($"{LabFaultKind.Of(run).Label}: ", run);
        }
    }

    private static void Complain(string prefix, LabReport report)
    {
        foreach (var (name, writes) in report.Streams)
        {
            Complain(prefix + name, writes);
        }

        if (report.Warning is { } warning)
        {
            Console.WriteLine($"warning: {prefix}{warning}");
        }

        foreach (var call in report.Registers.Violation.Concat(report.LeaderlessRegisters.Violation))
        {
            Console.Error.WriteLine($"coterie: {prefix}not linearizable: {call}");
        }
    }

    private static void Show(string keyspace, HistoryReport registers) => Console.WriteLine(
        $"linearizable: {(registers.Linearizable ? "yes" : "NO")} ({Count(registers.Operations)} operations on {LabRegisters.Count} "
            + $"registers of the {keyspace} keyspace, {Count(registers.Unknown)} of them unknown, "
            + $"{Count(registers.Conditional)} conditional writes applied; reads at {registers.Reads})");

    private static List<string[]> Figures(LabReport report)
    {
        string[][] reads = report.Leaderless.Requests.Reads == 0 ? [] : [Row("reads that failed", SummaryTables.FailedReads)];
        return
        [
            Row("writes acknowledged", static one => Count(one.Acked)),
            Row("failed: nothing was done", static one => Count(one.Failed)),
            Row("unknown: may have been done", static one => Count(one.Unknown)),
            .. reads,
            Row("acknowledged and lost", static one => Count(one.Lost)),
            Row("removed or expired and there again", static one => Count(one.Returned)),
            Row("longest gap at a fault, median (ms)", static one => Time(one.MedianGapMs)),
            Row("longest gap at a fault, worst (ms)", static one => Time(one.LongestGapMs)),
            Row("longest gap while it came back, worst (ms)", static one => Time(one.ReturnGapMs)),
            Row("longest gap with nothing failing (ms)", static one => Time(one.CalmGapMs)),
            Row("p50 with nothing failing (ms)", static one => Time(one.P50Ms)),
            Row("p99 with nothing failing (ms)", static one => Time(one.P99Ms)),
            Row("p99.9 over all (ms)", static one => Time(one.P999Ms)),
        ];

        string[] Row(string name, Func<LabFigures, string> read) => [name, .. report.Streams.Select(stream => read(stream.Writes))];
    }

    private static string Count(long count) => count.ToString("N0", CultureInfo.InvariantCulture);

    private static string Time(double milliseconds) => milliseconds.ToString(milliseconds < 100 ? "0.0" : "0", CultureInfo.InvariantCulture);

    private static IReadOnlyList<TimelineRow> Rows(LabReport report) =>
        [.. report.Streams.Select(static stream => new TimelineRow(stream.Name, stream.Writes.AckedBySecond, stream.Writes.NotAckedBySecond))];

    private static IReadOnlyList<TimelineMark> Marks(LabReport report) =>
    [
        .. report.Faults.Select(static fault => new TimelineMark((int)fault.FromSeconds, Timeline.Down)),
        .. report.Faults.Select(static fault => new TimelineMark((int)fault.ToSeconds, Timeline.Up)),
    ];

    private static int Width(bool isTerminal) => isTerminal ? Math.Clamp((Console.WindowWidth - Margin) / 10 * 10, WidthLeast, WidthMax) : WidthMax;

    private static void Complain(string name, LabFigures report)
    {
        foreach (var (reason, count) in report.Reasons)
        {
            Console.WriteLine($"{name}: {Count(count)} not acknowledged: {reason}");
        }

        if (report.UnknownFound > 0)
        {
            Console.WriteLine($"{name}: {Count(report.UnknownFound)} of the unknown writes were applied");
        }

        if (report.Lost > 0)
        {
            Console.Error.WriteLine($"coterie: {name}: {Count(report.Lost)} acknowledged writes are LOST: {string.Join("; ", report.LostWrites)}");
        }

        if (report.Returned > 0)
        {
            Console.Error.WriteLine($"coterie: {name}: {Count(report.Returned)} are present but should not be: {string.Join("; ", report.ReturnedWrites)}");
        }

        if (report.Unread > 0)
        {
            Console.Error.WriteLine($"coterie: {name}: {Count(report.Unread)} acknowledged writes could not be verified: no answer at QUORUM");
        }

        if (report.FailedFound > 0)
        {
            Console.Error.WriteLine($"coterie: {name}: {Count(report.FailedFound)} writes were reported as not applied, but are present");
        }
    }
}
