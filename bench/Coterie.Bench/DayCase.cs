using System.Diagnostics;
using System.Globalization;
using Coterie.Model.Consistency;
using Coterie.Tools.Workloads;

namespace Coterie.Bench;

/// <summary>
/// A soak test with typical workloads at a steady rate: carts that are filled and deleted, events that expire after a minute, and queues.
/// Deleted data leaves the disk after half an hour (decision 0003); from then on, the use of disk, memory, descriptors
/// and threads must stay flat, and so must latency.
/// </summary>
internal static class DayCase
{
    private const int Users = 1_000;
    private const int ItemsInCart = 20;
    private const int Devices = 100;
    private const int Queues = 10;

    /// <summary>The length of each queue.</summary>
    private const int JobsWaiting = 1_000;

    /// <summary>The minutes after which the steady state begins: sweeps then remove data as fast as it is written.</summary>
    private const int SettledAfterMinutes = 40;

    /// <summary>The factor by which the use of a resource may grow in the steady state, as compactions and GCs are irregular.</summary>
    private const double GrowthBound = 1.2;

    /// <summary>The median follows the machine's other work, which has raised it 1.65 times within a run.</summary>
    private const double LatencyGrowthBound = 2.5;
    private const double LatencyGrowthAim = 1.2;

    public static async Task RunAsync(int minutes)
    {
        await using var cluster = await BenchCluster.StartAsync();
        await CreateAsync(cluster);
        await using var clients = await BenchClients.StartAsync(cluster.Servers);
        clients.Begin(clients: 1, CartAsync);
        clients.Begin(clients: 1, QueueAsync);
        clients.Begin(clients: 3, EventAsync);
        Console.WriteLine("minute  requests/s   p50 ms   p99 ms  disk MB  memory MB  descriptors  threads");
        var taken = new List<Minute>();
        for (var minute = 1; minute <= minutes; minute++)
        {
            var watch = Stopwatch.StartNew();
            await Task.Delay(TimeSpan.FromMinutes(1));
            var times = clients.TakeTimes();
            taken.Add(new Minute(
                times.Count / watch.Elapsed.TotalSeconds,
                times[times.Count / 2],
                times[times.Count * 99 / 100],
                cluster.DiskBytes() / 1e6,
                cluster.MemoryOfLargest() / 1e6,
                cluster.Descriptors(),
                cluster.Threads().Count));
            Say($"{minute,6}", taken[^1]);
        }

        Judge(taken);
    }

    private static async Task CreateAsync(BenchCluster cluster)
    {
        await using var client = await cluster.ConnectAsync(0);
        foreach (var table in new[]
        {
            "k.carts (user int PRIMARY KEY, items map<int, text>) WITH gc_grace_seconds = 0",
            "k.events (device int, at bigint, reading text, PRIMARY KEY (device, at)) WITH CLUSTERING ORDER BY (at DESC) AND default_time_to_live = 60 AND gc_grace_seconds = 0",
            "k.queues (queue int, at bigint, job text, PRIMARY KEY (queue, at)) WITH gc_grace_seconds = 0",
        })
        {
            await client.QueryAsync($"CREATE TABLE {table}", ConsistencyLevel.Quorum, CancellationToken.None);
        }
    }

    /// <summary>Adds an item to a cart, or deletes the cart if it is full.</summary>
    private static async Task CartAsync(BenchClients clients, long number)
    {
        var (user, item) = ((int)(number % Users), (int)(number / Users % (ItemsInCart + 1)));
        await (item == ItemsInCart
            ? clients.AskAsync("DELETE FROM k.carts WHERE user = ?", WireValue.Int(user))
            : clients.AskAsync("UPDATE k.carts SET items[?] = ? WHERE user = ?", WireValue.Int(item), WireValue.Text($"item {item} of user {user}"), WireValue.Int(user)));
    }

    /// <summary>Inserts a sensor reading, and occasionally reads the latest ones.</summary>
    private static async Task EventAsync(BenchClients clients, long number)
    {
        var device = WireValue.Int((int)(number % Devices));
        await clients.AskAsync("INSERT INTO k.events (device, at, reading) VALUES (?, ?, ?)", device, WireValue.Bigint(number), WireValue.Text(new string('r', 100)));
        if (number % ItemsInCart == 0)
        {
            await clients.AskAsync("SELECT at, reading FROM k.events WHERE device = ? LIMIT 10", device);
        }
    }

