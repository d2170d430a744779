using Coterie.Model.Deletes;
using Coterie.Model.Ids;
using Coterie.Model.Keys;
using Coterie.Model.Schema;
using Coterie.Model.Time;
using Coterie.Processes.Fixtures;
using Coterie.Replica.Deletes;
using Coterie.Replica.Merkle;

namespace Coterie.Bench;

/// <summary>
/// Measures the size of one store's table files under an event log, with a clock that runs as fast as the store can follow. The
/// store is swept whenever the horizon of early sweeps advances. Its files are measured just before and after each sweep, and
/// compared with their size when the first row expired.
/// </summary>
internal static class ExpiryCase
{
    /// <summary>
    /// The bound on the size of the table files, as a multiple of the live data. Measured: 1.11, or 1.8 if swept files are left to
    /// RocksDB's own compactions.
    /// </summary>
    private const double RatioBound = 1.5;

    /// <summary>The documented limit on the size of a table with <c>max_ttl</c>, as a multiple of its live data.</summary>
    private const double RatioBoundWhileAway = 2.5;
    private const int Sweeps = 8;
    private const int TimeToLiveSeconds = 86_400;

    /// <param name="isText">Whether the values compress.</param>
    /// <param name="isReplicaAway">
    /// Whether to act as if a replica were down, so that only the passing of time advances the horizon. Sweeps then begin to
    /// remove rows one TTL later.
    /// </param>
    public static async Task RunAsync(int liveRows, bool isText, bool isReplicaAway)
    {
        var options = new TableOptions
        {
            DefaultTimeToLiveSeconds = TimeToLiveSeconds,
            MaxTimeToLiveSeconds = TimeToLiveSeconds,
            SweepExpired = ExpirySweep.Early,
        };
        var table = new TableSchema("k", "t", Guid.Empty, new StorageId(1), [], options);
        var rules = DeletionRules.Of(table, new HorizonsOptions().ClockSkewMax).Early;
        var bursts = Math.Max(1, liveRows / EventBurst.Devices);
        var now = new CreationTime(1_800_000_000_000);
        using var directory = new TemporaryDirectory();
        await using (var first = new BenchStore(directory["store"]))
        {
            for (var i = 0; i < bursts; i++)
            {
                await AppendAsync(first);
            }
        }

        // Reopening writes the rows of the log to a table file.
        await using var store = new BenchStore(directory["store"]);
        var live = await SettledBytesAsync(directory.Path);
        var (cpu, written) = (ProcessFigures.CpuSeconds(Environment.ProcessId), ProcessFigures.BytesWritten(Environment.ProcessId));
        var sweeper = new Sweeper(store.Engine, store.Writer, store.Leaves, store.NewHorizons());
        var sweep = new LeafSweep(sweeper, store.Leaves, new MerkleCounters());
        var sizes = new List<double>();
        var rows = 0L;
        for (var round = 0; round < (isReplicaAway ? 3 * Sweeps : Sweeps); round++)
        {
            for (var horizon = Horizon(); horizon == Horizon(); rows += EventBurst.Devices)
            {
                await AppendAsync(store);
            }

            sizes.Add(await SettledBytesAsync(directory.Path));
            while (!await sweep.SweepAsync(new FixedRule(Horizon()), KeyRange.Of(table.StorageId), CancellationToken.None))
            {
            }

            sizes.Add(await SettledBytesAsync(directory.Path));
            Console.WriteLine(FormattableString.Invariant($"{sizes[^2] / 1e6:F0} MB before a sweep, {sizes[^1] / 1e6:F0} MB after it"));
        }

        cpu = ProcessFigures.CpuSeconds(Environment.ProcessId) - cpu;
        written = ProcessFigures.BytesWritten(Environment.ProcessId) - written;
        var (median, most) = (Figures.Median(sizes.TakeLast(Sweeps)), sizes.Max());
        Console.WriteLine(FormattableString.Invariant($"live {live / 1e6:F0} MB; median x {median / live:F2}, most x {most / live:F2}"));
        Console.WriteLine(FormattableString.Invariant($"for each row: {cpu * 1e6 / rows:F1} µs of CPU, {written / rows} bytes written"));
        Verdict.AtMost("size of the table files, against the live data", most / live, isReplicaAway ? RatioBoundWhileAway : RatioBound);

        CreationTime Horizon() => isReplicaAway ? rules.BoundsByTime(now).Horizon : rules.CutOf(now);

        Task AppendAsync(BenchStore target)
        {
            now = new CreationTime(now.Milliseconds + Math.Max(1, TimeToLiveSeconds * 1000L / bursts));
            return new EventBurst(now, TimeToLiveSeconds, isText).WriteAsync(target.Writer);
        }
    }

    /// <summary>
    /// Waits until compactions have stopped changing the table files, and returns their size. With a real clock, compactions
    /// would have hours to finish.
    /// </summary>
    private static async Task<long> SettledBytesAsync(string directory)
    {
        // On a busy machine, a running compaction can leave the size unchanged for a moment.
        var bytes = BenchCluster.BytesIn(directory, "*.sst");
        for (var unchanged = 0; unchanged < 5;)
        {
            await Task.Delay(400);
            var now = BenchCluster.BytesIn(directory, "*.sst");
            (unchanged, bytes) = (now == bytes ? unchanged + 1 : 0, now);
        }

        return bytes;
    }
}
