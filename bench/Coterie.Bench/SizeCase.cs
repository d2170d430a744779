using Coterie.Clients.Cql;
using Coterie.Model.Consistency;
using Coterie.Processes.Fixtures;
using Coterie.Protocol;
using Coterie.Tools.Workloads;

namespace Coterie.Bench;

/// <summary>Measures the CPU time of a small request on three nodes, when its row or partition holds a lot of other data, and again with ten times as much. A
/// large row or nearby deletions must not slow down a small request.</summary>
internal static class SizeCase
{
    private const int Times = 200;
    private const int Rounds = 3;
    private const int ValueBytes = 800_000;

    /// <summary>Measured: 0.3 to 1.8. A cost in proportion to the data gives up to 10.</summary>
    private const double GrowthBound = 3;

    private const int FreshElements = 1_000;
    private const int FreshRows = 9;
    private const int FreshReads = 20;

    private static readonly Kind[] Kinds =
    [
        new("one more element in a map of", 6_000, FillMapAsync, static (size, i) => $"UPDATE k.m SET m[{size + (i % 100)}] = 'v' WHERE id = {size}"),
        new("a row after a range deletion of so many rows:", 10_000, FillDeletedAsync, static (size, _) => $"SELECT c FROM k.r WHERE id = {size} LIMIT 1"),
        new("a row beside so many range deletions:", 1_000, FillRangesAsync, static (size, _) => $"SELECT c FROM k.d WHERE id = {size} AND c = -1"),
        new("a row beside so many range deletions, and one more, in turns:", 1_000, static (_, _) => Task.CompletedTask, static (size, i) => i % 2 == 0
            ? $"SELECT c FROM k.d WHERE id = {size} AND c = -1"
            : $"DELETE FROM k.d WHERE id = {size} AND c > {-2 - size - i} AND c < {-size - i}"),
        new("an int beside a value of so many bytes:", ValueBytes, static (_, _) => Task.CompletedTask, static (size, _) => $"SELECT i FROM k.v WHERE id = {size}"),
        new("an int beside a map of", 6_000, static (_, _) => Task.CompletedTask, static (size, _) => $"SELECT i FROM k.m WHERE id = {size}"),
        new("an int, or one more element, in turns beside a map of", 6_000, static (_, _) => Task.CompletedTask, static (size, i) => i % 2 == 0
            ? $"SELECT i FROM k.m WHERE id = {size}"
            : $"UPDATE k.m SET m[{size + (i % 100)}] = 'w' WHERE id = {size}"),
        new("the head of a queue after so many deletions one by one:", 10_000, FillQueueAsync, static (size, _) => $"SELECT c FROM k.q WHERE id = {size} LIMIT 1"),
    ];

    public static async Task RunAsync()
    {
        await using var cluster = await BenchCluster.StartAsync();
        await using var client = await cluster.ConnectAsync(0);
        await client.AskAsync("CREATE TABLE k.m (id int PRIMARY KEY, i int, m map<int, text>, n int)");
        await client.AskAsync("CREATE TABLE k.v (id int PRIMARY KEY, i int, v blob)");
        await using (var clients = await BenchClients.StartAsync(cluster.Servers))
        {
            foreach (var bytes in new[] { ValueBytes, ValueBytes * 10 })
            {
                await clients.AskAsync("INSERT INTO k.v (id, i, v) VALUES (?, 1, ?)", WireValue.Int(bytes), new byte[bytes]);
            }
        }

        foreach (var table in new[] { "r", "d", "q" })
        {
            await client.AskAsync($"CREATE TABLE k.{table} (id int, c int, v text, PRIMARY KEY (id, c))");
        }

        foreach (var kind in Kinds)
        {
            var (small, large) = (await MeasureAsync(cluster, client, kind, kind.Size), await MeasureAsync(cluster, client, kind, kind.Size * 10));
            var what = FormattableString.Invariant($"{kind.Name} {kind.Size} takes {small:F2} ms; ten times as many, against that");
            Verdict.AtMost(what, large / small, GrowthBound);
        }

        await JudgeFreshMapsAsync(cluster, client);
    }

