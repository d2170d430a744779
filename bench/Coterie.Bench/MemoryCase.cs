using System.Globalization;
using Coterie.Model.Consistency;
using Coterie.Processes.Fixtures;
using Coterie.Protocol;

namespace Coterie.Bench;

/// <summary>Checks that a node's memory does not grow with the table in statements that scan all rows but return little.</summary>
internal static class MemoryCase
{
    private const int Rounds = 3;
    private const int RowBytes = 100;

    /// <summary>Measured: 0.07 and 0.19. A node that buffered the scanned rows would exceed 1.</summary>
    private const double ShareBound = 0.5;

    private static readonly (string What, string Statement)[] Statements =
    [
        ("a filter that finds nothing", "SELECT id FROM k.t WHERE v = 'y' ALLOW FILTERING"),
        ("an aggregate", "SELECT count(*), avg(id), min(v), max(v) FROM k.t"),
    ];

    public static async Task RunAsync(int rows)
    {
        await using var cluster = await BenchCluster.StartAsync();
        await cluster.CreateTableAsync(onePartition: false);
        await cluster.WriteAsync(0, rows, onePartition: false, ConsistencyLevel.All);
        await cluster.SettleAsync();
        await using var client = await cluster.ConnectAsync(0);
        var most = 0L;
        foreach (var (what, statement) in Statements)
        {
            // Warm up the caches and the JIT.
            await client.AskAsync(statement);
            var before = cluster.MemoryOfLargest();
            var during = 0L;
            for (var round = 0; round < Rounds; round++)
            {
                during = Math.Max(during, await MostDuringAsync(cluster, client.AskAsync(statement)));
            }

            most = Math.Max(most, during - before);
            Console.WriteLine(string.Create(
                CultureInfo.InvariantCulture,
                $"{what} among {rows} rows: the largest node has {before / 1e6:F0} MB before it, and {during / 1e6:F0} MB at most during it"));
        }

        Verdict.AtMost("growth of memory during a scan, against the table's size", (double)most / rows / RowBytes, ShareBound);
    }

    private static async Task<long> MostDuringAsync(BenchCluster cluster, Task<CqlResult> answer)
    {
        var most = cluster.MemoryOfLargest();
        while (await Task.WhenAny(answer, Task.Delay(TimeSpan.FromMilliseconds(20))) != answer)
        {
            most = Math.Max(most, cluster.MemoryOfLargest());
        }

        await answer;
        return most;
    }
}
