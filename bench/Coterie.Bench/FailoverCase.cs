using System.Text.Json.Nodes;
using Coterie.Processes.Fixtures;

namespace Coterie.Bench;

/// <summary>
/// Runs <c>coterie lab failover</c> with the default timeouts, to measure how long writes stop when the leader is killed and whether any
/// leaderless write fails.
/// </summary>
internal static class FailoverCase
{
    /// <summary>Gaps have measured up to 0.6 s. A stream that does not resume by itself exceeds the bound.</summary>
    private const double GapMillisecondsBound = 15_000;

    private static readonly string[] Streams = ["leaderless", "leader_based", "conditional"];

    public static async Task RunAsync()
    {
        var lab = await CoterieCommand.RunAsync("lab", "failover", "--rounds", "2", "--calm", "1", "--down", "2", "--rate", "100", "--json");
        Verdict.Require("the lab finds no lost write, and its histories are linearizable", lab.ExitCode == 0);
        if (lab.ExitCode != 0)
        {
            await Console.Error.WriteLineAsync(lab.ToString());
            return;
        }

        var report = JsonNode.Parse(lab.Output)!;
        foreach (var name in Streams)
        {
            Console.WriteLine($"{name}: {report[name]!["failed"]} failed, {report[name]!["unknown"]} unknown");
            Verdict.AtMost($"{name}: longest gap, ms", (double)report[name]!["longest_gap_ms"]!, GapMillisecondsBound);
        }

        var leaderless = report["leaderless"]!;
        Verdict.Require("no leaderless write fails or times out", (long)leaderless["failed"]! + (long)leaderless["unknown"]! == 0);
    }
}
