using System.Diagnostics;
using System.Globalization;
using Coterie.Model.Consistency;
using Coterie.Processes.Fixtures;
using Coterie.Tools.LoadGenerator;

namespace Coterie.Bench;

/// <summary>Counts the rows that anti-entropy reads in a large table: under scattered writes, for a repair, and after a crash.</summary>
internal static class AntiEntropyCase
{
    private const string RowsRead = "coterie_tree_rows_read_total";
    private const int Rate = 2_000;
    private const int SparseRate = 20;
    private const int Withheld = 10;
    private const int LoadedRows = 100_000;

    // Bounds on the rows that a node reads for each write, and on the bytes that a repair sends just after a load. Both are counts
    // and not times. They measured 0 and about 2,500.
    private const double RowsPerWriteBound = 0.1;
    private const int BytesSentBound = 8_000;

    /// <summary>The bound on the duration of a repair under writes. Measured: 10 s with 2 million rows, on a busy machine.</summary>
    private const int RepairSecondsBound = 120;

    /// <summary>Scattered writes store their leaves, so a crash leaves only a few to read: hot ones, and those being split.</summary>
    private const int RowsAfterCrashBound = 10_000;

    /// <summary>How long the scattered writes run: a little longer than the interval of background comparisons.</summary>
    private static readonly TimeSpan Round = TimeSpan.FromSeconds(65);

    private static readonly string[] OnRequestOnly = ["--Hints:Window=0s", "--Repair:Enabled=false"];

    public static async Task RunAsync(int rows)
    {
        await using (var cluster = await LargeTable.StartAsync(rows))
        {
            await cluster.CreateTableAsync(onePartition: false);
            var load = await cluster.LoadOfAsync(LargeTable.Name, rows) with { Duration = Round };
            await UpkeepAsync(cluster, load with { Rate = SparseRate });
            await UpkeepAsync(cluster, load with { Rate = Rate });
        }

        await using (var cluster = await LargeTable.StartAsync(rows, OnRequestOnly))
        {
            await WithheldAsync(cluster, rows);
            await JustLoadedAsync(cluster);
            await CrashAsync(cluster, rows);
        }
    }

    private static async Task UpkeepAsync(BenchCluster cluster, LoadOptions load)
    {
        await cluster.WriteAsync(0, 1, onePartition: false, ConsistencyLevel.All);
        var (read, exchanges) = (await cluster.MetricAsync(RowsRead), await cluster.MetricAsync("coterie_repair_exchanges_total"));
        var writes = await WriteAsync(load);
        await cluster.SettleAsync();
        var perWrite = (await cluster.MetricAsync(RowsRead) - read) / cluster.Servers.Count / writes;
        exchanges = await cluster.MetricAsync("coterie_repair_exchanges_total") - exchanges;
        Say($"{load.Rate} writes a second: {exchanges} comparisons");
        Verdict.AtMost($"rows that a node reads for each of {load.Rate} writes a second", perWrite, RowsPerWriteBound);
    }

    private static async Task WithheldAsync(BenchCluster cluster, int rows)
    {
        await cluster.StopAsync(2);
        await using (var client = await cluster.ConnectAsync(0))
        {
            for (var id = rows; id < rows + Withheld; id++)
            {
                await client.AskAsync($"INSERT INTO {LargeTable.Name} (id, value) VALUES ({id}, 0x01)", ConsistencyLevel.Quorum);
            }
        }

        await cluster.StartNodeAsync(2, OnRequestOnly);
        await Task.Delay(TimeSpan.FromSeconds(5));
        var load = await cluster.LoadOfAsync(LargeTable.Name, rows) with { Rate = Rate, Duration = TimeSpan.FromSeconds(20) };
        var writing = WriteAsync(load);
        await Task.Delay(load.Duration / 2);
        var watch = Stopwatch.StartNew();
        var repairing = cluster.RepairAsync(LargeTable.Name);
        while (await Task.WhenAny(repairing, writing) == writing)
        {
            await writing;
            writing = WriteAsync(load);
        }

        var (report, elapsed) = (await repairing, watch.Elapsed);
        await writing;
        var (sent, read) = (report.GetProperty("rows_sent").GetInt64(), report.GetProperty("rows_read").GetInt64());
        Verdict.Require($"a repair sends exactly the {Withheld} withheld rows: {sent} sent, {read} read", sent == Withheld);
        Verdict.AtMost($"seconds for a repair under {Rate} writes a second", elapsed.TotalSeconds, RepairSecondsBound);
    }

    private static async Task JustLoadedAsync(BenchCluster cluster)
    {
        await cluster.CreateTableAsync(onePartition: false);
        await cluster.WriteAsync(0, LoadedRows, onePartition: false, ConsistencyLevel.All);
        var bytes = (await cluster.RepairAsync("k.t")).GetProperty("bytes_sent").GetInt64();
        Verdict.AtMost($"bytes sent by a repair just after loading {LoadedRows} rows", bytes, BytesSentBound);
    }

    private static async Task CrashAsync(BenchCluster cluster, int rows)
    {
        await cluster.SettleAsync();
        await WriteAsync(await cluster.LoadOfAsync(LargeTable.Name, rows) with { Rate = Rate });
        await cluster.KillAsync(2);
        await cluster.StartNodeAsync(2, OnRequestOnly);
        await cluster.SettleAsync();
        var read = await cluster.MetricAsync(RowsRead, node: 2);
        Verdict.AtMost($"rows read after kill -9 under {Rate} writes a second", read, RowsAfterCrashBound);
    }

    /// <returns>The number of writes.</returns>
    private static Task<long> WriteAsync(LoadOptions load) =>
        Task.Factory.StartNew(
            () => new LoadLoop(load).Run(CancellationToken.None).Operations,
            CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);

    private static void Say(FormattableString text) => Console.WriteLine(text.ToString(CultureInfo.InvariantCulture));
}
