using System.Buffers;
using Coterie.Model.Keys;
using Coterie.Model.Mutations;
using Coterie.Model.Reads;
using Coterie.Model.Rows;
using Coterie.Model.Time;

namespace Coterie.Model.Counters;

/// <summary>
/// Collects increments to one partition's counters and turns them into a mutation that updates the replica's sums. Pure. An increment with
/// a request id gets its own element, which is folded into a sum once retries are no longer expected.
/// </summary>
/// <remarks>
/// Increments are sent as a mutation that is never stored. Its element values are the amounts to add; the keys only distinguish them.
/// </remarks>
public sealed class CounterIncrements
{
    private readonly List<Increment> _increments = [];
    private int _requests;
    private bool _hasIds;
    private bool _isSorted = true;

    /// <summary>Checks that a mutation has increments and nothing else.</summary>
    /// <exception cref="MalformedDataException">The mutation contains something other than increments.</exception>
    public static void Validate(ReadOnlySpan<byte> mutation)
    {
        MutationReader.Validate(mutation);
        var reader = new MutationReader(mutation);
        while (reader.MoveNext())
        {
            var row = new RowReader(reader.Row);
            if ((EntryKind)reader.EntryKey[0] is not (EntryKind.Static or EntryKind.Row) || !row.RowDeletion.IsNone || row.HasMarker || row.HasRanges)
            {
                throw new MalformedDataException("an increment that does more than add");
            }

            while (row.MoveNext())
            {
                if (row.Part == RowPart.SimpleColumn || !row.CollectionDeletion.IsNone || (row.Part == RowPart.Element && row.Cell.Kind != CellKind.Plain))
                {
                    throw new MalformedDataException("an increment of what is no counter");
                }

                if (row.Part == RowPart.Element)
                {
                    CounterElement.Read(row.Cell.Value);
                }
            }
        }
    }

    /// <param name="mutation">
    /// A valid mutation of the same partition as earlier ones. It must stay unchanged until <c>Clear</c> is called.
    /// </param>
    /// <param name="id">The client's request id, or null.</param>
    public void Add(ReadOnlyMemory<byte> mutation, Guid? id = null)
    {
        var element = id is { } given ? CounterElement.KeyOf(given) : [];
        _requests++;
        _hasIds |= id is not null;
        var reader = new MutationReader(mutation.Span);
        while (reader.MoveNext())
        {
            mutation.Span.Overlaps(reader.EntryKey, out var at);
            var entryKey = mutation.Slice(at, reader.EntryKey.Length);
            var row = new RowReader(reader.Row);
            while (row.MoveNext())
            {
                if (row.Part == RowPart.Element)
                {
                    Add(new Increment(entryKey, row.Column, element, _requests, CounterElement.Read(row.Cell.Value)));
                }
            }
        }
    }

    public void Clear()
    {
        _increments.Clear();
        _requests = 0;
        _hasIds = false;
        _isSorted = true;
    }

    /// <summary>Builds the command that reads the replica's current state of the affected rows.</summary>
    /// <param name="mutation">Any one of the added mutations; it identifies the partition.</param>
    public ReadCommand Read(ReadOnlySpan<byte> mutation, long nowSeconds)
    {
        Sort();
        var slices = new List<RowSlice>();
        var withStatic = false;
        for (var i = 0; i < _increments.Count; i++)
        {
            var key = _increments[i].EntryKey;
            if ((EntryKind)key.Span[0] == EntryKind.Static)
            {
                withStatic = true;
            }
            else if (i == 0 || !key.Span.SequenceEqual(_increments[i - 1].EntryKey.Span))
            {
                slices.Add(RowSlice.Of(key));
            }
        }

        var partition = new MutationReader(mutation);
        return new ReadCommand
        {
            Table = partition.Table,
            Token = partition.Token,
            PartitionKey = partition.PartitionKey.ToArray(),
            NowSeconds = nowSeconds,
            Slices = slices,
            WithStatic = withStatic,
            Limit = int.MaxValue,
        };
    }

