using Coterie.Host.Admin.History;

namespace Coterie.WebConsole.Metrics;

/// <summary>The part of one node's metric history that the console holds.</summary>
/// <param name="Number">The node's index, which gives it the same colour on every page.</param>
/// <param name="Samples">The samples, oldest first.</param>
internal sealed record NodeTrack(string Name, int Number, double PeriodSeconds, IReadOnlyList<HistorySample> Samples)
{
    public static double ReachSeconds => HistoryReport.Reach.TotalSeconds;

    /// <summary>The node's id; null if it is unknown. A node that replaces another may have the same name, but has a new id.</summary>
    public string? Id { get; init; }

    /// <summary>Whether the node does not answer, so that all samples are from earlier polls.</summary>
    public bool IsSilent { get; init; }

    /// <summary>A sentence that explains a gap in the node's line; null if there is no gap.</summary>
    public string? Gap { get; init; }

    /// <summary>The newest sample; null if it is too old to count as current, or the node does not answer.</summary>
    public HistorySample? Current => !IsSilent && Samples is [.., var last] && AreClose(last.SecondsAgo, 0) ? last : null;

    /// <summary>Whether two sample ages are close enough that no sample is missing between them.</summary>
    public bool AreClose(double older, double newer) => older - newer <= 2 * PeriodSeconds;

    /// <summary>Prepends the older samples that the console already has, since a node loses its history when it dies.</summary>
    /// <param name="before">The node's previous track; null if there is none.</param>
    /// <param name="elapsed">The time since the previous track was fetched.</param>
    public NodeTrack After(NodeTrack? before, TimeSpan elapsed)
    {
        if (before is null)
        {
            return this;
        }

        var covered = Samples is [var first, ..] ? first.SecondsAgo + (PeriodSeconds / 2) : -1;
        var kept = before.Samples.Select(sample => sample with { SecondsAgo = sample.SecondsAgo + elapsed.TotalSeconds })
            .Where(sample => sample.SecondsAgo > covered && sample.SecondsAgo <= ReachSeconds);
        return this with { PeriodSeconds = Math.Max(PeriodSeconds, before.PeriodSeconds), Samples = [.. kept, .. Samples] };
    }
}
