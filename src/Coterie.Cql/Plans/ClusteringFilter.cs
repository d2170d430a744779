using System.Buffers;
using System.Collections.Immutable;
using Coterie.Model.Keys;
using Coterie.Model.Reads;
using Coterie.Model.Schema;

namespace Coterie.Cql.Plans;

/// <summary>One bound of a clustering range, in value order: a single column, or several compared as a tuple.</summary>
internal sealed record ClusteringBound(ImmutableArray<BoundTerm> Values, bool Inclusive);

/// <summary>
/// Selects rows of a partition by values for the leading clustering columns, then at most one range. It always maps to a few slices of
/// entry keys; other restrictions are rejected at bind time.
/// </summary>
/// <remarks>
/// <c>(a, b) > (1, 2)</c> is <c>a = 1 AND b > 2</c> or <c>a > 1</c>: one slice per column, because each has its own sort order. Slices of
/// columns with the same order are adjacent, and are merged.
/// </remarks>
internal sealed class ClusteringFilter
{
    private readonly ImmutableArray<ColumnSchema> _columns;
    private readonly ImmutableArray<KeyPart> _prefix;
    private readonly ClusteringBound? _lower;
    private readonly ClusteringBound? _upper;
    private readonly int _restricted;

    public ClusteringFilter(ImmutableArray<ColumnSchema> columns, ImmutableArray<KeyPart> prefix, ClusteringBound? lower, ClusteringBound? upper)
    {
        _columns = columns;
        _prefix = prefix;
        _lower = lower;
        _upper = upper;
        IsSingleRow = prefix.Length == columns.Length && prefix.All(p => p.IsSingle);
        _restricted = prefix.Length + Math.Max(lower?.Values.Length ?? 0, upper?.Values.Length ?? 0);
        HasSpellings = columns.Take(_restricted).Any(static c => c.Type.SpellingBytes > 0);
        NeedsScan = columns.Take(_restricted - 1).Any(static c => c.Type.SpellingBytes > 0);
    }

    /// <summary>The filter of a table without restrictions on clustering columns.</summary>
    public static ClusteringFilter All(TableSchema table) => new(table.Clustering, [], null, null);

    /// <summary>True if nothing is restricted, so whole partitions match. Without clustering columns, a partition is one row.</summary>
    public bool IsEmpty => _prefix.IsEmpty && !HasRange;

    public bool HasRange => _lower is not null || _upper is not null;

    /// <summary>True if every clustering column has values, so that the filter names rows rather than ranges.</summary>
    public bool IsRows => _prefix.Length == _columns.Length;

    /// <summary>True if every clustering column has exactly one value.</summary>
    public bool IsSingleRow { get; }

    /// <summary>True if a restricted column can store equal values as different keys (1.0 and 1.00). All of them match.</summary>
    public bool HasSpellings { get; }

    /// <summary>True if the last restricted column can store equal values as different keys. Those keys are adjacent.</summary>
    public bool EndsInSpelling => _restricted > 0 && _columns[_restricted - 1].Type.SpellingBytes > 0;

    /// <summary>
    /// True if a restricted column other than the last can store equal values as different keys. Matching rows are then not adjacent, and
    /// must be found by scanning (<see cref="OtherSpellings"/>).
    /// </summary>
    public bool NeedsScan { get; }

    /// <summary>True for a read, which may name a key that is too long to be stored; it then finds no row.</summary>
    public bool IsOfRead { get; init; }

    /// <summary>Writes the entry key of a filter that <see cref="IsSingleRow"/>.</summary>
    public void WriteRowKey(scoped in TermContext context, IBufferWriter<byte> destination)
    {
        EntryKey.BeginRow(destination);
        var length = 0;
        foreach (var part in _prefix)
        {
            var value = part.Value(context);
            CheckLength(length += value.Length);
            EntryKey.WriteClustering(part.Column, value, destination);
        }
    }

    /// <summary>The sorted, distinct entry keys of the rows if <see cref="IsRows"/>, otherwise of the prefixes.</summary>
    public List<byte[]> RowKeys(scoped in TermContext context)
    {
        var keys = KeyCombinations.Of(_prefix, context).ConvertAll(KeyOf);
        keys.Sort(ByteOrder.Instance);
        for (var i = keys.Count - 1; i > 0; i--)
        {
            // Different encodings of one varint give the same key.
            if (keys[i].AsSpan().SequenceEqual(keys[i - 1]))
            {
                keys.RemoveAt(i);
            }
        }

        return keys;
    }

    private byte[] KeyOf(byte[][] values)
    {
        var key = new ArrayBufferWriter<byte>();
        EntryKey.BeginRow(key);
        var length = 0;
        for (var i = 0; i < values.Length; i++)
        {
            CheckLength(length += values[i].Length);
            EntryKey.WriteClustering(_columns[i], values[i], key);
        }

        return key.WrittenSpan.ToArray();
    }

    /// <summary>The matching slices of entry keys, sorted and non-empty. If <see cref="NeedsScan"/>, they miss some matching rows.</summary>
    public List<RowSlice> Slices(scoped in TermContext context)
    {
        if (!HasRange && EndsInSpelling)
        {
            return RowSlice.Union([.. KeyCombinations.Of(_prefix, context).Select(values => RowSlices.EqualTo(_columns[values.Length - 1], values[^1], KeyOf(values)))]);
        }

        var slices = new List<RowSlice>();
        var prefixes = RowKeys(context);
        KeyCombinations.CheckBytes(HasRange ? (long)prefixes.Count * Values(_lower, context).Concat(Values(_upper, context)).Sum(static value => value.Length) : 0);
        foreach (var prefix in prefixes)
        {
            if (HasRange)
            {
                RowSlices.AddCommon(Beyond(prefix, _lower, isLower: true, context), Beyond(prefix, _upper, isLower: false, context), slices);
            }
            else
            {
                slices.Add(new RowSlice(prefix, IsRows ? [.. prefix, 0x00] : After(prefix)));
            }
        }

        return RowSlices.Checked(slices);
    }

