using System.Diagnostics;
using System.Globalization;
using Coterie.Processes.Fixtures;

namespace Coterie.Bench;

/// <summary>Checks that an idle cluster uses almost no CPU. It measures until the nodes have finished compiling their code.</summary>
internal static class RestCase
{
    private const int Tables = 20;

    // An idle node has measured 64 to 112 context switches a second, and 0.6 to 0.9 % of a core. One window within the bounds is enough,
    // so a disturbed window does not fail the case.
    private const double SwitchesBound = 200;
    private const double CorePercentBound = 1.5;
    private const double CorePercentAim = 0.5;

    private static readonly TimeSpan Window = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan WarmUp = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan MaxWait = TimeSpan.FromMinutes(3);

    public static async Task RunAsync()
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
        await Task.Delay(WarmUp);
        double switches, percent;
        do
        {
            var usage = await UsageAsync(cluster);
            Console.WriteLine($"after {Stopwatch.GetElapsedTime(started).TotalSeconds:F0} s: {string.Join(", ", usage)}");
            (switches, percent) = (usage.Max(static node => node.SwitchesPerSecond), 100 * usage.Max(static node => node.Core));
        }
        while ((switches > SwitchesBound || percent > CorePercentBound) && Stopwatch.GetElapsedTime(started) < MaxWait);

        Verdict.AtMost("context switches a second of an idle node", switches, SwitchesBound);
        Verdict.AtMost("CPU use of an idle node, % of a core", percent, CorePercentBound, CorePercentAim);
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
