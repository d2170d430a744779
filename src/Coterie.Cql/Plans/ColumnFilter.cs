using Coterie.Model.Reads;
using Coterie.Model.Schema;
using Coterie.Model.Types;

namespace Coterie.Cql.Plans;

/// <summary>A restriction that the key cannot serve: rows are read and merged, then dropped if they do not match.</summary>
/// <param name="Values">The value to compare with, or the values of IN. <c>Values.Column</c> has the type of the compared values.</param>
/// <param name="Key">The key in <c>m[key] = value</c>; null to compare the whole column.</param>
internal sealed record ColumnFilter(ColumnSchema Column, ComparisonOperator Operator, KeyPart Values, KeyPart? Key)
{
    /// <summary>The index that can serve this filter; null if there is none.</summary>
    public IndexSchema? Index { get; init; }

    /// <exception cref="CqlInvalidException">A bound value is invalid.</exception>
    public BoundFilter Bind(Projection projection, scoped in TermContext context) =>
        new(Column, projection.Of(Column), Operator, Values.Column.Type, Values.IsSingle ? [Values.Value(context).ToArray()] : Values.Values(context), Key?.Value(context).ToArray())
        {
            Texts = Index is null ? null : TextFilter.Of(Index, Operator, Column.Name, Values, context),
        };
}

/// <summary>A column filter with its values evaluated, for one execution.</summary>
internal sealed class BoundFilter(ColumnSchema column, Projected place, ComparisonOperator comparison, CqlType type, List<byte[]> values, byte[]? key)
{
    private readonly ValueSet _set = new(type, values);

    /// <summary>The location of the column's value in the projection.</summary>
    public Projected Place => place;

    /// <summary>The type of the compared value.</summary>
    public CqlType Type => type;

    /// <summary>The equivalent row filter for replicas to apply to their local data; null if they cannot evaluate it.</summary>
    public RowFilter? ToRowFilter()
    {
        // A counter's value is the sum over all replicas, so one replica cannot filter on it.
        if (column.Kind == ColumnKind.Static || column.IsCounter || values.Count > Limits.TestedRangesMax
            || values.Exists(static value => value.Length > Limits.TestedValueBytesMax) || key?.Length > Limits.TestedValueBytesMax)
        {
            return null;
        }

        if (Texts is { } texts)
        {
            return texts.Range is { } range ? new RowFilter(column.Kind, column.IsKey ? (ushort)column.Position : column.Id.Value, TestedPart.Value, default, [range]) : null;
        }

        var part = comparison switch { ComparisonOperator.Contains => TestedPart.Element, ComparisonOperator.ContainsKey => TestedPart.Key, _ => key is null ? TestedPart.Value : TestedPart.Entry };
        ValueRange[] ranges = comparison switch
        {
            ComparisonOperator.Less or ComparisonOperator.LessOrEqual => [new ValueRange(null, false, values[0], comparison == ComparisonOperator.LessOrEqual)],
            ComparisonOperator.Greater or ComparisonOperator.GreaterOrEqual => [new ValueRange(values[0], comparison == ComparisonOperator.GreaterOrEqual, null, false)],
            _ => [.. values.Select(static value => ValueRange.Of(value))],
        };
        return ranges.Length == 0 ? null : new RowFilter(column.Kind, column.IsKey ? (ushort)column.Position : column.Id.Value, part, key, ranges);
    }

    /// <summary>The filter for analyzed text or LIKE; null if values are compared unchanged.</summary>
    public TextFilter? Texts { get; init; }

    /// <param name="value">The column's value. It must exist, because null matches nothing.</param>
    public bool Holds(ReadOnlySpan<byte> value)
    {
        switch (comparison)
        {
            case ComparisonOperator.Contains or ComparisonOperator.ContainsKey:
                return HasElement(value);
            case ComparisonOperator.Equal or ComparisonOperator.Like when Texts is { } texts:
                return texts.Holds(value);
            case ComparisonOperator.Equal or ComparisonOperator.In:
                return key is null ? IsOneOf(value) : ((MapType)column.Type).TryGetValue(value, key, out var entry) && IsOneOf(entry);
            default:
                return comparison.Holds(type.CompareValues(value, values[0]));
        }
    }

    private bool IsOneOf(ReadOnlySpan<byte> value) => Texts?.Holds(value) ?? _set.Contains(value);

    private bool HasElement(ReadOnlySpan<byte> collection)
    {
        var isMap = column.Type is MapType;
        var reader = new CollectionReader(collection, isMap ? 2 : 1);
        while (reader.MoveNext())
        {
            var found = comparison == ComparisonOperator.ContainsKey && IsOneOf(reader.Current);
            if (isMap)
            {
                reader.MoveNext();
            }

            if (found || (comparison == ComparisonOperator.Contains && IsOneOf(reader.Current)))
            {
                return true;
            }
        }

        return false;
    }
}