    /// <summary>
    /// The slices that cover all matching rows. If <see cref="NeedsScan"/>, they also cover other rows, which <see cref="Check"/> filters
    /// out.
    /// </summary>
    public List<RowSlice> SlicesToRead(scoped in TermContext context) =>
        RowSlices.Shortened(NeedsScan ? RowSlices.Checked(RowSlice.Union([.. Slices(context), .. OtherSpellings(context)])) : Slices(context));

    /// <summary>Returns the slices for rows that spell a value differently in a restricted column other than the last. For d = 1.0 AND e = 5, they cover the
    /// row d = 1.00, e = 5. The slices are usually empty, and so cheap to read.</summary>
    public List<RowSlice> OtherSpellings(scoped in TermContext context)
    {
        var slices = new List<RowSlice>();
        foreach (var prefix in KeyCombinations.Of(_prefix, context))
        {
            AddOtherSpellings([.. prefix, .. Values(_lower, context)], slices);
            if (_upper is not null)
            {
                AddOtherSpellings([.. prefix, .. Values(_upper, context)], slices);
            }
        }

        return RowSlices.Checked(RowSlice.Union(slices));
    }

    /// <summary>Creates a check that tells from a row's key whether the row matches.</summary>
    public ClusteringCheck Check(scoped in TermContext context)
    {
        var prefix = new ValueSet[_prefix.Length];
        for (var i = 0; i < prefix.Length; i++)
        {
            prefix[i] = new ValueSet(_columns[i].Type, _prefix[i].Values(context));
        }

        return new ClusteringCheck(
            _columns,
            prefix,
            Values(_lower, context),
            _lower is null or { Inclusive: true },
            Values(_upper, context),
            _upper is null or { Inclusive: true });
    }

    private void AddOtherSpellings(List<byte[]> values, List<RowSlice> slices)
    {
        var key = new ArrayBufferWriter<byte>();
        EntryKey.BeginRow(key);
        for (var i = 0; i < values.Count && i < _restricted - 1; i++)
        {
            EntryKey.WriteClustering(_columns[i], values[i], key);
            if (_columns[i].Type.SpellingBytes > 0)
            {
                var given = key.WrittenSpan.ToArray();
                var all = RowSlices.EqualTo(_columns[i], values[i], given);
                slices.Add(new RowSlice(all.Start, given));
                slices.Add(new RowSlice(After(given), all.End));
            }
        }
    }

    private List<byte[]> Values(ClusteringBound? bound, scoped in TermContext context)
    {
        var values = new List<byte[]>();
        for (var i = 0; i < (bound?.Values.Length ?? 0); i++)
        {
            values.Add(Value(bound!.Values[i], _columns[_prefix.Length + i], context).ToArray());
        }

        return values;
    }

    /// <summary>Returns the sorted slices of the keys that start with the prefix and satisfy the bound. Every key satisfies a null bound.</summary>
    private List<RowSlice> Beyond(byte[] prefix, ClusteringBound? bound, bool isLower, scoped in TermContext context)
    {
        if (bound is null)
        {
            return [new RowSlice(prefix, After(prefix))];
        }

        var slices = new List<RowSlice>(bound.Values.Length);
        var key = new ArrayBufferWriter<byte>();
        key.Write(prefix);
        var before = prefix;
        var length = prefix.Length;
        for (var i = 0; i < bound.Values.Length; i++)
        {
            var column = _columns[_prefix.Length + i];
            var value = Value(bound.Values[i], column, context);
            CheckLength(length += value.Length);
            EntryKey.WriteClustering(column, value, key);
            var at = key.WrittenSpan.ToArray();
            var equal = RowSlices.EqualTo(column, value, at);
            var inclusive = bound.Inclusive && i == bound.Values.Length - 1;
            slices.Add(isLower != column.Descending
                ? new RowSlice(inclusive ? equal.Start : equal.End, After(before))
                : new RowSlice(before, inclusive ? equal.End : equal.Start));
            before = at;
        }

        slices.Sort(static (left, right) => left.Start.Span.SequenceCompareTo(right.Start.Span));
        return slices;
    }

    private static ReadOnlySpan<byte> Value(BoundTerm term, ColumnSchema column, scoped in TermContext context) => term.Evaluate(context, out var value) switch
    {
        ValueState.Set => value,
        ValueState.Null => throw new CqlInvalidException($"Invalid null value in condition for column {column.Name}"),
        _ => throw new CqlInvalidException($"Invalid unset value for column {column.Name}"),
    };

    private static byte[] After(byte[] prefix)
    {
        var bound = new ArrayBufferWriter<byte>(prefix.Length + 1);
        bound.Write(prefix);
        EntryKey.EndBound(after: true, bound);
        return bound.WrittenSpan.ToArray();
    }

    private void CheckLength(int length)
    {
        if (length > Limits.ClusteringKeyBytesMax && !IsOfRead)
        {
            throw new CqlInvalidException($"Clustering key length of {length} is longer than maximum of {Limits.ClusteringKeyBytesMax}");
        }
    }
}
