using System.Diagnostics.Metrics;

namespace Coterie.Clients.Tests;

/// <summary>Reads the lag of the processors in one keyspace.</summary>
internal sealed class LagGauges : IDisposable
{
    private readonly MeterListener _listener = new();
    private readonly Dictionary<(string Unit, object? Shard), double> _values = [];

    public LagGauges(string keyspace)
    {
        _listener.SetMeasurementEventCallback<long>((gauge, value, tags, _) => Note(gauge, value, new(tags.ToArray())));
        _listener.SetMeasurementEventCallback<double>((gauge, value, tags, _) => Note(gauge, value, new(tags.ToArray())));
        _listener.InstrumentPublished = static (one, listener) =>
        {
            if (one.Meter.Name == CoterieClient.TelemetryName)
            {
                listener.EnableMeasurementEvents(one);
            }
        };
        _listener.Start();

        void Note(Instrument gauge, double value, Dictionary<string, object?> tags)
        {
            if (gauge.IsObservable && keyspace.Equals(tags.GetValueOrDefault("db.namespace")))
            {
                _values[(gauge.Unit!, tags.GetValueOrDefault("coterie.feed.shard"))] = value;
            }
        }
    }

    /// <summary>Reads the lag in records and in seconds. A gauge without a measurement gives -1.</summary>
    public (double Records, double Seconds) Of(int? shard)
    {
        _values.Clear();
        _listener.RecordObservableInstruments();
        return (_values.GetValueOrDefault(("{record}", shard), -1), _values.GetValueOrDefault(("s", shard), -1));
    }

    public void Dispose() => _listener.Dispose();
}
