using Coterie.Model.Keys;
using Coterie.Model.Rows;
using Coterie.Model.Time;

namespace Coterie.Model.Counters;

/// <summary>One replica's update of one counter: its new sum, plus an element for each increment that has a request id.</summary>
/// <param name="own">The key of the replica's sum.</param>
internal sealed class CounterChange(ReadOnlyMemory<byte> own, WriteTimestamp stamp)
{
    private readonly SortedDictionary<byte[], long> _ids = new(ByteOrder.Instance);

    /// <summary>The tombstone timestamps of request ids that were already folded into a sum.</summary>
    private readonly SortedDictionary<byte[], WriteTimestamp> _folded = new(ByteOrder.Instance);
    private long _sum;
    private bool _hasSum;

    /// <param name="row">The replica's stored row; empty if it has none.</param>
    /// <param name="hasIds">Whether any of the increments has an id.</param>
    public void Begin(ReadOnlySpan<byte> row, ColumnId column, bool hasIds)
    {
        (_sum, _hasSum) = (0, false);
        _ids.Clear();
        _folded.Clear();
        if (row.IsEmpty)
        {
            return;
        }

        var reader = new RowReader(row);
        while (reader.MoveNext())
        {
            if (reader.Part != RowPart.Element || reader.Column != column)
            {
                continue;
            }

            if (reader.Cell.Kind == CellKind.Plain && reader.ElementKey.SequenceEqual(own.Span))
            {
                _sum = CounterElement.Read(reader.Cell.Value);
            }
            else if (hasIds && reader.Cell.Kind == CellKind.Tombstone)
            {
                _folded.Add(reader.ElementKey.ToArray(), reader.Cell.Timestamp);
            }
        }
    }

    public void Add(long amount)
    {
        _sum = unchecked(_sum + amount);
        _hasSum = true;
    }

    public void AddById(byte[] element, long amount) => _ids[element] = unchecked(_ids.GetValueOrDefault(element) + amount);

    /// <summary>Writes the elements in key order. A retry of an id that is already in a sum gets its tombstone's timestamp, so it stays deleted.</summary>
    public void Write(scoped ref RowWriter writer)
    {
        if (_hasSum)
        {
            CounterElement.Write(ref writer, own.Span, _sum, stamp);
        }

        foreach (var (element, amount) in _ids)
        {
            CounterElement.Write(ref writer, element, amount, _folded.GetValueOrDefault(element, stamp));
        }
    }
}
