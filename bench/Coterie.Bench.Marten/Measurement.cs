using System.Collections.Concurrent;
using System.Diagnostics;

namespace Coterie.Bench;

/// <summary>The figures of one store, in milliseconds. All but the delay are the servers' CPU time.</summary>
internal sealed record Costs(double Append, double Load, double FollowedAppend, double Delay);

/// <summary>Gives one store the loads of the comparison.</summary>
internal sealed class Measurement(IComparedStore store)
{
    private const int Clients = 16;
    private const int EventsOfStream = 100;
    private const int AppendsPerSecond = 16;
    private const int FollowedAppends = 12 * AppendsPerSecond;
    private const int Rounds = 3;

    private static readonly TimeSpan RoundTime = TimeSpan.FromSeconds(2);

    /// <summary>The time after a round that counts too, for deferred work: the feed, Merkle trees, a standby's replay.</summary>
    private static readonly TimeSpan Aftermath = TimeSpan.FromSeconds(1);

    private readonly long[] _appended = new long[Clients];

    /// <summary>The delay of each event that the subscriber has got, by its reference.</summary>
    private readonly ConcurrentDictionary<string, double> _delays = [];

    public async Task<Costs> RunAsync(TimeSpan warmUp)
    {
        using var stop = new CancellationTokenSource();
        var subscriber = store.SubscribeAsync(
            deposit => _delays.TryAdd(deposit.Reference, Stopwatch.GetElapsedTime(deposit.Began).TotalMilliseconds), stop.Token);
        await WarmUpAsync(warmUp);
        await HandledAsync(_appended.Sum(), subscriber);
        await Task.Delay(3 * Aftermath);
        var followed = await FollowedCostAsync(subscriber);
        await stop.CancelAsync();
        await subscriber;
        var load = await CostAsync("a load", LoadAsync);
        return new Costs(await CostAsync("an append", AppendAsync), load, followed, Figures.Median(_delays.Values));
    }

    /// <summary>Has each client repeat an operation for a time. Returns the number of operations.</summary>
    private static async Task<int> RepeatAsync(TimeSpan time, Func<int, Task> operation, int clients = Clients)
    {
        var (watch, count) = (Stopwatch.StartNew(), 0);
        await Task.WhenAll(Enumerable.Range(0, clients).Select(async client =>
        {
            for (; watch.Elapsed < time; Interlocked.Increment(ref count))
            {
                await operation(client);
            }
        }));
        return count;
    }

    private async Task WarmUpAsync(TimeSpan time)
    {
        // Each client needs a full stream to load.
        for (var i = 0; i < EventsOfStream; i++)
        {
            await Task.WhenAll(Enumerable.Range(0, Clients).Select(AppendAsync));
        }

        await RepeatAsync(time / 4, LoadAsync);
        await RepeatAsync(time / 4, AppendAsync);

        // Few clients make small batches, so the code that runs once for a batch also gets hot.
        await RepeatAsync(time / 2, AppendAsync, clients: 4);
    }

    private async Task<double> FollowedCostAsync(Task subscriber)
    {
        _delays.Clear();
        var (before, random) = (store.CpuSeconds(), new Random(1));
        using var timer = new PeriodicTimer(TimeSpan.FromSeconds(1.0 / AppendsPerSecond));
        for (var i = 0; i < FollowedAppends; i++)
        {
            await timer.WaitForNextTickAsync();
            await AppendAsync(random.Next(Clients));
        }

        await HandledAsync(FollowedAppends, subscriber);
        var cost = 1000 * (store.CpuSeconds() - before) / FollowedAppends;
        Console.WriteLine($"  an append with a subscriber: {cost:F1} ms, handled after {Figures.Median(_delays.Values):F0} ms");
        return cost;
    }

    private async Task<double> CostAsync(string what, Func<int, Task> operation)
    {
        var costs = new List<double>();
        while (costs.Count < Rounds)
        {
            var before = store.CpuSeconds();
            var count = await RepeatAsync(RoundTime, operation);
            await Task.Delay(Aftermath);
            costs.Add(1000 * (store.CpuSeconds() - before) / count);
            Console.WriteLine($"  {what}: {costs[^1]:F2} ms, at {count / RoundTime.TotalSeconds:N0} a second");
        }

        return Figures.Median(costs);
    }

    private Task HandledAsync(long count, Task subscriber) => Polling.UntilAsync(
        "the subscriber has every event",
        TimeSpan.FromMilliseconds(20),
        () => subscriber.Exception is { } failure ? throw failure : Task.FromResult(_delays.Count >= count));

    private Task AppendAsync(int client)
    {
        var (stream, version) = Math.DivRem(_appended[client]++, EventsOfStream);
        var deposit = new Deposited(12.5m, Guid.NewGuid().ToString(), Stopwatch.GetTimestamp());
        return store.AppendAsync($"account-{client}-{stream}", version, deposit);
    }

    private async Task LoadAsync(int client)
    {
        var stream = $"account-{client}-{Random.Shared.NextInt64(_appended[client] / EventsOfStream)}";
        if (await store.LoadAsync(stream) is var count and not EventsOfStream)
        {
            throw new InvalidDataException($"The stream {stream} has {count} events");
        }
    }
}
