using System.Diagnostics;
using OpenTelemetry;
using OpenTelemetry.Exporter;

namespace Coterie.Host.Telemetry;

/// <summary>Batches one node's spans on a dedicated thread. OpenTelemetry passes in the spans of all nodes in the process.</summary>
internal sealed class NodeSpanProcessor(NodeSpanExporter exporter, ActivitySource source) : BatchActivityExportProcessor(exporter, scheduledDelayMilliseconds: DelayMilliseconds)
{
    private const int DelayMilliseconds = 1_000;

    public override void OnEnd(Activity data)
    {
        if (data.Source == source)
        {
            base.OnEnd(data);
        }
    }
}

internal sealed class NodeSpanExporter(OtlpExporterOptions options, Delivery delivery) : OtlpTraceExporter(options)
{
    public override ExportResult Export(in Batch<Activity> activityBatch) => delivery.Note(base.Export(activityBatch));
}
