using System.Diagnostics;
using System.Globalization;
using Coterie.Processes.Fixtures;
using Coterie.Tools.LoadGenerator;

namespace Coterie.Bench;

/// <summary>
/// Measures the clients' p99 latency and the nodes' memory while three nodes upload all their data to a bucket, and compares both
/// with their values before the upload.
/// </summary>
/// <remarks>
/// tests/Backups/seaweed.py provides the bucket. The nodes inherit the environment, so a variable can set their upload rate.
/// </remarks>
internal static class UploadCase
{
    private const int Rate = 2_000;
    private const int Rounds = 3;

    /// <summary>
    /// The bound on the p99 latency during an upload, as a multiple of the usual one. Measured: 1.6 at 2 MiB a second, and 2.5 with
    /// both cores saturated. A p99 that is taken over only 15 seconds is noisy.
    /// </summary>
    private const double SlowdownBound = 4;
    private const double SlowdownAim = 2;

    /// <summary>
    /// The bound on the growth of a node's peak memory during an upload. Measured: up to 53 MiB. The figure is the difference of
    /// two peaks, each of which depends on the moment of a garbage collection.
    /// </summary>
    private const int GrowthMebibytesBound = 96;
    private const int GrowthMebibytesAim = 64;

    private static readonly TimeSpan Usual = TimeSpan.FromSeconds(15);

    public static async Task RunAsync(int rows)
    {
        if (Environment.GetEnvironmentVariable("COTERIE_BUCKET") is not { Length: > 0 } bucket)
        {
            Verdict.Require("there is an S3 server: put tests/Backups/seaweed.py before the command", false);
            return;
        }

        // Small caches are full before the first round, so they do not count as growth.
        await using var cluster = await LargeTable.StartAsync(rows, "--Storage:BlockCache=16MiB", "--Storage:RowCache=1MiB");
        var load = await cluster.LoadOfAsync(LargeTable.Name, rows) with
        {
            Workload = LoadWorkload.Mixed, Rate = Rate, Duration = TimeSpan.FromHours(1),
        };
        await MeasureAsync(cluster, load, Task.Delay(2 * Usual));
        var (slowdowns, growth, errors) = (new List<double>(), 0L, 0L);
        for (var round = 0; round < Rounds; round++)
        {
            var usual = await MeasureAsync(cluster, load, Task.Delay(Usual));
            var during = await MeasureAsync(cluster, load, BackUpAsync(cluster, $"{bucket}/{Guid.NewGuid():N}"));
            Say($"  p99 {usual.Load.P99Ms:F2} ms before, and {during.Load.P99Ms:F2} ms meanwhile");
            Say($"  a node's peak memory {usual.Memory >> 20} MiB before, and {during.Memory >> 20} MiB meanwhile");
            slowdowns.Add(during.Load.P99Ms / usual.Load.P99Ms);
            growth = Math.Max(growth, during.Memory - usual.Memory);
            errors += during.Load.Errors.Values.Sum();
        }

        Verdict.AtMost("p99 during an upload, against its usual value", Figures.Median(slowdowns), SlowdownBound, SlowdownAim);
        Verdict.AtMost("growth of a node's memory during an upload, MiB", growth >> 20, GrowthMebibytesBound, GrowthMebibytesAim);
        Verdict.Require($"no request fails: {errors} did", errors == 0);
    }

    private static async Task BackUpAsync(BenchCluster cluster, string address)
    {
        var (watch, cpu) = (Stopwatch.StartNew(), cluster.CpuSeconds());
        await using var command = CoterieProcess.Start("backup", "--to", address, "--contact", cluster.Node(0).Admin.ToString());
        while (!command.HasExited)
        {
            await Task.Delay(100);
        }

        if (await command.ExitAsync() != 0)
        {
            throw new InvalidOperationException(string.Join('\n', command.Lines));
        }

        var mebibytes = BenchCluster.BytesIn(cluster.Node(0).StoreDirectory, "*.sst") >> 20;
        Say($"{mebibytes} MiB for each node in {watch.Elapsed.TotalSeconds:F1} s; the nodes used {cluster.CpuSeconds() - cpu:F1} s of CPU");
    }

    /// <summary>Runs the load until the task ends.</summary>
    private static async Task<(LoadReport Load, long Memory)> MeasureAsync(BenchCluster cluster, LoadOptions load, Task until)
    {
        using var stop = new CancellationTokenSource();
        var running = Task.Factory.StartNew(
            () => new LoadLoop(load).Run(stop.Token), CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);
        var peak = 0L;
        while (await Task.WhenAny(until, Task.Delay(200)) != until)
        {
            peak = Math.Max(peak, cluster.MemoryOfLargest());
        }

        await stop.CancelAsync();
        await until;
        return (await running, peak);
    }

    private static void Say(FormattableString text) => Console.WriteLine(text.ToString(CultureInfo.InvariantCulture));
}