    /// <summary>
    /// Reads a column just after the map beside it was built. The first read merges all appends, and a read of a column that is stored
    /// after the map steps through its elements. Both grow with the map, so they have only an aim.
    /// </summary>
    private static async Task JudgeFreshMapsAsync(BenchCluster cluster, NodeClient client)
    {
        var id = 0;
        var (small, large) = (await ReadAsync(FreshElements), await ReadAsync(FreshElements * 10));
        Verdict.AtMost(What("the first read of an int", small.First), large.First / small.First, aim: GrowthBound);
        Verdict.AtMost(What("later reads of an int before it", small.Before), large.Before / small.Before, GrowthBound);
        Verdict.AtMost(What("later reads of an int after it", small.After), large.After / small.After, aim: GrowthBound);

        static string What(string reads, double small) =>
            FormattableString.Invariant($"a new map of {FreshElements}, {reads}: {small:F2} ms; ten times as many, against that");

        async Task<(double First, double Before, double After)> ReadAsync(int size)
        {
            var rows = new List<(double First, double Before, double After)>();
            for (var row = 0; row < FreshRows; row++)
            {
                await client.AskAsync($"UPDATE k.m SET n = 1 WHERE id = {--id}");
                await FillMapAsync(client, size, id);
                rows.Add((await CostAsync("i", 1), await CostAsync("i", FreshReads), await CostAsync("n", FreshReads)));
            }

            return (Figures.Median(rows.Select(static one => one.First)), Figures.Median(rows.Select(static one => one.Before)),
                Figures.Median(rows.Select(static one => one.After)));
        }

        async Task<double> CostAsync(string column, int times)
        {
            var before = RequestSeconds(cluster);
            for (var i = 0; i < times; i++)
            {
                await client.AskAsync($"SELECT {column} FROM k.m WHERE id = {id}", ConsistencyLevel.Quorum);
            }

            return (RequestSeconds(cluster) - before) * 1000 / times;
        }
    }

    /// <summary>The CPU time of the threads that answer reads. Unlike that of a whole process, it is exact enough for one read.</summary>
    private static double RequestSeconds(BenchCluster cluster) => cluster.Threads().Values
        .Where(static thread => thread.Name == "network" || thread.Name.StartsWith("storage read", StringComparison.Ordinal))
        .Sum(static thread => thread.Seconds);

    private static async Task<double> MeasureAsync(BenchCluster cluster, NodeClient client, Kind kind, int size)
    {
        await kind.FillAsync(client, size);
        await cluster.SettleAsync();

        // Warm up each replica, which has to discover once what the partition holds.
        for (var node = 0; node < 3; node++)
        {
            await using var other = await cluster.ConnectAsync(node);
            for (var i = 0; i < Times / 10; i++)
            {
                await other.AskAsync(kind.Statement(size, i));
            }
        }

        // A round takes about 100 ms of CPU time, and a compaction or a compilation beside it can take more. So the cheapest round counts.
        var least = double.MaxValue;
        for (var round = 0; round < Rounds; round++)
        {
            var before = cluster.CpuSeconds();
            for (var i = round * Times; i < (round + 1) * Times; i++)
            {
                await client.AskAsync(kind.Statement(size, i));
            }

            least = Math.Min(least, cluster.CpuSeconds() - before);
        }

        return least * 1000 / Times;
    }

    private static Task FillMapAsync(NodeClient client, int size) => FillMapAsync(client, size, id: size);

    private static Task FillMapAsync(NodeClient client, int size, int id) => InBatchesAsync(size, (first, count) =>
    {
        var elements = string.Join(", ", Enumerable.Range(first, count).Select(static i => $"{i}: 'value{i}'"));
        return client.AskAsync($"UPDATE k.m SET i = 1, m = m + {{{elements}}} WHERE id = {id}");
    });

    private static async Task FillDeletedAsync(NodeClient client, int size)
    {
        await InsertAsync(client, "r", size);
        await client.AskAsync($"DELETE FROM k.r WHERE id = {size} AND c < {size}");
    }

    private static async Task FillRangesAsync(NodeClient client, int size)
    {
        await client.AskAsync($"INSERT INTO k.d (id, c, v) VALUES ({size}, -1, 'v')");
        await InBatchesAsync(size, (first, count) => BatchAsync(client, Enumerable.Range(first, count).Select(i => $"DELETE FROM k.d WHERE id = {size} AND c > {3 * i} AND c < {(3 * i) + 2}")));
    }

    private static async Task FillQueueAsync(NodeClient client, int size)
    {
        await InsertAsync(client, "q", size);
        await InBatchesAsync(size, (first, count) => BatchAsync(client, Enumerable.Range(first, count).Select(i => $"DELETE FROM k.q WHERE id = {size} AND c = {i}")));
    }

    /// <summary>Inserts <paramref name="size"/> + 1 rows.</summary>
    private static Task InsertAsync(NodeClient client, string table, int size) => InBatchesAsync(size + 1, (first, count) =>
        BatchAsync(client, Enumerable.Range(first, count).Select(i => $"INSERT INTO k.{table} (id, c, v) VALUES ({size}, {i}, 'v')")));

    private static Task<CqlResult> BatchAsync(NodeClient client, IEnumerable<string> statements) =>
        client.AskAsync($"BEGIN UNLOGGED BATCH {string.Join("; ", statements)}; APPLY BATCH");

    private static async Task InBatchesAsync(int count, Func<int, int, Task> write)
    {
        const int most = 500;
        for (var first = 0; first < count; first += most)
        {
            await write(first, Math.Min(most, count - first));
        }
    }

    private sealed record Kind(string Name, int Size, Func<NodeClient, int, Task> FillAsync, Func<int, int, string> Statement);
}
