using Coterie.Dynamo.Plans;
using Coterie.Dynamo.Requests;
using Coterie.Model.Items;
using Coterie.Model.Metadata;

namespace Coterie.Dynamo.Backups;

/// <param name="IsProvisioned">Null keeps the billing mode.</param>
/// <param name="GlobalIndexes">The global indexes to keep; null for all.</param>
/// <param name="LocalIndexes">The same for the local ones.</param>
public sealed record RestoreTablePlan(
    BackupArn Arn, string Target, bool? IsProvisioned, IReadOnlyList<KeptIndex>? GlobalIndexes, IReadOnlyList<KeptIndex>? LocalIndexes)
    : BackupPlan
{
    /// <summary>The ProvisionedThroughputOverride. It is accepted only if it equals the table's throughput in the backup.</summary>
    public Capacity? Provisioned { get; init; }

    /// <summary>Whether the SSESpecificationOverride says that encryption is off. The table must then have had none.</summary>
    public bool IsUnencrypted { get; init; }

    /// <summary>Defines the empty table. As in DynamoDB, it gets no stream, expiry, tags or deletion protection from the backup.</summary>
    /// <param name="node">The node that will fill the table.</param>
    public CreateTablePlan Create(TableBackup backup, RestoreTarget target, NodeId node, DynamoScope scope)
    {
        var source = backup.Table.Definition;
        if (IsProvisioned == true && source.Throughput.Provisioned is null)
        {
            throw DynamoException.NotSupported("BillingModeOverride to PROVISIONED", BackupBinder.UpdateAfterwards);
        }

        if (Provisioned is not null && Provisioned != Billed(source.Throughput).Provisioned)
        {
            throw DynamoException.NotSupported("a ProvisionedThroughputOverride that differs", BackupBinder.UpdateAfterwards);
        }

        if (IsUnencrypted && source.Reported.IsEncrypted)
        {
            throw DynamoException.NotSupported("an SSESpecificationOverride that differs", BackupBinder.UpdateAfterwards);
        }

        var indexes = Kept(source, GlobalIndexes, isGlobal: true).Concat(Kept(source, LocalIndexes, isGlobal: false)).ToHashSet();
        var definition = new ItemTable(Target, DateTimeOffset.FromUnixTimeMilliseconds(scope.Now.ToUnixTimeMilliseconds()))
        {
            IsAgreed = source.IsAgreed,
            IsRegional = source.IsRegional,
            Class = source.Class,
            Throughput = Billed(source.Throughput),
            Reported = source.Reported with { RecoveryDays = 0 },
            Indexes =
            [
                .. source.Indexes.Where(indexes.Contains)
                    .Select(index => index with { Generation = ItemIndex.New, Throughput = Billed(index.Throughput) }),
            ],

            // Keep the source's generation. Restored items refer to the generations of their old index entries, so later indexes must not
            // reuse those numbers.
            Generation = source.Generation,
            Filled = source.Generation,
            Settled = source.Generation,
        };
        var keyspace = CreateTableBinder.KeyspaceOf(backup.Table.Mode, scope.Catalog.Metadata);
        var restore = new TableRestore(Arn, backup.Backup.CreatedAt, node);
        var table = ItemSchema.TableOf(keyspace.Name, target.Id, backup.Table.Key, restore.Mark(target.Id, definition));
        return new CreateTablePlan(keyspace, table.WithOptions(target.Mark.On(table.Options)));
    }

    private static IEnumerable<ItemIndex> Kept(ItemTable source, IReadOnlyList<KeptIndex>? wanted, bool isGlobal)
    {
        var existing = source.Indexes.Where(index => index.IsGlobal == isGlobal).ToList();
        return wanted is null ? existing : wanted.Select(one => existing.Find(one.Is) ?? throw DynamoException.Validation(
            $"The backup has no index {one.Name} with this key and projection. An override can only leave indexes out"));
    }

    private Throughput Billed(Throughput throughput) => IsProvisioned == false && throughput.Provisioned is not null ? default : throughput;
}

/// <summary>The id and the marker by which a restore recognises the table that it is to fill.</summary>
public sealed record RestoreTarget(Guid Id, RestoreMark Mark);
