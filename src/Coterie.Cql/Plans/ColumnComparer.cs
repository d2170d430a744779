using System.Buffers.Binary;
using System.Collections.Immutable;
using Coterie.Model.Schema;
using Coterie.Model.Types;

namespace Coterie.Cql.Plans;

/// <summary>
/// Compares a column or one of its elements with the value in an IF condition. A missing value equals null, differs from everything else,
/// and is neither less nor greater. An empty multi-cell collection counts as missing.
/// </summary>
internal sealed class ColumnComparer
{
    public required ColumnSchema Column { get; init; }

    /// <summary>The type of the compared value.</summary>
    public required CqlType Type { get; init; }

    /// <summary>The element's key or index, or the field's position; null to compare the whole column.</summary>
    public required BoundTerm? Key { get; init; }

    public required ComparisonOperator Operator { get; init; }

    /// <summary>The value to compare with, or the literal values of IN.</summary>
    public required ImmutableArray<BoundTerm> Values { get; init; }

    /// <summary>The bind marker of <c>IN ?</c>; otherwise null.</summary>
    public required BoundMarker? List { get; init; }

    public bool Holds(ConditionRow row, scoped in TermContext context)
    {
        var isThere = row.TryGet(Column, out var value);
        if (Key is not null)
        {
            isThere = TryGetElement(isThere, ref value, context);
        }

        if (List is not null)
        {
            return IsInList(isThere, value, context);
        }

        if (Operator == ComparisonOperator.In)
        {
            return IsInValues(isThere, value, context);
        }

        var state = Values[0].Evaluate(context, out var given);
        return state == ValueState.Unset
            ? throw new CqlInvalidException($"Invalid 'unset' value in condition on {Column.Name}")
            : Compare(isThere, value, Operator, state == ValueState.Null, given);
    }

    /// <summary>Evaluates IN with literal values. Unset values are ignored.</summary>
    private bool IsInValues(bool isThere, ReadOnlySpan<byte> value, scoped in TermContext context)
    {
        var found = false;
        foreach (var one in Values)
        {
            var state = one.Evaluate(context, out var given);
            found |= state != ValueState.Unset && Compare(isThere, value, ComparisonOperator.Equal, state == ValueState.Null, given);
        }

        return found;
    }

    /// <summary>Evaluates <c>IN ?</c>. The list is parsed here, not by its type, because it may contain nulls.</summary>
    private bool IsInList(bool isThere, ReadOnlySpan<byte> value, scoped in TermContext context)
    {
        if (context.Values.State(List!.Index) != ValueState.Set)
        {
            throw new CqlInvalidException($"Invalid null or unset list of values for IN on {Column.Name}");
        }

        try
        {
            var found = false;
            var reader = new CollectionReader(context.Values.Bytes(List.Index).Span, 1, withNulls: true);
            while (reader.MoveNext())
            {
                var given = reader.Current;
                if (!reader.IsNull)
                {
                    Type.Validate(given);
                    given = Type.HasNormalForm ? Type.Normalize(given) : given;
                }

                found |= Compare(isThere, value, ComparisonOperator.Equal, reader.IsNull, given);
            }

            return found;
        }
        catch (MalformedDataException malformed)
        {
            throw new CqlInvalidException($"Invalid list of values for IN on {Column.Name}: {malformed.Message}");
        }
    }

    private bool Compare(bool isThere, ReadOnlySpan<byte> value, ComparisonOperator comparison, bool givenIsNull, ReadOnlySpan<byte> given)
    {
        var isNothing = givenIsNull || (Key is null && !comparison.IsOfElements() && Column.Type.IsMultiCell && CollectionBytes.IsEmpty(Type, given));
        if (isNothing)
        {
            return comparison is ComparisonOperator.Equal or ComparisonOperator.NotEqual
                ? isThere == (comparison == ComparisonOperator.NotEqual)
                : throw new CqlInvalidException($"Invalid comparison with {(givenIsNull ? "null" : "an empty collection")} in condition on {Column.Name}");
        }

        if (!isThere)
        {
            return comparison == ComparisonOperator.NotEqual;
        }

        return comparison.IsOfElements()
            ? new BoundFilter(Column, default, comparison, Type, [given.ToArray()], null).Holds(value)
            : comparison.Holds(Type.CompareValues(value, given));
    }

    /// <summary>Replaces the column's value with that of the element. Returns false if the element is missing.</summary>
    private bool TryGetElement(bool isThere, ref ReadOnlySpan<byte> value, scoped in TermContext context)
    {
        var state = Key!.Evaluate(context, out var key);
        if (state != ValueState.Set)
        {
            throw new CqlInvalidException($"Invalid {(state == ValueState.Null ? "null" : "unset")} value for the element access of {Column.Name}");
        }

        if (Column.Type is UserType)
        {
            return isThere && FieldsReader.TryGet(value, BinaryPrimitives.ReadUInt16BigEndian(key), out value);
        }

        if (Column.Type is MapType map)
        {
            return isThere && map.TryGetValue(value, key, out value);
        }

        var index = BinaryPrimitives.ReadInt32BigEndian(key);
        if (index < 0)
        {
            throw new CqlInvalidException($"Invalid negative list index {index} into {Column.Name}");
        }

        var reader = new CollectionReader(isThere ? value : [0, 0, 0, 0], 1);
        while (reader.MoveNext())
        {
            if (index-- == 0)
            {
                value = reader.Current;
                return true;
            }
        }

        return false;
    }
}
