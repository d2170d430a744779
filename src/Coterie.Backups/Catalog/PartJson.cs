using System.Text.Json.Serialization;
using Coterie.Host.Backups;

namespace Coterie.Backups.Catalog;

/// <summary>The JSON context for stored files and for answers. Unknown members are ignored, because later versions may add some.</summary>
[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.SnakeCaseLower,
    RespectNullableAnnotations = true,
    RespectRequiredConstructorParameters = true)]
[JsonSerializable(typeof(PartDescription))]
[JsonSerializable(typeof(BackupManifest))]
[JsonSerializable(typeof(BackupStep))]
[JsonSerializable(typeof(BackupChecked))]
[JsonSerializable(typeof(BackupChoice))]
[JsonSerializable(typeof(BackupList))]
[JsonSerializable(typeof(VerifyProgress))]
[JsonSerializable(typeof(VerifiedPass))]
internal sealed partial class PartJson : JsonSerializerContext;

/// <summary>A coordinator's request to a node. Without a kind, it is a <see cref="BackupRequest"/> of an earlier version.</summary>
[JsonUnmappedMemberHandling(JsonUnmappedMemberHandling.Disallow)]
internal sealed record BackupStep(
    string To,
    string Name,
    int? Keep = null,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)] BackupKind? Kind = null,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)] int KeepDaily = 0,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)] BackupManifest? Manifest = null)
{
    /// <inheritdoc cref="BackupManifest.Datacenter"/>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Datacenter { get; init; }
}

/// <summary>A node's answer to the first step of a backup, which checks the object store.</summary>
/// <param name="Sequence">The highest sequence number among the backups that the node sees.</param>
/// <param name="Exists">Whether one of them has the new backup's name.</param>
internal sealed record BackupChecked(long Sequence, bool Exists);

/// <summary>A request to list, verify or delete backups.</summary>
/// <param name="Address">Null for the node's <c>Backup:To</c>.</param>
[JsonUnmappedMemberHandling(JsonUnmappedMemberHandling.Disallow)]
internal sealed record BackupChoice(string? Address = null, string? Name = null);

/// <param name="Backups">Newest first.</param>
internal sealed record BackupList(string Address, IReadOnlyList<BackupManifest> Backups)
{
    /// <summary>The tables of the backup, each as <c>keyspace.table</c>; null unless one backup was asked for.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<string>? Tables { get; init; }
}

/// <param name="Problems">A message for each missing or damaged object, and for any other failure.</param>
internal sealed record VerifyProgress(string Backup, bool Done, long BytesRead, long Bytes, IReadOnlyList<string> Problems);
