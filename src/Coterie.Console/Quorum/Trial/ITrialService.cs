using Coterie.Quorum;
using Coterie.Quorum.Staleness;

namespace Coterie.WebConsole.Quorum.Trial;

/// <summary>Runs quorum trials (real writes and reads with a setting) for the page and the API, one at a time.</summary>
internal interface ITrialService
{
    /// <summary>The cluster's most recently measured delays; null if never measured.</summary>
    DelayModel? Measured { get; }

    TrialView Look();

    /// <param name="trials">The number of write-read pairs; 0 only measures the delays.</param>
    /// <returns>A sentence saying why the trial did not start, or null if it did.</returns>
    Task<string?> StartAsync(QuorumQuestion question, int trials, CancellationToken cancellationToken);

    /// <returns>The reason why there is nothing to stop, or null if the trial is stopping.</returns>
    string? Stop();
}

/// <summary>A trial's state and its chart data.</summary>
/// <param name="Curves">Null if there are no results.</param>
internal sealed record TrialView(TrialSnapshot Snapshot, TrialCurves? Curves)
{
    public static TrialView Nothing { get; } = new(TrialSnapshot.Nothing, null);
}

/// <summary>A trial's latency curves for the chart; the API returns percentiles instead.</summary>
/// <param name="Writes">Write latencies, measured at the coordinator.</param>
/// <param name="Reads">Read latencies, measured at the coordinator.</param>
/// <param name="End">The end of the time axis in milliseconds, for both the measured and the predicted curves.</param>
/// <param name="Predicted">Null if there were no measured delays to predict from.</param>
internal sealed record TrialCurves(IReadOnlyList<ChartPoint> Writes, IReadOnlyList<ChartPoint> Reads, double End, LatencyCurves? Predicted);
