using Coterie.Cli.Lab;
using Coterie.Tools.Lab;
using Spectre.Console;

namespace Coterie.Cli.Tests.Lab;

public sealed class SummaryTablesTests
{
    [Fact]
    public void Each_stream_has_a_table_with_a_row_for_each_fault()
    {
        var none = LabFigures.Of([], [], TimeSpan.Zero);
        var harmed = none with { Requests = new LabRequests(1_000, 900, 5, 4, 3, 2), Lost = 1, LongestGapMs = 87.2 };
        var history = new HistoryReport(true, 0, 0, 0, "QUORUM", []);
        var kill = new LabReport("kill", "plain", 1, 200, 20, none, none, none, history, history, []);
        var slow = kill with { Fault = "slow-disk", LeaderBased = harmed, Registers = history with { Linearizable = false } };
        using var text = new StringWriter();
        var console = AnsiConsole.Create(new AnsiConsoleSettings { Out = new AnsiConsoleOutput(text) });
        (console.Profile.Width, console.Profile.Capabilities.Ansi, console.Profile.Capabilities.Unicode) = (120, false, false);

        SummaryTables.Write(console, new LabSummary([kill, slow]));

        var rows = text.ToString().Split('\n').Where(static line => line is ['|', ' ', ..])
            .Select(static line => string.Join(';', line.Split('|', StringSplitOptions.TrimEntries)[1..^1])).ToList();
        Assert.Equal(9, rows.Count);
        Assert.Equal("leader-based;requests;failed writes;failed reads;elsewhere;late;lost;longest gap", rows[3]);
        Assert.Equal(["killed;0;0;-;0;0;0;0 ms", "slow disk;1,900;5;4;3;2;1;87 ms"], rows[4..6]);
        Assert.Contains("linearizable: NO", text.ToString(), StringComparison.Ordinal);
    }
}
