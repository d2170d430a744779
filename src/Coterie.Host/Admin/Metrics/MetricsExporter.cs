using System.Diagnostics.Metrics;
using System.Text;
using Coterie.Model.Threading;

namespace Coterie.Host.Admin;

/// <summary>Listens to instruments and exports their values on demand in the Prometheus text format.</summary>
/// <remarks>Invariant: only one export runs at a time, so that all observable instruments are sampled at the same moment. An instrument that cannot be read is
/// skipped and counted in a separate metric, so that the other metrics stay available during a failure.</remarks>
internal sealed class MetricsExporter : IDisposable
{
    private readonly TrackedLock _exporting = new();

    /// <summary>Guards the samples. No other lock is taken under it, because the runtime counts exceptions under any lock.</summary>
    private readonly TrackedLock _gate = new();
    private readonly MeterListener _listener = new();
    private readonly SortedDictionary<string, Family> _families = new(StringComparer.Ordinal);
    private readonly Gauge<long> _unreadable;

    /// <param name="own">The meter that receives a metric about the export itself.</param>
    /// <param name="wanted">Selects the instruments to export. Histograms are not exported: the node tracks its own timings.</param>
    public MetricsExporter(Meter own, Func<Instrument, bool> wanted)
    {
        _listener.InstrumentPublished = (instrument, listener) =>
        {
            if (wanted(instrument))
            {
                listener.EnableMeasurementEvents(instrument, FamilyOf(instrument));
            }
        };
        _listener.SetMeasurementEventCallback<long>((_, value, tags, state) => Record(state, value, tags));
        _listener.SetMeasurementEventCallback<int>((_, value, tags, state) => Record(state, value, tags));
        _listener.SetMeasurementEventCallback<double>((_, value, tags, state) => Record(state, value, tags));
        _unreadable = own.CreateGauge<long>("coterie.metrics_unreadable", null, "Metrics that could not be read at the last export");
        _listener.Start();
    }

    public string Export()
    {
        using (_exporting.Enter())
        {
            ClearObserved();
            _unreadable.Record(Observe());
            return Text();
        }
    }

    public void Dispose() => _listener.Dispose();

    private void ClearObserved()
    {
        using (_gate.Enter())
        {
            foreach (var family in _families.Values.Where(family => family.Instrument.IsObservable))
            {
                family.Samples.Clear();
            }
        }
    }

    private string Text()
    {
        using (_gate.Enter())
        {
            var text = new StringBuilder();
            foreach (var family in _families.Values)
            {
                PrometheusText.WriteFamily(text, family.Instrument, family.Samples);
            }

            return text.ToString();
        }
    }

    private int Observe()
    {
        try
        {
            _listener.RecordObservableInstruments();
            return 0;
        }
        catch (AggregateException e)
        {
            return e.InnerExceptions.Count;
        }
    }

    private Family FamilyOf(Instrument instrument)
    {
        using (_gate.Enter())
        {
            var family = new Family(instrument);
            _families[PrometheusText.Name(instrument)] = family;
            return family;
        }
    }

    private void Record(object? state, double value, ReadOnlySpan<KeyValuePair<string, object?>> tags)
    {
        var family = (Family)state!;
        var labels = PrometheusText.Labels(tags);
        using (_gate.Enter())
        {
            family.Samples[labels] = family.Adds ? family.Samples.GetValueOrDefault(labels) + value : value;
        }
    }

    private sealed class Family(Instrument instrument)
    {
        public Instrument Instrument { get; } = instrument;

        public SortedDictionary<string, double> Samples { get; } = new(StringComparer.Ordinal);

        /// <summary>True if the instrument reports increments, which must be summed, instead of current values.</summary>
        public bool Adds { get; } = !instrument.IsObservable && instrument is not Gauge<long> and not Gauge<double>;
    }
}
