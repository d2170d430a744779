namespace Coterie.Dynamo.Backups;

/// <summary>A backup of the whole cluster, from which the backups of tables are served.</summary>
/// <param name="Id">The backup's name in its store.</param>
/// <param name="Subject">The table that CreateBackup took it for. Null for a scheduled backup, which serves all its tables.</param>
public sealed record ClusterBackup(string Id, DateTimeOffset CreatedAt, bool IsAvailable, BackupSubject? Subject);

/// <summary>
/// The details of a backed-up table that ListBackups returns. They are stored so that it need not read each backup's schema.
/// </summary>
/// <param name="Items">An estimate, like <paramref name="Bytes"/>. Null if none was made.</param>
public sealed record BackupSubject(string BackupName, string TableName, Guid TableId, long? Items = null, long? Bytes = null);
