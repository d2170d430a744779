using System.Text.Json.Nodes;
using Coterie.Processes.Fixtures;

namespace Coterie.Bench;

/// <summary>
/// Runs <c>coterie lab failover</c> with the default timeouts, to measure how long writes stop when the leader is killed and whether any
/// leaderless write fails.
/// </summary>
internal static class FailoverCase
{
    private const double GapMillisecondsMax = 15_000;

    private static readonly string[] Streams = ["leaderless", "leader_based", "conditional"];

    /// <returns>1 if a leaderless write fails or times out, or if any stream stops for more than 15 s.</returns>
    public static async Task<int> RunAsync()
    {
        var lab = await CoterieCommand.RunAsync("lab", "failover", "--rounds", "2", "--calm", "1", "--down", "2", "--rate", "100", "--json");
        if (lab.ExitCode != 0)
        {
            await Console.Error.WriteLineAsync(lab.ToString());
            return 1;
        }

        var report = JsonNode.Parse(lab.Output)!;
        foreach (var name in Streams)
        {
            Console.WriteLine($"{name}: longest gap {report[name]!["longest_gap_ms"]} ms, {report[name]!["failed"]} failed, {report[name]!["unknown"]} unknown");
        }

        var leaderless = report["leaderless"]!;
        return (long)leaderless["failed"]! + (long)leaderless["unknown"]! == 0 && Streams.All(name => (double)report[name]!["longest_gap_ms"]! <= GapMillisecondsMax) ? 0 : 1;
    }
}
