using System.Buffers.Binary;
using System.Diagnostics;
using Coterie.Clients.Cql;
using Coterie.Model.Consistency;
using Coterie.Processes.Fixtures;
using Coterie.Protocol;
using Coterie.Tools.LoadGenerator;
using static Coterie.Bench.FixedRateComparison;

namespace Coterie.Bench;

/// <summary>
/// Compares with the <see cref="Baseline"/> the loads for which summed Merkle leaves must still be read: those that split leaves or are
/// swept, and those that may give replicas the same write a different number of times. Replicas are compared several times in each turn.
/// </summary>
internal static class UpkeepCase
{
    private const int Rows = 300_000;
    private const int Rate = 1_000;
    private const int Turns = 2;
    private const int RacedRows = 2_000;
    private const int Devices = 1_000;
    private const int Clients = 10;

    /// <summary>The two turns of the warm-up must last until the first expired rows are swept.</summary>
    private const int ExpireSecondsMin = 40;

    /// <summary>The reading depends on when comparisons run, which has changed the ratio of equal builds by an eighth.</summary>
    private const double CpuBound = 1.2;

    private const string Interval = "--Repair:Interval=5s";

    private static readonly Load[] Loads =
    [
        new("grow", static (_, load) => Task.FromResult(load with { Rows = long.MaxValue })),
        new("log", static (cluster, load) => FilledAsync(
            cluster, load with { Rows = Devices },
            "CREATE TABLE k.log (id bigint, at timeuuid, v blob, PRIMARY KEY (id, at)) WITH default_time_to_live = 86400",
            "INSERT INTO k.log (id, at, v) VALUES (?, now(), ?)")),
        new("expire", static (cluster, load) => FilledAsync(
            cluster, load with { Rows = Rows / 3 },
            "CREATE TABLE k.sessions (id bigint PRIMARY KEY, v blob) WITH default_time_to_live = 5 AND gc_grace_seconds = 60",
            "INSERT INTO k.sessions (id, v) VALUES (?, ?)"))
        {
            TurnAsync = static (_, load, seconds) => Task.FromResult(Run(load, Rate, Math.Max(seconds, ExpireSecondsMin))),
        },
        new("conditional", static async (cluster, load) => load with
        {
            WriteId = await cluster.PrepareAsync("UPDATE k.load SET value = ? WHERE id = ? IF EXISTS"),
            ValueFirst = true,
        }),
        new("counter", static (cluster, load) => FilledAsync(
            cluster, load with { ValueBytes = sizeof(long), ValueFirst = true },
            "CREATE TABLE k.counts (id bigint PRIMARY KEY, n counter)",
            "UPDATE k.counts SET n = n + ? WHERE id = ?")),
        new("feed", static (cluster, load) => FilledAsync(
            cluster, load with { Rows = Rows / 3 },
            "CREATE TABLE k.fed (id bigint PRIMARY KEY, v blob) WITH feed = {'shards': 4}",
            "INSERT INTO k.fed (id, v) VALUES (?, ?)")),
        new("race", static (_, load) => Task.FromResult(load with { Rows = RacedRows, Workload = LoadWorkload.Mixed })),
        new("read-back", static (_, load) => Task.FromResult(load))
        {
            TurnAsync = static (cluster, _, seconds) => ReadBackAsync(cluster, seconds),
        },
        new("outage", static (_, load) => Task.FromResult(load with { Servers = [.. load.Servers.Take(2)] })) { TurnAsync = OutageAsync },
        new("leader", static (cluster, load) => LeaderBasedAsync(cluster, load with { Rows = Rows / 3 }))
        {
            TurnAsync = CompareMembersAsync,
            NeedsOwnCluster = true,
            HasLeafHashes = false,
        },
        new("regions", static (cluster, load) => FiveCopiesAsync(cluster, load with { Rows = Rows / 3 })) { NeedsOwnCluster = true },
    ];

    /// <param name="seconds">The length of a turn.</param>
    /// <param name="names">The loads to measure; all if empty.</param>
    public static async Task RunAsync(int seconds, string[] names)
    {
        var loads = names.Length > 0 ? [.. names.Select(Named)] : Loads;
        foreach (var shared in loads.GroupBy(static load => load.NeedsOwnCluster ? load.Name : null))
        {
            await using var comparison = new FixedRateComparison();
            await comparison.StartAsync(shared.Key is null ? Rows : 1, Interval);
            foreach (var load in shared)
            {
                await CompareAsync(comparison, load, seconds);
            }
        }
    }

    private static Load Named(string name) => Array.Find(Loads, load => load.Name == name)
        ?? throw new ArgumentException($"The loads are {string.Join(", ", Loads.Select(static load => load.Name))}.", nameof(name));

    private static async Task CompareAsync(FixedRateComparison comparison, Load load, int seconds)
    {
        await comparison.PrepareAsync(async cluster => await load.PrepareAsync(cluster, await cluster.LoadOfAsync("k.load", Rows)));
        if (load.HasLeafHashes)
        {
            await comparison.SettleAsync();
        }

        await comparison.CompareAsync($"{load.Name} while warming up", turns: 1, TurnAsync);
        var ratios = await comparison.CompareAsync(load.Name, Turns, TurnAsync);
        Verdict.AtMost($"CPU time of the load {load.Name}, against the baseline", ratios.Cpu, CpuBound, aim: 1);

        Task<TurnReport> TurnAsync(BenchCluster cluster, LoadOptions options) => load.TurnAsync(cluster, options, seconds);
    }

