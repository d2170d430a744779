using Coterie.Model.Schema;

namespace Coterie.Tools.Editing;

/// <summary>The names that completion suggests, quoted where CQL requires it.</summary>
public sealed record SchemaNames(IReadOnlyList<string> Keyspaces, IReadOnlyList<TableNames> Tables)
{
    public const string ColumnsQuery = "SELECT keyspace_name, table_name, column_name FROM system_schema.columns";

    /// <summary>Readers stop after this many rows. Later columns are not suggested.</summary>
    public const int RowsMax = 10_000;

    public static SchemaNames None { get; } = new([], []);

    /// <param name="columns">The rows of <see cref="ColumnsQuery"/>.</param>
    /// <param name="keyspaces">Further keyspaces, which may have no tables.</param>
    public static SchemaNames Of(IReadOnlyList<IReadOnlyList<string>> columns, IEnumerable<string> keyspaces) => new(
        [.. keyspaces.Union(columns.Select(static row => row[0])).Select(CqlText.Name)],
        [
            .. from row in columns
               group CqlText.Name(row[2]) by (Keyspace: row[0], Name: row[1]) into table
               select new TableNames(CqlText.Name(table.Key.Keyspace), CqlText.Name(table.Key.Name), [.. table]),
        ]);
}

public sealed record TableNames(string Keyspace, string Name, IReadOnlyList<string> Columns)
{
    public string FullName => $"{Keyspace}.{Name}";
}
