using System.Text.Json;
using System.Text.Json.Serialization;

namespace Coterie.Host.Admin.History;

/// <summary>The response of <c>/api/history</c>: key metrics for the last 15 minutes, or since the node started.</summary>
/// <param name="PeriodSeconds">The interval between samples while the node runs.</param>
/// <param name="Samples">The samples, oldest first.</param>
public sealed record HistoryReport(double PeriodSeconds, IReadOnlyList<HistorySample> Samples)
{
    public const string Path = "/api/history";

    /// <summary>How far back the history goes.</summary>
    public static TimeSpan Reach { get; } = TimeSpan.FromMinutes(15);
}

/// <summary>One sample. Rates and latencies cover the time since the previous sample; other values are instantaneous.</summary>
public sealed record HistorySample
{
    /// <summary>The sample's age. Unlike a time of day, it is not affected by a wrong clock.</summary>
    public double SecondsAgo { get; init; }

    public double RequestsPerSecond { get; init; }

    public double ErrorsPerSecond { get; init; }

    /// <summary>Read latency, or null if there were no reads.</summary>
    public HistoryLatency? Reads { get; init; }

    /// <summary>Write latency, or null if there were no writes.</summary>
    public HistoryLatency? Writes { get; init; }

    /// <summary>The number of hints that this node stores for all other nodes.</summary>
    public long HintsWaiting { get; init; }

    public long DiskBytes { get; init; }

    /// <summary>The node has every write that was acknowledged longer ago than this, where that is known. Null if it is nowhere.</summary>
    public double? SecondsStale { get; init; }

    /// <summary>The number of pairs of a table and a peer for which the node's bound is unknown.</summary>
    public int BoundsUnknown { get; init; }
}

/// <summary>Percentiles, estimated from the node's histogram.</summary>
public sealed record HistoryLatency(double P50Ms, double P99Ms);

[JsonSourceGenerationOptions(JsonSerializerDefaults.Web)]
[JsonSerializable(typeof(HistoryReport))]
public sealed partial class HistoryJson : JsonSerializerContext;
