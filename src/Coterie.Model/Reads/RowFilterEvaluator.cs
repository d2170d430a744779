using Coterie.Model.Keys;
using Coterie.Model.Rows;
using Coterie.Model.Schema;
using Coterie.Model.Types;

namespace Coterie.Model.Reads;

/// <summary>
/// Applies a read's row filters to encoded rows. If a filter cannot be evaluated, for example on a just-dropped column, the row passes.
/// That is safe because the query's plan filters again.
/// </summary>
public sealed class RowFilterEvaluator(TableSchema table, IReadOnlyList<RowFilter> tests, long nowSeconds)
{
    private readonly KeyParts _keys = new(table);
    private readonly ColumnSchema?[] _columns = [.. tests.Select(test => ColumnOf(table, test))];

    public int Found { get; private set; }

    /// <summary>Whether a partition without rows passes the filters. That is possible only if all filters are on the partition key.</summary>
    public bool HoldsWithoutRows(ReadOnlySpan<byte> partitionKey) => tests.All(static test => test.Kind == ColumnKind.PartitionKey) && Holds(partitionKey, [], []);

    public bool Holds(ReadOnlySpan<byte> partitionKey, ReadOnlySpan<byte> entryKey, ReadOnlySpan<byte> row)
    {
        for (var i = 0; i < tests.Count; i++)
        {
            if (_columns[i] is { } column && !Holds(tests[i], column, partitionKey, entryKey, row))
            {
                return false;
            }
        }

        Found++;
        return true;
    }

    private static ColumnSchema? ColumnOf(TableSchema table, RowFilter test) => test.Kind switch
    {
        ColumnKind.PartitionKey => table.PartitionKey.ElementAtOrDefault(test.Column),
        ColumnKind.Clustering => table.Clustering.ElementAtOrDefault(test.Column),
        _ => table.Regulars.FirstOrDefault(column => column.Id.Value == test.Column),
    };

    private bool Holds(RowFilter test, ColumnSchema column, ReadOnlySpan<byte> partitionKey, ReadOnlySpan<byte> entryKey, ReadOnlySpan<byte> row) => test.Kind switch
    {
        ColumnKind.PartitionKey => HoldsInValue(test, column.Type, _keys.OfPartition(partitionKey, test.Column)),
        ColumnKind.Clustering => HoldsInValue(test, column.Type, _keys.OfRow(entryKey, test.Column)),
        _ => HoldsInCells(test, column, row),
    };

    private bool HoldsInCells(RowFilter test, ColumnSchema column, ReadOnlySpan<byte> row)
    {
        var reader = new RowReader(row);
        while (reader.MoveNext() && reader.Column.Value <= column.Id.Value)
        {
            if (reader.Column != column.Id || reader.Part == RowPart.Collection || !reader.Cell.IsLive(nowSeconds))
            {
                continue;
            }

            if (reader.Part == RowPart.Element ? HasElement(test, column.Type, reader.ElementKey, reader.Cell.Value) : HoldsInValue(test, column.Type, reader.Cell.Value))
            {
                return true;
            }
        }

        return false;
    }

    private static bool HasElement(RowFilter test, CqlType type, ReadOnlySpan<byte> key, ReadOnlySpan<byte> value) => (test.Part, type) switch
    {
        (TestedPart.Key, MapType map) => HasValue(test, map.Key, key),
        (TestedPart.Entry, MapType map) => map.Key.CompareValues(key, test.Key.Span) == 0 && HasValue(test, map.Value, value),
        (TestedPart.Element, MapType map) => HasValue(test, map.Value, value),
        (TestedPart.Element, SetType set) => HasValue(test, set.Element, key),
        (TestedPart.Element, ListType list) => HasValue(test, list.Element, value),
        _ => true,
    };

    /// <summary>Applies a filter to the value of a single-cell column.</summary>
    private static bool HoldsInValue(RowFilter test, CqlType type, ReadOnlySpan<byte> value)
    {
        if (test.Part == TestedPart.Value || type is not CollectionType collection)
        {
            return HasValue(test, type, value);
        }

        var isMap = type is MapType;
        var reader = new CollectionReader(value, isMap ? 2 : 1);
        while (reader.MoveNext())
        {
            var key = reader.Current;
            if (isMap)
            {
                reader.MoveNext();
            }

            if (HasElement(test, collection, key, reader.Current))
            {
                return true;
            }
        }

        return false;
    }

    private static bool HasValue(RowFilter test, CqlType type, ReadOnlySpan<byte> value)
    {
        foreach (var range in test.Ranges)
        {
            if (IsIn(range, type, value))
            {
                return true;
            }
        }

        return false;
    }

    private static bool IsIn(in ValueRange range, CqlType type, ReadOnlySpan<byte> value)
    {
        if (range.Lower is { } lower && type.CompareValues(value, lower.Span) is var above && (above < 0 || (above == 0 && !range.IncludesLower)))
        {
            return false;
        }

        return range.Upper is not { } upper || (type.CompareValues(value, upper.Span) is var below && (below < 0 || (below == 0 && range.IncludesUpper)));
    }
}
