using System.Diagnostics;
using System.Security.Cryptography;
using System.Text.Json;
using Coterie.Clients;
using Coterie.Clients.Events;
using Coterie.Model;

namespace Coterie.Bench;

/// <summary>Measures the event store at its extremes: a contended stream, a long stream, and the largest events.</summary>
internal static class StreamsCase
{
    private const int Rivals = 100;
    private const int Repeats = 21;
    private const int SmallWriters = 16;

    /// <summary>So many writers of the largest events offer more than two cores can store.</summary>
    private const int OverloadingWriters = 8;
    private const int AppendsOfLargeWriter = 3;

    /// <summary>Leaves room for the keys and the other columns of an append.</summary>
    private const int LargeBytes = Limits.FeedWriteBytesMax - 2_048;

    /// <summary>A client that queues its appends to a stream takes about as long either way.</summary>
    private const double RivalsAim = 1.5;

    private static readonly string Small = new('x', 100);

    public static async Task RunAsync(int events)
    {
        foreach (var (kind, keyspace) in new[] { ("leaderless", "k"), ("leader-based", "led") })
        {
            // Each kind has its own nodes, because the overload at the end leaves a backlog.
            Console.WriteLine(kind);
            await using var cluster = await BenchCluster.StartAsync();
            await cluster.CreateLeaderBasedAsync("led");
            await using var db = new CoterieClient($"Contact Points={cluster.Servers[0]};Default Keyspace={keyspace}");
            var store = new EventStore<string>(db, JsonSerializerOptions.Default.GetTypeInfo<string>(), "events");
            await store.CreateTableAsync();
            await LongStreamAsync(store, events);
            await RivalsAsync(store);
            await LargeEventsAsync(store);
        }
    }

    private static async Task LongStreamAsync(EventStore<string> store, int events)
    {
        var (version, loaded, watch) = (0L, 0, Stopwatch.StartNew());
        foreach (var some in Enumerable.Repeat(Small, events).Chunk(EventStore<string>.EventsMax))
        {
            version = await store.AppendAsync("long", some, version);
        }

        Console.WriteLine($"  {events:N0} events in appends of {EventStore<string>.EventsMax:N0}: {watch.ElapsedMilliseconds:N0} ms");
        await ReportAsync("loading them", 3, async () => loaded = await store.ReadAsync("long").CountAsync());
        await ReportAsync("one more append", Repeats, async () => version = await store.AppendAsync("long", [Small], version));
        await ReportAsync("the newest event", Repeats, async () => await store.ReadBackwardsAsync("long", count: 1).FirstAsync());
        Verdict.Require("the long stream is complete", loaded == events);
    }

    private static async Task RivalsAsync(EventStore<string> store)
    {
        var inTurn = await ReportAsync($"{Rivals} appends to one stream, one after another", 1, async () =>
        {
            for (var i = 0; i < Rivals; i++)
            {
                await store.AppendAsync("calm", [Small]);
            }
        });
        var atOnce = await ReportAsync("the same at once", 1, () =>
            Task.WhenAll(Enumerable.Range(0, Rivals).Select(_ => TryAppendAsync(store, "contended", Small))));
        Verdict.Require("every simultaneous append is stored", await store.VersionAsync("contended") == Rivals);
        Verdict.AtMost("time of simultaneous appends, against one after another", atOnce / inTurn, aim: RivalsAim);
    }

    private static async Task LargeEventsAsync(EventStore<string> store)
    {
        var (large, read) = (RandomNumberGenerator.GetHexString(LargeBytes), "");
        await ReportAsync($"appending an event of {LargeBytes:N0} bytes", 3, () => store.AppendAsync("large", [large]));
        await ReportAsync("reading it", 3, async () => read = (await store.ReadAsync("large", 3).SingleAsync()).Data);
        Verdict.Require("the large event comes back", read == large);

        Verdict.Require("no append fails beside one writer of large events", await FailuresAsync(store, large, largeWriters: 1) == 0);
        Verdict.AtMost("appends that fail in an overload of large events", await FailuresAsync(store, large, OverloadingWriters), aim: 0);
    }

    /// <summary>Appends large events while other writers append small ones. Returns how many of both fail.</summary>
    private static async Task<int> FailuresAsync(EventStore<string> store, string large, int largeWriters)
    {
        var ofLarge = WriteAsync("large", largeWriters, large, static done => done < AppendsOfLargeWriter);
        return (await Task.WhenAll(ofLarge, WriteAsync("small", SmallWriters, Small, _ => !ofLarge.IsCompleted))).Sum();

        async Task<int> WriteAsync(string size, int writers, string data, Func<int, bool> continues)
        {
            var ofWriters = await Task.WhenAll(Enumerable.Range(0, writers).Select(async writer =>
            {
                var times = new List<double>();
                do
                {
                    times.Add(await TryAppendAsync(store, $"{size}-{writer}", data));
                }
                while (continues(times.Count));
                return times;
            }));
            var all = ofWriters.SelectMany(static times => times).ToList();
            Console.WriteLine($"  {all.Count:N0} {size} appends by {writers}: median {Figures.Median(all):N0} ms, most {all.Max():N0} ms");
            return all.Count(double.IsInfinity);
        }
    }

    /// <returns>The milliseconds that it took; infinity if it failed.</returns>
    private static async Task<double> TryAppendAsync(EventStore<string> store, string stream, string data)
    {
        var watch = Stopwatch.StartNew();
        try
        {
            await store.AppendAsync(stream, [data]);
            return watch.Elapsed.TotalMilliseconds;
        }
        catch (CoterieException e)
        {
            Console.WriteLine($"  an append to {stream} failed after {watch.ElapsedMilliseconds:N0} ms: {e.Message}");
            return double.PositiveInfinity;
        }
    }

    /// <summary>Prints and returns the median milliseconds of an operation.</summary>
    private static async Task<double> ReportAsync(string what, int repeats, Func<Task> operation)
    {
        var times = new List<double>();
        while (times.Count < repeats)
        {
            var watch = Stopwatch.StartNew();
            await operation();
            times.Add(watch.Elapsed.TotalMilliseconds);
        }

        Console.WriteLine($"  {what}: {Figures.Median(times):N1} ms");
        return Figures.Median(times);
    }
}
