using Coterie.Processes.Fixtures;
using Coterie.Tools.LoadGenerator;

namespace Coterie.Bench;

/// <summary>
/// Compares latency and CPU time at 1,000 requests a second with those of the <see cref="Baseline"/>. The two clusters take turns.
/// Latencies are the medians of the turns, so that one disturbed turn does not decide.
/// </summary>
internal static class LightLoadCase
{
    private const int Rate = 1_000;
    private const int Rows = 100_000;

    /// <summary>The least time for which each cluster is measured.</summary>
    private const int SecondsMin = 40;

    // The bounds and aims for this build's figures, as multiples of the baseline's. Against 0.12.0, two runs gave 0.99 to 1.04 for
    // the p50, and 1.01 to 1.04 for the CPU time. The p99 was 0.72 to 0.74 for writes, and 1.08 to 1.17 for reads.
    private const double P50Bound = 1.15;
    private const double WriteP99Bound = 1.0;
    private const double ReadP99Bound = 1.4;
    private const double P99Aim = 0.5;
    private const double CpuBound = 1.1;
    private const double CpuAim = 0.7;

    // The warm-up has a higher rate, so that code which runs once for each request or batch is compiled sooner. It ends when the
    // compiler takes less than this share of the time.
    private const double CompilingShareMax = 0.03;
    private const int WarmUpRate = 2_500;
    private const int WarmUpSeconds = 4;
    private const int WarmUpTurnsMax = 15;

    /// <param name="seconds">The length of a turn. One of several minutes includes flushes, compactions and repairs.</param>
    /// <param name="kinds">The requests to measure: write, read, or both if empty.</param>
    public static async Task RunAsync(int seconds, string[] kinds)
    {
        var baseline = await Baseline.PathAsync();
        await using var ours = await BenchCluster.StartProgramAsync(CoterieCommand.Path);
        await using var theirs = await BenchCluster.StartProgramAsync(baseline);
        Side[] sides = [new(ours, await ours.CreateLoadAsync(Rows)), new(theirs, await theirs.CreateLoadAsync(Rows))];
        foreach (var kind in kinds.Length > 0 ? kinds : ["write", "read"])
        {
            var workload = Enum.Parse<LoadWorkload>(kind, ignoreCase: true);
            Array.ForEach(sides, side => WarmUp(side, workload));
            var rounds = Enumerable.Range(0, (SecondsMin + seconds - 1) / seconds)
                .Select(_ => Array.ConvertAll(sides, side => Measure(side, workload, Rate, seconds)));
            Judge(kind, [.. rounds]);
        }
    }

    private static void WarmUp(Side side, LoadWorkload workload)
    {
        for (var turn = 0; turn < WarmUpTurnsMax; turn++)
        {
            if (Measure(side, workload, WarmUpRate, WarmUpSeconds).Cost.CompilingShare < CompilingShareMax && turn > 0)
            {
                return;
            }
        }
    }

    private static Turn Measure(Side side, LoadWorkload workload, int rate, int seconds)
    {
        var load = side.Load with { Workload = workload, Connections = 3, Rate = rate, Duration = TimeSpan.FromSeconds(seconds) };
        var before = side.Cluster.Threads();
        var report = new LoadLoop(load).Run(CancellationToken.None);
        return new Turn(report, Cost.Since(before, side.Cluster, report.Operations, report.Errors.Values.Sum()));
    }

    private static void Judge(string kind, List<Turn[]> rounds)
    {
        var costs = rounds.ConvertAll(static round => Array.ConvertAll(round, static turn => turn.Cost));
        var (ours, theirs) = (Cost.Sum(costs.ConvertAll(static one => one[0])), Cost.Sum(costs.ConvertAll(static one => one[1])));
        Cost.Print(kind, costs);
        var (p50, p99) = (Compare("p50", static report => report.P50Ms), Compare("p99", static report => report.P99Ms));
        Compare("p99.9", static report => report.P999Ms);

        var what = $"of a {kind} at {Rate} a second, against the baseline";
        Verdict.Require($"no {kind} failed", ours.Errors + theirs.Errors == 0);
        Verdict.AtMost($"p50 {what}", p50, P50Bound);
        Verdict.AtMost($"p99 {what}", p99, kind == "read" ? ReadP99Bound : WriteP99Bound, P99Aim);
        Verdict.AtMost($"CPU time {what}", ours.Microseconds() / theirs.Microseconds(), CpuBound, CpuAim);

        // Prints the median and the range on both sides, and returns the ratio of the medians.
        double Compare(string name, Func<LoadReport, double> figure)
        {
            var sides = Enumerable.Range(0, 2).Select(side => rounds.ConvertAll(round => figure(round[side].Report))).ToList();
            var texts = sides.Select(static all => $"{Figures.Median(all):F2} ({all.Min():F2} to {all.Max():F2})");
            Console.WriteLine($"  {name}, ms: {string.Join(" and ", texts)}");
            return Figures.Median(sides[0]) / Figures.Median(sides[1]);
        }
    }

    private sealed record Side(BenchCluster Cluster, LoadOptions Load);

    private sealed record Turn(LoadReport Report, Cost Cost);
}
