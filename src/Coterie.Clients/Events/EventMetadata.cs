using System.Diagnostics;
using System.Text.Json;

namespace Coterie.Clients.Events;

/// <summary>What is stored beside each event of an append.</summary>
public sealed record EventMetadata
{
    private const int JsonLengthMax = 8_192;

    /// <summary>The metadata of an event that was stored without any.</summary>
    public static EventMetadata Empty { get; } = new();

    /// <summary>Identifies the whole operation that the event is part of, such as an order.</summary>
    public string? CorrelationId { get; init; }

    /// <summary>Identifies the command or the event that caused this one.</summary>
    public string? CausationId { get; init; }

    /// <summary>The W3C <c>traceparent</c>. If it is null, an append takes that of <see cref="Activity.Current"/>.</summary>
    public string? TraceParent { get; init; }

    /// <summary>The W3C <c>tracestate</c>.</summary>
    public string? TraceState { get; init; }

    /// <summary>The application's own values.</summary>
    public IReadOnlyDictionary<string, string>? Headers { get; init; }

    internal static EventMetadata Parse(string? json) =>
        json is null ? Empty : JsonSerializer.Deserialize(json, StoredJson.Default.EventMetadata) ?? Empty;

    internal EventMetadata WithCurrentTrace() => TraceParent is null && Activity.Current is { IdFormat: ActivityIdFormat.W3C } activity
        ? this with { TraceParent = activity.Id, TraceState = activity.TraceStateString is { Length: <= 512 } state ? state : null }
        : this;

    /// <returns>Null if there is nothing to store.</returns>
    internal string? ToJson()
    {
        var json = this == Empty ? null : JsonSerializer.Serialize(this, StoredJson.Default.EventMetadata);
        return json?.Length > JsonLengthMax
            ? throw new ArgumentException($"The metadata has {json.Length} characters as JSON, and the limit is {JsonLengthMax}")
            : json;
    }
}
