using Coterie.Cql.Plans;
using Coterie.Model.Metadata;
using Coterie.Model.Schema;

namespace Coterie.Cql.Binding;

/// <summary>Rejects the use of a table that a restore is filling: reads would miss rows, and its rows could replace writes.</summary>
internal static class RestoredTableRules
{
    public static Plan Check(Plan plan) => Used(plan).FirstOrDefault(IsLocked) is { } table
        ? throw new CqlInvalidException(
            $"Table {table.Keyspace}.{table.Name} is being restored from the backup {table.Options.Restore!.Backup}, and cannot be used "
            + "until that ends. Changing its comment stops the restore")
        : plan;

    /// <summary>
    /// Whether a restore is filling the table and has locked it. A table that was marked below format level 11 has the
    /// marker only in its comment, and stays usable.
    /// </summary>
    private static bool IsLocked(TableSchema table) => table.Options.Restore is not null && RestoreMark.IsFilling(table);

    private static IEnumerable<TableSchema> Used(Plan plan) => plan switch
    {
        SelectPlan select => [select.Table],
        ModificationPlan modification => [modification.Table],
        BatchPlan batch => batch.Statements.Select(static one => one.Plan.Table),
        _ => [],
    };
}
