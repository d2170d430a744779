using Coterie.Model.Keys;
using Coterie.Model.Reads;
using Coterie.Model.Rows;
using Coterie.Model.Time;

namespace Coterie.Model.Counters;

/// <summary>One replica's update of one counter: its new sum, plus an element for each increment that has a request id.</summary>
/// <param name="own">The key of the replica's sum.</param>
internal sealed class CounterChange(ReadOnlyMemory<byte> own, WriteTimestamp clock)
{
    private readonly SortedDictionary<byte[], long> _ids = new(ByteOrder.Instance);

    /// <summary>The tombstone timestamps of request ids that were already folded into a sum.</summary>
    private readonly SortedDictionary<byte[], WriteTimestamp> _folded = new(ByteOrder.Instance);
    private WriteTimestamp _deleted;
    private WriteTimestamp _previous;
    private long _sum;
    private bool _hasSum;

    /// <param name="row">The known row; empty if there is none.</param>
    /// <param name="deleted">The newest deletion of the row's partition, or of a range that has the row.</param>
    /// <param name="hasIds">Whether any of the increments has an id.</param>
    public void Begin(ReadOnlySpan<byte> row, ColumnId column, WriteTimestamp deleted, bool hasIds)
    {
        (_sum, _hasSum, _deleted, _previous) = (0, false, deleted, WriteTimestamp.None);
        _ids.Clear();
        _folded.Clear();
        if (row.IsEmpty)
        {
            return;
        }

        var reader = new RowReader(row);
        _deleted = NewestTimestamp.Later(_deleted, reader.RowDeletion.Timestamp);
        while (reader.MoveNext())
        {
            if (reader.Column != column)
            {
                continue;
            }

            if (reader.Part == RowPart.Collection)
            {
                _deleted = NewestTimestamp.Later(_deleted, reader.CollectionDeletion.Timestamp);
            }
            else if (reader.ElementKey.SequenceEqual(own.Span))
            {
                (_sum, _previous) = (reader.Cell.Kind == CellKind.Plain ? CounterElement.Read(reader.Cell.Value) : 0, reader.Cell.Timestamp);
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
        var stamp = SumTimestamp.Of(_deleted, _previous, clock);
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
