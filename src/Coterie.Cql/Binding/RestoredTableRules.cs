using Coterie.Cql.Plans;
using Coterie.Model.Metadata;
using Coterie.Model.Schema;

namespace Coterie.Cql.Binding;

/// <summary>Rejects writes to a table that a restore is still filling, because restored rows could replace them.</summary>
internal static class RestoredTableRules
{
    public static Plan Check(Plan plan) => Written(plan).FirstOrDefault(RefusesWrites) is { } table
        ? throw new CqlInvalidException(
            $"Table {table.Keyspace}.{table.Name} is being restored from the backup {table.Options.Restore!.Backup}, and takes no writes "
            + "until that ends. Changing its comment stops the restore")
        : plan;

    /// <summary>
    /// Whether a restore is filling the table and has locked it against writes. A table that was marked below format level 11 has the
    /// marker only in its comment, and stays writable.
    /// </summary>
    private static bool RefusesWrites(TableSchema table) => table.Options.Restore is not null && RestoreMark.IsFilling(table);

    private static IEnumerable<TableSchema> Written(Plan plan) => plan switch
    {
        ModificationPlan modification => [modification.Table],
        BatchPlan batch => batch.Statements.Select(static one => one.Plan.Table),
        _ => [],
    };
}
