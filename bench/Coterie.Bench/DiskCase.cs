using System.Diagnostics;
using System.Globalization;
using Coterie.Tools.Workloads;

namespace Coterie.Bench;

/// <summary>
/// Measures a data set much larger than memory, with rows of 10,000 random bytes. The cost of a write must not grow, and a read must fetch
/// little more than the row's block from each replica's disk.
/// </summary>
internal static class DiskCase
{
    private const int RowBytes = 10_000;
    private const int Parts = 8;
    private const int InFlight = 64;
    private const int Reads = 2_000;

    /// <summary>The median counts, because the first round also loads indexes and code, and is slow enough for speculative reads.</summary>
    private const int ReadRounds = 5;

    /// <summary>A larger store has more levels, and compacts its data more often. Measured: 1.7 to 2.1, with a million rows.</summary>
    private const double GrowthBound = 3;

    /// <summary>Two replicas each read one block (the row and the start of the next) in whole 4 KB pages. Measured: 30 to 33 KB.</summary>
    private const long BytesReadBound = 2 * 20 * 1024;

    public static async Task RunAsync(int rows)
    {
        await using var cluster = await BenchCluster.StartAsync();
        await using var clients = await BenchClients.StartAsync(cluster.Servers);
        await clients.AskAsync("CREATE TABLE k.t (id int PRIMARY KEY, v blob)");
        var written = new List<double>();
        for (var part = 0; part < Parts; part++)
        {
            var first = rows / Parts * part;
            written.Add(await MeasureAsync(cluster, $"written from {first}", rows / Parts, i => clients.AskAsync("INSERT INTO k.t (id, v) VALUES (?, ?)", WireValue.Int(first + i), Value(first + i))));
        }

        await cluster.SettleAsync();
        var random = new Random(1);
        var rounds = new List<double>();
        for (var round = 0; round < ReadRounds; round++)
        {
            var ids = Enumerable.Range(0, Reads).Select(_ => random.Next(rows / Parts * Parts)).ToList();
            rounds.Add(await BytesPerReadAsync(cluster, clients, ids));
        }

        var read = Figures.Median(rounds);
        Console.WriteLine(string.Create(
            CultureInfo.InvariantCulture,
            $"from all disks for one: {read / 1024.0:F1} KB; memory of the largest node: {cluster.MemoryOfLargest() / 1e6:F0} MB, "
            + $"disk of each: {cluster.DiskBytes() / 3e6:F0} MB"));
        var growth = Figures.Median(written[^3..]) / Figures.Median(written[..3]);
        Verdict.AtMost("CPU time of the last writes, against the first", growth, GrowthBound);
        Verdict.AtMost("bytes read from all disks for a row", read, BytesReadBound);
    }

    private static async Task<double> BytesPerReadAsync(BenchCluster cluster, BenchClients clients, List<int> ids)
    {
        PageCache.Drop(cluster);
        var before = cluster.BytesRead();
        await MeasureAsync(
            cluster, "read at random", ids.Count, i => clients.AskAsync("SELECT v FROM k.t WHERE id = ?", WireValue.Int(ids[i])));
        return (double)(cluster.BytesRead() - before) / ids.Count;
    }

    private static byte[] Value(int row)
    {
        var value = new byte[RowBytes];
        new Random(row).NextBytes(value);
        return value;
    }

    /// <returns>The nodes' CPU time per request, in microseconds.</returns>
    private static async Task<double> MeasureAsync(BenchCluster cluster, string what, int count, Func<int, Task> ask)
    {
        var (watch, before, next) = (Stopwatch.StartNew(), cluster.CpuSeconds(), -1);
        await Task.WhenAll(Enumerable.Range(0, InFlight).Select(async _ =>
        {
            for (var i = Interlocked.Increment(ref next); i < count; i = Interlocked.Increment(ref next))
            {
                await ask(i);
            }
        }));
        var cost = (cluster.CpuSeconds() - before) / count * 1e6;
        Console.WriteLine(string.Create(CultureInfo.InvariantCulture, $"{what}: {count / watch.Elapsed.TotalSeconds:F0} a second, {cost:F0} us of processor time each"));
        return cost;
    }
}
