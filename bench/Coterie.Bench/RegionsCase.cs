using System.Diagnostics;
using System.Globalization;
using Coterie.Clients.Cql;
using Coterie.Model.Consistency;
using Coterie.Processes.Fixtures;

namespace Coterie.Bench;

/// <summary>Measures how fast a region catches up after a cut, by hints and by repair, over a distant link and without a delay.</summary>
internal static class RegionsCase
{
    private const int RowsPerBatch = 50;
    private const int Writers = 4;

    /// <summary>The least ratio of the rate with a delay to the rate without. Sequential round trips would fall far below it.</summary>
    private const double ShareBound = 0.25;
    private const double ShareAim = 0.5;

    private static readonly TimeSpan RoundTrip = TimeSpan.FromMilliseconds(70);
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(100);

    public static async Task RunAsync(int rows)
    {
        await using (var regions = await TwoRegions.StartAsync(3, "k", "--Repair:Enabled=false"))
        {
            await CompareAsync("hints to three nodes", regions, rows, () => ReplayAsync(regions));
        }

        await using (var regions = await TwoRegions.StartAsync(1, "k", "--Repair:Enabled=false", "--Hints:Window=0s"))
        {
            await CompareAsync("repair of overwritten rows", regions, rows, () => RepairAsync(regions, rows));
        }
    }

    /// <summary>Compares the rates at which a region catches up with and without a delay on the link.</summary>
    /// <param name="catchUp">
    /// Brings the region up to date. Returns the time taken, counted from the reconnection of the regions.
    /// </param>
    private static async Task CompareAsync(string what, TwoRegions regions, int rows, Func<Task<TimeSpan>> catchUp)
    {
        await using var client = await Client.ConnectAsync(regions.East[0].Cql);
        await client.AskAsync("CREATE TABLE k.t (id int PRIMARY KEY, v text)");
        await WriteAsync(client, rows, ConsistencyLevel.All);

        // The first round warms the nodes up.
        await RateAsync(TimeSpan.Zero);
        var (near, far) = (await RateAsync(TimeSpan.Zero), await RateAsync(RoundTrip));
        Console.WriteLine(string.Create(
            CultureInfo.InvariantCulture, $"{what}: {far:N0} rows/s at {RoundTrip.TotalMilliseconds} ms, {near:N0} without a delay"));
        Verdict.AtLeast($"{what}, rate over the distant link as a share of that without a delay", far / near, ShareBound, ShareAim);

        async Task<double> RateAsync(TimeSpan roundTrip)
        {
            await regions.SetLinkAsync(roundTrip, isCut: true);
            await Polling.UntilAsync("the cut is noticed", Pause, async () => !await IsConnectedAsync(client));
            await WriteAsync(client, rows, ConsistencyLevel.LocalQuorum);
            await regions.SetLinkAsync(roundTrip, isCut: false);
            await Polling.UntilAsync("the regions are connected", Pause, () => IsConnectedAsync(client));
            return rows / (await catchUp()).TotalSeconds;
        }
    }

    private static async Task<bool> IsConnectedAsync(NodeClient client)
    {
        try
        {
            await client.AskAsync("SELECT v FROM k.t WHERE id = -1", ConsistencyLevel.Quorum);
            return true;
        }
        catch (CqlErrorException)
        {
            return false;
        }
    }

    private static async Task<TimeSpan> ReplayAsync(TwoRegions regions)
    {
        var watch = Stopwatch.StartNew();
        await Polling.UntilAsync("all hints are delivered", Pause, async () => await regions.MetricAsync("coterie_hints_waiting") == 0);
        return watch.Elapsed;
    }

    private static async Task<TimeSpan> RepairAsync(TwoRegions regions, int rows)
    {
        var watch = Stopwatch.StartNew();
        var repair = await CoterieCommand.RunAsync("repair", "--json", "--contact", regions.East[0].Admin.ToString());
        var elapsed = watch.Elapsed;
        using var report = System.Text.Json.JsonDocument.Parse(repair.Output);
        Verdict.Require("the repair has sent every row", report.RootElement.GetProperty("rows_sent").GetInt64() >= rows);
        return elapsed;
    }

    /// <summary>Gives each row a new value of about 100 bytes.</summary>
    private static Task WriteAsync(NodeClient client, int rows, ConsistencyLevel level) => Parallel.ForEachAsync(
        Enumerable.Range(0, rows).Chunk(RowsPerBatch),
        new ParallelOptions { MaxDegreeOfParallelism = Writers },
        async (ids, _) =>
        {
            var inserts = ids.Select(static id => $"INSERT INTO k.t (id, v) VALUES ({id}, '{Guid.NewGuid()}{new string('x', 60)}')");
            await client.AskAsync($"BEGIN UNLOGGED BATCH {string.Join("; ", inserts)}; APPLY BATCH", level);
        });
}
