using Coterie.Host.Admin;
using Coterie.Host.Configuration;
using Coterie.Node;
using Microsoft.Extensions.Logging;
using OpenTelemetry;
using OpenTelemetry.Exporter;
using OpenTelemetry.Metrics;
using OpenTelemetry.Resources;
using OpenTelemetry.Trace;

namespace Coterie.Host.Telemetry;

/// <summary>Exports a node's metrics and traces over OTLP. Without an endpoint, no instance is created and OpenTelemetry is never loaded.</summary>
internal sealed partial class NodeTelemetry : IAsyncDisposable
{
    /// <summary>The timeout for an export request.</summary>
    private static readonly TimeSpan MaxWait = TimeSpan.FromSeconds(10);

    /// <summary>The timeout for the final export at shutdown.</summary>
    private static readonly TimeSpan LastTimeout = TimeSpan.FromSeconds(1);

    private readonly TelemetryOptions _options;
    private readonly CoterieNode _node;
    private readonly NodeMeter _meter;
    private readonly ILogger _log;
    private readonly TraceQueue _traces;
    private readonly LatencyHistogram _latencies;
    private readonly RequestSpans _spans;
    private Task _sendingMetrics = Task.CompletedTask;
    private Task _sendingTraces = Task.CompletedTask;
    private MeterProvider? _metricProvider;

    public NodeTelemetry(TelemetryOptions options, TraceQueue traces, CoterieNode node, NodeMeter meter, ILogger log)
    {
        (_options, _traces, _node, _meter, _log) = (options, traces, node, meter, log);
        _latencies = new LatencyHistogram(node.Counters.Server);
        _spans = new RequestSpans(node);
    }

    /// <summary>Starts exporting in the background, as OpenTelemetry is slow to initialize. Call this once the node has its id.</summary>
    public void Start(HostOptions node)
    {
        var resource = ResourceOf(node);
        if (_options.Interval > TimeSpan.Zero)
        {
            _sendingMetrics = TryAsync(() =>
            {
                _metricProvider = StartMetrics(resource);
                return Task.CompletedTask;
            });
        }

        _sendingTraces = TryAsync(() => SendTracesAsync(resource));
    }

    /// <summary>Flushes the remaining telemetry, with a short timeout.</summary>
    public async ValueTask DisposeAsync()
    {
        _traces.End();
        await _sendingMetrics;
        await Task.WhenAll(_sendingTraces, Task.Run(() => _metricProvider?.Shutdown((int)LastTimeout.TotalMilliseconds)));
        _metricProvider?.Dispose();
        _spans.Dispose();
        _latencies.Dispose();
    }

    /// <summary>Runs an export task and logs any failure, so that telemetry errors cannot affect the node.</summary>
    private async Task TryAsync(Func<Task> send)
    {
        try
        {
            await Task.Run(send);
        }
        catch (Exception e)
        {
            LogBroken(e);
        }
    }

    [LoggerMessage(Level = LogLevel.Error, Message = "Metrics or traces are no longer being sent")]
    private partial void LogBroken(Exception error);

    private MeterProvider StartMetrics(ResourceBuilder resource)
    {
        var delivery = new Delivery("Metrics", _options.Endpoint, _log);
        var exporter = new NodeMetricExporter(Exporter("v1/metrics", delivery), delivery);
        var provider = Sdk.CreateMeterProviderBuilder()
            .SetResourceBuilder(resource)
            .AddMeter(NodeMeter.MeterName, NodeMeter.RuntimeMeter)
            .AddView(instrument => _meter.Shows(instrument) ? null : _latencies.ViewOf(instrument))
            .AddReader(new NodeMetricReader(exporter, _options.Interval, _latencies.Update))
            .Build();
        _latencies.Start();
        return provider;
    }

    private async Task SendTracesAsync(ResourceBuilder resource)
    {
        var delivery = new Delivery("Traces", _options.Endpoint, _log);
        using var provider = Sdk.CreateTracerProviderBuilder()
            .SetResourceBuilder(resource)
            .AddSource(_spans.Source.Name)
            .SetSampler(new AlwaysOnSampler())
            .AddProcessor(new NodeSpanProcessor(new NodeSpanExporter(Exporter("v1/traces", delivery), delivery), _spans.Source))
            .Build();
        await foreach (var trace in _traces.All())
        {
            _spans.Send(trace);
        }

        provider.Shutdown((int)LastTimeout.TotalMilliseconds);
    }

    private OtlpExporterOptions Exporter(string path, Delivery delivery) => new()
    {
#pragma warning disable CS0618 // Most collectors are reached over gRPC.
        Protocol = _options.IsGrpc ? OtlpExportProtocol.Grpc : OtlpExportProtocol.HttpProtobuf,
#pragma warning restore CS0618
        Endpoint = _options.IsGrpc ? _options.Endpoint : new Uri($"{_options.Endpoint.AbsoluteUri.TrimEnd('/')}/{path}"),
        Headers = null,
        TimeoutMilliseconds = (int)MaxWait.TotalMilliseconds,
        HttpClientFactory = () => delivery.CreateClient(_options.Headers, MaxWait),
    };

    /// <summary>Returns the attributes that identify this node. OTEL_SERVICE_NAME and OTEL_RESOURCE_ATTRIBUTES take precedence.</summary>
    private ResourceBuilder ResourceOf(HostOptions node) => ResourceBuilder.CreateEmpty()
        .AddAttributes(new Dictionary<string, object>
        {
            ["service.name"] = "coterie",
            ["service.namespace"] = node.ClusterName,
            ["service.instance.id"] = _node.Id.ToString(),
            ["service.version"] = ProductVersion.Text,
            ["coterie.datacenter"] = node.Datacenter,
            ["coterie.rack"] = node.Rack,
        })
        .AddEnvironmentVariableDetector();
}