    /// <summary>Appends a job to a queue and deletes the job at its head.</summary>
    private static async Task QueueAsync(BenchClients clients, long number)
    {
        var queue = WireValue.Int((int)(number % Queues));
        await clients.AskAsync("INSERT INTO k.queues (queue, at, job) VALUES (?, ?, ?)", queue, WireValue.Bigint(number), WireValue.Text(new string('j', 100)));
        var due = number - (Queues * JobsWaiting);
        if (due < 0)
        {
            return;
        }

        var head = WireValue.ReadBigint((await clients.AskAsync("SELECT at FROM k.queues WHERE queue = ? LIMIT 1", queue)).Rows[0][0]);
        if (head != due)
        {
            throw new InvalidOperationException($"The head of a queue is job {head}, and should be {due}: {(head < due ? "a job that was done is back" : "a job is lost")}");
        }

        await clients.AskAsync("DELETE FROM k.queues WHERE queue = ? AND at = ?", queue, WireValue.Bigint(head));
    }

    private static void Judge(List<Minute> minutes)
    {
        var settled = minutes.Skip(SettledAfterMinutes).ToList();
        if (settled.Count < 2)
        {
            Console.WriteLine($"Whether it stays so can be said after more than {SettledAfterMinutes} minutes only.");
            return;
        }

        var (before, after) = (Minute.Median(settled[..(settled.Count / 2)]), Minute.Median(settled[(settled.Count / 2)..]));
        Say("before", before);
        Say(" after", after);

        // The commit log fills and is deleted about every half hour, so medians of shorter spans would compare only the phases of that cycle.
        var (earlierPeak, peak) = (minutes.Take(SettledAfterMinutes).Max(static one => one.Disk), settled.Max(static one => one.Disk));
        Console.WriteLine(FormattableString.Invariant($"most disk use: {earlierPeak:F0} MB in the first {SettledAfterMinutes} minutes, {peak:F0} MB after them"));
        Verdict.AtMost("growth of the peak of disk use", peak / earlierPeak, GrowthBound);
        Verdict.AtMost("growth of memory", after.Memory / before.Memory, GrowthBound);
        Verdict.AtMost("growth of open descriptors", after.Descriptors / before.Descriptors, GrowthBound);
        Verdict.AtMost("growth of threads", after.Threads / before.Threads, GrowthBound);
        Verdict.AtMost("growth of the median latency", after.P50 / before.P50, LatencyGrowthBound, LatencyGrowthAim);
    }

    private static void Say(string what, Minute minute) => Console.WriteLine(string.Create(
        CultureInfo.InvariantCulture,
        $"{what}  {minute.Rate,10:F0}  {minute.P50,7:F2}  {minute.P99,7:F2}  {minute.Disk,7:F0}  {minute.Memory,9:F0}  " +
        $"{minute.Descriptors,11:F0}  {minute.Threads,7:F0}"));

    /// <param name="Rate">Requests a second.</param>
    /// <param name="P50">The median latency in milliseconds.</param>
    /// <param name="P99">The p99 latency in milliseconds.</param>
    /// <param name="Disk">The disk use of all nodes, in megabytes.</param>
    /// <param name="Memory">The memory of the largest node, in megabytes.</param>
    /// <param name="Descriptors">The open file descriptors of all nodes.</param>
    /// <param name="Threads">The threads of all nodes.</param>
    private sealed record Minute(double Rate, double P50, double P99, double Disk, double Memory, double Descriptors, double Threads)
    {
        public static Minute Median(List<Minute> of) => new(
            Figures.Median(of.Select(static one => one.Rate)),
            Figures.Median(of.Select(static one => one.P50)),
            Figures.Median(of.Select(static one => one.P99)),
            Figures.Median(of.Select(static one => one.Disk)),
            Figures.Median(of.Select(static one => one.Memory)),
            Figures.Median(of.Select(static one => one.Descriptors)),
            Figures.Median(of.Select(static one => one.Threads)));
    }
}
