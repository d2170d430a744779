using Coterie.Cql.Plans;
using Coterie.Cql.Syntax;
using Coterie.Model.Schema;

namespace Coterie.Cql.Binding;

/// <summary>Validates writes to <see cref="AddWins"/> tables, whose rows can only be inserted, and deleted by their whole keys.</summary>
internal static class AddWinsRules
{
    private const string NoTimestamps = "its timestamps are constants, so that a row's deletion always wins over its insert";
    private const string NoChanges = "a row is inserted once and deleted once. Delete the row, and insert one with a new tag";

    /// <exception cref="CqlInvalidException">The table is an add-wins table, and this kind of statement is not allowed on it.</exception>
    public static void Check(TableSchema table, ModificationStatement statement)
    {
        Refuse(table, statement is UpdateStatement, "UPDATE", NoChanges);
        Refuse(table, statement is DeleteStatement { Selections.IsEmpty: false }, "Deleting single columns", NoChanges);
        Refuse(table, statement.Using.Timestamp is not null, "USING TIMESTAMP", NoTimestamps);
        Refuse(
            table,
            statement.Condition is not null,
            "A condition",
            "a conditional write needs a timestamp of its own. Both INSERT and DELETE are safe to repeat without one");
    }

    /// <exception cref="CqlInvalidException">The table is an add-wins table, and the deletion covers a partition or a range.</exception>
    public static void CheckDeletion(TableSchema table, ClusteringFilter rows) => Refuse(
        table,
        !table.Clustering.IsEmpty && !rows.IsRows,
        "Deleting a partition or a range",
        "it would remove rows that the caller has not seen, and hide all later inserts. Name the whole key of each row, with = or IN");

    /// <exception cref="CqlInvalidException">The table is an add-wins table, and the batch that writes to it has a timestamp.</exception>
    public static void CheckBatch(TableSchema table, bool hasTimestamp) =>
        Refuse(table, hasTimestamp, "A batch with USING TIMESTAMP", NoTimestamps);

    private static void Refuse(TableSchema table, bool applies, string what, string why)
    {
        if (applies && table.IsAddWins)
        {
            throw new CqlInvalidException($"{what} is not allowed on add-wins table {table.Keyspace}.{table.Name}: {why}");
        }
    }
}
