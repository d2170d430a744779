using System.Globalization;
using Coterie.Processes.Fixtures;

namespace Coterie.Bench;

/// <summary>Measures the idle CPU cost of leader-based keyspaces, in three clusters that have zero, one and a hundred such keyspaces. The clusters are measured
/// at the same time, so that other load on the machine affects all three equally.</summary>
internal static class IdleCase
{
    private const int Windows = 5;
    private const int RowsOfTable = 3;

    /// <summary>Measured: 0.8. The cost of timers in each keyspace would grow with their number.</summary>
    private const double CostBound = 2;

    private static readonly int[] Keyspaces = [0, 1, 100];

    public static async Task RunAsync(int seconds)
    {
        var clusters = new List<BenchCluster>();
        try
        {
            foreach (var keyspaces in Keyspaces)
            {
                var cluster = await BenchCluster.StartAsync();
                clusters.Add(cluster);
                await FillAsync(cluster, keyspaces);
                Console.WriteLine($"a cluster of three nodes with {keyspaces} leader-based keyspaces is ready");
            }

            // Discard the first window, in which the clusters are still becoming idle.
            await MeasureAsync(clusters, seconds);
            await CompareAsync(clusters, seconds);
        }
        finally
        {
            foreach (var cluster in clusters)
            {
                await cluster.DisposeAsync();
            }
        }
    }

    private static async Task FillAsync(BenchCluster cluster, int keyspaces)
    {
        await using var client = await cluster.ConnectAsync(0);
        for (var i = 0; i < keyspaces; i++)
        {
            await cluster.CreateLeaderBasedAsync($"g{i}");
            await client.AskAsync($"CREATE TABLE g{i}.t (id int PRIMARY KEY, v text)");
            for (var row = 0; row < RowsOfTable; row++)
            {
                await client.AskAsync($"INSERT INTO g{i}.t (id, v) VALUES ({row}, 'x')");
            }
        }
    }

    private static async Task CompareAsync(List<BenchCluster> clusters, int seconds)
    {
        Console.WriteLine($"processor time of three nodes together, ms a second, idle, in {Windows} windows of {seconds} s");
        Console.WriteLine("window   none    one  hundred   one/none  hundred/one");
        var windows = new List<double[]>();
        for (var window = 1; window <= Windows; window++)
        {
            var used = await MeasureAsync(clusters, seconds);
            windows.Add(used);
            Say(window.ToString(CultureInfo.InvariantCulture), used, used[1] / used[0], used[2] / used[1]);
        }

        var cost = Figures.Median(windows.Select(static used => used[2] / used[1]));
        Say("median", [.. Keyspaces.Select((_, i) => Figures.Median(windows.Select(used => used[i])))], Figures.Median(windows.Select(static used => used[1] / used[0])), cost);
        Verdict.AtMost("idle CPU time with a hundred leader-based keyspaces, against one", cost, CostBound);
    }

    private static async Task<double[]> MeasureAsync(List<BenchCluster> clusters, int seconds)
    {
        var before = clusters.Select(static cluster => cluster.CpuSeconds()).ToList();
        await Task.Delay(TimeSpan.FromSeconds(seconds));
        return [.. clusters.Select((cluster, i) => (cluster.CpuSeconds() - before[i]) * 1000 / seconds)];
    }

    private static void Say(string window, double[] used, double one, double hundred) =>
        Console.WriteLine(string.Create(CultureInfo.InvariantCulture, $"{window,-6} {used[0],6:F1} {used[1],6:F1} {used[2],8:F1} {one,10:F2} {hundred,12:F2}"));
}
