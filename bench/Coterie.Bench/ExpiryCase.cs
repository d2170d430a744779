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
/// Measures the table files of one store under an event log, with a clock that runs as fast as the store can follow. The store is swept at
/// each early cut. Its files are measured just before and after each sweep, and compared with their size when the first row expired.
/// </summary>
internal static class ExpiryCase
{
    /// <summary>Measured: 1.11. It is 1.8 if swept files are left to RocksDB's own compactions.</summary>
    private const double RatioBound = 1.5;

    /// <summary>The documented limit on the size of a table with <c>max_ttl</c>, as a multiple of its live data.</summary>
    private const double RatioBoundWhileAway = 2.5;
    private const int Sweeps = 8;
    private const int TimeToLiveSeconds = 86_400;

    /// <param name="isText">Whether the values compress.</param>
    /// <param name="isReplicaAway">Whether only time moves the horizon. Sweeps then begin to remove rows a TTL later.</param>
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

    /// <summary>Waits until no compaction changes the files. At the real pace, compactions would have hours for that.</summary>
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
