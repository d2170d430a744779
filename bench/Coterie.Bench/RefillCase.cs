using System.Diagnostics;
using System.Globalization;
using Coterie.Model.Consistency;

namespace Coterie.Bench;

/// <summary>Deletes the data directory of one of three nodes, and compares that node's time to recover its rows with the time it took to write them.</summary>
internal static class RefillCase
{
    public static async Task RunAsync(int rows)
    {
        await using var cluster = await BenchCluster.StartAsync("--Hints:Window=0s");
        await cluster.CreateTableAsync(onePartition: false);
        var written = await cluster.WriteAsync(0, rows, onePartition: false, ConsistencyLevel.All);
        await cluster.SettleAsync();
        await cluster.KillAsync(2);
        Directory.Delete(cluster.Node(2).DataDirectory, recursive: true);
        await cluster.StartNodeAsync(2, "--Hints:Window=0s");
        var watch = Stopwatch.StartNew();
        while (await cluster.MetricAsync("coterie_replica_incomplete_groups") > 0)
        {
            await Task.Delay(100);
        }

        watch.Stop();
        Console.WriteLine(string.Create(CultureInfo.InvariantCulture,
            $"{rows} rows: written in {written.TotalSeconds:F1} s, refilled in {watch.Elapsed.TotalSeconds:F1} s: {written / watch.Elapsed:F2} times the speed of writing"));
    }
}
