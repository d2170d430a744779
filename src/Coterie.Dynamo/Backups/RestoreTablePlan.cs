using Coterie.Dynamo.Plans;
using Coterie.Dynamo.Requests;
using Coterie.Model.Items;
using Coterie.Model.Schema;

namespace Coterie.Dynamo.Backups;

/// <param name="IsProvisioned">Null keeps the billing mode.</param>
public sealed record RestoreTablePlan(BackupArn Arn, string Target, bool? IsProvisioned, bool KeepsGlobalIndexes, bool KeepsLocalIndexes)
    : BackupPlan
{
    /// <summary>Defines the empty table. As in DynamoDB, it gets no stream, expiry, tags or deletion protection from the backup.</summary>
    /// <param name="node">The node that will fill the table.</param>
    public CreateTablePlan Create(TableBackup backup, RestoreTarget target, NodeId node, DynamoScope scope)
    {
        var source = backup.Table.Definition;
        if (IsProvisioned == true && source.Throughput.Provisioned is null)
        {
            throw DynamoException.NotSupported("BillingModeOverride to PROVISIONED", BackupBinder.UpdateAfterwards);
        }

        var indexes = source.Indexes.Where(index => index.IsGlobal ? KeepsGlobalIndexes : KeepsLocalIndexes);
        var definition = new ItemTable(Target, DateTimeOffset.FromUnixTimeMilliseconds(scope.Now.ToUnixTimeMilliseconds()))
        {
            IsAgreed = source.IsAgreed,
            Class = source.Class,
            Throughput = Billed(source.Throughput),
            Reported = source.Reported with { RecoveryDays = 0 },
            Indexes = [.. indexes.Select(index => index with { Generation = ItemIndex.New, Throughput = Billed(index.Throughput) })],

            // Restored items name the generations of their old index entries, which later indexes must not reuse.
            Generation = source.Generation,
            Filled = source.Generation,
            Settled = source.Generation,
        };
        var keyspace = CreateTableBinder.KeyspaceOf(backup.Table.Mode, scope.Catalog.Metadata);
        var restore = new TableRestore(Arn, backup.Backup.CreatedAt, node);
        var table = ItemSchema.TableOf(keyspace.Name, target.Id, backup.Table.Key, restore.Mark(target.Id, definition));
        return new CreateTablePlan(keyspace, table.WithOptions(table.Options with { Comment = target.Comment }));
    }

    private Throughput Billed(Throughput throughput) => IsProvisioned == false && throughput.Provisioned is not null ? default : throughput;
}

/// <summary>The id and the <see cref="TableOptions.Comment"/> by which a restore recognises the table that it is to fill.</summary>
public sealed record RestoreTarget(Guid Id, string Comment);
