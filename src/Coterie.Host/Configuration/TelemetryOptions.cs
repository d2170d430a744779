using System.Collections.Immutable;

namespace Coterie.Host.Telemetry;

/// <summary>The settings for exporting metrics and traces over OTLP.</summary>
public sealed record TelemetryOptions
{
    /// <summary>The collector's base URL, without the metrics or traces path.</summary>
    public required Uri Endpoint { get; init; }

    /// <summary>True for OTLP over gRPC; false for OTLP over HTTP.</summary>
    public required bool IsGrpc { get; init; }

    /// <summary>The headers sent with each request. They may be secrets.</summary>
    public ImmutableArray<KeyValuePair<string, string>> Headers { get; init; } = [];

    /// <summary>How often metrics are exported; 0 disables them.</summary>
    public TimeSpan Interval { get; init; } = TimeSpan.FromMinutes(1);

    /// <summary>The maximum number of requests per second that are traced without a client asking for it.</summary>
    public int TracesPerSecond { get; init; } = 1;
}
