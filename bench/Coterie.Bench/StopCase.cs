using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using Coterie.Testing;

namespace Coterie.Bench;

/// <summary>Measures a node's shutdown time when its telemetry collector hangs or is down. A running node waits 10 s for the collector's reply, but a stopping
/// node must not wait that long.</summary>
internal static class StopCase
{
    private const double SecondsMax = 8;

    /// <returns>1 if a stop takes more than 8 s.</returns>
    public static async Task<int> RunAsync()
    {
        using var collector = new TcpListener(IPAddress.Loopback, 0);
        collector.Start();
        var options = new CoterieClusterOptions
        {
            Nodes = 1,
            Settings = new Dictionary<string, string> { ["Telemetry:Endpoint"] = $"http://{collector.LocalEndpoint}/", ["Telemetry:Interval"] = "200ms" },
        };
        await using var waiting = await CoterieCluster.StartAsync(options);
        using var taken = await collector.AcceptTcpClientAsync();
        var silent = await StopAsync(waiting);

        collector.Stop();
        await using var refused = await CoterieCluster.StartAsync(options);
        var away = await StopAsync(refused);
        Console.WriteLine($"a node stops in {silent:F1} s if its collector never answers, and in {away:F1} s if that is away; the aim is at most {SecondsMax} s");
        return Math.Max(silent, away) <= SecondsMax ? 0 : 1;
    }

    private static async Task<double> StopAsync(CoterieCluster cluster)
    {
        var watch = Stopwatch.StartNew();
        await cluster.Nodes[0].StopAsync();
        return watch.Elapsed.TotalSeconds;
    }
}
