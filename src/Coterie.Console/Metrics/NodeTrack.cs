using Coterie.Host.Admin.History;

namespace Coterie.WebConsole.Metrics;

/// <summary>The history of one node, as far as a page knows it. Pure.</summary>
/// <param name="Number">Its place among the nodes, which gives it the same colour on every page.</param>
/// <param name="Samples">The oldest first.</param>
internal sealed record NodeTrack(string Name, int Number, double PeriodSeconds, IReadOnlyList<HistorySample> Samples)
{
    public static double ReachSeconds => HistoryReport.Reach.TotalSeconds;

    /// <summary>Why a part of its line is missing, as a sentence; null: nothing is.</summary>
    public string? Gap { get; init; }

    /// <summary>Its newest sample; null: that is too old to be called now.</summary>
    public HistorySample? Current => Samples is [.., var last] && AreClose(last.SecondsAgo, 0) ? last : null;

    /// <summary>No sample is missing between these two ages.</summary>
    public bool AreClose(double older, double newer) => older - newer <= 2 * PeriodSeconds;

    /// <summary>A node that dies takes its history with it, so an open page keeps what it was told before.</summary>
    /// <param name="before">What the page knew; null: nothing.</param>
    /// <param name="elapsed">Since then.</param>
    public NodeTrack After(NodeTrack? before, TimeSpan elapsed)
    {
        if (before is null)
        {
            return this;
        }

        var told = Samples is [var first, ..] ? first.SecondsAgo + (PeriodSeconds / 2) : -1;
        var kept = before.Samples.Select(sample => sample with { SecondsAgo = sample.SecondsAgo + elapsed.TotalSeconds })
            .Where(sample => sample.SecondsAgo > told && sample.SecondsAgo <= ReachSeconds);
        return this with { PeriodSeconds = Math.Max(PeriodSeconds, before.PeriodSeconds), Samples = [.. kept, .. Samples] };
    }
}
