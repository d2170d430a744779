using System.Diagnostics;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace Coterie.Clients.Events;

/// <summary>What is stored beside each event of an append.</summary>
public sealed record EventMetadata
{
    private const int JsonLengthMax = 8_192;

    private static readonly JsonDocumentOptions AnyDepth = new() { MaxDepth = 1_000 };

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

    /// <summary>Reads any JSON, since other drivers may have written it. A value that is not a string becomes its JSON text.</summary>
    internal static EventMetadata Parse(string? json)
    {
        if (json is null || JsonElement.Parse(json, AnyDepth) is not { ValueKind: JsonValueKind.Object } members)
        {
            return Empty;
        }

        return new EventMetadata
        {
            CorrelationId = TextOf(Member("correlationId")),
            CausationId = TextOf(Member("causationId")),
            TraceParent = TextOf(Member("traceParent")),
            TraceState = TextOf(Member("traceState")),
            Headers = Member("headers") is { ValueKind: JsonValueKind.Object } headers
                ? headers.EnumerateObject().GroupBy(static one => one.Name, static one => TextOf(one.Value))
                    .Where(static same => same.Last() is not null).ToDictionary(static same => same.Key, static same => same.Last()!)
                : null,
        };

        JsonElement Member(string name) => members.TryGetProperty(name, out var value) ? value : default;

        static string? TextOf(JsonElement value) => value.ValueKind switch
        {
            JsonValueKind.Undefined or JsonValueKind.Null => null,
            JsonValueKind.String => value.GetString(),
            _ => value.GetRawText(),
        };
    }

    /// <summary>Returns stored metadata with the changes that lead to this instance. <see cref="Empty"/> removes all of it.</summary>
    /// <param name="before">The result of <see cref="ToNode"/> before the changes.</param>
    internal string? ApplyTo(string? stored, JsonNode? before)
    {
        var after = ToNode();
        if (JsonNode.DeepEquals(before, after))
        {
            return stored;
        }

        var edited = new JsonEdit([]).Apply(JsonNode.Parse(stored ?? "{}", null, AnyDepth), before, after);
        return this == Empty ? null : Limited(edited!.ToJsonString());
    }

    internal JsonNode? ToNode() => JsonSerializer.SerializeToNode(this, StoredJson.Default.EventMetadata);

    internal EventMetadata WithCurrentTrace() => TraceParent is null && Activity.Current is { IdFormat: ActivityIdFormat.W3C } activity
        ? this with { TraceParent = activity.Id, TraceState = activity.TraceStateString is { Length: <= 512 } state ? state : null }
        : this;

    /// <returns>Null if there is nothing to store.</returns>
    internal string? ToJson() => this == Empty ? null : Limited(JsonSerializer.Serialize(this, StoredJson.Default.EventMetadata));

    private static string Limited(string json) => json.Length > JsonLengthMax
        ? throw new ArgumentException($"The metadata has {json.Length} characters as JSON, and the limit is {JsonLengthMax}")
        : json;
}
