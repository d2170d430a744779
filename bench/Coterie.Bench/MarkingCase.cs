using System.Diagnostics;
using System.Globalization;
using Coterie.Storage.Writer;
using Microsoft.Extensions.Logging.Abstractions;

namespace Coterie.Bench;

/// <summary>Measures how much time updating Merkle leaves adds to a RocksDB write, by alternating runs with and without marking. The table is first
/// filled and split into leaves, as on a long-running node.</summary>
internal static class MarkingCase
{
    private const int RowsBefore = 200_000;
    private const int RowsPerTurn = 2_000;
    private const int Turns = 300;
    private const int WarmUpTurns = 20;

    public static async Task RunAsync(int pairs)
    {
        var ratios = new List<double>();
        for (var pair = 0; pair < pairs; pair++)
        {
            ratios.Add(await CompareAsync(pair));
            Console.WriteLine(string.Create(CultureInfo.InvariantCulture, $"with marks x {ratios[^1]:F3} of without"));
        }

        ratios.Sort();
        Console.WriteLine(string.Create(CultureInfo.InvariantCulture, $"median x {ratios[ratios.Count / 2]:F3}"));
    }

    /// <summary>Returns the ratio of write times with and without marking. Both writers take turns on one store, so they see the same noise.</summary>
    private static async Task<double> CompareAsync(int seed)
    {
        await using var store = new BenchStore();
        var plain = new StorageWriter(store.Engine, new StorageWriterOptions(), NullLogger<StorageWriter>.Instance);
        plain.Start();
        await BenchStore.WriteAsync(store.Writer, RowsBefore, new Random(seed));
        await store.CutAsync();
        var ratios = new List<double>();
        for (var turn = 0; turn < Turns; turn++)
        {
            // Alternate which writer goes first. The first turns are warm-up. Use the median ratio, as other load disturbs only some turns.
            var times = new double[2];
            for (var half = 0; half < 2; half++)
            {
                var isMarking = (turn + half) % 2 == 0;
                var watch = Stopwatch.StartNew();
                await BenchStore.WriteAsync(isMarking ? store.Writer : plain, RowsPerTurn, new Random((seed * 1_000) + (turn * 2) + half));
                times[isMarking ? 0 : 1] = watch.Elapsed.TotalSeconds;
            }

            if (turn >= WarmUpTurns)
            {
                ratios.Add(times[0] / times[1]);
            }
        }

        await plain.StopAsync();
        ratios.Sort();
        return ratios[ratios.Count / 2];
    }
}
