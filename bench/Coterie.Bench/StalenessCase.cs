using System.Diagnostics;
using Coterie.Clients;
using Coterie.Processes.Fixtures;

namespace Coterie.Bench;

/// <summary>
/// Measures reads at QUORUM that accept two minutes, beside steady writes and with default settings: how many one replica answers, their
/// CPU time against reads at ONE, and their latency between two regions against a local read.
/// </summary>
internal static class StalenessCase
{
    private const int Keys = 50_000;
    private const int InFlight = 128;
    private const int Rounds = 15;
    private const string Answered = "coterie_coordinator_reads_within_bound_total";

    private static readonly TimeSpan Turn = TimeSpan.FromSeconds(4);
    private static readonly TimeSpan WritePause = TimeSpan.FromMilliseconds(5);
    private static readonly TimeSpan RoundTrip = TimeSpan.FromMilliseconds(70);
    private static readonly byte[] Value = new byte[100];

    private static readonly RequestOptions One = new() { Consistency = Consistency.One };
    private static readonly RequestOptions Quorum = new() { Consistency = Consistency.Quorum };
    private static readonly RequestOptions Aged = new() { Consistency = Consistency.Quorum, MaxStaleness = TimeSpan.FromMinutes(2) };

    public static async Task RunAsync()
    {
        await using (var cluster = await BenchCluster.StartAsync())
        {
            await BesideWritesAsync(cluster.Node(0), name => cluster.MetricAsync(name), db => CompareCostAsync(db, cluster));
        }

        await using var regions = await TwoRegions.StartAsync(3, "k");
        await BesideWritesAsync(regions.East[0], regions.MetricAsync, db => CompareLatencyAsync(db, regions));
    }

    /// <summary>Fills a table and keeps writing to it. Measures from the moment at which all nodes have a bound.</summary>
    private static async Task BesideWritesAsync(
        NodeConfiguration contact, Func<string, Task<double>> metric, Func<CoterieClient, Task> measure)
    {
        await using var db = new CoterieClient($"Contact Points={contact.Cql};Consistency=LOCAL_QUORUM");
        await db.ExecuteAsync($"CREATE TABLE k.t (id int PRIMARY KEY, v blob)");
        await Parallel.ForAsync(
            0, Keys, new ParallelOptions { MaxDegreeOfParallelism = InFlight }, async (key, _) => await WriteAsync(key));
        using var pace = new PeriodicTimer(WritePause);
        var writing = Task.Run(async () =>
        {
            while (await pace.WaitForNextTickAsync())
            {
                await WriteAsync(Random.Shared.Next(Keys));
            }
        });
        await Polling.UntilAsync("all bounds are known", Turn, async () => await metric("coterie_staleness_unknown") == 0);
        await measure(db);
        pace.Dispose();
        await writing;

        Task WriteAsync(int key) => db.ExecuteAsync($"INSERT INTO k.t (id, v) VALUES ({key}, {Value})");
    }

    /// <summary>The rounds last three intervals of repair.</summary>
    private static async Task CompareCostAsync(CoterieClient db, BenchCluster cluster)
    {
        await ReadAsync(db, Aged, InFlight);
        await ReadAsync(db, One, InFlight);
        var (before, reads) = (await cluster.MetricAsync(Answered), 0L);
        List<double>[] costs = [[], [], []];
        for (var round = 0; round < Rounds; round++)
        {
            foreach (var (kind, options) in new[] { One, Aged, Quorum }.Index())
            {
                var threads = cluster.Threads();
                var count = (await ReadAsync(db, options, InFlight)).Count;
                costs[kind].Add(Cost.Since(threads, cluster, count, errors: 0).Microseconds());
                reads += options == Aged ? count : 0;
            }
        }

        Figures.PrintSpreads("µs on three nodes for a read at ONE, with an age, and at QUORUM", costs);
        var share = (await cluster.MetricAsync(Answered) - before) / reads;
        Verdict.AtLeast("share of the reads with an age that one replica answers", share, bound: 0.5, aim: 0.9);
        var ratio = Figures.Median(costs[1].Zip(costs[0], static (aged, one) => aged / one));
        Verdict.AtMost("CPU time of a read with an age, relative to one at ONE", ratio, bound: 1.5, aim: 1.1);
    }

    private static async Task CompareLatencyAsync(CoterieClient db, TwoRegions regions)
    {
        await regions.SetLinkAsync(RoundTrip, isCut: false);
        var (before, reads) = (await regions.MetricAsync(Answered), 0L);
        List<double>[] medians = [[], [], []];
        for (var round = 0; round < Rounds; round++)
        {
            foreach (var (kind, options) in new[] { One, Aged, Quorum }.Index())
            {
                var times = await ReadAsync(db, options, inFlight: 1);
                medians[kind].Add(Figures.Median(times));
                reads += options == Aged ? times.Count : 0;
            }
        }

        var all = Figures.PrintSpreads("median ms between two regions at ONE, at QUORUM with an age, and without", medians);
        var share = (await regions.MetricAsync(Answered) - before) / reads;
        Verdict.AtLeast("between two regions, share of the reads with an age that one replica answers", share, bound: 0.5, aim: 0.9);
        Verdict.AtMost("between two regions, latency of a read with an age, relative to a local one", all[1] / all[0], bound: 3, aim: 1.1);
    }

    /// <summary>Reads random rows for one turn, and returns the milliseconds of each read.</summary>
    private static async Task<List<double>> ReadAsync(CoterieClient db, RequestOptions options, int inFlight)
    {
        var turn = Stopwatch.StartNew();
        var lanes = await Task.WhenAll(Enumerable.Range(0, inFlight).Select(async _ =>
        {
            var times = new List<double>();
            for (var began = turn.Elapsed; began < Turn; began = turn.Elapsed)
            {
                await db.QueryFirstOrDefaultAsync<byte[]>($"SELECT v FROM k.t WHERE id = {Random.Shared.Next(Keys)}", options);
                times.Add((turn.Elapsed - began).TotalMilliseconds);
            }

            return times;
        }));
        return [.. lanes.SelectMany(static times => times)];
    }
}
