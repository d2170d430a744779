using System.Diagnostics;
using System.Globalization;
using Coterie.Model.Consistency;
using Coterie.Processes.Fixtures;
using Coterie.Tools.LoadGenerator;

namespace Coterie.Bench;

/// <summary>
/// Checks that a node's memory, start-up time and time to serve metrics do not grow with ten times the rows. Also counts the disk
/// reads that one key needs.
/// </summary>
internal static class ScaleCase
{
    // The aim and the bounds for the ratio of the large table's cost to the small one's. One run gave 1.14 for memory, 1.06 for the
    // start and 0.92 for the metrics. Memory varies with the moment of the last garbage collection, and times vary more. A cost in
    // proportion to the rows gives up to 10.
    private const double GrowthAim = 1.2;
    private const double MemoryGrowthBound = 1.5;
    private const double TimeGrowthBound = 2;

    /// <summary>The bound on the file reads for one key after a start. This is a count and not a time. Measured: 1.7.</summary>
    private const double FileReadsBound = 3;
    private const int Starts = 3;
    private const int Scrapes = 201;
    private const int ColdKeys = 2_000;

    /// <summary>Enough requests to fill the block cache at either size.</summary>
    private const int Requests = 60_000;

    public static async Task RunAsync(int rows)
    {
        int[] sizes = [rows / 10, rows];
        await using var small = await LargeTable.StartAsync(sizes[0]);
        await using var large = await LargeTable.StartAsync(sizes[1]);
        BenchCluster[] clusters = [small, large];
        Console.WriteLine($"with {sizes[0]} and {sizes[1]} rows:");
        await CompareAsync("a node's files, MB", 1, i => Task.FromResult(BenchCluster.BytesIn(clusters[i].Node(0).StoreDirectory) / 1e6));
        var reads = await CompareAsync("file reads for a key after a start", 1, i => FileReadsAsync(clusters[i], sizes[i]));
        var memory = await CompareAsync("memory after reads and writes, MB", 1, i => MemoryAsync(clusters[i], sizes[i]));
        await CompareAsync("open files", 1, i => Task.FromResult<double>(ProcessFigures.OpenFiles(clusters[i].ProcessId(0))));
        var metrics = await CompareAsync("/metrics, ms", Scrapes, i => TimeAsync(() => clusters[i].MetricAsync("coterie_tree_leaves", 0)));
        var start = await CompareAsync("until ready, ms", Starts, async i =>
        {
            await clusters[i].StopAsync(0);
            return await TimeAsync(() => clusters[i].StartNodeAsync(0));
        });
        Verdict.AtMost("file reads for a key after a start", reads.Large, FileReadsBound);
        Verdict.AtMost("memory with ten times the rows", memory.Large / memory.Small, MemoryGrowthBound, GrowthAim);
        Verdict.AtMost("time for /metrics with ten times the rows", metrics.Large / metrics.Small, TimeGrowthBound, GrowthAim);
        Verdict.AtMost("time until ready with ten times the rows", start.Large / start.Small, TimeGrowthBound, GrowthAim);
    }

    /// <summary>Measures the two clusters in turns, and prints and returns the medians.</summary>
    private static async Task<(double Small, double Large)> CompareAsync(string what, int times, Func<int, Task<double>> measure)
    {
        List<double>[] figures = [[], []];
        for (var i = 0; i < 2 * times; i++)
        {
            figures[i % 2].Add(await measure(i % 2));
        }

        var (small, large) = (Figures.Median(figures[0]), Figures.Median(figures[1]));
        Console.WriteLine(string.Create(CultureInfo.InvariantCulture, $"{what}: {small:F2} and {large:F2}, {large / small:F2} times"));
        return (small, large);
    }

    private static async Task<double> TimeAsync(Func<Task> work)
    {
        var watch = Stopwatch.StartNew();
        await work();
        return watch.Elapsed.TotalMilliseconds;
    }

    /// <summary>
    /// Returns the mean number of file reads for one key on one replica. It counts the system calls of the read threads, so the
    /// operating system's cache hides none.
    /// </summary>
    private static async Task<double> FileReadsAsync(BenchCluster cluster, int rows)
    {
        await using var client = await cluster.ConnectAsync(0);
        var before = Calls();
        for (var i = 0; i < ColdKeys; i++)
        {
            var read = await client.AskAsync($"SELECT value FROM {LargeTable.Name} WHERE id = {rows - 1 - i}", ConsistencyLevel.All);
            _ = read.Rows.Single();
        }

        return (double)(Calls() - before) / ColdKeys;

        long Calls() => ProcessFigures.ReadCallsOf(cluster.ProcessId(0), "storage read");
    }

    private static async Task<double> MemoryAsync(BenchCluster cluster, int rows)
    {
        var load = await cluster.LoadOfAsync(LargeTable.Name, rows) with
        {
            Workload = LoadWorkload.Mixed,
            Duration = TimeSpan.FromSeconds(1),
        };
        for (var done = 0L; done < Requests;)
        {
            done += new LoadLoop(load).Run(CancellationToken.None).Operations;
        }

        return cluster.MemoryOfLargest() / 1e6;
    }
}
