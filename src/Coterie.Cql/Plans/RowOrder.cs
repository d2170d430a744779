using System.Buffers;
using System.Collections.Immutable;
using Coterie.Model.Pooling;
using Coterie.Model.Schema;

namespace Coterie.Cql.Plans;

/// <summary>Implements ORDER BY across partitions: buffers the rows that may be within the limit, and sorts them.</summary>
/// <param name="order">The clustering columns to sort by, each with whether it is descending.</param>
/// <param name="limit">The number of rows to return. Rows beyond it are discarded when the buffer is trimmed.</param>
internal sealed class RowOrder(Projection projection, ImmutableArray<(ColumnSchema Column, bool Descending)> order, int limit)
{
    /// <summary>The memory of a buffered row's objects, without their values.</summary>
    private const int RowOverheadBytes = 128;

    private List<Row> _rows = [];
    private long _bytes;

    /// <summary>The locations of the sort columns in a row.</summary>
    public ImmutableArray<Projected> Places { get; } = [.. order.Select(by => projection.Of(by.Column))];

    /// <param name="keys">The values of <see cref="Places"/>.</param>
    /// <param name="row">The encoded result row.</param>
    public void Add(byte[]?[] keys, ReadOnlySpan<byte> row)
    {
        HeapRoom.RequireForPart(RowOverheadBytes + row.Length + keys.Sum(static key => key?.Length ?? 0));
        _rows.Add(new Row(keys, row.ToArray()));
        _bytes += row.Length;
        if (_bytes > Limits.CqlResponseBytesMax)
        {
            SortAndTrim();
        }

        if (_bytes > Limits.CqlResponseBytesMax)
        {
            throw new CqlInvalidException($"The rows to be sorted are larger than the {Limits.CqlResponseBytesMax} bytes that an answer may have: use a LIMIT");
        }
    }

    /// <returns>The number of rows written.</returns>
    public int Write(IBufferWriter<byte> destination)
    {
        SortAndTrim();
        foreach (var row in _rows)
        {
            destination.Write(row.Bytes);
        }

        return _rows.Count;
    }

    /// <summary>Sorts the rows and keeps those within the limit. The sort is stable.</summary>
    private void SortAndTrim()
    {
        _rows = [.. _rows.Order(Comparer<Row>.Create(Compare)).Take(limit)];
        _bytes = _rows.Sum(static row => (long)row.Bytes.Length);
    }

    private int Compare(Row left, Row right)
    {
        for (var i = 0; i < order.Length; i++)
        {
            var (first, second) = (left.Keys[i], right.Keys[i]);
            var (column, descending) = order[i];
            if (first is null || second is null)
            {
                // A partition with only static cells sorts first in the table's clustering order, whichever direction that has.
                var byPresence = (first is null ? 0 : 1) - (second is null ? 0 : 1);
                return descending == column.Descending ? byPresence : -byPresence;
            }

            if (column.Type.CompareValues(first, second) is var byValue and not 0)
            {
                return descending ? -byValue : byValue;
            }
        }

        return 0;
    }

    private sealed record Row(byte[]?[] Keys, byte[] Bytes);
}
