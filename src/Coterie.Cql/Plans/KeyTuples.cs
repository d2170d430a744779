using System.Collections.Immutable;
using Coterie.Model.Schema;
using Coterie.Model.Types;

namespace Coterie.Cql.Plans;

/// <summary>The tuples of a multi-column IN, <c>(a, b) IN ((1, 2), (3, 4))</c>, given as literals or as a bound list.</summary>
internal sealed class KeyTuples(ImmutableArray<ColumnSchema> columns, ImmutableArray<ImmutableArray<BoundTerm>> tuples, BoundTerm? list)
{
    public int Length => columns.Length;

    /// <summary>The distinct tuples, sorted in the order of the columns' types.</summary>
    public List<byte[][]> Values(scoped in TermContext context)
    {
        var values = new List<byte[][]>();
        foreach (var terms in tuples)
        {
            var tuple = new byte[columns.Length][];
            for (var i = 0; i < tuple.Length; i++)
            {
                tuple[i] = KeyPart.Present(columns[i], terms[i].Evaluate(context, out var bytes), bytes).ToArray();
            }

            values.Add(tuple);
        }

        if (list is not null)
        {
            var reader = new CollectionReader(KeyPart.Present(columns[0], list.Evaluate(context, out var bytes), bytes), 1);
            while (reader.MoveNext())
            {
                values.Add(Split(reader.Current));
            }
        }

        return values.Count <= Limits.InValuesMax
            ? [.. new SortedSet<byte[][]>(values, Comparer<byte[][]>.Create(Compare))]
            : throw new CqlInvalidException($"IN on ({string.Join(", ", columns.Select(static column => column.Name))}) has {values.Count} values; at most {Limits.InValuesMax} are supported");
    }

    /// <summary>The values of one column of the tuples.</summary>
    public IEnumerable<byte[]> Values(ColumnSchema column, scoped in TermContext context)
    {
        var place = columns.IndexOf(column);
        return Values(context).Select(tuple => tuple[place]);
    }

    private byte[][] Split(ReadOnlySpan<byte> tuple)
    {
        var values = new byte[columns.Length][];
        var fields = new FieldsReader(tuple);
        for (var i = 0; i < values.Length; i++)
        {
            values[i] = KeyPart.Present(columns[i], fields.TryNext(out var field) ? ValueState.Set : ValueState.Null, field).ToArray();
        }

        return values;
    }

    private int Compare(byte[][]? left, byte[][]? right)
    {
        for (var i = 0; i < columns.Length; i++)
        {
            var order = columns[i].Type.Compare(left![i], right![i]);
            if ((order != 0 ? order : left[i].AsSpan().SequenceCompareTo(right[i])) is var different and not 0)
            {
                return different;
            }
        }

        return 0;
    }
}

/// <summary>Extracts one field of a tuple that is bound as a whole.</summary>
internal sealed class TupleItem(BoundTerm tuple, CqlType type, int place) : BoundTerm(type)
{
    public override ValueState Evaluate(scoped in TermContext context, out ReadOnlySpan<byte> bytes)
    {
        var state = tuple.Evaluate(context, out var whole);
        bytes = default;
        return state != ValueState.Set ? state : FieldsReader.TryGet(whole, place, out bytes) ? ValueState.Set : ValueState.Null;
    }
}
