using System.Collections.Concurrent;
using System.Diagnostics;
using Coterie.Processes.Fixtures;

namespace Coterie.Bench;

/// <summary>How late polling readers get the records of 1,000 writes a second, in milliseconds.</summary>
/// <param name="Median">The time from a write's acknowledgement to its record's arrival.</param>
/// <param name="LongestPause">The longest time between two arrivals from one shard.</param>
internal sealed record FeedDelays(double Median, double P99, double LongestPause)
{
    private const int WritesPerSecond = 1_000;

    /// <summary>Writes until <paramref name="during"/> completes, and reads until every write has arrived.</summary>
    public static async Task<FeedDelays> MeasureAsync(FeedTable table, Task during)
    {
        var watch = Stopwatch.StartNew();
        var arrivals = new ConcurrentDictionary<long, double>();
        using var ending = new CancellationTokenSource();
        var readers = Task.WhenAll(Enumerable.Range(0, FeedTable.Shards).Select(FollowAsync));
        var writes = new List<Task<(long Id, double At)>>();
        while (!during.IsCompleted)
        {
            while (writes.Count < watch.Elapsed.TotalSeconds * WritesPerSecond)
            {
                writes.Add(WriteAsync());
            }

            await Task.Delay(1);
        }

        await during;
        var acknowledged = await Task.WhenAll(writes);
        await Until.TrueAsync("every write is in the feed", () => readers.IsCompleted || acknowledged.All(write => arrivals.ContainsKey(write.Id)));
        await ending.CancelAsync();
        var pauses = await readers;
        var delays = acknowledged.Select(write => Math.Max(0, arrivals[write.Id] - write.At)).Order().ToList();
        return new FeedDelays(Figures.Median(delays), delays[delays.Count * 99 / 100], pauses.Max());

        async Task<(long, double)> WriteAsync() => (await table.WriteAsync(), watch.Elapsed.TotalMilliseconds);

        async Task<double> FollowAsync(int shard)
        {
            var (last, longest) = (0.0, 0.0);
            while (!ending.IsCancellationRequested)
            {
                if (await table.ReadAsync(shard) is { Count: > 0 } ids)
                {
                    var now = watch.Elapsed.TotalMilliseconds;
                    (last, longest) = (now, Math.Max(longest, now - last));
                    ids.ForEach(id => arrivals.TryAdd(id, now));
                }
                else
                {
                    await Task.Delay(FeedTable.PollPause);
                }
            }

            return longest;
        }
    }
}
