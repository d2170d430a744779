using Coterie.Dynamo;
using Coterie.Dynamo.Answers;
using Coterie.Dynamo.Backups;
using Coterie.Model.Metadata.Access;
using Coterie.Server.Access;
using Coterie.Server.Dynamo.Items;
using Coterie.Server.Services;

namespace Coterie.Server.Dynamo.Backups;

/// <summary>Executes the backup operations of DynamoDB's API.</summary>
internal sealed class BackupRequests(ExecutionServices services, ItemTables tables, IClusterBackups backups, NodeId self)
{
    /// <summary>
    /// The most ListBackups calls that this node runs at once. They are limited because any access key may list, and each call reads from
    /// the object store. SDKs retry a refused call.
    /// </summary>
    private const int ListingsMax = 4;

    private int _listings;

    public async Task<DynamoAnswer> RunAsync(DynamoRequest request, BackupPlan plan, DynamoScope scope) => plan switch
    {
        CreateBackupPlan create => await CreateAsync(request, create, scope),
        ListBackupsPlan list => await ListAsync(list, scope),
        DescribeBackupPlan describe => BackupAnswers.Described(await FindAsync(describe.Arn), scope),
        DeleteBackupPlan delete => await DeleteAsync(request, await FindAsync(delete.Arn), scope),
        RestoreTablePlan restore => await RestoreAsync(request, restore, await FindAsync(restore.Arn), scope),
        _ => throw new BrokenRequestException($"nothing executes a {plan.GetType().Name}"),
    };

    private async Task<DynamoAnswer> CreateAsync(DynamoRequest request, CreateBackupPlan plan, DynamoScope scope)
    {
        var backup = await backups.CreateAsync(plan.Backup, services.Stopping);
        Audit(request, $"{new BackupArn(plan.Table.Name, backup.Id)}");
        return BackupAnswers.Created(backup, scope);
    }

    private async Task<DynamoAnswer> ListAsync(ListBackupsPlan plan, DynamoScope scope)
    {
        try
        {
            return Interlocked.Increment(ref _listings) <= ListingsMax
                ? await ReadListAsync(plan, scope)
                : throw DynamoException.LimitExceeded($"This node is answering {ListingsMax} calls of ListBackups, the most allowed");
        }
        finally
        {
            Interlocked.Decrement(ref _listings);
        }
    }

    private async Task<DynamoAnswer> ReadListAsync(ListBackupsPlan plan, DynamoScope scope)
    {
        List<(ClusterBackup, BackupSubject)> found = [];
        foreach (var backup in plan.Candidates(await backups.ListAsync(services.Stopping)).TakeWhile(_ => found.Count <= plan.Limit))
        {
            var subjects = backup.Subject is { } only ? [only] : await backups.ListSubjectsAsync(backup, services.Stopping);
            found.AddRange(subjects.Where(subject => plan.Lists(backup, subject.TableName)).Select(subject => (backup, subject)));
        }

        return BackupAnswers.Listed(found, plan.Limit, scope);
    }

    private async Task<DynamoAnswer> DeleteAsync(DynamoRequest request, TableBackup backup, DynamoScope scope)
    {
        await CheckUseAsync(request.Login, Permissions.Drop, backup);
        if (backup.Backup.Subject is null)
        {
            throw DynamoException.Validation("A SYSTEM backup cannot be deleted: the cluster's schedule removes it");
        }

        // Also look in the metadata for restores from this backup. A restore that waits for its turn, or for its node,
        // has not pinned the backup yet.
        var isAwaited = tables.Catalog.Tables.Any(table => table.Restore?.From == backup.Arn);
        if (isAwaited || !await backups.TryDeleteAsync(backup.Backup.Id, services.Stopping))
        {
            throw BackupErrors.InUse($"Backup is being used to restore a table: {backup.Arn}");
        }

        Audit(request, $"{backup.Arn}");
        return BackupAnswers.Described(backup, scope, isDeleted: true);
    }

    /// <summary>
    /// Starts a restore by creating the empty table. <see cref="RestoreFiller"/> then finds the table in the metadata, and fills it.
    /// </summary>
    private async Task<DynamoAnswer> RestoreAsync(DynamoRequest request, RestoreTablePlan plan, TableBackup backup, DynamoScope scope)
    {
        await CheckUseAsync(request.Login, Permissions.Select, backup);
        Demand(request.Login, Permissions.Create, Resource.AllTablesOf(backup.Table.Keyspace.Name));
        var create = plan.Create(backup, await backups.PlanRestoreAsync(backup, plan.Target, services.Stopping), self, scope);
        try
        {
            var table = await tables.CreateAsync(create, request.Login);
            Audit(request, $"{backup.Arn} as {table.Name}");
            return TableDescription.Changed(table, scope);
        }
        catch (DynamoException e) when (e.Type == DynamoException.InUseType)
        {
            throw BackupErrors.TableExists(plan.Target);
        }
    }

    private async Task<TableBackup> FindAsync(BackupArn arn)
    {
        var all = await backups.FindAsync(arn.Id, services.Stopping) is { } backup ? await TablesOfAsync(backup) : [];
        return all.FirstOrDefault(table => table.Arn == arn) ?? throw BackupErrors.NotFound($"{arn}");
    }

    private async Task<IEnumerable<TableBackup>> TablesOfAsync(ClusterBackup backup)
    {
        var metadata = backup.IsAvailable ? await backups.ReadMetadataAsync(backup.Id, services.Stopping) : services.Metadata.Current;
        return metadata is null ? [] : TableBackup.AllOf(backup, metadata);
    }

    /// <summary>Checks, with confirmed metadata, that the role has the permission on the backup, and that the backup has ended.</summary>
    private async Task CheckUseAsync(Login? login, Permissions permission, TableBackup backup)
    {
        await services.Metadata.ConfirmAsync();

        // Take the table and the grants from the same metadata, because grants refer to a table by its name.
        var now = tables.Catalog;
        if (login is not null)
        {
            AccessControl.Demand(login.AuthorityIn(now.Metadata), permission, backup.ResourceFor(permission, login.Role, now));
        }

        if (!backup.Backup.IsAvailable)
        {
            throw BackupErrors.InUse($"Backup is being created: {backup.Arn}");
        }
    }

    private void Demand(Login? login, Permissions permission, Resource resource)
    {
        if (login is not null)
        {
            AccessControl.Demand(login.AuthorityIn(services.Metadata.Current), permission, resource);
        }
    }

    private void Audit(DynamoRequest request, string what) =>
        services.Access.Audit.Record(new AuditEvent(AuditKind.Changed, request.Login?.Role, request.From, $"{request.Operation} {what}"));
}
