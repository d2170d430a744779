using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using Coterie.Testing;

namespace Coterie.Bench;

/// <summary>Measures a node's shutdown time when its telemetry collector hangs or is down. A running node waits 10 s for the collector's reply, but a stopping
/// node must not wait that long.</summary>
internal static class StopCase
{
    /// <summary>Below the 10 s that a wait for the collector would take.</summary>
    private const double SecondsBound = 8;

    public static async Task RunAsync()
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
        Verdict.AtMost("seconds to stop if the collector never answers", await StopAsync(waiting), SecondsBound);

        collector.Stop();
        await using var refused = await CoterieCluster.StartAsync(options);
        Verdict.AtMost("seconds to stop if the collector is down", await StopAsync(refused), SecondsBound);
    }

    private static async Task<double> StopAsync(CoterieCluster cluster)
    {
        var watch = Stopwatch.StartNew();
        await cluster.Nodes[0].StopAsync();
        return watch.Elapsed.TotalSeconds;
    }
}
