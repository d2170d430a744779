using System.Text.Json;
using System.Text.Json.Serialization;
using Coterie.Model;

namespace Coterie.Clients;

/// <summary>Which replicas took part in a request, and how current they were. The protocol calls this <c>coterie.vote</c>.</summary>
public sealed class ReplicaReport
{
    [JsonConstructor]
    internal ReplicaReport(int required, int parts, IReadOnlyList<ReplicaAnswer> replicas) => (Required, Parts, Replicas) = (required, parts, replicas);

    /// <summary>How many replicas had to answer each part.</summary>
    public int Required { get; }

    /// <summary>How many requests the report sums up: the partitions of a batch or of IN, or the ranges of a scan.</summary>
    public int Parts { get; }

    /// <summary>All replicas, whether they were asked or not.</summary>
    public IReadOnlyList<ReplicaAnswer> Replicas { get; }

    /// <summary>
    /// Set if one replica answered because of <see cref="RequestOptions.MaxStaleness"/>. The answer has all that the read's level was
    /// certain to see this long ago.
    /// </summary>
    public TimeSpan? Staleness => StalenessMs is { } milliseconds ? TimeSpan.FromMilliseconds(milliseconds) : null;

    [JsonInclude]
    internal long? StalenessMs { get; set; }

    internal static ReplicaReport? Parse(ReadOnlySpan<byte> json)
    {
        try
        {
            return JsonSerializer.Deserialize(json, ReportJson.Default.ReplicaReport);
        }
        catch (JsonException e)
        {
            throw new MalformedDataException($"The replica report is malformed: {e.Message}");
        }
    }
}

/// <summary>One replica's part in a request.</summary>
public sealed class ReplicaAnswer
{
    [JsonConstructor]
    internal ReplicaAnswer()
    {
    }

    /// <summary>The replica's CQL address and port.</summary>
    [JsonInclude]
    public string? Address { get; internal set; }

    /// <summary>Whether the coordinator sent it the request.</summary>
    [JsonInclude]
    public bool Asked { get; internal set; }

    /// <summary>What it was asked for: <c>write</c>, <c>data</c> or <c>digest</c>.</summary>
    [JsonInclude]
    public string? Role { get; internal set; }

    /// <summary>How long it took to answer, or null if the client was answered first.</summary>
    public TimeSpan? Latency => AnsweredAfterUs is { } microseconds ? TimeSpan.FromMicroseconds(microseconds) : null;

    /// <summary>The newest write timestamp that it had or acknowledged, in microseconds since 1970.</summary>
    [JsonInclude]
    public long? Newest { get; internal set; }

    /// <summary>Whether it lacked a write that another replica had.</summary>
    [JsonInclude]
    public bool Stale { get; internal set; }

    /// <summary>Whether the read repaired it.</summary>
    [JsonInclude]
    public bool Repaired { get; internal set; }

    /// <summary>Whether it is the Raft leader. Null in a leaderless keyspace.</summary>
    [JsonInclude]
    public bool? Leads { get; internal set; }

    /// <summary>For a read at ONE in a leader-based keyspace, the most committed log entries that it may have lacked.</summary>
    [JsonInclude]
    public long? Behind { get; internal set; }

    [JsonInclude]
    internal long? AnsweredAfterUs { get; set; }
}

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.SnakeCaseLower, GenerationMode = JsonSourceGenerationMode.Metadata)]
[JsonSerializable(typeof(ReplicaReport))]
internal sealed partial class ReportJson : JsonSerializerContext;
