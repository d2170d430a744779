using Coterie.Processes.Fixtures;
using Coterie.Tools.LoadGenerator;

namespace Coterie.Bench;

/// <summary>
/// A cluster of this build and one of the <see cref="Baseline"/>, which take turns under a load with a fixed rate. Latencies are the
/// medians of the turns, so that one disturbed turn does not decide.
/// </summary>
internal sealed class FixedRateComparison : IAsyncDisposable
{
    private const int Connections = 3;
    private const double BlockBytes = 4_096;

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
        foreach (var program in (string[])[CoterieCommand.Path, await Baseline.PathAsync()])
        {
            Add(await BenchCluster.StartProgramAsync(program, settings));
        }

        await PrepareAsync(cluster => cluster.CreateLoadAsync(rows));
    }

    /// <summary>Takes over a cluster: first the one that is measured, then its baseline.</summary>
    public BenchCluster Add(BenchCluster cluster)
    {
        _clusters.Add(cluster);
        return cluster;
    }

    /// <summary>Sets the load of the following comparisons.</summary>
    public async Task PrepareAsync(Func<BenchCluster, Task<LoadOptions>> prepare)
    {
        _loads.Clear();
        foreach (var cluster in _clusters)
        {
            _loads.Add(await prepare(cluster));
        }
    }

    /// <summary>Waits until both clusters have hashed and compacted the rows that were written.</summary>
    public Task SettleAsync() => Task.WhenAll(_clusters.Select(SettleAsync));

    public static async Task SettleAsync(BenchCluster cluster)
    {
        await cluster.SettleAsync();
        await Polling.UntilAsync(
            "compactions have ended", TimeSpan.FromSeconds(1),
            async () => await cluster.MetricAsync("coterie_storage_compaction_debt_bytes") == 0);
    }

    /// <summary>Runs the prepared load in both clusters, after a warm-up.</summary>
    /// <param name="kind">The requests: write or read.</param>
    /// <param name="seconds">The length of a turn.</param>
    public Task<Ratios> CompareAsync(string kind, int? rate, int seconds, int turns)
    {
        var workload = Enum.Parse<LoadWorkload>(kind, ignoreCase: true);
        foreach (var (cluster, load) in _clusters.Zip(_loads))
        {
            WarmUp(cluster, load with { Workload = workload });
        }

        return CompareAsync(kind, turns, (_, load) => Task.FromResult(Run(load with { Workload = workload }, rate, seconds)));
    }

    /// <summary>Prints the figures of both clusters, and returns this build's as multiples of the baseline's.</summary>
    /// <param name="turn">Runs one turn in a cluster, given its prepared load.</param>
    public async Task<Ratios> CompareAsync(string kind, int turns, Func<BenchCluster, LoadOptions, Task<TurnReport>> turn)
    {
        var sides = Enumerable.Range(0, _clusters.Count).ToList();
        var rounds = new List<List<Turn>>();
        while (rounds.Count < turns)
        {
            rounds.Add([await MeasureAsync(0, turn), await MeasureAsync(1, turn)]);
        }

        var costs = sides.ConvertAll(side => Cost.Sum(rounds.ConvertAll(round => round[side].Cost)));
        Cost.Print(kind, rounds.ConvertAll(static round => round.Select(static turn => turn.Cost).ToArray()));
        var (p50, p99) = (Latency("p50", static report => report.P50Ms), Latency("p99", static report => report.P99Ms));
        Latency("p99.9", static report => report.P999Ms);
        var rows = Read("rows read for Merkle trees", static turn => turn.RowsRead);
        var blocks = Read("disk blocks", static turn => turn.BlocksRead);
        Verdict.Require($"no {kind} failed", costs.Sum(static cost => cost.Errors) == 0);
        return new Ratios(costs[0].Microseconds() / costs[1].Microseconds(), p50, p99, rows, blocks);

        double Latency(string name, Func<TurnReport, double> figure)
        {
            var medians = Figures.PrintSpreads($"{name}, ms", sides.Select(side => rounds.ConvertAll(round => figure(round[side].Report))));
            return medians[0] / medians[1];
        }

        double Read(string name, Func<Turn, double> figure)
        {
            var each = sides.ConvertAll(
                side => rounds.Sum(round => figure(round[side])) / costs[side].Requests / _clusters[side].Servers.Count);
            Console.WriteLine($"  {each[0],7:F3} {each[1],7:F3}  {name}, on one node");
            return each[0];
        }
    }

    /// <summary>The load with enough requests in flight to keep the nodes busy.</summary>
    public static LoadOptions AtFullLoad(LoadOptions load) => load with { Connections = Connections, InFlight = 128 };

    /// <param name="rate">The requests in a second; null for as many as the nodes answer.</param>
    public static TurnReport Run(LoadOptions load, int? rate, int seconds)
    {
        load = rate is null ? AtFullLoad(load) : load with { Connections = Connections };
        return TurnReport.Of(new LoadLoop(load with { Rate = rate, Duration = TimeSpan.FromSeconds(seconds) }).Run(CancellationToken.None));
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var cluster in _clusters)
        {
            await cluster.DisposeAsync();
        }
    }

    private static void WarmUp(BenchCluster cluster, LoadOptions load)
    {
        for (var turn = 0; turn < WarmUpTurnsMax; turn++)
        {
            var before = cluster.Threads();
            var report = Run(load, WarmUpRate, WarmUpSeconds);
            if (Cost.Since(before, cluster, report.Requests, report.Errors).CompilingShare < CompilingShareMax && turn > 0)
            {
                return;
            }
        }
    }

    private async Task<Turn> MeasureAsync(int side, Func<BenchCluster, LoadOptions, Task<TurnReport>> turn)
    {
        var cluster = _clusters[side];
        var (rows, bytes, threads) = (await cluster.TreeRowsReadAsync(), cluster.BytesRead(), cluster.Threads());
        var report = await turn(cluster, _loads[side]);
        var (cost, blocks) = (Cost.Since(threads, cluster, report.Requests, report.Errors), (cluster.BytesRead() - bytes) / BlockBytes);
        return new Turn(report, cost, await cluster.TreeRowsReadAsync() - rows, blocks);
    }

    /// <param name="RowsRead">The rows that one node of this build read for each request, for its Merkle trees.</param>
    /// <param name="BlocksRead">The same for blocks from its disk, apart from compactions.</param>
    internal sealed record Ratios(double Cpu, double P50, double P99, double RowsRead, double BlocksRead);

    internal sealed record TurnReport(long Requests, long Errors, double P50Ms, double P99Ms, double P999Ms)
    {
        public static TurnReport Of(LoadReport load) => new(load.Operations, load.Errors.Values.Sum(), load.P50Ms, load.P99Ms, load.P999Ms);
    }

    private sealed record Turn(TurnReport Report, Cost Cost, double RowsRead, double BlocksRead);
}
