using System.Diagnostics;
using System.Globalization;
using System.Text.RegularExpressions;
using Coterie.Clients;
using Coterie.Processes.Fixtures;

namespace Coterie.Bench;

/// <summary>
/// Measures the .NET client's own cost against three node processes: CPU time and allocations per request, and memory while paging. If
/// COTERIE_LATTE names the latte program (a load generator on ScyllaDB's Rust driver), it runs the same statements in turns.
/// </summary>
internal static partial class ClientCase
{
    private const int Keys = 20_000;
    private const int InFlight = 128;
    private const int Rounds = 3;

    /// <summary>Measured: 0.41 for a write, and 0.67 for a read.</summary>
    private const double CpuRatioBound = 1.5;

    /// <summary>Reads have measured 412 to 493 bytes. One more task with its state machine would exceed the bound.</summary>
    private const int ReadBytesBound = 600;
    private const int ReadBytesAim = 500;

    /// <summary>The whole heap has measured 1.6 MB. Keeping the pages would take hundreds.</summary>
    private const double PagingMegabytesBound = 4;
    private const int ValueBytes = 100;
    private const int PartitionRows = 1_000;
    private const int StoredRowsMax = 1_000_000;

    /// <summary>The size of the result, an array of 100 bytes, on the heap.</summary>
    private const int ResultBytes = 128;

    private const string Workload = """
        pub async fn prepare(db) {
            db.prepare("write", "INSERT INTO k.t (id, v) VALUES (?, ?)").await?;
            db.prepare("read", "SELECT v FROM k.t WHERE id = ?").await?;
        }
        pub async fn write(db, i) { db.execute_prepared("write", [i % 20000, latte::blob(i, 100)]).await? }
        pub async fn read(db, i) { db.execute_prepared("read", [i % 20000]).await? }
        """;

    private static readonly byte[] Value = new byte[ValueBytes];

    public static async Task RunAsync(int pagedRows)
    {
        await using var cluster = await BenchCluster.StartAsync();
        await using var db = new CoterieClient($"Contact Points={cluster.Servers[0]};Consistency=QUORUM");
        await db.ExecuteAsync($"CREATE TABLE k.t (id bigint PRIMARY KEY, v blob)");
        foreach (var (name, request) in new (string, Func<long, Task>)[]
        {
            ("write", key => db.ExecuteAsync($"INSERT INTO k.t (id, v) VALUES ({key}, {Value})")),
            ("read", key => db.QueryFirstOrDefaultAsync<byte[]>($"SELECT v FROM k.t WHERE id = {key}")),
        })
        {
            await MeasureAsync(request, 100_000);
            var (ratios, bytes) = (new List<double>(), 0.0);
            for (var round = 0; round < Rounds; round++)
            {
                (var cpu, bytes) = await MeasureAsync(request, 100_000);
                var latte = await LatteAsync(cluster, name);
                Console.WriteLine($"{name}: {cpu:F1} µs of CPU time and {bytes:F0} bytes per request{(latte is null ? "" : $"; latte {latte:F1} µs")}");
                ratios.AddRange(latte is null ? [] : [cpu / latte.Value]);
            }

            if (ratios.Count == 0)
            {
                Console.WriteLine("not compared: COTERIE_LATTE is not set");
            }
            else
            {
                Verdict.AtMost($"CPU time of a {name}, against latte's", Figures.Median(ratios), CpuRatioBound);
            }

            if (name == "read")
            {
                Verdict.AtMost("bytes allocated for a read, besides its result", bytes - ResultBytes, ReadBytesBound, ReadBytesAim);
            }
        }

        await PageAsync(db, pagedRows);
    }

    private static async Task<(double Microseconds, double Bytes)> MeasureAsync(Func<long, Task> request, int count)
    {
        var (next, cpu, allocated) = (-1L, Environment.CpuUsage.TotalTime, GC.GetTotalAllocatedBytes(precise: true));
        await Task.WhenAll(Enumerable.Range(0, InFlight).Select(async _ =>
        {
            while (Interlocked.Increment(ref next) is var turn && turn < count)
            {
                await request(turn % Keys);
            }
        }));
        return ((Environment.CpuUsage.TotalTime - cpu).TotalMicroseconds / count, (double)(GC.GetTotalAllocatedBytes(precise: true) - allocated) / count);
    }

    /// <summary>Returns latte's CPU time per request. A run of one request is subtracted, so that its start does not count.</summary>
    private static async Task<double?> LatteAsync(BenchCluster cluster, string function)
    {
        if (Environment.GetEnvironmentVariable("COTERIE_LATTE") is not { } program)
        {
            return null;
        }

        using var directory = new TemporaryDirectory();
        await File.WriteAllTextAsync(Path.Combine(directory.Path, "client.rn"), Workload);
        return (await RunAsync(100_001) - await RunAsync(1)) * 1e6 / 100_000;

        async Task<double> RunAsync(int count)
        {
            string[] arguments = ["-c", "\"$@\" >/dev/null 2>&1 && times", "-", program, "run", "-q", "-p", $"{InFlight}", "-w", "0", "-d", $"{count}", "-f", function];
            using var shell = Process.Start(new ProcessStartInfo("bash", [.. arguments, "--consistency", "QUORUM", "client.rn", $"{cluster.Servers[0].Address}"])
            {
                WorkingDirectory = directory.Path,
                RedirectStandardOutput = true,
            })!;

            // The last line of "times" has the user and system time of the shell's children.
            var times = Time().Matches(await shell.StandardOutput.ReadToEndAsync());
            return times.Count == 4
                ? times.Skip(2).Sum(static time => (60 * Number(time.Groups[1].Value)) + Number(time.Groups[2].Value))
                : throw new InvalidOperationException("latte failed");
        }

        static double Number(string text) => double.Parse(text, CultureInfo.InvariantCulture);
    }

    /// <summary>Pages through a table of up to a million rows, again and again, and compares the live heap with that after the first rows.</summary>
    private static async Task PageAsync(CoterieClient db, int rows)
    {
        await db.ExecuteAsync($"CREATE TABLE k.paged (p int, c int, v text, PRIMARY KEY (p, c))");
        await Parallel.ForAsync(0, Math.Max(1, Math.Min(rows, StoredRowsMax) / PartitionRows), new ParallelOptions { MaxDegreeOfParallelism = 4 }, async (p, cancel) =>
            await db.ExecuteAsync(
                CqlStatement.UnloggedBatch([.. Enumerable.Range(0, PartitionRows).Select(CqlStatement (c) => $"INSERT INTO k.paged (p, c, v) VALUES ({p}, {c}, 'tea')")]), cancel));
        var (read, heaps, step) = (0, new List<long>(), Math.Max(1, rows / 20));
        while (read < rows)
        {
            await foreach (var _ in db.QueryAsync<Row>($"SELECT * FROM k.paged", new RequestOptions { Consistency = Consistency.One }))
            {
                if (++read % step == 0)
                {
                    heaps.Add(GC.GetTotalMemory(forceFullCollection: true));
                }
            }
        }

        Console.WriteLine($"paging through {read:N0} rows: the heap had {heaps[0] / 1e6:F1} MB at first");
        Verdict.AtMost("growth of the heap while paging, MB", (heaps.Max() - heaps[0]) / 1e6, PagingMegabytesBound);
    }

    [GeneratedRegex(@"(\d+)m([\d.]+)s")]
    private static partial Regex Time();

    private sealed record Row(int P, int C, string V);
}
