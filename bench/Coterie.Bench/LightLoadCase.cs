namespace Coterie.Bench;

/// <summary>Compares latency and CPU time at 1,000 requests a second with those of the <see cref="Baseline"/>.</summary>
internal static class LightLoadCase
{
    private const int Rate = 1_000;
    private const int Rows = 100_000;

    /// <summary>The least time for which each cluster is measured.</summary>
    private const int SecondsMin = 40;

    // The bounds and aims for this build's figures, as multiples of the baseline's. bench/README.md has the spread of the runs.
    private const double P50Bound = 1.15;
    private const double P99Bound = 1.4;
    private const double P99Aim = 0.5;
    private const double CpuBound = 1.1;
    private const double CpuAim = 0.7;

    /// <param name="seconds">The length of a turn. One of several minutes includes flushes, compactions and repairs.</param>
    /// <param name="kinds">The requests to measure: write, read, or both if empty.</param>
    public static async Task RunAsync(int seconds, string[] kinds)
    {
        await using var comparison = new FixedRateComparison();
        await comparison.StartAsync(Rows);
        foreach (var kind in kinds.Length > 0 ? kinds : ["write", "read"])
        {
            var ratios = await comparison.CompareAsync(kind, Rate, seconds, turns: (SecondsMin + seconds - 1) / seconds);
            var what = $"of a {kind} at {Rate} a second, against the baseline";
            Verdict.AtMost($"p50 {what}", ratios.P50, P50Bound);
            Verdict.AtMost($"p99 {what}", ratios.P99, P99Bound, P99Aim);
            Verdict.AtMost($"CPU time {what}", ratios.Cpu, CpuBound, CpuAim);
        }
    }
}
