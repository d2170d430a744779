using System.Text.Json;
using System.Text.Json.Serialization;

namespace Coterie.Host.Admin.History;

/// <summary><c>/api/history</c>: what an operator looks at first, for the last quarter of an hour or since the node started.</summary>
/// <param name="PeriodSeconds">Between two samples, while the node runs.</param>
/// <param name="Samples">The oldest first.</param>
public sealed record HistoryReport(double PeriodSeconds, IReadOnlyList<HistorySample> Samples)
{
    public const string Path = "/api/history";

    /// <summary>How far back it goes.</summary>
    public static TimeSpan Reach { get; } = TimeSpan.FromMinutes(15);
}

/// <summary>Rates and latencies cover the time since the sample before. The rest is as it was at that moment.</summary>
public sealed record HistorySample
{
    /// <summary>An age and not a time of day, so that a clock that is off does not move it.</summary>
    public double SecondsAgo { get; init; }

    public double RequestsPerSecond { get; init; }

    public double ErrorsPerSecond { get; init; }

    /// <summary>Null: nobody read.</summary>
    public HistoryLatency? Reads { get; init; }

    /// <summary>Null: nobody wrote.</summary>
    public HistoryLatency? Writes { get; init; }

    /// <summary>Kept by this node for all others.</summary>
    public long HintsWaiting { get; init; }

    public long DiskBytes { get; init; }

    /// <summary>Of the pairs of replicas that this node compares and has found equal, the one that lags most; null: there is none.</summary>
    public double? SecondsSinceEqual { get; init; }

    /// <summary>Pairs that it has not found equal since it started.</summary>
    public int PairsNeverEqual { get; init; }
}

/// <summary>Percentiles, estimated from the node's histogram.</summary>
public sealed record HistoryLatency(double P50Ms, double P99Ms);

[JsonSourceGenerationOptions(JsonSerializerDefaults.Web)]
[JsonSerializable(typeof(HistoryReport))]
public sealed partial class HistoryJson : JsonSerializerContext;
