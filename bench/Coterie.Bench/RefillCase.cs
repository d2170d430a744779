using System.Diagnostics;
using System.Globalization;

namespace Coterie.Bench;

/// <summary>Deletes the data directory of one of three nodes, and measures that node's time to recover its rows.</summary>
internal static class RefillCase
{
    private const string Received = "coterie_tree_rows_repaired_total";

    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(200);

    public static async Task RunAsync(int rows)
    {
        await using var cluster = await LargeTable.StartAsync(rows, "--Hints:Window=0s");
        await cluster.KillAsync(2);
        Directory.Delete(cluster.Node(2).DataDirectory, recursive: true);
        await cluster.StartNodeAsync(2, "--Hints:Window=0s");
        var (watch, cpu) = (Stopwatch.StartNew(), cluster.CpuSeconds());
        await ReportAsync("the first rows arrive", async () => await cluster.MetricAsync(Received, 2) > 0);
        await ReportAsync($"{rows} have arrived", async () => await cluster.MetricAsync(Received, 2) >= rows);
        await ReportAsync("the node is complete", async () => await cluster.MetricAsync("coterie_replica_incomplete_groups", 2) == 0);
        var (sent, read) = (await cluster.MetricAsync(Received) / rows, await cluster.MetricAsync("coterie_tree_rows_read_total") / rows);
        Console.WriteLine(string.Create(CultureInfo.InvariantCulture, $"each row was sent {sent:F2} times, and read {read:F2} times"));

        async Task ReportAsync(string step, Func<Task<bool>> isReached)
        {
            await Polling.UntilAsync(step, Pause, isReached);
            Console.WriteLine(string.Create(CultureInfo.InvariantCulture,
                $"{step} after {watch.Elapsed.TotalSeconds:F1} s, and {cluster.CpuSeconds() - cpu:F1} s of CPU time"));
        }
    }
}
