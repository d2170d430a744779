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
    private const int RowsPerWriteAim = 4;
    private const int BytesSentAim = 8_000;

    /// <summary>One leaf for each write of three seconds. Writes hit large leaves more often, so such a leaf has 512 rows.</summary>
    private const int RowsAfterCrashAim = 3 * Rate * 512;

    private static readonly TimeSpan ComparisonAim = TimeSpan.FromMinutes(2);

    /// <summary>A little more than the interval of background comparisons.</summary>
    private static readonly TimeSpan Round = TimeSpan.FromSeconds(65);

    private static readonly string[] OnRequestOnly = ["--Hints:Window=0s", "--Repair:Enabled=false"];

    public static async Task<int> RunAsync(int rows)
    {
        var isMet = true;
        await using (var cluster = await LargeTable.StartAsync(rows))
        {
            await cluster.CreateTableAsync(onePartition: false);
            var load = await cluster.LoadOfAsync(LargeTable.Name, rows) with { Duration = Round };
            isMet &= await UpkeepAsync(cluster, load with { Rate = SparseRate });
            isMet &= await UpkeepAsync(cluster, load with { Rate = Rate });
        }

        await using (var cluster = await LargeTable.StartAsync(rows, OnRequestOnly))
        {
            isMet &= await WithheldAsync(cluster, rows);
            isMet &= await JustLoadedAsync(cluster);
            isMet &= await CrashAsync(cluster, rows);
        }

        return isMet ? 0 : 1;
    }

    private static async Task<bool> UpkeepAsync(BenchCluster cluster, LoadOptions load)
    {
        await cluster.WriteAsync(0, 1, onePartition: false, ConsistencyLevel.All);
        var (read, exchanges) = (await cluster.MetricAsync(RowsRead), await cluster.MetricAsync("coterie_repair_exchanges_total"));
        var writes = await WriteAsync(load);
        await cluster.SettleAsync();
        var perWrite = (await cluster.MetricAsync(RowsRead) - read) / cluster.Servers.Count / writes;
        exchanges = await cluster.MetricAsync("coterie_repair_exchanges_total") - exchanges;
        Say($"{load.Rate} writes a second: a node reads {perWrite:F2} rows for each (aim {RowsPerWriteAim}); {exchanges} comparisons");
        return perWrite <= RowsPerWriteAim;
    }

    private static async Task<bool> WithheldAsync(BenchCluster cluster, int rows)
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
        Say($"a repair under {Rate} writes a second: {elapsed.TotalSeconds:F1} s, {read} rows read, {sent} sent of {Withheld} withheld");
        return sent == Withheld && elapsed <= ComparisonAim;
    }

    private static async Task<bool> JustLoadedAsync(BenchCluster cluster)
    {
        await cluster.CreateTableAsync(onePartition: false);
        await cluster.WriteAsync(0, LoadedRows, onePartition: false, ConsistencyLevel.All);
        var bytes = (await cluster.RepairAsync("k.t")).GetProperty("bytes_sent").GetInt64();
        Say($"a repair just after loading {LoadedRows} rows: {bytes} bytes sent (aim {BytesSentAim})");
        return bytes < BytesSentAim;
    }

    private static async Task<bool> CrashAsync(BenchCluster cluster, int rows)
    {
        await cluster.SettleAsync();
        await WriteAsync(await cluster.LoadOfAsync(LargeTable.Name, rows) with { Rate = Rate });
        await cluster.KillAsync(2);
        await cluster.StartNodeAsync(2, OnRequestOnly);
        await cluster.SettleAsync();
        var read = await cluster.MetricAsync(RowsRead, node: 2);
        Say($"after kill -9 under {Rate} writes a second: {read} rows read (aim: {RowsAfterCrashAim})");
        return read <= RowsAfterCrashAim;
    }

    /// <returns>The number of writes.</returns>
    private static Task<long> WriteAsync(LoadOptions load) =>
        Task.Factory.StartNew(
            () => new LoadLoop(load).Run(CancellationToken.None).Operations,
            CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);

    private static void Say(FormattableString text) => Console.WriteLine(text.ToString(CultureInfo.InvariantCulture));
}
