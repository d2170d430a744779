using Coterie.Quorum.Staleness;

namespace Coterie.Quorum.Reports;

/// <summary>Predicted latency and staleness. All times are in milliseconds.</summary>
/// <param name="Trials">The number of simulated trials. Each probability has a standard error of at most 0.5/√trials.</param>
/// <param name="SeenAtOnce">The probability that a read sees a write if it starts at the moment of the acknowledgement.</param>
/// <param name="SeenWithin">For each probability, how long after the acknowledgement a read must start to see the write.</param>
/// <param name="Curve">The probability of seeing the write, as a function of time.</param>
public sealed record DelayReport(
    string Model,
    int Trials,
    IReadOnlyList<PercentileReport> Read,
    IReadOnlyList<PercentileReport> Write,
    double SeenAtOnce,
    IReadOnlyList<PercentileReport> SeenWithin,
    IReadOnlyList<CurvePoint> Curve)
{
    /// <summary>The default number of trials: enough to estimate the 99.9th percentile, and few enough to finish without a noticeable wait.</summary>
    public const int UsualTrials = 100_000;

    private const int CurvePoints = 60;

    private static readonly double[] Percentiles = [.5, .9, .95, .99, .999];
    private static readonly double[] Chances = [.9, .99, .999];

    public static DelayReport Of(QuorumQuestion question, int trials, ulong seed) =>
        Of(question, new WarsSimulation(question.Delays, question.Read.Quorum, question.Write.Quorum, question.RemoteMilliseconds).Run(trials, seed));

    public static DelayReport Of(QuorumQuestion question, WarsResult result) => new(
        question.Delays.Name,
        result.Trials,
        [.. Percentiles.Select(share => new PercentileReport(share, result.ReadPercentile(share)))],
        [.. Percentiles.Select(share => new PercentileReport(share, result.WritePercentile(share)))],
        result.SeenAfter(0),
        [.. Chances.Select(chance => new PercentileReport(chance, result.SeenWithin(chance)))],
        CurveOf(result));

    /// <summary>Samples the curve in even steps, up to the time at which 99.9 % of reads see the write.</summary>
    private static CurvePoint[] CurveOf(WarsResult result)
    {
        var end = NiceEnd(Math.Max(result.SeenWithin(.999), 1));
        return [.. Enumerable.Range(0, CurvePoints + 1).Select(i => end * i / CurvePoints).Select(at => new CurvePoint(at, result.SeenAfter(at)))];
    }

    /// <summary>Rounds up to 1, 2 or 5 times a power of ten.</summary>
    private static double NiceEnd(double least)
    {
        var power = Math.Pow(10, Math.Floor(Math.Log10(least)));
        return least <= power ? power : least <= 2 * power ? 2 * power : least <= 5 * power ? 5 * power : 10 * power;
    }
}

/// <param name="Share">The percentile as a fraction, such as 0.99.</param>
public readonly record struct PercentileReport(double Share, double Milliseconds);

public readonly record struct CurvePoint(double Milliseconds, double Seen);
