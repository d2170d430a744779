using Coterie.Cli.Migrate.Schema;
using Coterie.Model.Schema;
using Coterie.Model.Types;

namespace Coterie.Cli.Migrate.Rows;

/// <summary>How the values of a column are compared and written.</summary>
internal enum CellKind
{
    /// <summary>One cell with one write time.</summary>
    Single,

    /// <summary>A non-frozen set or map, handled element by element.</summary>
    Elements,

    /// <summary>A column that is copied as one value, with its cells' highest write time: a list, a UDT, or a column without write times.</summary>
    Whole,
}

internal sealed record ValueColumn(string Name, bool IsStatic, CellKind Kind, bool IsMap)
{
    public bool IsFrozenCollection { get; init; }
}

/// <summary>A table's column layout, and the CQL statements that read and write its rows.</summary>
internal sealed class TableShape
{
    private readonly string _name;
    private readonly bool _sourceReportsMultiCell;
    private readonly string _tokenOfKey;

    /// <param name="sourceReportsMultiCell">Whether the source gives multi-cell write times and TTLs (Cassandra 5.0+, Coterie).</param>
    public TableShape(TableDefinition table, bool sourceReportsMultiCell)
    {
        _name = SchemaStatements.Name(table.Keyspace, table.Name);
        _sourceReportsMultiCell = sourceReportsMultiCell;
        FullName = table.FullName;
        IsAddWins = table.IsAddWins;
        IsLeaderBased = table.IsLeaderBased;
        MaxTimeToLive = table.TargetMaxTimeToLive;
        DefaultTimeToLive = table.DefaultTimeToLive;
        SourceFitsMaxTimeToLive = table.MaxTimeToLive > 0 && table.MaxTimeToLive <= MaxTimeToLive;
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

    /// <summary>Whether the source reports the write time and TTL of frozen collections. Cassandra 3 without the fix for CASSANDRA-17628 does not.</summary>
    public bool SourceReportsFrozen { get; init; } = true;

    public string FullName { get; }

    /// <summary>Whether the target is an add-wins table.</summary>
    public bool IsAddWins { get; }

    /// <summary>Whether the target orders its writes in a log, which assigns their timestamps.</summary>
    public bool IsLeaderBased { get; }

    /// <summary>The target's <c>max_ttl</c> in seconds, or 0. Such a table refuses every write without a TTL.</summary>
    public int MaxTimeToLive { get; }

    /// <summary>The TTL of a row for which the source shows none, such as one with only a key; 0 if it does not expire.</summary>
    public int UnknownTimeToLive =>
        MaxTimeToLive > 0 ? MaxTimeToLive : HiddenTimeToLive == Rows.HiddenTimeToLive.Expire ? DefaultTimeToLive : 0;

    /// <summary>The source's <c>default_time_to_live</c> in seconds, or 0.</summary>
    public int DefaultTimeToLive { get; }

    /// <summary>Null if the user has not chosen.</summary>
    public HiddenTimeToLive? HiddenTimeToLive { get; init; }

    /// <summary>Whether the source has a <c>max_ttl</c> too, and no longer one.</summary>
    public bool SourceFitsMaxTimeToLive { get; }

    /// <summary>Whether the target's statements take the source's write times.</summary>
    public bool TakesTimestamps => !IsAddWins && !IsLeaderBased;

    public IReadOnlyList<string> PartitionKey { get; }

    public IReadOnlyList<string> Clustering { get; }

    public IReadOnlyList<bool> Descending { get; }

    /// <summary>All columns outside the primary key, static ones first.</summary>
    public IReadOnlyList<ValueColumn> Values { get; }

    private string Using => TakesTimestamps ? "USING TIMESTAMP ? AND TTL ?" : "USING TTL ?";

    /// <summary>Whether the SELECT returns the column's write time and TTL after its value.</summary>
    public bool IsStamped(ValueColumn column, bool ofSource) => !ofSource || (column.Kind == CellKind.Single ? SourceReportsFrozen || !column.IsFrozenCollection : _sourceReportsMultiCell);

    /// <summary>Builds the SELECT for the rows of a token range (start exclusive, end inclusive).</summary>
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

    /// <summary>Builds a SELECT for the primary keys of up to <paramref name="limit"/> rows.</summary>
    public string SelectKeys(int limit) => $"SELECT {string.Join(", ", PartitionKey.Concat(Clustering).Select(CqlText.QuotedName))} FROM {_name} LIMIT {limit}";

    public string Insert(IEnumerable<ValueColumn> columns, bool ifNotExists = false)
    {
        var names = PartitionKey.Concat(Clustering).Concat(columns.Select(static column => column.Name)).Select(CqlText.QuotedName).ToList();
        return $"INSERT INTO {_name} ({string.Join(", ", names)}) VALUES ({string.Join(", ", names.Select(static _ => "?"))}) "
            + (ifNotExists ? "IF NOT EXISTS " : "") + Using;
    }

    public string Update(IEnumerable<string> assignments, bool isStatic) =>
        $"UPDATE {_name} {Using} SET {string.Join(", ", assignments)} WHERE {Where(isStatic)}";

    /// <param name="columns">The columns to delete. Empty deletes the whole row.</param>
    public string Delete(IEnumerable<ValueColumn> columns, bool isStatic) =>
        $"DELETE {string.Join(", ", columns.Select(static column => CqlText.QuotedName(column.Name)))} FROM {_name} "
        + $"{(TakesTimestamps ? "USING TIMESTAMP ? " : "")}WHERE {Where(isStatic)}";

    private string Where(bool isStatic) =>
        string.Join(" AND ", (isStatic ? PartitionKey : PartitionKey.Concat(Clustering)).Select(static name => $"{CqlText.QuotedName(name)} = ?"));

    private ValueColumn Value(ColumnDefinition column)
    {
        var isMap = column.Type.StartsWith("map<", StringComparison.Ordinal);
        var kind = isMap || column.Type.StartsWith("set<", StringComparison.Ordinal) ? _sourceReportsMultiCell ? CellKind.Elements : CellKind.Whole
            : IsOneCell(column.Type) ? CellKind.Single
            : CellKind.Whole;
        return new ValueColumn(column.Name, column.Role == ColumnRole.Static, kind, isMap) { IsFrozenCollection = column.Type.Split('<') is ["frozen", "list" or "set" or "map", ..] };
    }

    /// <summary>Whether a type is stored as one cell. False for non-frozen collections and non-frozen user-defined types (written as bare names).</summary>
    private static bool IsOneCell(string type) =>
        CqlTypeParser.FindNative(type) is not null || type.StartsWith("frozen<", StringComparison.Ordinal) || type.StartsWith("tuple<", StringComparison.Ordinal) ||
        type.StartsWith("vector<", StringComparison.Ordinal) || type.StartsWith('\'');
}
