using System.Text.Json;
using Coterie.Protocol;
using Coterie.WebConsole.Query;

namespace Coterie.WebConsole.Quorum.Trial;

/// <summary>The timing and result of one trial request.</summary>
/// <param name="Milliseconds">The latency as the console measured it.</param>
/// <param name="Replicas">The latency of each replica that replied, in milliseconds, as the coordinator measured it.</param>
internal readonly record struct TrialAnswer(double Milliseconds, IReadOnlyList<double> Replicas, bool HasRow)
{
    /// <summary>The latency at the coordinator, which is what the model predicts: the latency of the slowest replica that the coordinator waited for. If no
    /// replica replied, because a hint sufficed, this is the latency that the console measured.</summary>
    public double AtCoordinator => Replicas.Count == 0 ? Milliseconds : Math.Min(Replicas.Max(), Milliseconds);

    /// <summary>The one-way delay between the console and the coordinator, assuming that both directions are equal.</summary>
    public double OneWayDelay => (Milliseconds - AtCoordinator) / 2;

    public static TrialAnswer Of(double milliseconds, CqlResult result)
    {
        var vote = result.Report is { } json ? JsonSerializer.Deserialize(json.Span, NodeVoteJson.Default.QueryVote) : null;
        return new TrialAnswer(
            milliseconds,
            [.. (vote?.Replicas ?? []).Where(static replica => replica.Asked).Select(static replica => replica.AnsweredAfterUs / 1_000.0).OfType<double>()],
            result.Rows.Count > 0);
    }
}

/// <summary>A write and a read of the same row.</summary>
/// <param name="Gap">The time from the acknowledgement to sending the read, in milliseconds, at the console.</param>
/// <param name="Read">Null if the read or the write failed.</param>
/// <param name="Problem">The error of the request that failed.</param>
internal readonly record struct TrialOutcome(TrialAnswer? Write, double Gap, TrialAnswer? Read, string? Problem)
{
    /// <summary>
    /// The time from the acknowledgement leaving the write's coordinator to the read reaching its coordinator. It adds the two one-way
    /// delays to the gap at the console.
    /// </summary>
    public double After => Gap + Write!.Value.OneWayDelay + Read!.Value.OneWayDelay;
}
