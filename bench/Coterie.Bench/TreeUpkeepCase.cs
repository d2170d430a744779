using System.Diagnostics;
using System.Globalization;
using Coterie.Replica.Merkle;
using Coterie.Replica.Trees;

namespace Coterie.Bench;

/// <summary>Measures the CPU time that one store spends on a table's Merkle tree under steady random writes, per write.</summary>
internal static class TreeUpkeepCase
{
    private const int WritesPerSecond = 2_000;
    private static readonly TimeSpan Duration = TimeSpan.FromSeconds(60);

    public static async Task RunAsync(int rows)
    {
        await using var store = new BenchStore();
        await BenchStore.WriteAsync(store.Writer, rows, new Random(1));
        await store.CutAsync();
        var alone = await WriteAsync(store, 2);
        var counters = new MerkleCounters();
        double kept;
        await using (store.StartKeeper(new TreeOptions(), counters))
        {
            await WriteAsync(store, 3);
            var before = counters.RowsRead.Value;
            kept = await WriteAsync(store, 4);
            Console.WriteLine(string.Create(CultureInfo.InvariantCulture, $"{(counters.RowsRead.Value - before) / Duration.TotalSeconds:F0} rows read a second, {store.Leaves.Survey.Describe(1)}"));
        }

        Console.WriteLine(string.Create(CultureInfo.InvariantCulture, $"a write: {alone:F1} us without the tree, {kept:F1} with it"));
    }

    /// <returns>The CPU time per write, in microseconds.</returns>
    private static async Task<double> WriteAsync(BenchStore store, int seed)
    {
        var random = new Random(seed);
        var (begun, watch, written) = (ProcessorTime(), Stopwatch.StartNew(), 0);
        using var timer = new PeriodicTimer(TimeSpan.FromMilliseconds(10));
        while (watch.Elapsed < Duration)
        {
            await timer.WaitForNextTickAsync(CancellationToken.None);
            var due = (int)(watch.Elapsed.TotalSeconds * WritesPerSecond) - written;
            await BenchStore.WriteAsync(store.Writer, due, random);
            written += due;
        }

        return (ProcessorTime() - begun) / written;
    }

    private static double ProcessorTime() => Process.GetCurrentProcess().TotalProcessorTime.TotalMicroseconds;
}
