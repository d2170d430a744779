using System.Globalization;
using Coterie.Model.Consistency;
using Coterie.Processes.Fixtures;
using Coterie.Protocol;
using Coterie.Tools.LoadGenerator;

namespace Coterie.Bench;

/// <summary>Measures write throughput at QUORUM for plain and conditional writes, in a leaderless and a leader-based keyspace. Conditional writes go to new
/// rows, existing rows or a single row, and their conditions are always true. Each round runs every kind of write, and compares its rate with the rate of plain
/// leaderless writes in that round.</summary>
internal static class ConditionalCase
{
    private const int Rounds = 5;
    private const int Connections = 8;
    private const int InFlight = 8;
    private const int ValueBytes = 100;
    private const int Samples = 20;
    private const double LeaderBasedRatioAim = 0.5;
    private static readonly TimeSpan Settling = TimeSpan.FromSeconds(10);

    /// <summary>The number of existing rows, which the load overwrites.</summary>
    private const long RowsThere = 10_000;

    /// <summary>The number of possible keys for IF NOT EXISTS inserts. It is so large that a random key almost never hits an existing row.</summary>
    private const long RowsNew = 1L << 50;

    private static readonly Kind[] All =
    [
        new("leaderless", "INSERT INTO k.w (id, value) VALUES (?, ?)", RowsThere),
        new("leader-based", "INSERT INTO g.w (id, value) VALUES (?, ?)", RowsThere),
        new("new, leader", "INSERT INTO g.w (id, value) VALUES (?, ?) IF NOT EXISTS", RowsNew),
        new("new, agreed", "INSERT INTO k.w (id, value) VALUES (?, ?) IF NOT EXISTS", RowsNew),
        new("IF v, leader", "UPDATE g.w SET value = ? WHERE id = ? IF v = 1", RowsThere, ValueFirst: true),
        new("IF v, agreed", "UPDATE k.w SET value = ? WHERE id = ? IF v = 1", RowsThere, ValueFirst: true),
        new("one row, leader", "UPDATE g.w SET value = ? WHERE id = ? IF v = 1", 1, ValueFirst: true, MayTimeOut: true),
        new("one row, agreed", "UPDATE k.w SET value = ? WHERE id = ? IF v = 1", 1, ValueFirst: true, MayTimeOut: true),
    ];

    private static Kind[] Kinds { get; set; } = All;

    /// <param name="names">The kinds of write to measure; empty for all.</param>
    public static async Task RunAsync(int seconds, string[] names)
    {
        Kinds = names.Length == 0 ? All : [.. All.Where(kind => names.Contains(kind.Name))];
        await using var cluster = await BenchCluster.StartAsync();
        await CreateAsync(cluster);
        var loads = new List<LoadOptions>();
        foreach (var kind in Kinds)
        {
            loads.Add(Load(cluster, kind, await cluster.PrepareAsync(kind.Statement), TimeSpan.FromSeconds(seconds)));
        }

        Console.WriteLine($"writes a second at QUORUM, {Connections * InFlight} in flight, values of {ValueBytes} bytes, {Rounds} rounds of {seconds} s each");
        Console.WriteLine("round    " + string.Concat(Kinds.Select(static kind => $"{kind.Name,17}")));
        var rounds = new List<double[]>();
        var costs = new List<double[]>();

        // JIT warm-up.
        Measure(cluster, [.. loads.Select(static load => load with { Duration = Settling })], round: 0);
        for (var round = 0; round < Rounds; round++)
        {
            var (rates, cost, _) = Measure(cluster, loads, round);
            rounds.Add(rates);
            costs.Add(cost);
            Say($"{round + 1}", rates, "F0");
        }

        Say("median", Medians(rounds, static (all, i) => all[i]), "F0");
        Say("µs", Medians(costs, static (all, i) => all[i]), "F0");
        if (names.Length == 0)
        {
            Say("/ l'less", Medians(rounds, static (all, i) => all[i] / all[0]), "F2");
            Say("/ l-based", Medians(rounds, static (all, i) => all[i] / all[1]), "F2");
            var ratio = Figures.Median(rounds.Select(static rates => rates[1] / rates[0]));
            Verdict.AtLeast("rate of plain leader-based writes, against leaderless ones", ratio, aim: LeaderBasedRatioAim);
        }

        // Measures latency at a load so low that no request waits for a CPU.
        var calm = loads.ConvertAll(static load => load with { Connections = 1, InFlight = 2 });
        var delays = Enumerable.Range(0, Rounds).Select(round => Measure(cluster, calm, round).Delays).ToList();
        Say("p50, µs", Medians(delays, static (all, i) => all[i]), "F0");
        if (names.Length == 0)
        {
            Say("/ l'less", Medians(delays, static (all, i) => all[i] / all[0]), "F2");
        }

        Verdict.Require("the conditions are true, so the measured requests were writes", await ConditionsHoldAsync(cluster));
    }

