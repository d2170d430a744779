using Coterie.Cli.Cql;
using Coterie.Tools.Lab;
using Spectre.Console;

namespace Coterie.Cli.Lab;

/// <summary>Prints the result of <c>coterie lab all</c>: one table for each stream, with a row for each kind of fault.</summary>
internal static class SummaryTables
{
    private static readonly (string Heading, Func<LabFigures, string> Cell)[] Columns =
    [
        ("requests", static stream => $"{stream.Requests.Writes + stream.Requests.Reads:N0}"),
        ("failed writes", static stream => $"{stream.Requests.FailedWrites:N0}"),
        ("failed reads", FailedReads),
        ("elsewhere", static stream => $"{stream.Requests.FailedElsewhere:N0}"),
        ("late", static stream => $"{stream.Requests.FailedLate:N0}"),
        ("lost", static stream => $"{stream.Lost:N0}"),
        ("longest gap", static stream => $"{stream.LongestGapMs:N0} ms"),
    ];

    public static string FailedReads(LabFigures stream) => stream.Requests.Reads == 0 ? "-" : $"{stream.Requests.FailedReads:N0}";

    public static void Write(IAnsiConsole console, LabSummary summary)
    {
        var streams = summary.Runs
            .SelectMany(static run => run.Streams, static (run, stream) => (Fault: LabFaultKind.Of(run), stream.Name, stream.Writes))
            .GroupBy(static row => row.Name);
        foreach (var stream in streams)
        {
            console.WriteLine();
            ResultTable.Write(
                console,
                [(stream.Key, false), .. Columns.Select(static column => (column.Heading, true))],
                [.. stream.Select(static row => Row(row.Fault, row.Writes))]);
            console.WriteLine($"longest gap with nothing failing: {stream.Max(static row => row.Writes.CalmGapMs):N0} ms");
        }

        var isLinearizable = summary.Runs.All(static run => run.Registers.Linearizable && run.LeaderlessRegisters.Linearizable);
        console.WriteLine();
        console.WriteLine("failed: ended with an error or a timeout; such a write may have been applied");
        console.WriteLine("elsewhere: failed, and not with an error from the faulty node");
        console.WriteLine($"late: failed elsewhere, and sent {LabRequests.DetectionTime.TotalSeconds} s or more after the fault began");
        console.WriteLine($"linearizable: {(isLinearizable ? "yes" : "NO")} (the registers of both keyspaces)");
    }

    private static string[] Row(LabFaultKind fault, LabFigures stream) => [fault.Label, .. Columns.Select(column => column.Cell(stream))];
}
