using Coterie.Tools.LoadGenerator;

namespace Coterie.Bench;

/// <summary>
/// Offers twice the load that the cluster can take, from clients that do not slow down, and then half of it. Latencies count from the time
/// at which a request was due, so requests that wait in a socket count too.
/// </summary>
internal static class OverloadCase
{
    private const double ShareOfMaximumMin = 0.8;
    private const double MemoryGrowthMax = 1.2;
    private const double NormalMillisecondsMax = 100;
    private const int StreamsMax = 32_768;

    private static readonly TimeSpan WriteTimeout = TimeSpan.FromSeconds(2);

    /// <summary>Keeps the load generator from taking the cores that it shares with the nodes.</summary>
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(10);
    private static readonly TimeSpan Recovery = TimeSpan.FromSeconds(5);

    /// <param name="seconds">How long writes are overloaded. Reads come first, for a fifth of that time.</param>
    /// <returns>1 if the cluster misses an aim.</returns>
    public static async Task<int> RunAsync(int seconds)
    {
        await using var cluster = await BenchCluster.StartAsync();
        var load = await cluster.CreateLoadAsync(rows: 100_000);
        var reads = await HoldsAsync(cluster, load with { Workload = LoadWorkload.Read, InFlight = 128 }, TimeSpan.FromSeconds(seconds / 5));
        var writes = await HoldsAsync(cluster, load with { InFlight = 128 }, TimeSpan.FromSeconds(seconds));
        return writes && reads ? 0 : 1;
    }

    private static async Task<bool> HoldsAsync(BenchCluster cluster, LoadOptions load, TimeSpan duration)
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
        Console.WriteLine(FormattableString.Invariant(
            $"answered {during.ThroughputPerSecond / maximum:P0} of the maximum; largest node {middle:F0} MB, then {end:F0}; at least {fewestUp} of {allUp} nodes seen as up"));
        Console.WriteLine(FormattableString.Invariant($"at most {mostSick} nodes sick"));
        return during.ThroughputPerSecond >= ShareOfMaximumMin * maximum && during.P999Ms <= WriteTimeout.TotalMilliseconds
            && during.Errors.Keys.All(static error => error == "Overloaded")
            && end <= middle * MemoryGrowthMax && fewestUp == allUp && mostSick == 0
            && after.Errors.Count == 0 && after.P50Ms <= NormalMillisecondsMax;
    }

    private static LoadReport Run(string what, LoadOptions load)
    {
        var report = new LoadLoop(load).Run(CancellationToken.None);
        Console.WriteLine(FormattableString.Invariant(
            $"{load.Workload}, {what}: {report.ThroughputPerSecond:F0} a second, p50 {report.P50Ms:F1} ms, p99.9 {report.P999Ms:F0} ms {string.Join(", ", report.Errors)}"));
        return report;
    }
}
