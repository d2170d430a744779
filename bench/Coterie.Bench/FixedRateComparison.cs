using Coterie.Processes.Fixtures;
using Coterie.Tools.LoadGenerator;

namespace Coterie.Bench;

/// <summary>
/// A cluster of this build and one of the <see cref="Baseline"/>, which take turns under a load with a fixed rate. Latencies are the
/// medians of the turns, so that one disturbed turn does not decide.
/// </summary>
internal sealed class FixedRateComparison : IAsyncDisposable
{
    // The warm-up has a high rate, so that code which runs once for each request or batch is compiled sooner. It ends when the
    // compiler takes less than this share of the time.
    private const double CompilingShareMax = 0.03;
    private const int WarmUpRate = 2_500;
    private const int WarmUpSeconds = 4;
    private const int WarmUpTurnsMax = 15;

    private readonly List<BenchCluster> _clusters = [];
    private readonly List<LoadOptions> _loads = [];

    /// <summary>Starts both clusters, and fills a table in each.</summary>
    public async Task StartAsync(long rows, params string[] settings)
    {
        foreach (var program in (string[])[await Baseline.PathAsync(), CoterieCommand.Path])
        {
            _clusters.Insert(0, await BenchCluster.StartProgramAsync(program, settings));
            _loads.Insert(0, await _clusters[0].CreateLoadAsync(rows));
        }
    }

    /// <summary>Waits until both clusters have hashed the rows that were written.</summary>
    public Task SettleAsync() => Task.WhenAll(_clusters.Select(static cluster => cluster.SettleAsync()));

    /// <summary>Prints the figures of both clusters, and returns this build's as multiples of the baseline's.</summary>
    /// <param name="kind">The requests: write or read.</param>
    /// <param name="seconds">The length of a turn.</param>
    public Ratios Compare(string kind, int rate, int seconds, int turns)
    {
        var workload = Enum.Parse<LoadWorkload>(kind, ignoreCase: true);
        var sides = Enumerable.Range(0, _clusters.Count).ToList();
        sides.ForEach(side => WarmUp(side, workload));
        var rounds = Enumerable.Range(0, turns).Select(_ => sides.ConvertAll(side => Measure(side, workload, rate, seconds))).ToList();

        var costs = sides.ConvertAll(side => Cost.Sum(rounds.ConvertAll(round => round[side].Cost)));
        Cost.Print(kind, rounds.ConvertAll(static round => round.Select(static turn => turn.Cost).ToArray()));
        var (p50, p99) = (Latency("p50", static report => report.P50Ms), Latency("p99", static report => report.P99Ms));
        Latency("p99.9", static report => report.P999Ms);
        Verdict.Require($"no {kind} failed", costs.Sum(static cost => cost.Errors) == 0);
        return new Ratios(costs[0].Microseconds() / costs[1].Microseconds(), p50, p99);

        double Latency(string name, Func<LoadReport, double> figure)
        {
            var medians = Figures.PrintSpreads($"{name}, ms", sides.Select(side => rounds.ConvertAll(round => figure(round[side].Report))));
            return medians[0] / medians[1];
        }
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var cluster in _clusters)
        {
            await cluster.DisposeAsync();
        }
    }

    private void WarmUp(int side, LoadWorkload workload)
    {
        for (var turn = 0; turn < WarmUpTurnsMax; turn++)
        {
            if (Measure(side, workload, WarmUpRate, WarmUpSeconds).Cost.CompilingShare < CompilingShareMax && turn > 0)
            {
                return;
            }
        }
    }

    private Turn Measure(int side, LoadWorkload workload, int rate, int seconds)
    {
        var load = _loads[side] with { Workload = workload, Connections = 3, Rate = rate, Duration = TimeSpan.FromSeconds(seconds) };
        var before = _clusters[side].Threads();
        var report = new LoadLoop(load).Run(CancellationToken.None);
        return new Turn(report, Cost.Since(before, _clusters[side], report.Operations, report.Errors.Values.Sum()));
    }

    internal sealed record Ratios(double Cpu, double P50, double P99);

    private sealed record Turn(LoadReport Report, Cost Cost);
}
