using System.Diagnostics.Metrics;
using Coterie.Host.Admin;
using Coterie.Model.Threading;
using Coterie.Server;
using OpenTelemetry.Metrics;

namespace Coterie.Host.Telemetry;

/// <summary>Copies the node's own latency counts into an OpenTelemetry histogram. That histogram takes one value at a time, so new requests are replayed into
/// it every second and before each export. Requests are thus counted only once on the hot path, at no extra cost.</summary>
/// <remarks>Each request is replayed as a value inside its bucket. All use the same fraction of the bucket's width, chosen to give the true sum.</remarks>
internal sealed class LatencyHistogram : IDisposable
{
    private static readonly double[] Bounds = [.. RequestLatencies.Bounds.Select(static bound => bound.TotalSeconds)];

    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(1);

    private readonly TrackedLock _gate = new();
    private readonly Meter _meter = new(NodeMeter.MeterName);
    private readonly Histogram<double> _histogram;
    private readonly Series[] _series;
    private Timer? _timer;

    public LatencyHistogram(ServerCounters counters)
    {
        _histogram = _meter.CreateHistogram<double>(NodeMeter.LatencyName, "s", NodeMeter.LatencyDescription);
        _series = [new Series("read", counters.Latencies(RequestKind.Read)), new Series("write", counters.Latencies(RequestKind.Write))];
    }

    /// <summary>Starts the updates. Call this only after OpenTelemetry is listening, because values recorded earlier would be lost.</summary>
    public void Start()
    {
        using (_gate.Enter())
        {
            _timer = new Timer(_ => Update(), null, Pause, Pause);
        }
    }

    public MetricStreamConfiguration ViewOf(Instrument instrument) =>
        instrument == _histogram ? new ExplicitBucketHistogramConfiguration { Boundaries = Bounds, RecordMinMax = false } : MetricStreamConfiguration.Drop;

    public void Update()
    {
        using (_gate.Enter())
        {
            if (_timer is not null)
            {
                foreach (var series in _series)
                {
                    series.Update(_histogram);
                }
            }
        }
    }

    public void Dispose()
    {
        _timer?.Dispose();
        _meter.Dispose();
    }

    private sealed class Series(string kind, RequestLatencies latencies)
    {
        private readonly long[] _recorded = new long[Bounds.Length + 1];
        private double _recordedSeconds;

        public void Update(Histogram<double> histogram)
        {
            var counts = latencies.Counts();
            var (least, span) = (0.0, 0.0);
            for (var i = 0; i < counts.Count; i++)
            {
                least += (counts[i] - _recorded[i]) * Begin(i);
                span += (counts[i] - _recorded[i]) * (End(i) - Begin(i));
            }

            // The total and the counts are not read atomically; the next update compensates for any excess.
            var place = span > 0 ? Math.Clamp((latencies.Total.TotalSeconds - _recordedSeconds - least) / span, 0.001, 1) : 1;
            for (var i = 0; i < counts.Count; i++)
            {
                var seconds = place < 1 ? Begin(i) + (place * (End(i) - Begin(i))) : End(i);
                for (; _recorded[i] < counts[i]; _recorded[i]++)
                {
                    histogram.Record(seconds, new KeyValuePair<string, object?>("kind", kind));
                    _recordedSeconds += seconds;
                }
            }
        }

        private static double Begin(int bucket) => bucket == 0 ? 0 : Bounds[bucket - 1];

        /// <summary>Returns a bucket's upper bound. The last bucket is unbounded, so twice its lower bound is used.</summary>
        private static double End(int bucket) => bucket < Bounds.Length ? Bounds[bucket] : 2 * Bounds[^1];
    }
}
