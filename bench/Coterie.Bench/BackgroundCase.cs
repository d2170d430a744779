using System.Diagnostics;
using Coterie.Storage;

namespace Coterie.Bench;

/// <summary>
/// Compares the flush and compaction settings of a small node with those of a larger one. One store takes scattered rows as fast as it
/// can, so that its compactions fall behind. The two settings take turns.
/// </summary>
internal static class BackgroundCase
{
    private const int Rounds = 3;
    private const int RowsOfBatch = 500;
    private const int ValueBytes = 1_000;
    private const long CacheBytes = 512L * 1024 * 1024;

    public static async Task RunAsync(int rows)
    {
        Console.WriteLine("cores  written, s  compacted, s  CPU time, s  longest commit, ms");
        for (var round = 0; round < Rounds; round++)
        {
            await MeasureAsync(rows, cores: 2);
            await MeasureAsync(rows, cores: 4);
        }
    }

    private static async Task MeasureAsync(int rows, int cores)
    {
        await using var store = new BenchStore(change: options => options with { Cores = cores, BlockCacheBytes = CacheBytes });
        var (random, batch, key, value) = (new Random(), new StorageBatch(), new byte[24], new byte[ValueBytes]);
        var (clock, cpuBefore, longest) = (Stopwatch.StartNew(), Environment.CpuUsage.TotalTime, TimeSpan.Zero);
        for (var written = 0; written < rows; written += RowsOfBatch)
        {
            batch.Clear();
            for (var row = 0; row < RowsOfBatch; row++)
            {
                random.NextBytes(key);
                random.NextBytes(value);
                batch.Put(StorageArea.Data, key, value);
            }

            var began = clock.Elapsed;
            await store.Engine.CommitAsync(batch);
            longest = TimeSpan.FromTicks(Math.Max(longest.Ticks, (clock.Elapsed - began).Ticks));
        }

        var writing = clock.Elapsed;
        await BenchStore.CompactedAsync();
        Console.WriteLine($"{cores,5} {writing.TotalSeconds,11:F1} {clock.Elapsed.TotalSeconds,13:F1} "
            + $"{(Environment.CpuUsage.TotalTime - cpuBefore).TotalSeconds,12:F1} {longest.TotalMilliseconds,19:F0}");
    }
}
