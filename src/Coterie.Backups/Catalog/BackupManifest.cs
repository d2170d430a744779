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

    /// <summary>The backup's folder. It differs from the name if the operator has renamed or linked it.</summary>
    internal string Folder { get; init; } = Name;

    internal ManifestOrigin Origin { get; init; }
}

internal enum ManifestOrigin
{
    Stored,

    /// <summary>Derived from parts that were written before <see cref="BackupManifest.Since"/>.</summary>
    OlderFormat,

    /// <summary>Derived from parts without a readable manifest. The backup may still be running.</summary>
    Unfinished,
}
