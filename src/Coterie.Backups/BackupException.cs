namespace Coterie.Backups;

/// <summary>A backup or restore failed. The message is meant for the operator.</summary>
internal class BackupException(string message) : Exception(message);

/// <summary>An object of a backup is missing, or does not have the content that was written. The message names it.</summary>
internal sealed class DamagedBackupException(string message) : BackupException(message);

/// <summary>One table of a restore has failed. The others can still be restored.</summary>
internal sealed class TableRestoreException(string message) : BackupException(message);
