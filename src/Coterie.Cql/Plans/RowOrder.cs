using System.Buffers;
using System.Collections.Immutable;
using Coterie.Model;
using Coterie.Model.Schema;

namespace Coterie.Cql.Plans;

/// <summary>ORDER BY over several partitions: all that may be among the first result rows is kept, and put in order.</summary>
/// <param name="order">Clustering columns, and whether each is wanted from its end.</param>
/// <param name="limit">Rows that are wanted: of what lies behind them no more is kept than there are of them.</param>
internal sealed class RowOrder(Projection projection, ImmutableArray<(ColumnSchema Column, bool Descending)> order, int limit)
{
    private List<Row> _rows = [];
    private long _bytes;

    /// <summary>Where a row has what it is ordered by.</summary>
    public ImmutableArray<Projected> Places { get; } = [.. order.Select(by => projection.Of(by.Column))];

    /// <param name="keys">The values of <see cref="Places"/>.</param>
    /// <param name="row">As the result has it.</param>
    public void Add(byte[]?[] keys, ReadOnlySpan<byte> row)
    {
        _rows.Add(new Row(keys, row.ToArray()));
        _bytes += row.Length;
        if (_bytes > Limits.CqlResponseBytesMax)
        {
            Cut();
        }

        if (_bytes > Limits.CqlResponseBytesMax)
        {
            throw new CqlInvalidException($"The rows to be sorted are larger than the {Limits.CqlResponseBytesMax} bytes that an answer may have: use a LIMIT");
        }
    }

    /// <returns>How many there are.</returns>
    public int Write(IBufferWriter<byte> destination)
    {
        Cut();
        foreach (var row in _rows)
        {
            destination.Write(row.Bytes);
        }

        return _rows.Count;
    }

    /// <summary>Rows that are alike stay in the order in which they came.</summary>
    private void Cut()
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
                // A partition with nothing but static cells stands before the others in the order of the table, whatever that is.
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