    private static async Task<LoadOptions> FilledAsync(BenchCluster cluster, LoadOptions load, string create, string write)
    {
        await using var client = await cluster.ConnectAsync(0);
        await client.AskAsync(create);
        load = load with { WriteId = await cluster.PrepareAsync(write) };
        new LoadLoop(load with { Connections = 3 }).Fill(CancellationToken.None);
        return load;
    }

    private static async Task<LoadOptions> LeaderBasedAsync(BenchCluster cluster, LoadOptions load)
    {
        await cluster.CreateLeaderBasedAsync("led");
        return await FilledAsync(
            cluster, load, "CREATE TABLE led.t (id bigint PRIMARY KEY, v blob)", "INSERT INTO led.t (id, v) VALUES (?, ?)");
    }

    private static async Task<TurnReport> CompareMembersAsync(BenchCluster cluster, LoadOptions load, int seconds)
    {
        var report = Run(load, Rate, seconds);
        await cluster.RepairAsync("led");
        return report;
    }

    /// <summary>Adds a second region, and fills a table with three copies in the first and two in the second.</summary>
    private static async Task<LoadOptions> FiveCopiesAsync(BenchCluster cluster, LoadOptions load)
    {
        await using var client = await cluster.ConnectAsync(0);
        await cluster.DoubleAsync(Interval, "--Datacenter=dc2");
        await client.AskAsync("CREATE KEYSPACE far WITH replication = {'class': 'NetworkTopologyStrategy', 'dc1': 3, 'dc2': 2}");
        return await FilledAsync(
            cluster, load, "CREATE TABLE far.t (id bigint PRIMARY KEY, v blob)", "INSERT INTO far.t (id, v) VALUES (?, ?)");
    }

    /// <summary>Writes while the third node is frozen, which then gets some writes twice, and includes its hints and a repair.</summary>
    private static async Task<TurnReport> OutageAsync(BenchCluster cluster, LoadOptions load, int seconds)
    {
        cluster.Signal(2, PosixSignalNumber.Stop);
        var report = Run(load, Rate, seconds);
        cluster.Signal(2, PosixSignalNumber.Continue);
        await cluster.HintsDeliveredAsync();
        await cluster.RepairAsync();
        return report;
    }

    /// <summary>Writes a row at ONE and reads it at ALL through the next node, to cause many read repairs.</summary>
    private static async Task<TurnReport> ReadBackAsync(BenchCluster cluster, int seconds)
    {
        var all = await Task.WhenAll(Enumerable.Range(0, Clients).Select(async number =>
        {
            await using NodeClient writer = await cluster.ConnectAsync(number % 3), reader = await cluster.ConnectAsync((number + 1) % 3);
            using var timer = new PeriodicTimer(TimeSpan.FromSeconds((double)Clients / Rate));
            var (times, id) = (new List<double>(), new byte[sizeof(long)]);
            for (var watch = Stopwatch.StartNew(); watch.Elapsed.TotalSeconds < seconds && await timer.WaitForNextTickAsync();)
            {
                var began = watch.Elapsed;
                BinaryPrimitives.WriteInt64BigEndian(id, Random.Shared.Next(Rows));
                var now = (DateTimeOffset.UtcNow - DateTimeOffset.UnixEpoch).Ticks / TimeSpan.TicksPerMicrosecond;
                var insert = new WireStatement("INSERT INTO k.load (id, value) VALUES (?, ?)", [id, id]);
                await writer.ExecuteAsync(insert, ConsistencyLevel.One, now);
                await reader.ExecuteAsync(new WireStatement("SELECT value FROM k.load WHERE id = ?", [id]), ConsistencyLevel.All, now);
                times.Add((watch.Elapsed - began).TotalMilliseconds);
            }

            return times;
        }));
        var sorted = all.SelectMany(static times => times).Order().ToList();
        return new TurnReport(sorted.Count, 0, At(0.5), At(0.99), At(0.999));

        double At(double share) => sorted[(int)(sorted.Count * share)];
    }

    /// <param name="PrepareAsync">Creates what the load needs, and derives its options from those for the filled table.</param>
    private sealed record Load(string Name, Func<BenchCluster, LoadOptions, Task<LoadOptions>> PrepareAsync)
    {
        /// <summary>Runs the load for a number of seconds.</summary>
        public Func<BenchCluster, LoadOptions, int, Task<TurnReport>> TurnAsync { get; init; } =
            static (_, load, seconds) => Task.FromResult(Run(load, Rate, seconds));

        /// <summary>True if it leaves Raft groups or further nodes behind, which would add to the cost of later loads.</summary>
        public bool NeedsOwnCluster { get; init; }

        /// <summary>False for a leader-based table.</summary>
        public bool HasLeafHashes { get; init; } = true;
    }
}
