using System.Diagnostics;
using Coterie.Model.Consistency;
using Coterie.Model.Pooling;
using Coterie.Model.Rows;
using Coterie.Processes.Fixtures;
using Coterie.Storage.Cache;
using Coterie.Storage.Writer;
using Coterie.Tools.LoadGenerator;
using Microsoft.Extensions.Logging.Abstractions;

namespace Coterie.Bench;

/// <summary>
/// Measures the CPU time per request of each stage that only one thread can run. The slowest stage gives an estimate of what a node can do
/// with any number of cores. All requests go through one node, so the other two only answer as replicas.
/// </summary>
internal static class SerialCase
{
    private const int Rounds = 5;
    private const int Repeats = 10_000;

    /// <summary>The batches of a node that is near its ceiling are this large.</summary>
    private const int InFlight = 2_048;

    public static async Task RunAsync(int rows)
    {
        var (queue, cache) = await LocksAsync();
        await using var cluster = await BenchCluster.StartAsync();
        var load = await cluster.CreateLoadAsync(rows) with { Servers = [cluster.Servers[0]], Connections = 4, InFlight = InFlight / 4 };
        var reads = Threads(cluster, load with { Workload = LoadWorkload.Read, Consistency = ConsistencyLevel.All });
        var writes = Threads(cluster, load);
        Say("writes", ("the commit thread, with the writer loop", writes.Commit), ("a peer's connection", writes.Network), ("the lock of the writer's queue", queue));
        Say("reads", ("a peer's connection", reads.Network), ("a lock of the row cache, if all reads need the same", cache));
    }

    private static void Say(string requests, params (string Name, double Microseconds)[] stages)
    {
        Console.WriteLine($"{requests}:");
        Array.ForEach(stages, static stage => Console.WriteLine(FormattableString.Invariant($"  {stage.Microseconds,6:F2} µs  {stage.Name}")));
        Console.WriteLine(FormattableString.Invariant($"  at most about {1e6 / stages.Max(static stage => stage.Microseconds):F0} a second"));
    }

    /// <summary>The median CPU time per request of a replica's threads, in microseconds. The first round warms up.</summary>
    private static (double Commit, double Network) Threads(BenchCluster cluster, LoadOptions load)
    {
        var rounds = new List<(double Commit, double Network)>();
        for (var round = 0; round <= Rounds; round++)
        {
            var before = (Commit: Cpu("storage commit"), Network: Cpu("network"));
            var requests = new LoadLoop(load).Run(CancellationToken.None).Operations;
            rounds.Add(((Cpu("storage commit") - before.Commit) / requests, (Cpu("network") - before.Network) / requests));
        }

        return (Figures.Median(rounds[1..].Select(static one => one.Commit)), Figures.Median(rounds[1..].Select(static one => one.Network)));

        double Cpu(string thread) => ProcessFigures.CpuSecondsOf(cluster.ProcessId(1), thread) * 1e6;
    }

    /// <summary>Times the whole calls that take the shared locks, in microseconds. The locks are held for less.</summary>
    private static async Task<(double Queue, double Cache)> LocksAsync()
    {
        await using var store = new BenchStore();
        using var free = new SemaphoreSlim(0);
        var row = new BenchRow(new Random(1), expiry: null, free);
        var cache = new RowCache(store.Engine, RowMerge.Merge, 64L << 20);
        var (key, value) = (new byte[32], new PooledBuffer());
        var rounds = Enumerable.Range(0, 100).Select(_ =>
        {
            var writer = new StorageWriter(store.Engine, new StorageWriterOptions(), NullLogger<StorageWriter>.Instance);

            // A write takes the queue's lock twice, to enter and to leave. A read looks up two keys, the header and the row.
            return (Queue: 2 * Time(() => writer.TryEnqueue(row)), Cache: 2 * Time(() => cache.Get(key, value, cachedOnly: false)));
        }).ToList();
        return (Figures.Median(rounds.Select(static one => one.Queue)), Figures.Median(rounds.Select(static one => one.Cache)));
    }

    private static double Time(Action once)
    {
        var began = Stopwatch.GetTimestamp();
        for (var i = 0; i < Repeats; i++)
        {
            once();
        }

        return Stopwatch.GetElapsedTime(began).TotalMicroseconds / Repeats;
    }
}
