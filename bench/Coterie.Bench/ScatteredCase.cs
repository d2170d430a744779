using Coterie.Tools.LoadGenerator;
using TurnReport = Coterie.Bench.FixedRateComparison.TurnReport;

namespace Coterie.Bench;

/// <summary>
/// Compares the CPU time of requests to a large table with that of the <see cref="Baseline"/>. The caches hold a fifth of the rows. Each
/// turn has its own random keys.
/// </summary>
internal static class ScatteredCase
{
    private const int Rate = 5_000;

    /// <summary>The turns together are long enough for two compactions of the whole table.</summary>
    private const int WritesOfTurn = 400_000;
    private const int SecondsOfReadTurn = 4;
    private const int Turns = 4;

    // Against 0.13.0, which read every written row twice, and woke a thread for each read.
    private const double WriteBound = 0.55;
    private const double ReadBound = 0.8;

    /// <summary>At the fixed rate, few reads arrive together, so they cannot share a thread.</summary>
    private const double SingleReadBound = 1.06;

    /// <summary>Rows and disk blocks for each write. The slow pass over all leaves has not begun yet.</summary>
    private const double ReadForWriteBound = 0.1;

    /// <param name="kinds">The requests to measure: write, read, or both if empty.</param>
    public static async Task RunAsync(int rows, string[] kinds)
    {
        await using var comparison = new FixedRateComparison();
        await comparison.StartAsync(rows, "--Storage:BlockCache=64MiB", "--Storage:RowCache=16MiB");
        foreach (var kind in kinds.Length > 0 ? kinds : ["write", "read"])
        {
            await comparison.SettleAsync();
            var what = $"CPU time of a {kind} to {rows:N0} rows, against the baseline";
            if (kind == "write")
            {
                var writes = await comparison.CompareAsync(kind, Turns, WriteAsync);
                Verdict.AtMost(what, writes.Cpu, WriteBound);
                Verdict.AtMost("rows that a node reads for each write", writes.RowsRead, ReadForWriteBound);
                Verdict.AtMost("disk blocks that it reads, apart from compactions", writes.BlocksRead, ReadForWriteBound);
            }
            else
            {
                var single = await comparison.CompareAsync(kind, Rate, SecondsOfReadTurn, Turns);
                Verdict.AtMost($"{what}, at {Rate:N0} a second", single.Cpu, SingleReadBound, aim: ReadBound);
                var batched = await comparison.CompareAsync(kind, rate: null, SecondsOfReadTurn, Turns);
                Verdict.AtMost($"{what}, at full load", batched.Cpu, ReadBound);
            }
        }
    }

    /// <summary>
    /// Writes at full load, and then includes the work that this has left: a comparison of the replicas, and compactions. Otherwise a
    /// cluster that falls behind would not pay for its writes.
    /// </summary>
    private static async Task<TurnReport> WriteAsync(BenchCluster cluster, LoadOptions load)
    {
        var report = new LoadLoop(FixedRateComparison.AtFullLoad(load)).Send(WritesOfTurn, CancellationToken.None);
        await cluster.RepairAsync();
        await FixedRateComparison.SettleAsync(cluster);
        return TurnReport.Of(report);
    }
}
