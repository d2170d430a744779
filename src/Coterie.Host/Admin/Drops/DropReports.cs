using System.Text.Json.Serialization;

namespace Coterie.Host.Admin.Drops;

/// <summary>The dropped or truncated data that can still be restored, newest first.</summary>
public sealed record DropsReport(IReadOnlyList<DropReport> Dropped);

/// <param name="Name">A name that distinguishes this drop from earlier drops of the same name: <c>shop.orders@17</c>.</param>
/// <param name="What">Whether the dropped data is a table, a table's truncated rows or a keyspace.</param>
/// <param name="Goes">When the data's retention period ends.</param>
/// <param name="Tables">The number of tables that were dropped.</param>
/// <param name="Bytes">The data's approximate size on the responding node.</param>
public sealed record DropReport(string Name, DroppedKind What, DateTimeOffset Dropped, DateTimeOffset Goes, int Tables, long Bytes);

[JsonConverter(typeof(JsonStringEnumConverter<DroppedKind>))]
public enum DroppedKind
{
    Keyspace,
    Table,

    /// <summary>A table's rows from before a TRUNCATE.</summary>
    Rows,
}

/// <summary>The body of a POST to <c>/undrop</c>, which restores dropped data or deletes it permanently.</summary>
/// <param name="Name">A keyspace or qualified table name: either as listed, or the original name, meaning its latest drop.</param>
/// <param name="As">The name to restore it under, or null for its original name.</param>
/// <param name="Forget">True to delete it permanently instead of restoring it.</param>
public sealed record UndropRequest(string Name, string? As = null, bool Forget = false);

/// <param name="Name">The name under which the dropped data was listed.</param>
/// <param name="As">The name under which the data was restored, or null if it was permanently deleted.</param>
public sealed record UndropAnswer(string Name, string? As)
{
    /// <summary>A message for the user if the keyspace's replication had to be changed as well; otherwise null.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Note { get; init; }
}

/// <summary>The JSON context for dropped data. Parsing is strict, so that no option is silently ignored.</summary>
[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.SnakeCaseLower,
    UnmappedMemberHandling = JsonUnmappedMemberHandling.Disallow,
    RespectNullableAnnotations = true,
    RespectRequiredConstructorParameters = true,
    AllowDuplicateProperties = false)]
[JsonSerializable(typeof(DropsReport))]
[JsonSerializable(typeof(UndropRequest))]
[JsonSerializable(typeof(UndropAnswer))]
public sealed partial class DropJson : JsonSerializerContext;
