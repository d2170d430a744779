using Coterie.Quorum;
using Coterie.Quorum.Staleness;

namespace Coterie.WebConsole.Quorum.Trial;

/// <summary>Runs quorum trials (real writes and reads with a setting) for the page and the API, one at a time.</summary>
internal interface ITrialService
{
    /// <summary>The cluster's most recently measured delays; null if never measured.</summary>
    DelayModel? Measured { get; }

    /// <summary>Whether this user can inject faults into this cluster.</summary>
    bool HasLab { get; }

    TrialView Look();

    /// <param name="trials">The number of write-read pairs; 0 only measures the delays.</param>
    /// <returns>Null if the trial has started.</returns>
    Task<TrialRefusal?> StartAsync(QuorumQuestion question, int trials, CancellationToken cancellationToken);

    /// <summary>Starts the trial of <see cref="TrialPlan.MakeWithCut"/>, whose reads are stale.</summary>
    /// <returns>Null if the trial has started.</returns>
    Task<TrialRefusal?> StartStaleReadAsync(CancellationToken cancellationToken);

    /// <returns>Null if the trial is stopping.</returns>
    TrialRefusal? Stop();
}

/// <summary>Why a trial was not started or stopped.</summary>
/// <param name="IsForbidden">Whether the user lacks a permission.</param>
internal sealed record TrialRefusal(string Reason, bool IsForbidden = false);

/// <summary>A trial's state and its chart data.</summary>
/// <param name="Curves">Null if there are no results to draw.</param>
/// <param name="Question">The trial's setting; null if no trial has run.</param>
internal sealed record TrialView(TrialSnapshot Snapshot, TrialCurves? Curves, QuorumQuestion? Question)
{
    public static TrialView Nothing { get; } = new(TrialSnapshot.Nothing, null, null);
}

/// <summary>A trial's latency curves for the chart; the API returns percentiles instead.</summary>
/// <param name="Writes">Write latencies, measured at the coordinator.</param>
/// <param name="Reads">Read latencies, measured at the coordinator.</param>
/// <param name="End">The end of the time axis in milliseconds, for both the measured and the predicted curves.</param>
/// <param name="Predicted">Null if there were no measured delays to predict from.</param>
internal sealed record TrialCurves(IReadOnlyList<ChartPoint> Writes, IReadOnlyList<ChartPoint> Reads, double End, LatencyCurves? Predicted);
