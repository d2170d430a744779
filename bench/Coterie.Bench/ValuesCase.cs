using System.Diagnostics;
using System.Globalization;
using Coterie.Clients.Cql;
using Coterie.Tools.Workloads;

namespace Coterie.Bench;

/// <summary>Checks that many concurrent 8 MB values are all accepted, and that idle nodes release the memory afterwards.</summary>
internal static class ValuesCase
{
    private const int ValueBytes = 8 << 20;
    private const int Writes = 20;
    private const int Reads = 32;

    /// <summary>The share of 1 GB for caches and memtables, plus a margin. Measured: 150 to 300 MB, after a peak of 900.</summary>
    private const long MemoryAtRestBound = 400L << 20;

    /// <summary>Twice the time that nodes need to detect that they are idle.</summary>
    private static readonly TimeSpan RestMax = TimeSpan.FromMinutes(5);

    public static async Task RunAsync()
    {
        await using var cluster = await BenchCluster.StartAsync();
        await using var clients = await BenchClients.StartAsync(cluster.Servers);
        await clients.AskAsync("CREATE TABLE k.v (id int PRIMARY KEY, small int, large blob)");
        var value = new byte[ValueBytes];
        new Random(1).NextBytes(value);
        var refused = await AtOnceAsync("written", Writes, id => clients.AskAsync("INSERT INTO k.v (id, small, large) VALUES (?, 1, ?)", WireValue.Int(id), value));
        refused += await AtOnceAsync("written again", Writes, id => clients.AskAsync("INSERT INTO k.v (id, small, large) VALUES (?, 1, ?)", WireValue.Int(id), value));
        refused += await AtOnceAsync("read", Reads, id => clients.AskAsync("SELECT large FROM k.v WHERE id = ?", WireValue.Int(id % Writes)));
        var (most, rests) = (cluster.MemoryOfLargest(), Stopwatch.StartNew());
        while (cluster.MemoryOfLargest() > MemoryAtRestBound && rests.Elapsed < RestMax)
        {
            await Task.Delay(TimeSpan.FromSeconds(1));
        }

        Console.WriteLine($"the largest node had {most >> 20} MiB, {rests.Elapsed.TotalSeconds:F0} s ago");
        Verdict.Require("no request is refused", refused == 0);
        Verdict.AtMost("memory of the largest node at rest, MiB", cluster.MemoryOfLargest() >> 20, MemoryAtRestBound >> 20);
    }

    /// <returns>The number of requests that were refused.</returns>
    private static async Task<int> AtOnceAsync(string what, int count, Func<int, Task> ask)
    {
        var watch = Stopwatch.StartNew();
        var asked = Enumerable.Range(0, count).Select(ask).ToList();
        var refused = 0;
        foreach (var one in asked)
        {
            try
            {
                await one;
            }
            catch (CqlErrorException refusal)
            {
                refused++;
                Console.WriteLine(refusal.Message);
            }
        }

        Console.WriteLine(string.Create(CultureInfo.InvariantCulture, $"{what}: {count} values of {ValueBytes >> 20} MB at once in {watch.Elapsed.TotalSeconds:F1} s, {refused} refused"));
        return refused;
    }
}
