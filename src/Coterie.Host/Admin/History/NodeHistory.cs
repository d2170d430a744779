using System.Text.Json;
using Coterie.Model.Threading;
using Coterie.Model.Time;
using Coterie.Server;

namespace Coterie.Host.Admin.History;

/// <summary>
/// Keeps key metrics of the last 15 minutes in memory, so that an operator can look back at an incident that nothing was monitoring. It
/// samples on the shared timer tick, so it does not wake an idle node.
/// </summary>
/// <param name="read">Reads the node's counters. Called by one thread at a time.</param>
internal sealed class NodeHistory(Func<NodeReading> read, TimeProvider time) : BackgroundLoop
{
    public static readonly TimeSpan Period = TimeSpan.FromSeconds(10);

    /// <summary>The store grows in steps, so a rate needs samples over at least this time.</summary>
    private const double GrowthSecondsMin = 60;

    private readonly TrackedLock _gate = new();
    private readonly Queue<(long At, HistorySample Sample)> _samples = new();
    private (long At, NodeReading Reading)? _before;

    /// <summary>The requests between the last two samples. Null before the second.</summary>
    public RequestsReport? Requests { get => Volatile.Read(ref field); private set => Volatile.Write(ref field, value); }

    public void AddTo(IDictionary<string, AdminRoute> routes) =>
        routes[HistoryReport.Path] = (_, _) => new(new AdminAnswer(200, AdminAnswer.Json, JsonSerializer.Serialize(Report(), HistoryJson.Default.HistoryReport)));

    public HistoryReport Report()
    {
        using (_gate.Enter())
        {
            DropExpired();
            return new HistoryReport(Period.TotalSeconds, [.. _samples.Select(one => one.Sample with { SecondsAgo = Math.Round(time.GetElapsedTime(one.At).TotalSeconds, 1) })]);
        }
    }

    /// <summary>The growth of the store over the whole history, in bytes a second. Null while the history is too short.</summary>
    public double? DiskGrowth() => Report().Samples is [var first, .., var last] && first.SecondsAgo - last.SecondsAgo >= GrowthSecondsMin
        ? Math.Round((last.DiskBytes - first.DiskBytes) / (first.SecondsAgo - last.SecondsAgo))
        : null;

    /// <summary>Records a sample. The first call records nothing: it only reads the counters as a baseline for the next call.</summary>
    internal void Sample()
    {
        var now = (At: time.GetTimestamp(), Reading: read());
        if (_before is { } before && now.At > before.At)
        {
            var sample = Between(before.Reading, now.Reading, time.GetElapsedTime(before.At, now.At).TotalSeconds);
            Requests = new RequestsReport(
                now.Reading.Requests - before.Reading.Requests,
                now.Reading.Failures.ToDictionary(static one => one.Key.ToString(), one => one.Value - before.Reading.Failures[one.Key]));
            using (_gate.Enter())
            {
                _samples.Enqueue((now.At, sample));
                DropExpired();
            }
        }

        _before = now;
    }

    protected override async Task RunAsync()
    {
        while (true)
        {
            Sample();
            await Task.Delay(time.UntilNext(Period), time, Stopping);
        }
    }

    private static HistorySample Between(NodeReading before, NodeReading now, double seconds) => new()
    {
        RequestsPerSecond = Math.Round((now.Requests - before.Requests) / seconds, 2),
        ErrorsPerSecond = Math.Round((now.Errors - before.Errors) / seconds, 2),
        Reads = Latency(before.Reads, now.Reads),
        Writes = Latency(before.Writes, now.Writes),
        HintsWaiting = now.HintsWaiting,
        DiskBytes = now.DiskBytes,
        SecondsStale = now.SecondsStale,
        BoundsUnknown = now.BoundsUnknown,
    };

    private static HistoryLatency? Latency(IReadOnlyList<long> before, IReadOnlyList<long> now)
    {
        var buckets = new List<(double End, double Count)>();
        double ended = 0;
        for (var i = 0; i < now.Count; i++)
        {
            ended += now[i] - before[i];
            buckets.Add((i < RequestLatencies.Bounds.Count ? RequestLatencies.Bounds[i].TotalMilliseconds : double.PositiveInfinity, ended));
        }

        return (BucketQuantile.Of(buckets, 0.5), BucketQuantile.Of(buckets, 0.99)) is ({ } median, { } high) ? new HistoryLatency(Math.Round(median, 3), Math.Round(high, 3)) : null;
    }

    private void DropExpired()
    {
        while (_samples.TryPeek(out var oldest) && time.GetElapsedTime(oldest.At) > HistoryReport.Reach)
        {
            _samples.Dequeue();
        }
    }
}
