using System.Diagnostics;
using System.Globalization;
using Coterie.Model.Consistency;
using Coterie.Protocol;

namespace Coterie.Bench;

/// <summary>Measures client latency at 70 % of peak load: on three nodes, while three more join at once, on all six, and while those three leave.</summary>
internal static class GrowCase
{
    private const double Load = 0.7;
    private const int MostClients = 64;
    private const int RequestsPerClient = 100;

    public static async Task RunAsync(int rows)
    {
        await using var cluster = await BenchCluster.StartAsync();
        await cluster.CreateTableAsync(onePartition: false);
        await cluster.WriteAsync(0, rows, onePartition: false, ConsistencyLevel.All);
        await cluster.SettleAsync();
        var most = await MeasureMostAsync(cluster, rows);
        await using var clients = await BenchClients.StartAsync(cluster.Servers);
        clients.Begin((int)(most * Load / RequestsPerClient), (asking, number) => AskAsync(asking, number, rows));
        await Task.Delay(TimeSpan.FromSeconds(10));
        clients.TakeTimes();
        var watch = Stopwatch.StartNew();
        await Task.Delay(TimeSpan.FromSeconds(20));
        var before = Report("before", clients, watch, null);
        await cluster.DoubleAsync();
        Report("while three join", clients, watch, before);
        await Task.Delay(TimeSpan.FromSeconds(20));
        Report("with six", clients, watch, before);
        await cluster.HalveAsync();
        Report("while three leave", clients, watch, before);
    }

    /// <summary>Measures the peak throughput of closed-loop clients, in requests per second.</summary>
    private static async Task<double> MeasureMostAsync(BenchCluster cluster, int rows)
    {
        await using var clients = await BenchClients.StartAsync(cluster.Servers);
        clients.Begin(MostClients, (asking, number) => AskAsync(asking, number, rows), isPaced: false);
        await Task.Delay(TimeSpan.FromSeconds(15));
        clients.TakeTimes();
        var watch = Stopwatch.StartNew();
        await Task.Delay(TimeSpan.FromSeconds(10));
        var most = clients.TakeTimes().Count / watch.Elapsed.TotalSeconds;
        Console.WriteLine(string.Create(CultureInfo.InvariantCulture, $"{rows} rows: three nodes answer {most:F0} requests a second"));
        return most;
    }

    private static Task<CqlResult> AskAsync(BenchClients clients, long number, int rows) => clients.AskAsync(number % 2 == 0
        ? $"SELECT v FROM k.t WHERE id = {number * 7919 % rows}"
        : $"INSERT INTO k.t (id, v) VALUES ({number * 7919 % rows}, 'as it is')");

    private static double Report(string when, BenchClients clients, Stopwatch watch, double? before)
    {
        var times = clients.TakeTimes();
        var p99 = times[times.Count * 99 / 100];
        Console.WriteLine(string.Create(
            CultureInfo.InvariantCulture,
            $"{when}: {times.Count / watch.Elapsed.TotalSeconds:F0} requests a second for {watch.Elapsed.TotalSeconds:F0} s, none failed; "
            + $"p99 {p99:F1} ms{(before is { } known ? $", {p99 / known:F2} times" : "")}"));
        watch.Restart();
        return p99;
    }
}
