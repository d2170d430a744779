using System.Buffers.Binary;
using System.Text;
using Coterie.Clients.Cql;
using Coterie.Model.Consistency;
using Coterie.Model.Schema;

namespace Coterie.Tools.Copy;

public enum ColumnKind
{
    PartitionKey,
    Clustering,
    Static,
    Regular,
}

public sealed record TableColumn(string Name, ColumnKind Kind)
{
    public bool IsKey => Kind is ColumnKind.PartitionKey or ColumnKind.Clustering;

    /// <summary>Whether a name in a header matches this column, ignoring case and allowing spaces for underscores.</summary>
    internal bool IsCalled(string name) => Name.Equals(name.Replace(' ', '_'), StringComparison.OrdinalIgnoreCase) || Name == name;
}

/// <summary>The table that rows are copied to or from.</summary>
/// <param name="Columns">The columns in cqlsh's order: partition key, clustering columns, then the others by name.</param>
public sealed record CopyTable(string Keyspace, string Name, IReadOnlyList<TableColumn> Columns)
{
    /// <summary>Whether the table's keyspace is leader-based, which is possible only in Coterie.</summary>
    public bool IsLeaderBased { get; init; }

    /// <summary>Whether nodes assign the timestamps, so that the order of arrival decides between two writes.</summary>
    public bool HasServerTimestamps { get; init; }

    public string QuotedName => $"{CqlText.QuotedName(Keyspace)}.{CqlText.QuotedName(Name)}";

    /// <exception cref="FormatException">There is no such table.</exception>
    /// <exception cref="CqlErrorException">The server could not run the schema query.</exception>
    /// <exception cref="IOException">The connection broke.</exception>
    internal static async Task<CopyTable> ReadAsync(NodeClient connection, string keyspace, string name, CancellationToken cancellationToken)
    {
        var where = $"WHERE keyspace_name = {CqlText.Text(keyspace)} AND table_name = {CqlText.Text(name)}";
        var result = await connection.QueryAsync($"SELECT column_name, kind, position FROM system_schema.columns {where}", ConsistencyLevel.One, cancellationToken);
        var columns = result.Rows.Select(static row => (
            Column: new TableColumn(Encoding.UTF8.GetString(row[0]!.Value.Span), KindOf(Encoding.UTF8.GetString(row[1]!.Value.Span))),
            Position: BinaryPrimitives.ReadInt32BigEndian(row[2]!.Value.Span)));
        var ordered = columns.OrderBy(static one => one.Column.IsKey ? (int)one.Column.Kind : int.MaxValue)
            .ThenBy(static one => one.Position).ThenBy(static one => one.Column.Name, StringComparer.Ordinal);
        var table = new CopyTable(keyspace, name, [.. ordered.Select(static one => one.Column)])
        {
            IsLeaderBased = await IsLeaderBasedAsync(connection, keyspace, cancellationToken),
            HasServerTimestamps = await connection.QueryAsync($"SELECT extensions FROM system_schema.tables {where}", ConsistencyLevel.One, cancellationToken) is { Rows: [[{ } extensions]] }
                && extensions.Span.IndexOf("timestamps"u8) >= 0,
        };
        return table.Columns.Count > 0 ? table : throw new FormatException($"there is no table {CqlText.Name(keyspace)}.{CqlText.Name(name)}");
    }

    /// <exception cref="FormatException">The table has no column of that name.</exception>
    public TableColumn Column(string name) =>
        Columns.FirstOrDefault(column => column.Name == name) ?? throw new FormatException($"{CqlText.Name(Name)} has no column {CqlText.Name(name)}");

    /// <summary>Finds the column for a name in a header. An exact match wins, because two columns may differ only in case.</summary>
    internal TableColumn? ColumnCalled(string name) => Columns.FirstOrDefault(column => column.Name == name) ?? Columns.FirstOrDefault(column => column.IsCalled(name));

    internal bool IsKeyCalled(string text) => Columns.Any(column => column.IsKey && column.IsCalled(text.Trim()));

    private static async Task<bool> IsLeaderBasedAsync(NodeClient connection, string keyspace, CancellationToken cancellationToken)
    {
        // Use SELECT *, because Cassandra has no "consistency" column.
        var result = await connection.QueryAsync($"SELECT * FROM system_schema.keyspaces WHERE keyspace_name = {CqlText.Text(keyspace)}", ConsistencyLevel.One, cancellationToken);
        var column = result.Columns!.ToList().FindIndex(static column => column.Name == "consistency");
        return column >= 0 && result.Rows is [var row] && row[column] is { } value && value.Span.SequenceEqual("global"u8);
    }

    private static ColumnKind KindOf(string kind) => kind switch
    {
        "partition_key" => ColumnKind.PartitionKey,
        "clustering" => ColumnKind.Clustering,
        "static" => ColumnKind.Static,
        _ => ColumnKind.Regular,
    };
}
