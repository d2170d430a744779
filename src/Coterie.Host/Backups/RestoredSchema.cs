using Coterie.Cluster.Metadata;
using Coterie.Model.Items;
using Coterie.Model.Metadata;
using Coterie.Model.Schema;
using Coterie.Model.Types;

namespace Coterie.Host.Backups;

/// <summary>Creates the target tables of a restore, along with any missing keyspaces, types and indexes.</summary>
/// <param name="from">The metadata of the backup.</param>
internal sealed class RestoredSchema(IMetadataChanger changer, Func<ClusterMetadata> metadata, ClusterMetadata from)
{
    /// <summary>Creates the step's target table, and returns its schema in the cluster.</summary>
    /// <exception cref="BackupException">The cluster rejected a change.</exception>
    public async Task<TableSchema> CreateAsync(RestoreStep step, CancellationToken cancellationToken)
    {
        var (table, name) = (step.Table.Schema, step.Target);
        await CreateKeyspaceAsync(from.Keyspaces[table.Keyspace], cancellationToken);

        // The restored table has no feed or stream: its numbers would start again, and readers would take their old cursors for valid.
        var role = table.Options.Items is ItemTable items ? items with { Streams = [] } : table.Options.Items;
        var options = table.Options with { Comment = CanMark ? step.Mark.Comment : step.Table.Comment, Feed = null, Items = role };
        await ChangeAsync(new CreateTable(new TableSchema(table.Keyspace, name, step.Id, default, table.Columns, options), IfNotExists: true), cancellationToken);

        // Check the table's id and types again: restoring earlier tables may have taken a long time since the plan was validated.
        Current(step);
        RestoreSteps.CheckTypes(metadata().Keyspaces[table.Keyspace], table);
        foreach (var index in table.Indexes.Values)
        {
            // Index names are unique per keyspace, and the table being replaced may still use this name. The index then gets a default name.
            var keyspace = metadata().Keyspaces[table.Keyspace];
            var there = keyspace.Tables[name].Indexes.Values.Any(one => one.Column == index.Column && one.Target == index.Target && one.Kind == index.Kind);
            if (!there)
            {
                var isFree = keyspace.Tables.Values.All(one => !one.Indexes.ContainsKey(index.Name));
                await ChangeAsync(new CreateIndex(table.Keyspace, name, isFree ? index : index with { Name = "" }, IfNotExists: true), cancellationToken);
            }
        }

        return Current(step);
    }

    /// <summary>Finishes a filled table: gives it its final name, atomically replacing any table that has that name.</summary>
    /// <param name="filled">The table that received the rows, or null if an earlier command already gave it its final name.</param>
    /// <exception cref="BackupException">The cluster rejected a change.</exception>
    public async Task FinishAsync(RestoreStep step, TableSchema? filled, CancellationToken cancellationToken)
    {
        var (table, name, comment) = step.Table;
        if (filled is not null && Current(step).StorageId != filled.StorageId)
        {
            throw new BackupException($"{table.Keyspace}.{step.Target} was truncated in the meantime; run the same command to fill it again");
        }

        if (filled is not null)
        {
            await RebuildItemIndexesAsync(step, cancellationToken);
        }

        if (name != step.Target)
        {
            await ChangeAsync(new ReplaceTable(table.Keyspace, name, step.Target), cancellationToken);
        }

        if (CanMark)
        {
            await ChangeAsync(new AlterTable(table.Keyspace, name, IfExists: false, new SetTableOptions(table.Options with { Comment = comment, Feed = null }, GivenOptions.Comment)), cancellationToken);
        }
    }

    /// <summary>Rebuilds the DynamoDB indexes, because items are restored without their index entries.</summary>
    private async Task RebuildItemIndexesAsync(RestoreStep step, CancellationToken cancellationToken)
    {
        var before = (Current(step).Options.Items as ItemTable)?.Generation;
        while (Current(step) is { Options.Items: ItemTable { Indexes.IsEmpty: false } items } table && items.Indexes.Any(index => index.Generation <= before))
        {
            var next = items with { Indexes = [.. items.Indexes.Select(static index => index with { Generation = ItemIndex.New })] };
            await ChangeAsync(new ChangeItemTable(table.Keyspace, table.Name, table.Id, next), cancellationToken);
        }
    }

    private bool CanMark => metadata().FormatLevel >= AlterTable.Since;

    /// <exception cref="BackupException">The table with the target name is missing, or is not the one this step created.</exception>
    private TableSchema Current(RestoreStep step) => metadata().Table(step.Table.Schema.Keyspace, step.Target) is { } table && table.Id == step.Id
        ? table
        : throw new BackupException($"{step.Table.Schema.Keyspace}.{step.Target} was dropped or created by someone else in the meantime");

    private async Task CreateKeyspaceAsync(KeyspaceSchema keyspace, CancellationToken cancellationToken)
    {
        if (!metadata().Keyspaces.ContainsKey(keyspace.Name))
        {
            var created = new KeyspaceSchema(keyspace.Name, ReplicationFit.Of(keyspace.RequestedReplication, metadata()))
                { DurableWrites = keyspace.DurableWrites, Consistency = keyspace.Consistency };
            await ChangeAsync(new CreateKeyspace(created, IfNotExists: true), cancellationToken);
        }

        // Types may depend on each other, so retry the rejected ones after creating the rest.
        var missing = keyspace.Types.Values.Where(type => !metadata().Keyspaces[keyspace.Name].Types.ContainsKey(type.Name)).ToList();
        while (missing.Count > 0)
        {
            var refused = new List<UserType>();
            var reason = "";
            foreach (var type in missing)
            {
                if (await RefusalAsync(new CreateType(type, IfNotExists: true), cancellationToken) is { } refusal)
                {
                    refused.Add(type);
                    reason = refusal;
                }
            }

            missing = refused.Count < missing.Count ? refused : throw new BackupException(reason);
        }
    }

    private async Task ChangeAsync(MetadataChange change, CancellationToken cancellationToken)
    {
        if (await RefusalAsync(change, cancellationToken) is { } refusal)
        {
            throw new BackupException(refusal);
        }
    }

    /// <summary>Applies a metadata change. Returns the reason if it is rejected, or null on success.</summary>
    private async Task<string?> RefusalAsync(MetadataChange change, CancellationToken cancellationToken)
    {
        try
        {
            var result = await changer.ChangeAsync(change, cancellationToken);
            return result.Outcome.Refusal == ChangeRefusal.None ? null : result.Outcome.Message;
        }
        catch (MetadataUnavailableException unavailable)
        {
            throw new BackupException($"the schema cannot be changed now: {unavailable.Message}");
        }
    }
}
