using System.Text.Json.Serialization;
using Coterie.Model.Formats;

namespace Coterie.Backups.Catalog;

/// <summary>The origin of a backup. Retention counts and deletes each kind separately.</summary>
[JsonConverter(typeof(JsonStringEnumConverter<BackupKind>))]
internal enum BackupKind
{
    [JsonStringEnumMemberName("manual")]
    Manual,

    [JsonStringEnumMemberName("scheduled")]
    Scheduled,

    /// <summary>CreateBackup of DynamoDB's API.</summary>
    [JsonStringEnumMemberName("table")]
    Table,
}

/// <summary>The content of <c>manifest.json</c>, which is written after all parts of a backup.</summary>
/// <param name="Cluster">The cluster's id.</param>
/// <param name="Sequence">Orders backups even if a clock was wrong: the start in Unix milliseconds, or one above the highest yet.</param>
/// <param name="Complete">Whether the parts have every write that was acknowledged at QUORUM before the backup began.</param>
/// <param name="Parts">The ids of the nodes whose parts belong to the backup.</param>
/// <param name="Bytes">The size of the parts, including files that they share with other backups.</param>
internal sealed record BackupManifest(
    string Name,
    string Cluster,
    BackupKind Kind,
    long Sequence,
    DateTimeOffset Began,
    DateTimeOffset Ended,
    bool Complete,
    IReadOnlyList<string> Parts,
    long Bytes,
    IReadOnlyDictionary<string, string> Labels)
{
    public const string ScheduledPrefix = "scheduled-";

    /// <summary>The format level that introduced manifests, buckets and the schedule.</summary>
    public static FormatLevel Since { get; } = new(10);

    /// <summary>The checksum of each part's description, by node id. It tells a part from that of another backup.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyDictionary<string, string>? Checksums { get; init; }

    /// <summary>The data centres whose writes at LOCAL_QUORUM the backup may lack; null if there are none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<string>? MissingDatacenters { get; init; }

    /// <summary>
    /// The only data centre that took part; null if all did. If it is set, <see cref="Complete"/> refers to the writes at LOCAL_QUORUM in
    /// that data centre.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Datacenter { get; init; }

    /// <summary>The backup's folder. It differs from the name if the operator has renamed or linked it.</summary>
    internal string Folder { get; init; } = Name;

    internal ManifestOrigin Origin { get; init; }

    /// <summary>Whether the backup was complete when it ended, and has been damaged or partly deleted since.</summary>
    internal bool IsUnusable { get; init; }

    internal bool WasComplete => Complete || IsUnusable;

    /// <summary>Whether a part is the one that this backup made, and not that of another backup, copied into its folder.</summary>
    internal bool Owns(PartDescription part) =>
        part.Backup == Name && (Checksums?.GetValueOrDefault(part.Node) is not { } checksum || checksum == part.Checksum);
}

internal enum ManifestOrigin
{
    Stored,

    /// <summary>Derived from parts that were written before <see cref="BackupManifest.Since"/>.</summary>
    OlderFormat,

    /// <summary>Derived from parts without a readable manifest. The backup may still be running.</summary>
    Unfinished,
}
