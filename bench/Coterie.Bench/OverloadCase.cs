using Coterie.Protocol;
using Coterie.Tools.LoadGenerator;

namespace Coterie.Bench;

/// <summary>
/// Offers twice the load that the cluster can take, from clients that do not slow down, and then half of it. Latencies count from the time
/// at which a request was due, so requests that wait in a socket count too.
/// </summary>
internal static class OverloadCase
{
    // The machine's speed changes between the two measurements: reads have reached 0.69 to 0.82 of the maximum. A cluster that works on
    // requests that are already late answers almost none.
    private const double ShareOfMaximumBound = 0.5;
    private const double ShareOfMaximumAim = 0.8;

    // The aim is the write timeout, and runs have measured 1.0 to 2.1 s. With an unlimited queue, latency grows for the whole run.
    private const double P999MillisecondsBound = 5_000;
    private const double P999MillisecondsAim = 2_000;

    /// <summary>Requests can time out until a node has lowered its limit. The most in one run was 2,196, or about 0.03 %.</summary>
    private const double TimeoutsPercentBound = 0.2;

    /// <summary>Measured: 0.92 and 0.99.</summary>
    private const double MemoryGrowthBound = 1.2;

    /// <summary>Under overload the median is 330 to 390 ms, so a node that has not recovered exceeds this.</summary>
    private const double RecoveredMillisecondsBound = 100;
    private const int StreamsMax = 32_768;

    /// <summary>Keeps the load generator from taking the cores that it shares with the nodes.</summary>
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(10);
    private static readonly TimeSpan Recovery = TimeSpan.FromSeconds(5);

    /// <param name="seconds">How long writes are overloaded. Reads come first, for a fifth of that time.</param>
    public static async Task RunAsync(int seconds)
    {
        await using var cluster = await BenchCluster.StartAsync();
        var load = await cluster.CreateLoadAsync(rows: 100_000);
        await OverloadAsync(cluster, load with { Workload = LoadWorkload.Read, InFlight = 128 }, TimeSpan.FromSeconds(seconds / 5));
        await OverloadAsync(cluster, load with { InFlight = 128 }, TimeSpan.FromSeconds(seconds));
    }

    private static async Task OverloadAsync(BenchCluster cluster, LoadOptions load, TimeSpan duration)
    {
        var maximum = Run("at most", load with { Warmup = TimeSpan.FromSeconds(20), Duration = (duration / 5) + TimeSpan.FromSeconds(5) }).ThroughputPerSecond;
        var overload = Task.Run(() => Run("twice that", load with { InFlight = StreamsMax, Pause = Pause, Rate = 2 * maximum, Duration = duration }));
        var (memory, fewestUp, mostSick) = (new List<double>(), double.MaxValue, 0.0);
        while (await Task.WhenAny(overload, Task.Delay(TimeSpan.FromSeconds(1))) != overload)
        {
            memory.Add(cluster.MemoryOfLargest() / 1e6);
            fewestUp = Math.Min(fewestUp, await cluster.MetricAsync("coterie_node_up"));
            mostSick = Math.Max(mostSick, await cluster.MetricAsync("coterie_sick"));
        }

        var during = await overload;
        var after = Run("half of it, five seconds later", load with { Rate = maximum / 2, Warmup = Recovery });
        var (middle, end) = (Figures.Median(memory[(memory.Count / 3)..^(memory.Count / 3)]), Figures.Median(memory[^(memory.Count / 3)..]));
        var allUp = await cluster.MetricAsync("coterie_node_up");
        var (kind, answered) = (load.Workload, during.ThroughputPerSecond / maximum);
        var timeouts = during.Errors.Where(static error => IsTimeout(error.Key)).Sum(static error => error.Value);
        Verdict.AtLeast($"{kind}: share of the maximum that is answered", answered, ShareOfMaximumBound, ShareOfMaximumAim);
        Verdict.AtMost($"{kind}: p99.9, ms", during.P999Ms, P999MillisecondsBound, P999MillisecondsAim);
        Verdict.AtMost($"{kind}: timeouts for 100 answers", 100.0 * timeouts / during.Operations, TimeoutsPercentBound, aim: 0);
        Verdict.AtMost($"{kind}: memory in the last third, against {middle:F0} MB in the second", end / middle, MemoryGrowthBound);
        Verdict.AtMost($"{kind}: p50 afterwards, ms", after.P50Ms, RecoveredMillisecondsBound);
        Verdict.Require($"{kind}: other errors are refusals", during.Errors.Keys.All(static e => e == "Overloaded" || IsTimeout(e)));
        Verdict.Require($"{kind}: no node counts as down or sick", fewestUp == allUp && mostSick == 0);
        Verdict.Require($"{kind}: no request fails afterwards", after.Errors.Count == 0);

        static bool IsTimeout(string error) => error is nameof(ErrorCode.ReadTimeout) or nameof(ErrorCode.WriteTimeout);
    }

    private static LoadReport Run(string what, LoadOptions load)
    {
        var report = new LoadLoop(load).Run(CancellationToken.None);
        Console.WriteLine(FormattableString.Invariant(
            $"{load.Workload}, {what}: {report.ThroughputPerSecond:F0} a second, p50 {report.P50Ms:F1} ms, p99.9 {report.P999Ms:F0} ms {string.Join(", ", report.Errors)}"));
        return report;
    }
}
