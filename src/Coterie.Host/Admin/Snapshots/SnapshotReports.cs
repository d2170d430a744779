using System.Text.Json.Serialization;

namespace Coterie.Host.Admin.Snapshots;

/// <summary>A request to take or clear a snapshot of this node's store.</summary>
public sealed record SnapshotRequest(string Name);

/// <param name="Bytes">The snapshot's total size.</param>
/// <param name="HeldBytes">The size of the files that only snapshots still use, and the store does not.</param>
public sealed record SnapshotReport(string Name, DateTimeOffset Made, long Bytes, long HeldBytes);

/// <summary>A node's snapshots, oldest first.</summary>
public sealed record SnapshotsReport(IReadOnlyList<SnapshotReport> Snapshots);

/// <summary>The JSON context for snapshots. Parsing is strict, so that no option is silently ignored.</summary>
[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.SnakeCaseLower,
    UnmappedMemberHandling = JsonUnmappedMemberHandling.Disallow,
    RespectNullableAnnotations = true,
    RespectRequiredConstructorParameters = true,
    AllowDuplicateProperties = false)]
[JsonSerializable(typeof(SnapshotRequest))]
[JsonSerializable(typeof(SnapshotsReport))]
public sealed partial class SnapshotJson : JsonSerializerContext;