    private static async Task CreateAsync(BenchCluster cluster)
    {
        await cluster.CreateLeaderBasedAsync("g");
        await using var client = await cluster.ConnectAsync(0);
        await client.AskAsync("CREATE TABLE k.w (id bigint PRIMARY KEY, value blob, v int)");
        await client.AskAsync("CREATE TABLE g.w (id bigint PRIMARY KEY, value blob, v int)");
        foreach (var table in new[] { "k.w", "g.w" })
        {
            var there = new Kind("rows", $"INSERT INTO {table} (id, value, v) VALUES (?, ?, 1)", RowsThere);
            Demand(there, new LoadLoop(Load(cluster, there, await cluster.PrepareAsync(there.Statement), TimeSpan.Zero)).Fill(CancellationToken.None));
        }
    }

    private static LoadOptions Load(BenchCluster cluster, Kind kind, ReadOnlyMemory<byte> id, TimeSpan duration) => new()
    {
        Workload = LoadWorkload.Write,
        Consistency = ConsistencyLevel.Quorum,
        Servers = cluster.Servers,
        Connections = Connections,
        InFlight = InFlight,
        Rate = null,
        Warmup = TimeSpan.FromSeconds(1),
        Duration = duration,
        ValueBytes = ValueBytes,
        Rows = kind.Rows,
        ValueFirst = kind.ValueFirst,
        WriteId = id,
        ReadId = id,
    };

    /// <summary>
    /// Runs each load once, starting with a different one in each round. Returns writes per second, the nodes' CPU time per write and the
    /// median latency, both in microseconds.
    /// </summary>
    private static (double[] Rates, double[] Costs, double[] Delays) Measure(BenchCluster cluster, List<LoadOptions> loads, int round)
    {
        var (rates, costs, delays) = (new double[loads.Count], new double[loads.Count], new double[loads.Count]);
        for (var turn = 0; turn < loads.Count; turn++)
        {
            var i = (round + turn) % loads.Count;
            var before = cluster.CpuSeconds();
            var report = new LoadLoop(loads[i]).Run(CancellationToken.None);
            Demand(Kinds[i], report);
            rates[i] = report.ThroughputPerSecond;
            delays[i] = report.P50Ms * 1000;
            costs[i] = (cluster.CpuSeconds() - before) / (report.ThroughputPerSecond * (loads[i].Warmup + loads[i].Duration).TotalSeconds) * 1e6;
        }

        return (rates, costs, delays);
    }

    private static void Demand(Kind kind, LoadReport report)
    {
        if (report.Errors.Count > 0 && !kind.MayTimeOut)
        {
            throw new InvalidOperationException($"{kind.Name}: {string.Join(", ", report.Errors.Select(static error => $"{error.Value} {error.Key}"))}");
        }
    }

    /// <summary>Checks on sample rows that the conditions are true. A false condition is cheaper and raises no error, which would skew results.</summary>
    private static async Task<bool> ConditionsHoldAsync(BenchCluster cluster)
    {
        await using var client = await cluster.ConnectAsync(0);
        var random = new Random(1);
        for (var i = 0; i < Samples; i++)
        {
            var keyspace = i % 2 == 0 ? "g" : "k";
            var there = await client.AskAsync($"UPDATE {keyspace}.w SET value = 0x00 WHERE id = {random.NextInt64(RowsThere)} IF v = 1");
            var fresh = await client.AskAsync($"INSERT INTO {keyspace}.w (id, value) VALUES ({random.NextInt64(RowsNew)}, 0x00) IF NOT EXISTS");
            if (!Applied(there) || !Applied(fresh))
            {
                return false;
            }
        }

        return true;
    }

    private static bool Applied(CqlResult result) => result.Rows[0][0]!.Value.Span[0] == 1;

    private static double[] Medians(List<double[]> rounds, Func<double[], int, double> of) =>
        [.. Kinds.Select((_, i) => Figures.Median(rounds.Select(round => of(round, i))))];

    private static void Say(string what, double[] figures, string format) =>
        Console.WriteLine($"{what,-9}" + string.Concat(figures.Select(figure => $"{figure.ToString(format, CultureInfo.InvariantCulture),17}")));

    /// <param name="ValueFirst">The statement names the value before the key.</param>
    /// <param name="MayTimeOut">Contention is so high that some writes may time out. Only successful ones count.</param>
    private sealed record Kind(string Name, string Statement, long Rows, bool ValueFirst = false, bool MayTimeOut = false);
}
