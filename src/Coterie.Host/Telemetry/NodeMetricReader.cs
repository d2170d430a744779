using OpenTelemetry;
using OpenTelemetry.Exporter;
using OpenTelemetry.Metrics;

namespace Coterie.Host.Telemetry;

/// <summary>Collects a node's metrics at each interval, on a dedicated thread.</summary>
/// <param name="before">Called before each collection.</param>
internal sealed class NodeMetricReader(NodeMetricExporter exporter, TimeSpan interval, Action before) : PeriodicExportingMetricReader(exporter, (int)interval.TotalMilliseconds)
{
    protected override bool OnCollect(int timeoutMilliseconds)
    {
        before();
        return base.OnCollect(timeoutMilliseconds);
    }
}

internal sealed class NodeMetricExporter(OtlpExporterOptions options, Delivery delivery) : OtlpMetricExporter(options)
{
    public override ExportResult Export(in Batch<Metric> metrics) => delivery.Note(base.Export(metrics));
}
