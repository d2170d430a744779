using System.Collections.Concurrent;
using System.Text.Json.Nodes;
using Coterie.Clients.Cql;
using Coterie.Model.Consistency;

namespace Coterie.Tools.Lab;

/// <summary>One stream of writes of <see cref="RegionExperiment"/>: events at a steady rate, through one node, at one level.</summary>
/// <param name="stream">The stream's partition in the table.</param>
internal sealed class RegionWrites(int stream, string region, ConsistencyLevel level, NodeClient node, TimeProvider time)
{
    private static readonly string[] Products = ["green tea", "black tea", "coffee", "cocoa", "mug", "filter"];

    private readonly ConcurrentQueue<int> _acknowledged = [];
    private int _last;
    private long _writtenBytes;

    public int Stream => stream;

    /// <summary>The numbers of the writes that have succeeded.</summary>
    public IEnumerable<int> Acknowledged => _acknowledged;

    /// <summary>The total size of the values of the writes that have succeeded.</summary>
    public long WrittenBytes => Interlocked.Read(ref _writtenBytes);

    /// <summary>Starts each write on time, whether or not the earlier ones have ended.</summary>
    public async Task<RegionLine> RunAsync(bool isCut, TimeSpan length, double rate, CancellationToken cancellationToken)
    {
        var (began, writes) = (time.GetTimestamp(), new List<Task<double?>>());
        for (var due = TimeSpan.Zero; due < length; due = TimeSpan.FromSeconds(writes.Count / rate))
        {
            if (due - time.GetElapsedTime(began) is { Ticks: > 0 } early)
            {
                await Task.Delay(early, time, cancellationToken);
            }

            writes.Add(WriteAsync(++_last, cancellationToken));
        }

        var times = (await Task.WhenAll(writes)).OfType<double>().Order().ToList();
        return new RegionLine(
            isCut, region, ConsistencyLevelNames.Format(level), writes.Count, writes.Count - times.Count, At(0.5), At(0.99));

        double? At(double share) => times.Count == 0 ? null : times[(int)(share * times.Count)];
    }

    /// <summary>A cart event of about a kilobyte, with random ids.</summary>
    private static string NewEvent() => new JsonObject
    {
        ["id"] = Guid.NewGuid(),
        ["type"] = "checkout_began",
        ["customer"] = Guid.NewGuid(),
        ["lines"] = new JsonArray([.. Enumerable.Range(0, 11).Select(static _ => new JsonObject
        {
            ["sku"] = $"SKU-{Random.Shared.Next(1_000_000):D6}",
            ["name"] = Products[Random.Shared.Next(Products.Length)],
            ["quantity"] = Random.Shared.Next(1, 6),
            ["price"] = Random.Shared.Next(10_000) / 100.0,
            ["currency"] = "EUR",
        })]),
    }.ToJsonString();

    /// <returns>The write's latency in milliseconds; null if it failed.</returns>
    private async Task<double?> WriteAsync(int number, CancellationToken cancellationToken)
    {
        var (json, began) = (NewEvent(), time.GetTimestamp());
        try
        {
            var insert = $"INSERT INTO {RegionExperiment.Table} (stream, number, event) VALUES ({stream}, {number}, '{json}')";
            await node.QueryAsync(insert, level, cancellationToken);
        }
        catch (CqlErrorException)
        {
            return null;
        }

        _acknowledged.Enqueue(number);
        Interlocked.Add(ref _writtenBytes, json.Length);
        return time.GetElapsedTime(began).TotalMilliseconds;
    }
}