    /// <summary>Writes the mutation that adds the increments to the replica's sums.</summary>
    /// <param name="known">The partition's rows, from which the sums continue; null if there are none.</param>
    /// <param name="own">The element key of the replica's sums (<see cref="CounterElement.KeyOf(CountingId)"/>).</param>
    /// <param name="clock">The replica's clock before it read the rows.</param>
    /// <param name="mutation">Any one of the added mutations; it identifies the partition.</param>
    public void Write(PartitionRows? known, ReadOnlyMemory<byte> own, WriteTimestamp clock, CreationTime created, ReadOnlySpan<byte> mutation, IBufferWriter<byte> destination)
    {
        Sort();
        var partition = new MutationReader(mutation);
        var writer = new MutationWriter(destination, partition.Table, partition.Token, created, partition.PartitionKey);
        var row = new ArrayBufferWriter<byte>(64);
        var (change, ranges) = (new CounterChange(own, clock), known is { Ranges.Count: > 0 } ? new RangeDeletionIndex(known.Ranges) : null);
        var place = 0;
        for (var i = 0; i < _increments.Count;)
        {
            var key = _increments[i].EntryKey;
            row.ResetWrittenCount();
            var inRange = (EntryKind)key.Span[0] == EntryKind.Row ? ranges?.At(key.Span) : null;
            var deleted = NewestTimestamp.Later((known?.PartitionDeletion ?? Deletion.None).Timestamp, (inRange ?? Deletion.None).Timestamp);
            i = WriteRow(i, RowOf(known, key.Span, ref place), deleted, change, row);
            writer.Entry(key.Span, row.WrittenSpan);
        }

        writer.Finish();
    }

    /// <summary>Whether the row has reached the limit on increments with request ids.</summary>
    public static bool IsFullOfIds(ReadOnlySpan<byte> row)
    {
        var ids = 0;
        var reader = new RowReader(row);
        while (reader.MoveNext())
        {
            ids += reader.Part == RowPart.Element && reader.Cell.Kind == CellKind.Plain && CounterElement.IsOfId(reader.ElementKey) ? 1 : 0;
        }

        return ids >= Limits.CounterIdsMax;
    }

    /// <summary>Finds the stored row for a key by scanning forward: rows and increments are both sorted by key.</summary>
    private static ReadOnlySpan<byte> RowOf(PartitionRows? known, ReadOnlySpan<byte> entryKey, ref int place)
    {
        if ((EntryKind)entryKey[0] == EntryKind.Static)
        {
            return known is null ? default : known.Static.Span;
        }

        for (; place < (known?.Rows.Count ?? 0); place++)
        {
            var order = known!.Rows[place].EntryKey.Span.SequenceCompareTo(entryKey);
            if (order >= 0)
            {
                return order == 0 ? known.Rows[place].Row.Span : default;
            }
        }

        return default;
    }

    /// <returns>The index of the next row's first increment.</returns>
    private int WriteRow(int first, ReadOnlySpan<byte> known, WriteTimestamp deleted, CounterChange change, IBufferWriter<byte> destination)
    {
        var writer = new RowWriter(destination);
        var entryKey = _increments[first].EntryKey;
        var i = first;
        while (i < _increments.Count && _increments[i].EntryKey.Span.SequenceEqual(entryKey.Span))
        {
            var column = _increments[i].Column;
            change.Begin(known, column, deleted, _hasIds);
            for (var from = i; i < _increments.Count && _increments[i].Column == column && _increments[i].EntryKey.Span.SequenceEqual(entryKey.Span); i++)
            {
                var one = _increments[i];
                if (one.Element.Length == 0)
                {
                    change.Add(one.Amount);
                }
                else if (FirstWith(one.Element, from, i) == one.Request)
                {
                    change.AddById(one.Element, one.Amount);
                }
            }

            writer.BeginCollection(column, Deletion.None);
            change.Write(ref writer);
        }

        writer.Finish();
        return i;
    }

    /// <summary>Returns the sequence number of the first request with this id. Later requests with the id are retries and are not counted.</summary>
    private int FirstWith(byte[] element, int from, int at)
    {
        while (at > from && _increments[at - 1].Element.AsSpan().SequenceEqual(element))
        {
            at--;
        }

        return _increments[at].Request;
    }

    private void Add(in Increment increment)
    {
        _isSorted &= _increments.Count == 0 || _increments[^1].CompareTo(increment) <= 0;
        _increments.Add(increment);
    }

    private void Sort()
    {
        if (!_isSorted)
        {
            _increments.Sort();
            _isSorted = true;
        }
    }

    /// <param name="Element">The element key for the client's request id; empty if there is no id.</param>
    /// <param name="Request">The sequence number of the request that carried the increment.</param>
    private readonly record struct Increment(ReadOnlyMemory<byte> EntryKey, ColumnId Column, byte[] Element, int Request, long Amount) : IComparable<Increment>
    {
        public int CompareTo(Increment other)
        {
            var order = EntryKey.Span.SequenceCompareTo(other.EntryKey.Span);
            order = order != 0 ? order : Column.Value.CompareTo(other.Column.Value);
            order = order != 0 ? order : Element.AsSpan().SequenceCompareTo(other.Element);
            return order != 0 ? order : Request.CompareTo(other.Request);
        }
    }
}
