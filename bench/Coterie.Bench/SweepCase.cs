using System.Diagnostics;
using System.Globalization;
using Coterie.Model.Ids;
using Coterie.Model.Keys;
using Coterie.Model.Time;
using Coterie.Replica.Deletes;
using Coterie.Replica.Merkle;
using Coterie.Storage.Writer;

namespace Coterie.Bench;

/// <summary>Compares the CPU time that one store needs to sweep an expired row with the time to write that row. Each row is its own partition, and one row in
/// five has expired, as is typical under steady writes. One third of the table is swept with no writes running, and another third during writes. Finally all
/// remaining rows are swept, to measure the case in which every row that is read has expired.</summary>
internal static class SweepCase
{
    private const int RowsPerExpired = 5;

    /// <summary>Measured: 1.3 to 1.6 on a busy machine, from about a second of CPU time. A compaction beside the sweep counts too.</summary>
    private const double RatioBound = 2;
    private const double RatioAim = 1;

    private static readonly DateTimeOffset Expiry = new(2020, 1, 1, 0, 0, 0, TimeSpan.Zero);
    private static readonly DateTimeOffset FarExpiry = DateTimeOffset.UtcNow.AddDays(1);

    public static async Task RunAsync(int rows)
    {
        await using var store = new BenchStore();
        var begun = ProcessorTime();
        await BenchStore.WriteAsync(store.Writer, rows, new Random(1), FarExpiry);
        var written = (ProcessorTime() - begun) / rows;
        var expired = rows / (RowsPerExpired - 1);
        await BenchStore.WriteAsync(store.Writer, expired, new Random(3), Expiry);
        begun = ProcessorTime();
        await store.CutAsync();
        var read = (ProcessorTime() - begun) / (rows + expired);
        Say("written", written, written);
        Say("cut into leaves and hashed", read, written);
        var (third, twoThirds) = (new Token(long.MinValue / 3), new Token(long.MaxValue / 3));
        var sweep = new LeafSweep(new Sweeper(store.Engine, store.Writer, store.Leaves, store.NewHorizons()), store.Leaves, new MerkleCounters());

        // Warm-up: the first run is slower, and a real node has been sweeping for hours.
        await SweepAsync(sweep, Part(Token.Minimum, third), expired / 3);
        var atRest = await SweepAsync(sweep, Part(third, twoThirds), expired / 3);
        Say("swept at rest", atRest, written);
        begun = ProcessorTime();
        await store.CutAsync();
        var hashed = (ProcessorTime() - begun) / (expired / 3 * 2);
        Say("hashed again after that", hashed, written);
        using var ending = new CancellationTokenSource();
        var writing = WriteOnAsync(store.Writer, ending.Token);
        var busy = await SweepAsync(sweep, Part(twoThirds, new Token(long.MaxValue)), expired / 3);
        await ending.CancelAsync();
        busy -= written * await writing / (expired / 3);
        Say("swept while the table is written to", busy, written);
        var all = await SweepAsync(sweep, Part(Token.Minimum, new Token(long.MaxValue)), rows, FarExpiry);
        Say("swept where all of it has expired", all, written);
        Verdict.AtMost("CPU time to sweep a row, against writing it", Math.Max(atRest + hashed, busy) / written, RatioBound, RatioAim);
    }

    private static KeyRange Part(Token after, Token end) => KeyRange.OfTokens(new StorageId(1), after, end);

    private static void Say(string what, double microseconds, double written) =>
        Console.WriteLine(string.Create(CultureInfo.InvariantCulture, $"{what}: {microseconds:F1} us a row, x {microseconds / written:F2}"));

    private static double ProcessorTime() => Process.GetCurrentProcess().TotalProcessorTime.TotalMicroseconds;

    private static async Task<double> SweepAsync(LeafSweep sweep, KeyRange range, int rows, DateTimeOffset? expiry = null)
    {
        var (begun, watch) = (ProcessorTime(), Stopwatch.StartNew());
        var horizon = new CreationTime((expiry ?? Expiry).AddDays(1).ToUnixTimeMilliseconds());
        while (!await sweep.SweepAsync(new FixedRule(horizon), range, CancellationToken.None))
        {
        }

        Console.WriteLine(string.Create(CultureInfo.InvariantCulture, $"  {rows / watch.Elapsed.TotalSeconds:F0} rows a second"));
        return (ProcessorTime() - begun) / rows;
    }

    /// <returns>The number of rows written before cancellation, at 2,000 a second.</returns>
    private static async Task<int> WriteOnAsync(StorageWriter writer, CancellationToken ending)
    {
        var (random, written) = (new Random(2), 0);
        using var timer = new PeriodicTimer(TimeSpan.FromMilliseconds(10));
        while (!ending.IsCancellationRequested)
        {
            await timer.WaitForNextTickAsync(CancellationToken.None);
            await BenchStore.WriteAsync(writer, 20, random, FarExpiry);
            written += 20;
        }

        return written;
    }
}
