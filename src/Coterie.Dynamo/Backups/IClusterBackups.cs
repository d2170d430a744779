using Coterie.Dynamo.Tables;
using Coterie.Model.Metadata;

namespace Coterie.Dynamo.Backups;

/// <summary>The backups of the cluster. Every method reports a failure as a <see cref="DynamoException"/>.</summary>
public interface IClusterBackups
{
    /// <summary>Starts a backup, and waits a few seconds for it to become available.</summary>
    Task<ClusterBackup> CreateAsync(ClusterBackup backup, CancellationToken cancellationToken);

    /// <summary>The available backups, and those that any node is creating.</summary>
    Task<IReadOnlyList<ClusterBackup>> ListAsync(CancellationToken cancellationToken);

    Task<ClusterBackup?> FindAsync(string id, CancellationToken cancellationToken);

    /// <returns>Null if the backup has been deleted, or all its parts are damaged.</returns>
    Task<ClusterMetadata?> ReadMetadataAsync(string id, CancellationToken cancellationToken);

    /// <summary>The tables of a scheduled backup, ordered by name.</summary>
    Task<IReadOnlyList<BackupSubject>> ListSubjectsAsync(ClusterBackup backup, CancellationToken cancellationToken);

    /// <returns>False if a restore is reading the backup.</returns>
    Task<bool> TryDeleteAsync(string id, CancellationToken cancellationToken);

    /// <summary>Checks that the table can be restored under a name. Changes nothing.</summary>
    Task<RestoreTarget> PlanRestoreAsync(TableBackup backup, string name, CancellationToken cancellationToken);

    /// <summary>Writes the rows that a table with a <see cref="DynamoTable.Restore"/> still lacks.</summary>
    /// <returns>False if that failed. The reason has been logged.</returns>
    Task<bool> TryFillAsync(DynamoTable table, CancellationToken cancellationToken);
}
