using Coterie.Model.Schema;

namespace Coterie.Cql.Binding;

internal static class RequiredColumns
{
    /// <exception cref="CqlInvalidException">The table has no such column.</exception>
    public static ColumnSchema RequiredColumn(this TableSchema table, string name) =>
        table.Column(name)
            ?? throw CqlInvalidException.MissingIn(table, table.UndefinedColumn(name));
}
