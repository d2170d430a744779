using System.Diagnostics;
using Coterie.Clients.Cql;
using Coterie.Processes.Fixtures;

namespace Coterie.Bench;

/// <summary>Measures a node's memory for each of ten thousand idle connections, and their effect on another client's latency.</summary>
internal static class ConnectionsCase
{
    private const int Idle = 10_000;

    /// <summary>An idle connection must hold no buffers. The number of connections averages out the noise of the heap.</summary>
    private const int BytesEachBound = 24 * 1024;

    public static async Task RunAsync()
    {
        using var directory = new TemporaryDirectory();
        var node = NodeConfiguration.Cluster(directory.Path, 1)[0];
        await using var process = await node.StartUpAsync();
        await using var client = await Client.ConnectAsync(node.Cql);
        await client.CreateTableAsync(replicas: 1);
        await LatencyAsync(client);
        var before = await LatencyAsync(client);
        var memory = ProcessFigures.Memory(process.Id);
        var idle = new List<NodeClient>(Idle);
        for (var i = 0; i < Idle; i += 50)
        {
            idle.AddRange(await Task.WhenAll(Enumerable.Range(0, 50).Select(_ => Client.ConnectAsync(node.Cql))));
        }

        var each = (ProcessFigures.Memory(process.Id) - memory) / Idle;
        var during = await LatencyAsync(client);
        foreach (var connection in idle)
        {
            await connection.DisposeAsync();
        }

        Verdict.AtMost("bytes for each idle connection", each, BytesEachBound);

        // The 20 ms allow for a collection or a compilation during the measurement.
        Verdict.AtMost($"another client's p99 in ms, which was {before:0.0} without them", during, bound: (before * 3) + 20);
    }

    /// <summary>The p99 latency of sequential reads, in milliseconds.</summary>
    private static async Task<double> LatencyAsync(NodeClient client)
    {
        var times = new List<double>();
        for (var i = 0; i < 1_000; i++)
        {
            var begun = Stopwatch.GetTimestamp();
            await client.AskAsync("SELECT v FROM shop.cart WHERE id = 1");
            times.Add(Stopwatch.GetElapsedTime(begun).TotalMilliseconds);
        }

        times.Sort();
        return times[times.Count * 99 / 100];
    }
}
