using Coterie.Cql.Plans;
using Coterie.Model.Metadata;
using Coterie.Model.Schema;

namespace Coterie.Cql.Binding;

/// <summary>Rejects CQL that modifies a DynamoDB table, since that would bypass its types, indexes and transactions. Reads and DROP are allowed.</summary>
internal static class ItemTableRules
{
    public static Plan Check(Plan plan, ClusterMetadata metadata) => Changed(plan, metadata).FirstOrDefault(static table => table.Options.Items is not null) is { } items
        ? throw new CqlInvalidException($"Table {items.Keyspace}.{items.Name} belongs to {(items.IsCompanion() ? "Coterie itself" : "DynamoDB's API")}: CQL can read it, but not change it")
        : plan;

    private static IEnumerable<TableSchema> Changed(Plan plan, ClusterMetadata metadata) => plan switch
    {
        ModificationPlan modification => [modification.Table],
        BatchPlan batch => batch.Statements.Select(static one => one.Plan.Table),
        SchemaPlan { Change: AlterTable alter } => Named(metadata, alter.Keyspace, alter.Name),
        SchemaPlan { Change: TruncateTable truncate } => Named(metadata, truncate.Keyspace, truncate.Name),
        SchemaPlan { Change: CreateIndex create } => Named(metadata, create.Keyspace, create.Table),
        SchemaPlan { Change: DropIndex drop } => metadata.Keyspaces.GetValueOrDefault(drop.Keyspace)?.Tables.Values.Where(table => table.Indexes.ContainsKey(drop.Name)) ?? [],
        SchemaPlan { Change: DropTable drop } when metadata.Table(drop.Keyspace, drop.Name) is { } table && table.IsCompanion() => [table],
        _ => [],
    };

    private static TableSchema[] Named(ClusterMetadata metadata, string keyspace, string name) => metadata.Table(keyspace, name) is { } table ? [table] : [];
}
