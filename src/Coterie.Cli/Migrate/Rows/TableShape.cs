using Coterie.Cli.Migrate.Schema;
using Coterie.Model.Schema;
using Coterie.Model.Types;

namespace Coterie.Cli.Migrate.Rows;

/// <summary>How the values of a column are compared and written.</summary>
internal enum CellKind
{
    /// <summary>One cell with one write time.</summary>
    Single,

    /// <summary>A set or a map that is not frozen, element by element.</summary>
    Elements,

    /// <summary>Many cells that are written at once, under the greatest of their write times: lists, user-defined types, and whatever the source does not tell the write times of.</summary>
    Whole,
}

internal sealed record ValueColumn(string Name, bool IsStatic, CellKind Kind, bool IsMap)
{
    public bool IsFrozenCollection { get; init; }
}

/// <summary>A table as rows are read from it and written to it.</summary>
internal sealed class TableShape
{
    private readonly string _name;
    private readonly bool _sourceTellsMany;
    private readonly string _tokenOfKey;

    /// <param name="sourceTellsMany">The source knows <c>writetime</c> and <c>ttl</c> of columns of many cells: Cassandra since 5.0, Coterie always.</param>
    public TableShape(TableDefinition table, bool sourceTellsMany)
    {
        _name = SchemaStatements.Name(table.Keyspace, table.Name);
        _sourceTellsMany = sourceTellsMany;
        FullName = table.FullName;
        PartitionKey = [.. table.PartitionKey.Select(static column => column.Name)];
        Clustering = [.. table.Clustering.Select(static column => column.Name)];
        Descending = [.. table.Clustering.Select(static column => column.Descending)];
        Values =
        [
            .. table.Columns.Where(static column => column.Role is ColumnRole.Static or ColumnRole.Regular)
                .OrderBy(static column => column.Role).ThenBy(static column => column.Name, StringComparer.Ordinal).Select(Value),
        ];
        _tokenOfKey = $"token({string.Join(", ", PartitionKey.Select(CqlText.QuotedName))})";
    }

    /// <summary>The source knows <c>writetime</c> and <c>ttl</c> of frozen collections. Cassandra 3 refused them until CASSANDRA-17628.</summary>
    public bool SourceTellsFrozen { get; init; } = true;

    public string FullName { get; }

    public IReadOnlyList<string> PartitionKey { get; }

    public IReadOnlyList<string> Clustering { get; }

    public IReadOnlyList<bool> Descending { get; }

    /// <summary>All columns that are not of the key; static ones first.</summary>
    public IReadOnlyList<ValueColumn> Values { get; }

    /// <summary>Whether the answer has write time and TTL after the column's value.</summary>
    public bool IsStamped(ValueColumn column, bool ofSource) => !ofSource || (column.Kind == CellKind.Single ? SourceTellsFrozen || !column.IsFrozenCollection : _sourceTellsMany);

    /// <summary>The rows of the tokens that are greater than the first and not greater than the last.</summary>
    public string Select(TokenRange range, bool ofSource)
    {
        var columns = new List<string> { _tokenOfKey };
        columns.AddRange(PartitionKey.Concat(Clustering).Select(CqlText.QuotedName));
        foreach (var column in Values)
        {
            var name = CqlText.QuotedName(column.Name);
            columns.Add(name);
            if (IsStamped(column, ofSource))
            {
                columns.AddRange([$"writetime({name})", $"ttl({name})"]);
            }
        }

        return $"SELECT {string.Join(", ", columns)} FROM {_name} WHERE {_tokenOfKey} > {range.After} AND {_tokenOfKey} <= {range.Last}";
    }

    /// <summary>The keys of some rows.</summary>
    public string SelectKeys(int limit) => $"SELECT {string.Join(", ", PartitionKey.Concat(Clustering).Select(CqlText.QuotedName))} FROM {_name} LIMIT {limit}";

    public string Insert(IEnumerable<ValueColumn> columns)
    {
        var names = PartitionKey.Concat(Clustering).Concat(columns.Select(static column => column.Name)).Select(CqlText.QuotedName).ToList();
        return $"INSERT INTO {_name} ({string.Join(", ", names)}) VALUES ({string.Join(", ", names.Select(static _ => "?"))}) USING TIMESTAMP ? AND TTL ?";
    }

    public string Update(IEnumerable<string> assignments, bool isStatic) =>
        $"UPDATE {_name} USING TIMESTAMP ? AND TTL ? SET {string.Join(", ", assignments)} WHERE {Where(isStatic)}";

    /// <param name="columns">None: the whole row.</param>
    public string Delete(IEnumerable<ValueColumn> columns, bool isStatic) =>
        $"DELETE {string.Join(", ", columns.Select(static column => CqlText.QuotedName(column.Name)))} FROM {_name} USING TIMESTAMP ? WHERE {Where(isStatic)}";

    private string Where(bool isStatic) =>
        string.Join(" AND ", (isStatic ? PartitionKey : PartitionKey.Concat(Clustering)).Select(static name => $"{CqlText.QuotedName(name)} = ?"));

    private ValueColumn Value(ColumnDefinition column)
    {
        var isMap = column.Type.StartsWith("map<", StringComparison.Ordinal);
        var kind = isMap || column.Type.StartsWith("set<", StringComparison.Ordinal) ? _sourceTellsMany ? CellKind.Elements : CellKind.Whole
            : IsOneCell(column.Type) ? CellKind.Single
            : CellKind.Whole;
        return new ValueColumn(column.Name, column.Role == ColumnRole.Static, kind, isMap) { IsFrozenCollection = column.Type.Split('<') is ["frozen", "list" or "set" or "map", ..] };
    }

    /// <summary>Not a list, and not a user-defined type, which is called by its name alone.</summary>
    private static bool IsOneCell(string type) =>
        CqlTypeParser.FindNative(type) is not null || type.StartsWith("frozen<", StringComparison.Ordinal) || type.StartsWith("tuple<", StringComparison.Ordinal) ||
        type.StartsWith("vector<", StringComparison.Ordinal) || type.StartsWith('\'');
}
