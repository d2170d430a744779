using System.Diagnostics;
using System.Globalization;
using Coterie.Processes.Fixtures;

namespace Coterie.Bench;

/// <summary>
/// Checks that an idle cluster uses almost no CPU. The limits are two to three times the figures in <c>docs/performance.md</c>, to allow
/// for busy machines.
/// </summary>
internal static class RestCase
{
    private const int Tables = 20;
    private const double SwitchesPerSecondMax = 200;
    private const double CoreMax = 0.015;

    private static readonly TimeSpan Window = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan MaxWait = TimeSpan.FromMinutes(3);

    /// <returns>1 if the nodes do not become idle.</returns>
    public static async Task<int> RunAsync()
    {
        // Repairing every second instead of every minute creates the repair load of sixty times as many tables.
        await using var cluster = await DevCluster.StartAsync(new Dictionary<string, string> { ["COTERIE__Repair__Interval"] = "1s" });
        await using (var client = await cluster.ConnectAsync())
        {
            await client.CreateTableAsync(replicas: 3);
            for (var table = 0; table < Tables; table++)
            {
                await client.AskAsync(string.Create(CultureInfo.InvariantCulture, $"CREATE TABLE shop.t{table} (id int PRIMARY KEY, v text)"));
                await client.AskAsync(string.Create(CultureInfo.InvariantCulture, $"INSERT INTO shop.t{table} (id, v) VALUES (1, 'tea')"));
            }

            await client.AskAsync("CREATE KEYSPACE agreed WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 3} AND consistency = 'global'");
            await client.AskAsync("CREATE TABLE agreed.t (id int PRIMARY KEY, v text)");
            await client.AskAsync("INSERT INTO agreed.t (id, v) VALUES (1, 'tea')");
        }

        var started = Stopwatch.GetTimestamp();
        while (Stopwatch.GetElapsedTime(started) < MaxWait)
        {
            var usage = await UsageAsync(cluster);
            Console.WriteLine($"after {Stopwatch.GetElapsedTime(started).TotalSeconds:F0} s: {string.Join(", ", usage)}");
            if (usage.TrueForAll(static node => node.SwitchesPerSecond <= SwitchesPerSecondMax && node.Core <= CoreMax))
            {
                return 0;
            }
        }

        return 1;
    }

    /// <summary>Measures each node's context switches and CPU use over one window.</summary>
    private static async Task<List<Usage>> UsageAsync(DevCluster cluster)
    {
        var nodes = Enumerable.Range(1, 3).Select(node => Process.GetProcessById(cluster.ProcessId(node))).ToList();
        try
        {
            var began = Stopwatch.GetTimestamp();
            var before = nodes.ConvertAll(static node => (Switches: ProcessFigures.Switches(node.Id), Time: node.TotalProcessorTime));
            await Task.Delay(Window);
            return [.. nodes.Select((node, i) =>
            {
                node.Refresh();
                var seconds = Stopwatch.GetElapsedTime(began).TotalSeconds;
                var switches = ProcessFigures.Switches(node.Id).Sum(thread => thread.Value - before[i].Switches.GetValueOrDefault(thread.Key));
                return new Usage(switches / seconds, (node.TotalProcessorTime - before[i].Time).TotalSeconds / seconds);
            })];
        }
        finally
        {
            nodes.ForEach(static node => node.Dispose());
        }
    }

    private sealed record Usage(double SwitchesPerSecond, double Core);
}
