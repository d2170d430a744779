using Coterie.Cli.Migrate.Progress;
using Coterie.Cli.Migrate.Rows;
using Coterie.Protocol;

namespace Coterie.Cli.Migrate;

/// <summary>A table whose rows are copied or compared.</summary>
/// <param name="keyColumns">The primary key columns with their types, partition key first.</param>
internal sealed class TableCopy(TableShape shape, IReadOnlyList<CqlColumn> keyColumns, TableProgress progress)
{
    private readonly Lazy<KeyOrder> _order = new(() => KeyOrder.Of(shape, [.. keyColumns.Skip(shape.PartitionKey.Count)]));
    private string? _failure;

    public TableShape Shape => shape;

    public TableProgress Progress => progress;

    /// <exception cref="Model.MalformedDataException">A clustering column has a type whose sort order is unknown.</exception>
    public KeyOrder Order => _order.Value;

    /// <summary>Why work on this table was abandoned, or null. The other tables continue.</summary>
    public string? Failure => _failure;

    public void Fail(string reason) => Interlocked.CompareExchange(ref _failure, reason, null);

    /// <summary>Formats the table name and the row's key for messages.</summary>
    public string Describe(StoredRow row) =>
        $"{shape.FullName} ({string.Join(", ", row.Key.Zip(keyColumns, static (value, column) => $"{column.Name}: {ValueText.Format(column.Type, value)}"))}){(row.IsStatic ? " static" : "")}";
}
