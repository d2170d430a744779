using System.Collections.Immutable;
using Coterie.Model.Schema;
using Coterie.Model.Types;

namespace Coterie.Cql.Plans;

/// <summary>The restriction on one key column: one value (<c>=</c>) or several (<c>IN</c>), as literals or a bound list.</summary>
internal sealed class KeyPart
{
    private readonly ImmutableArray<BoundTerm> _values;
    private readonly BoundTerm? _list;

    private KeyPart(ColumnSchema column, ImmutableArray<BoundTerm> values, BoundTerm? list, bool isSingle)
    {
        Column = column;
        _values = values;
        _list = list;
        IsSingle = isSingle;
    }

    public ColumnSchema Column { get; }

    /// <summary>The tuples of a multi-column IN on this column, or null. The IN's columns share them, and only its first column enumerates them.</summary>
    public KeyTuples? Tuples { get; private init; }

    /// <summary>True for <c>=</c>.</summary>
    public bool IsSingle { get; }

    /// <summary>Whether null and unset values in a list of several values are skipped. True for filters, in which such values match nothing.</summary>
    private bool SkipsAbsent { get; init; }

    public static KeyPart Equal(ColumnSchema column, BoundTerm value) => new(column, [value], null, isSingle: true);

    public static KeyPart In(ColumnSchema column, ImmutableArray<BoundTerm> values, bool skipsAbsent = false) => new(column, values, null, isSingle: false) { SkipsAbsent = skipsAbsent };

    public static KeyPart InList(ColumnSchema column, BoundTerm list) => new(column, [], list, isSingle: false);

    public static KeyPart Of(KeyTuples tuples, ColumnSchema column) => new(column, [], null, isSingle: false) { Tuples = tuples };

    /// <summary>The value of <c>=</c>.</summary>
    public ReadOnlySpan<byte> Value(scoped in TermContext context)
    {
        var state = _values[0].Evaluate(context, out var bytes);
        return Present(Column, state, bytes);
    }

    /// <summary>The distinct values, sorted in the type's order.</summary>
    public List<byte[]> Values(scoped in TermContext context)
    {
        var values = new List<byte[]>();
        foreach (var term in _values)
        {
            var state = term.Evaluate(context, out var bytes);
            if (state == ValueState.Set || !SkipsAbsent || _values.Length == 1)
            {
                values.Add(Present(Column, state, bytes).ToArray());
            }
        }

        if (Tuples is not null)
        {
            values.AddRange(Tuples.Values(Column, context));
        }

        if (_list is not null)
        {
            var reader = new CollectionReader(Present(Column, _list.Evaluate(context, out var list), list), 1);
            while (reader.MoveNext())
            {
                values.Add(reader.Current.ToArray());
            }
        }

        // Breaks ties by bytes (one varint can have two lengths), so that identical values are adjacent.
        values.Sort((left, right) => Column.Type.Compare(left, right) is var order and not 0 ? order : left.AsSpan().SequenceCompareTo(right));
        var distinct = 0;
        for (var i = 0; i < values.Count; i++)
        {
            if (distinct == 0 || !values[distinct - 1].AsSpan().SequenceEqual(values[i]))
            {
                values[distinct++] = values[i];
            }
        }

        values.RemoveRange(distinct, values.Count - distinct);
        return values.Count <= Limits.InValuesMax
            ? values
            : throw new CqlInvalidException($"IN on {Column.Name} has {values.Count} values; at most {Limits.InValuesMax} are supported");
    }

    /// <summary>Returns the value; throws if it is null or unset.</summary>
    public static ReadOnlySpan<byte> Present(ColumnSchema column, ValueState state, ReadOnlySpan<byte> bytes) => state switch
    {
        ValueState.Set => bytes,
        ValueState.Null => throw new CqlInvalidException($"Invalid null value in condition for column {column.Name}"),
        _ => throw new CqlInvalidException($"Invalid unset value for column {column.Name}"),
    };
}
