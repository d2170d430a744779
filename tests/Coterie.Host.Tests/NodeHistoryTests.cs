using Coterie.Host.Admin.History;
using Coterie.Server;
using Microsoft.Extensions.Time.Testing;

namespace Coterie.Host.Tests;

public sealed class NodeHistoryTests
{
    private readonly FakeTimeProvider _time = new();
    private NodeReading _reading = new() { Requests = 1_000, Errors = 7, Reads = Buckets((0, 1_000)), Writes = Buckets() };

    [Fact]
    public async Task A_sample_has_the_rates_and_percentiles_since_the_one_before()
    {
        await using var history = new NodeHistory(() => _reading, _time);
        history.Sample();
        Assert.Empty(history.Report().Samples);

        // Bucket 8 is from 768 to 1,024 µs, and bucket 16 from 12,288 to 16,384 µs.
        _reading = _reading with { Requests = 1_250, Errors = 12, Reads = Buckets((0, 1_000), (8, 80), (16, 20)), HintsWaiting = 3, DiskBytes = 4_096, SecondsStale = 42, BoundsUnknown = 1 };
        _time.Advance(NodeHistory.Period);
        history.Sample();
        _time.Advance(TimeSpan.FromSeconds(4));

        Assert.Equal(
            new HistorySample
            {
                SecondsAgo = 4, RequestsPerSecond = 25, ErrorsPerSecond = 0.5, Reads = new(0.928, 16.179), HintsWaiting = 3,
                DiskBytes = 4_096, SecondsStale = 42, BoundsUnknown = 1,
            },
            Assert.Single(history.Report().Samples));
    }

    [Fact]
    public async Task Requests_slower_than_the_last_bucket_count_as_its_end()
    {
        await using var history = new NodeHistory(() => _reading, _time);
        history.Sample();
        _reading = _reading with { Writes = Buckets((RequestLatencies.Bounds.Count, 5)) };
        _time.Advance(NodeHistory.Period);
        history.Sample();

        Assert.Equal(RequestLatencies.Bounds[^1].TotalMilliseconds, Assert.Single(history.Report().Samples).Writes!.P50Ms);
    }

    [Fact]
    public async Task The_growth_of_the_store_is_known_after_a_minute()
    {
        await using var history = new NodeHistory(() => _reading, _time);
        var rates = new List<double?>();
        for (var sample = 0; sample < 8; sample++)
        {
            _reading = _reading with { DiskBytes = sample * 5_000 };
            history.Sample();
            rates.Add(history.DiskGrowth());
            _time.Advance(NodeHistory.Period);
        }

        Assert.Equal([null, null, null, null, null, null, null, 500], rates);
    }

    [Fact]
    public async Task Only_the_last_quarter_of_an_hour_is_kept()
    {
        await using var history = new NodeHistory(() => _reading, _time);
        for (var i = 0; i < 500; i++)
        {
            _time.Advance(NodeHistory.Period);
            history.Sample();
        }

        Assert.Equal(Enumerable.Range(0, 91).Select(static i => 900.0 - (10 * i)), history.Report().Samples.Select(static sample => sample.SecondsAgo));

        _time.Advance(TimeSpan.FromHours(1));
        Assert.Empty(history.Report().Samples);
    }

    private static long[] Buckets(params (int Bucket, long Count)[] filled)
    {
        var counts = new long[RequestLatencies.Bounds.Count + 1];
        foreach (var (bucket, count) in filled)
        {
            counts[bucket] = count;
        }

        return counts;
    }
}
