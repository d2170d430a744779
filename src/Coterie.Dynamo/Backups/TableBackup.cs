using Coterie.Dynamo.Tables;
using Coterie.Model.Metadata;
using Coterie.Model.Metadata.Access;

namespace Coterie.Dynamo.Backups;

/// <summary>One table in a backup of the cluster.</summary>
/// <param name="Table">The table as it was then.</param>
/// <param name="Metadata">The cluster's metadata as it was then.</param>
public sealed record TableBackup(ClusterBackup Backup, DynamoTable Table, ClusterMetadata Metadata)
{
    public BackupSubject Subject => Backup.Subject ?? new BackupSubject(Backup.Id, Table.Name, Table.Schema.Id);

    public BackupArn Arn => new(Subject.TableName, Backup.Id);

    /// <summary>The tables that a backup serves, ordered by name.</summary>
    public static IEnumerable<TableBackup> AllOf(ClusterBackup backup, ClusterMetadata metadata)
    {
        var catalog = new DynamoCatalog(metadata);
        return from name in catalog.Names
               let table = catalog.Find(name)!
               where !table.IsBeingRestored && (backup.Subject is null || backup.Subject.TableId == table.Schema.Id)
               select new TableBackup(backup, table, metadata);
    }

    /// <summary>Returns the resource on which a role must have a permission now, in order to use that permission on this backup.</summary>
    /// <remarks>
    /// Names prove nothing, because a role that recreates a table or a keyspace gets all permissions on it. So the resource is the table
    /// only if it has the same id. Keyspaces have no ids, so the resource is the keyspace's tables only if the keyspace still has a table
    /// from the backup, and the role also had the permission in the backup. Otherwise it is all keyspaces.
    /// </remarks>
    public Resource ResourceFor(Permissions permission, string? role, DynamoCatalog now)
    {
        if (now.Tables.FirstOrDefault(table => table.Schema.Id == Table.Schema.Id) is { } same)
        {
            return same.Resource;
        }

        var hadPermission = role is not null
            && Metadata.Roles.GetValueOrDefault(role)?.Id == now.Metadata.Roles.GetValueOrDefault(role)?.Id
            && new RoleAuthority(Metadata, role).Has(permission, Table.Resource);
        var isSameKeyspace = now.Metadata.Keyspaces.GetValueOrDefault(Table.Keyspace.Name) is { } keyspace
            && keyspace.Tables.Values.Any(table => Table.Keyspace.Tables.GetValueOrDefault(table.Name)?.StorageId == table.StorageId);
        return hadPermission && isSameKeyspace ? Resource.AllTablesOf(Table.Keyspace.Name) : Resource.AllKeyspaces;
    }
}
