using System.Diagnostics;
using Coterie.Tools.LoadGenerator;
using static Coterie.Bench.FixedRateComparison;

namespace Coterie.Bench;

/// <summary>
/// Measures many small rows on nodes whose control groups allow 1 GB each, in turns with a table of a tenth of the size: overwrites, reads,
/// a comparison of replicas under writes, and a restart after kill -9.
/// </summary>
internal static class BeyondMemoryCase
{
    private const int WriteRate = 5_000;
    private const int ReadRate = 2_000;
    private const int SecondsOfTurn = 20;
    private const int WriteTurns = 4;

    private const double GrowthBound = 1.5;

    /// <summary>See <see cref="ScatteredCase"/>.</summary>
    private const double ReadForWriteBound = 0.1;

    public static async Task RunAsync(int rows)
    {
        using var groups = new MemoryGroups(BenchCluster.MemoryOfNode);
        await using var comparison = new FixedRateComparison();
        var sides = new List<(BenchCluster Cluster, LoadOptions Load)>();
        foreach (var size in (int[])[rows, rows / 10])
        {
            var cluster = comparison.Add(await LargeTable.StartAsync(groups.Program, size, sharesFiles: false, []));
            PageCache.Drop(cluster);
            sides.Add((cluster, await cluster.LoadOfAsync(LargeTable.Name, size)));
        }

        await comparison.PrepareAsync(cluster => Task.FromResult(sides.Find(side => side.Cluster == cluster).Load));
        Console.WriteLine($"The baseline is this build with {rows / 10:N0} rows.");
        var writes = await comparison.CompareAsync("write", WriteRate, SecondsOfTurn, WriteTurns);
        Verdict.AtMost($"CPU time of a write to {rows:N0} rows, against a tenth of them", writes.Cpu, GrowthBound);
        Verdict.AtMost("rows that a node reads for each write", writes.RowsRead, ReadForWriteBound);
        Verdict.AtMost("disk blocks that it reads, apart from compactions", writes.BlocksRead, ReadForWriteBound);
        await comparison.CompareAsync("read", ReadRate, SecondsOfTurn / 2, turns: 2);
        foreach (var (cluster, load) in sides)
        {
            Console.WriteLine($"{load.Rows:N0} rows");
            await UnderWritesAsync(load, () => CompareAsync(cluster, "under writes"));
            await CrashAsync(cluster, load);
        }
    }

    private static async Task CrashAsync(BenchCluster cluster, LoadOptions load)
    {
        await UnderWritesAsync(load with { Servers = [cluster.Servers[0], cluster.Servers[1]] }, async () =>
        {
            var watch = Stopwatch.StartNew();
            await cluster.KillAsync(2);
            await cluster.StartNodeAsync(2);
            Console.WriteLine($"  {watch.Elapsed.TotalSeconds:F1} s from kill -9 to serving");
        });
        await cluster.HintsDeliveredAsync();
        await CompareAsync(cluster, "after the hints");
        Console.WriteLine($"  the largest node has {cluster.MemoryOfLargest() / 1e6:F0} MB");
    }

    private static async Task CompareAsync(BenchCluster cluster, string when)
    {
        var watch = Stopwatch.StartNew();
        var report = await cluster.RepairAsync(LargeTable.Name);
        Console.WriteLine($"  comparing all three pairs {when}: {watch.Elapsed.TotalSeconds:F1} s, "
            + $"{report.GetProperty("rows_read").GetInt64():N0} rows read, {report.GetProperty("rows_sent").GetInt64():N0} sent");
    }

    /// <summary>Runs an action after the writes have begun, and continues them until it has ended.</summary>
    private static async Task UnderWritesAsync(LoadOptions load, Func<Task> action)
    {
        const int Seconds = 5;
        var writing = WriteAsync();
        await Task.Delay(TimeSpan.FromSeconds(Seconds / 2.0));
        var running = action();
        await writing;
        while (!running.IsCompleted)
        {
            await WriteAsync();
        }

        await running;

        Task WriteAsync() => Task.Factory.StartNew(
            () => Run(load, WriteRate, Seconds), CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);
    }
}
