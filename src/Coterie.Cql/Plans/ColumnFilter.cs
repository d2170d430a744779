using Coterie.Model;
using Coterie.Model.Reads;
using Coterie.Model.Schema;
using Coterie.Model.Types;

namespace Coterie.Cql.Plans;

/// <summary>A restriction that no key answers: rows are read, merged, and then left out if it does not hold.</summary>
/// <param name="Values">What is compared with: one value, or those of IN. Its column has the type of what is compared.</param>
/// <param name="Key">Of <c>m[key] = value</c>; null: the whole column.</param>
internal sealed record ColumnFilter(ColumnSchema Column, ComparisonOperator Operator, KeyPart Values, KeyPart? Key)
{
    /// <summary>The index that answers it; null: there is none.</summary>
    public IndexSchema? Index { get; init; }

    /// <exception cref="CqlInvalidException">A bound value is wrong.</exception>
    public BoundFilter Bind(Projection projection, scoped in TermContext context) =>
        new(Column, projection.Of(Column), Operator, Values.Column.Type, Values.IsSingle ? [Values.Value(context).ToArray()] : Values.Values(context), Key?.Value(context).ToArray())
        {
            Texts = Index is null ? null : TextFilter.Of(Index, Operator, Column.Name, Values, context),
        };
}

/// <summary>The same with its values, for one execution.</summary>
internal sealed class BoundFilter(ColumnSchema column, Projected place, ComparisonOperator comparison, CqlType type, List<byte[]> values, byte[]? key)
{
    private readonly ValueSet _set = new(type, values);

    /// <summary>Where the value is.</summary>
    public Projected Place => place;

    /// <summary>Of what is compared.</summary>
    public CqlType Type => type;

    /// <summary>The same for replicas, which look at what each of them has. Null: they cannot tell.</summary>
    public RowTest? Test()
    {
        // What is compared of a counter is the sum of what all replicas have counted.
        if (column.Kind == ColumnKind.Static || column.IsCounter || values.Count > Limits.TestedRangesMax
            || values.Exists(static value => value.Length > Limits.TestedValueBytesMax) || key?.Length > Limits.TestedValueBytesMax)
        {
            return null;
        }

        if (Texts is { } texts)
        {
            return texts.Range is { } range ? new RowTest(column.Kind, column.IsKey ? (ushort)column.Position : column.Id.Value, TestedPart.Value, default, [range]) : null;
        }

        var part = comparison switch { ComparisonOperator.Contains => TestedPart.Element, ComparisonOperator.ContainsKey => TestedPart.Key, _ => key is null ? TestedPart.Value : TestedPart.Entry };
        ValueRange[] ranges = comparison switch
        {
            ComparisonOperator.Less or ComparisonOperator.LessOrEqual => [new ValueRange(null, false, values[0], comparison == ComparisonOperator.LessOrEqual)],
            ComparisonOperator.Greater or ComparisonOperator.GreaterOrEqual => [new ValueRange(values[0], comparison == ComparisonOperator.GreaterOrEqual, null, false)],
            _ => [.. values.Select(static value => ValueRange.Of(value))],
        };
        return ranges.Length == 0 ? null : new RowTest(column.Kind, column.IsKey ? (ushort)column.Position : column.Id.Value, part, key, ranges);
    }

    /// <summary>For texts that are not compared as they are; null: they are.</summary>
    public TextFilter? Texts { get; init; }

    /// <param name="value">Of the column, which has one: null matches nothing.</param>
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
