using System.Diagnostics;

namespace Coterie.Bench;

/// <summary>
/// Compares with the <see cref="Baseline"/> a refill and a join, each with the first comparison of all replicas after it. Every Merkle leaf
/// has had rows overwritten, so the old replicas have summed hashes that a new one cannot have.
/// </summary>
internal static class NewReplicaCase
{
    private const int Rate = 5_000;
    private const int Seconds = 10;

    // The old replicas read the table once more than in 0.13.0, so the aims are missed. Measured with a million rows: 0.9 and 1.5 of the
    // time, and 2.0 to 2.2 of the CPU time. A second such reading would break the bounds.
    private const double TimeBound = 1.8;
    private const double CpuBound = 2.6;

    public static async Task RunAsync(int rows)
    {
        (string, Func<BenchCluster, Task>)[] ways = [("refill", RefillAsync), ("join", static cluster => cluster.JoinAsync())];
        foreach (var (name, add) in ways)
        {
            var ours = await MeasureAsync(await LargeTable.StartAsync(rows), rows, add);
            var theirs = await MeasureAsync(await LargeTable.StartBaselineAsync(rows), rows, add);
            Console.WriteLine($"{name} of {rows:N0} rows, in this build: {ours}\n  in the baseline: {theirs}");
            Verdict.AtMost($"time of a {name}, against the baseline", ours.Seconds / theirs.Seconds, TimeBound, aim: 1);
            Verdict.AtMost("its CPU time with the first comparison", ours.CpuSeconds / theirs.CpuSeconds, CpuBound, aim: 1);
        }
    }

    private static async Task RefillAsync(BenchCluster cluster)
    {
        await cluster.StopAsync(2);
        Directory.Delete(cluster.Node(2).DataDirectory, recursive: true);
        await cluster.StartNodeAsync(2);
        await Polling.UntilAsync("the node is complete", TimeSpan.FromMilliseconds(200), async () =>
            await cluster.MetricAsync("coterie_tree_rows_repaired_total", 2) > 0
            && await cluster.MetricAsync("coterie_replica_incomplete_groups", 2) == 0);
    }

    private static async Task<Figure> MeasureAsync(BenchCluster started, int rows, Func<BenchCluster, Task> add)
    {
        await using var cluster = started;
        FixedRateComparison.Run(await cluster.LoadOfAsync(LargeTable.Name, rows), Rate, Seconds);
        await cluster.SettleAsync();
        await cluster.RepairAsync(LargeTable.Name);
        var (threads, read, watch) = (cluster.Threads(), await OldRowsReadAsync(), Stopwatch.StartNew());
        await add(cluster);
        var added = watch.Elapsed;
        await cluster.RepairAsync(LargeTable.Name);
        var cpu = Cost.Since(threads, cluster, requests: 1, errors: 0).Microseconds() / 1e6;
        return new Figure(added.TotalSeconds, (watch.Elapsed - added).TotalSeconds, cpu, (await OldRowsReadAsync() - read) / rows);

        async Task<double> OldRowsReadAsync() =>
            await cluster.MetricAsync("coterie_tree_rows_read_total", 0) + await cluster.MetricAsync("coterie_tree_rows_read_total", 1);
    }

    /// <param name="Readings">The rows that two of the old replicas read, as a multiple of the table's.</param>
    private sealed record Figure(double Seconds, double ComparedSeconds, double CpuSeconds, double Readings)
    {
        public override string ToString() =>
            $"{Seconds:F1} s, and {ComparedSeconds:F1} s for the comparison; {CpuSeconds:F1} s of CPU time; "
            + $"two nodes read the table {Readings:F2} times";
    }
}
