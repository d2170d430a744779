using Coterie.Cluster.Metadata.View;
using Coterie.Model.Metadata;
using Coterie.Model.Schema;
using Coterie.Model.Types;

namespace Coterie.Backups.Restores;

/// <summary>Creates the target tables of a restore, along with any missing keyspaces, types and companions.</summary>
/// <param name="from">The metadata of the backup.</param>
/// <param name="note">Reports a result that the operator may not expect.</param>
internal sealed class RestoredSchema(
    IMetadataChanger changer, Func<ClusterMetadata> metadata, ClusterMetadata from, TimeProvider time, Action<string> note)
{
    /// <summary>
    /// The id of the only target table, if the caller has created it already. That table keeps its own settings, and is not created again
    /// if it is dropped.
    /// </summary>
    public Guid? PreparedTable { get; init; }

    /// <summary>Makes sure that this node's metadata has all that an interrupted restore has done.</summary>
    /// <exception cref="BackupException">The schema cannot be changed now.</exception>
    public static Task DecideEarlierChangesAsync(IMetadataChanger changer, CancellationToken cancellationToken) =>
        ResultOfAsync(changer.DecideEarlierChangesAsync(cancellationToken));

    /// <summary>Creates the step's target table, and returns its schema in the cluster.</summary>
    /// <exception cref="BackupException">The cluster rejected a change.</exception>
    public async Task<TableSchema> CreateAsync(RestoreStep step, CancellationToken cancellationToken)
    {
        if (PreparedTable is { } id)
        {
            return Current(step with { Id = id });
        }

        var (table, name) = (step.Table.Schema, step.Target);
        await CreateKeyspaceAsync(from.Keyspaces[table.Keyspace], cancellationToken);

        // The feed or stream starts after the rows are written, so that no reader takes a half filled table as its starting point.
        var options = step.Mark.On(Companions.WithoutHistory(table.Options));
        await ChangeAsync(new CreateTable(new TableSchema(table.Keyspace, name, step.Id, default, table.Columns, options), IfNotExists: true), cancellationToken);

        // Check the table's id and types again: restoring earlier tables may have taken a long time since the plan was validated.
        Current(step);
        RestoreSteps.CheckTypes(metadata().Keyspaces[table.Keyspace], table);
        while (Companions.BeforeRows(table, Current(step), metadata().Keyspaces[table.Keyspace]) is { } change)
        {
            await ChangeAsync(change, cancellationToken);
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
            throw new TableRestoreException($"{table.Keyspace}.{step.Target} was truncated in the meantime; run the same command to fill it again");
        }

        if (filled is not null)
        {
            for (var then = Current(step); Companions.AfterRows(then, Current(step)) is { } change;)
            {
                await ChangeAsync(change, cancellationToken);
            }

            await (PreparedTable is null ? StartHistoryAsync(step, cancellationToken) : Task.CompletedTask);
            CheckNotStopped(filled);
        }

        if (name != step.Target && await ChangeAsync(new ReplaceTable(table.Keyspace, name, step.Target), cancellationToken) is { } warning)
        {
            note($"{step.Table.FullName} is replaced. {warning}");
        }

        await ChangeAsync(SetComment(table.Keyspace, name, comment), cancellationToken);
    }

    /// <summary>
    /// Throws if the restore has been stopped. An operator stops it by dropping the table that is being filled, or by changing that table's
    /// comment.
    /// </summary>
    /// <param name="created">The table as it was before its rows were written.</param>
    /// <exception cref="BackupException">The restore was stopped.</exception>
    public void CheckNotStopped(TableSchema created)
    {
        if (metadata().Table(created.Keyspace, created.Name) is not { } table || table.Id != created.Id
            || (RestoreMark.IsFilling(created) && !RestoreMark.IsFilling(table)))
        {
            throw new BackupException(
                $"{created.Keyspace}.{created.Name} is no longer being restored: it was dropped, finished or given another comment. "
                + "That stops the restore");
        }
    }

    /// <summary>
    /// Records that the step's table has all rows up to the token. If the schema cannot be changed now, nothing is recorded and the restore
    /// continues.
    /// </summary>
    /// <exception cref="BackupException">The table was dropped.</exception>
    public async Task MarkAsync(RestoreStep step, string basis, Token done, CancellationToken cancellationToken)
    {
        var table = Current(step);
        try
        {
            if (RestoreMark.IsFilling(table))
            {
                var position = step.Mark.At(new RestorePosition(basis, done), table);
                await changer.ChangeAsync(new AlterTable(table.Keyspace, table.Name, IfExists: false, position), cancellationToken);
            }
        }
        catch (MetadataUnavailableException)
        {
            // The earlier position stays valid.
        }
    }

    private static AlterTable SetComment(string keyspace, string table, string comment) =>
        new(keyspace, table, IfExists: false, new SetTableOptions(new TableOptions { Comment = comment }, GivenOptions.Comment));

    /// <summary>Starts the table's feed or stream again. A refusal is only reported, so that the rows can still be restored.</summary>
    private async Task StartHistoryAsync(RestoreStep step, CancellationToken cancellationToken)
    {
        var (table, name) = (step.Table.Schema, step.Table.FullName);
        if (Companions.HistoryOf(table) is not { } history)
        {
            if (step.Target != step.Table.Name && metadata().Table(table.Keyspace, step.Table.Name) is { } replaced
                && Companions.HistoryOf(replaced) is { } lost)
            {
                note($"{name} no longer has a {lost}, because it had none in the backup: "
                    + "turn it on again, and start its readers again from the table");
            }

            return;
        }

        while (Companions.StartHistory(table, Current(step), time.GetUtcNow(), metadata().FormatLevel) is { } change)
        {
            var (outcome, unconfirmed) = await ResultOfAsync(changer.ChangeAsync(change, cancellationToken));
            if (outcome.Refusal != ChangeRefusal.None)
            {
                note($"{name} is restored without its {history}: {outcome.Message}");
                return;
            }

            // Warn only if the table has its final name already. A replacement is renamed later, so any node that knows it by its final
            // name also knows its feed.
            if (change is AlterTable { StartsFeed: true } && unconfirmed is not null && step.Target == step.Table.Name)
            {
                note($"the feed of {name} may miss writes through nodes that have not confirmed it. {unconfirmed}");
            }
        }

        note($"{name} has a new {history}, without records of the restored rows: its readers must start again from the table");
    }

    /// <exception cref="BackupException">The table with the target name is missing, or is not the one this step created.</exception>
    private TableSchema Current(RestoreStep step) => metadata().Table(step.Table.Schema.Keyspace, step.Target) is { } table && table.Id == step.Id
        ? table
        : throw new TableRestoreException($"{step.Table.Schema.Keyspace}.{step.Target} was dropped or created by someone else in the meantime");

    /// <summary>Creates a keyspace and all its types, unless they exist.</summary>
    public async Task CreateKeyspaceAsync(KeyspaceSchema keyspace, CancellationToken cancellationToken)
    {
        if (!metadata().Keyspaces.ContainsKey(keyspace.Name))
        {
            await ChangeAsync(new CreateKeyspace(ReplicationFit.Of(keyspace, metadata()), IfNotExists: true), cancellationToken);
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

            missing = refused.Count < missing.Count ? refused : throw new TableRestoreException(reason);
        }
    }

    /// <summary>Applies a metadata change, or throws if it is rejected. Returns the warning about nodes that have missed it.</summary>
    private async Task<string?> ChangeAsync(MetadataChange change, CancellationToken cancellationToken)
    {
        var (outcome, warning) = await ResultOfAsync(changer.ChangeAsync(change, cancellationToken));
        return outcome.Refusal == ChangeRefusal.None ? warning : throw new TableRestoreException(outcome.Message);
    }

    /// <summary>Applies a metadata change. Returns the reason if it is rejected, or null on success.</summary>
    private async Task<string?> RefusalAsync(MetadataChange change, CancellationToken cancellationToken) =>
        (await ResultOfAsync(changer.ChangeAsync(change, cancellationToken))).Outcome is { Refusal: not ChangeRefusal.None } refused
            ? refused.Message
            : null;

    private static async Task<ChangeResult> ResultOfAsync(Task<ChangeResult> proposal)
    {
        try
        {
            return await proposal;
        }
        catch (MetadataUnavailableException unavailable)
        {
            throw new BackupException($"the schema cannot be changed now: {unavailable.Message}");
        }
    }
}
