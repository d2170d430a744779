using System.Globalization;
using Coterie.Backups.Catalog;
using Coterie.Dynamo.Backups;

namespace Coterie.Backups.Dynamo;

/// <summary>Stores what CreateBackup was asked for in the labels of a manifest.</summary>
internal static class BackupLabels
{
    public static Dictionary<string, string> Of(BackupSubject subject, DateTimeOffset createdAt) => new()
    {
        ["name"] = subject.BackupName,
        ["table"] = subject.TableName,
        ["table_id"] = $"{subject.TableId}",
        ["created"] = $"{createdAt:O}",
        ["items"] = $"{subject.Items}",
        ["bytes"] = $"{subject.Bytes}",
    };

    /// <returns>Null if DynamoDB's API does not show the backup.</returns>
    public static ClusterBackup? Read(BackupManifest manifest)
    {
        if (manifest is { Complete: true, Kind: BackupKind.Scheduled })
        {
            return new ClusterBackup(manifest.Folder, manifest.Began, IsAvailable: true, Subject: null);
        }

        // A damaged backup stays visible: only its owner can delete it, and the damage may not affect its table.
        return manifest is { WasComplete: true, Kind: BackupKind.Table }
            && (Label("name"), Label("table")) is ({ } name, { } table)
            && Guid.TryParse(Label("table_id"), out var id)
            && DateTimeOffset.TryParse(Label("created"), CultureInfo.InvariantCulture, out var created)
                ? new ClusterBackup(manifest.Folder, created, IsAvailable: true, new(name, table, id, Number("items"), Number("bytes")))
                : null;

        string? Label(string key) => manifest.Labels.GetValueOrDefault(key);

        long? Number(string key) => long.TryParse(Label(key), CultureInfo.InvariantCulture, out var number) ? number : null;
    }
}
