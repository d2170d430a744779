using System.Text.Json.Serialization;

namespace Coterie.Clients.Events;

/// <summary>Converts the event store's own records to JSON, also with native AOT.</summary>
[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase, DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull)]
[JsonSerializable(typeof(EventMetadata))]
[JsonSerializable(typeof(RebuildRecord))]
internal sealed partial class StoredJson : JsonSerializerContext;
