namespace Coterie.Dynamo.Backups;

/// <summary>The errors that only the backup operations have.</summary>
public static class BackupErrors
{
    public static DynamoException NotFound(string what) => new("BackupNotFoundException", $"Backup not found: {what}");

    public static DynamoException InUse(string message) => new("BackupInUseException", message);

    public static DynamoException TableExists(string table) =>
        new("TableAlreadyExistsException", $"Table already exists: {table}") { DependsOnMetadata = true };

    internal static DynamoException TableInUse(string table) =>
        new("TableInUseException", $"Table is being restored: {table}. DeleteTable cancels that") { DependsOnMetadata = true };
}
