using System.Diagnostics;
using System.Globalization;
using Coterie.Clients.Cql;
using Coterie.Model.Consistency;
using Coterie.Processes.Fixtures;
using Coterie.Tools.LoadGenerator;

namespace Coterie.Bench;

/// <summary>
/// Measures the cost of an index in node CPU time. It compares writes with and without an index, alternately. Then, in a large table, it
/// compares an index search, per row found, with a read by key.
/// </summary>
internal static class IndexCase
{
    private const int Rounds = 5;

    /// <summary>In about one round in three, writes cost far more than usual, with or without an index, so a stable median needs many rounds.</summary>
    private const int WriteRounds = 25;
    private const int Seconds = 4;
    private const int Asked = 2_000;
    private const int Writers = 8;
    private const int RowsPerBatch = 100;

    /// <summary>The number of rows that share one indexed value.</summary>
    private const int Alike = 10;

    /// <summary>Medians of 45 rounds have measured 1.27 to 1.34, and those of nine 0.93 to 1.35.</summary>
    private const double WriteRatioBound = 1.6;
    private const double WriteRatioAim = 1.3;

    /// <summary>Measured: 0.24. A search that scanned the table would give thousands.</summary>
    private const double ReadRatioBound = 5;

    public static async Task RunAsync(int rows)
    {
        await using var cluster = await BenchCluster.StartAsync();
        Verdict.AtMost("CPU time of a write with an index, against none", await WritesAsync(cluster), WriteRatioBound, WriteRatioAim);
        Verdict.AtMost("CPU time of a row found by the index, against by key", await ReadsAsync(cluster, rows), ReadRatioBound);
    }

    private static async Task<double> WritesAsync(BenchCluster cluster)
    {
        var loads = new List<LoadOptions>();
        foreach (var table in (string[])["k.plain", "k.indexed"])
        {
            await using var client = await cluster.ConnectAsync(0);
            await client.AskAsync($"CREATE TABLE {table} (id bigint PRIMARY KEY, state bigint, value text)");
            if (table == "k.indexed")
            {
                await client.AskAsync("CREATE INDEX ON k.indexed (state)");
            }

            var id = await cluster.PrepareAsync($"INSERT INTO {table} (id, state, value) VALUES (?, ?, '{new string('x', 90)}')");
            loads.Add(new LoadOptions
            {
                Workload = LoadWorkload.Write,
                Consistency = ConsistencyLevel.Quorum,
                Servers = cluster.Servers,
                Connections = 8,
                InFlight = 8,
                Rate = null,
                Warmup = TimeSpan.Zero,
                Duration = TimeSpan.FromSeconds(Seconds),
                ValueBytes = sizeof(long),
                Rows = 200_000,
                WriteId = id,
                ReadId = id,
            });
        }

        var ratios = new List<double>();
        for (var round = 0; round <= WriteRounds; round++)
        {
            var costs = new double[2];
            for (var turn = 0; turn < 2; turn++)
            {
                var which = (round + turn) % 2;
                var before = cluster.CpuSeconds();
                var report = new LoadLoop(loads[which]).Run(CancellationToken.None);
                costs[which] = (cluster.CpuSeconds() - before) / (report.ThroughputPerSecond * Seconds) * 1e6;
            }

            if (round == 0)
            {
                // The first round is JIT warm-up.
                continue;
            }

            ratios.Add(costs[1] / costs[0]);
            Console.WriteLine(string.Create(CultureInfo.InvariantCulture, $"a write: {costs[0]:F0} µs without an index, {costs[1]:F0} with one"));
        }

        return Figures.Median(ratios);
    }

    private static async Task<double> ReadsAsync(BenchCluster cluster, int rows)
    {
        await using var client = await cluster.ConnectAsync(0);
        await client.AskAsync("CREATE TABLE k.many (id int PRIMARY KEY, state int, value text)");
        await client.AskAsync("CREATE INDEX ON k.many (state)");
        var next = -RowsPerBatch;
        await Task.WhenAll(Enumerable.Range(0, Writers).Select(async writer =>
        {
            await using var own = await cluster.ConnectAsync(writer % 3);
            for (var first = Interlocked.Add(ref next, RowsPerBatch); first < rows; first = Interlocked.Add(ref next, RowsPerBatch))
            {
                // Rows that share an indexed value are far apart.
                var statements = Enumerable.Range(first, RowsPerBatch).Select(id => string.Create(
                    CultureInfo.InvariantCulture, $"INSERT INTO k.many (id, state, value) VALUES ({id}, {id % (rows / Alike)}, '{new string('x', 90)}')"));
                await own.AskAsync($"BEGIN UNLOGGED BATCH {string.Join("; ", statements)}; APPLY BATCH", ConsistencyLevel.All);
            }
        }));
        await cluster.SettleAsync();
        var ratios = new List<double>();
        for (var round = 0; round < Rounds; round++)
        {
            var byKey = await CostAsync(cluster, client, at => $"SELECT id, value FROM k.many WHERE id = {at}", rows, 1);
            var byIndex = await CostAsync(cluster, client, at => $"SELECT id, value FROM k.many WHERE state = {at}", rows / Alike, Alike) / Alike;
            ratios.Add(byIndex / byKey);
            Console.WriteLine(string.Create(CultureInfo.InvariantCulture, $"among {rows} rows: {byKey:F0} µs by key, {byIndex:F0} by the index for each of {Alike} rows"));
        }

        return Figures.Median(ratios);
    }

    /// <summary>Returns the nodes' CPU time per query, in microseconds.</summary>
    private static async Task<double> CostAsync(BenchCluster cluster, NodeClient client, Func<int, FormattableString> statement, int values, int found)
    {
        var random = new Random(values);
        var before = cluster.CpuSeconds();
        var watch = Stopwatch.StartNew();
        for (var i = 0; i < Asked; i++)
        {
            var answer = await client.AskAsync(FormattableString.Invariant(statement(random.Next(values))));
            if (answer.Rows.Count != found)
            {
                throw new InvalidOperationException($"{answer.Rows.Count} rows were found, and there are {found}");
            }
        }

        Console.WriteLine(string.Create(CultureInfo.InvariantCulture, $"  {watch.Elapsed.TotalMilliseconds / Asked:F2} ms each"));
        return (cluster.CpuSeconds() - before) / Asked * 1e6;
    }
}
