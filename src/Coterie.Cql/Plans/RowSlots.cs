using System.Buffers;
using System.Buffers.Binary;
using Coterie.Model.Counters;
using Coterie.Model.Rows;
using Coterie.Model.Types;

namespace Coterie.Cql.Plans;

/// <summary>
/// Locates the needed columns in an encoded row, in one pass. It holds only offsets, so the row must be passed again to write a column.
/// Reused from row to row.
/// </summary>
internal sealed class RowSlots(Projection projection, bool isStatic, long nowSeconds)
{
    private readonly Slot[] _slots = new Slot[projection.Slots.Length];
    private ElementPlace[] _elements = [];
    private int _elementCount;

    // Created when the first collection is written.
    private ByType? _order;

    /// <summary>Scans the row. Returns true if it is visible: its marker or any cell is live, even in an unneeded column.</summary>
    public bool Read(ReadOnlyMemory<byte> encoded)
    {
        Array.Clear(_slots);
        _elementCount = 0;
        if (encoded.IsEmpty)
        {
            return false;
        }

        var row = encoded.Span;
        var reader = new RowReader(row);
        var live = reader.HasMarker && reader.Marker.IsLive(nowSeconds);
        var slot = -1;
        while (reader.MoveNext())
        {
            if (reader.Part == RowPart.Collection)
            {
                slot = projection.SlotOf(isStatic, reader.Column);
                continue;
            }

            var cell = reader.Cell;
            if (!cell.IsLive(nowSeconds) || projection.Table.IsDropped(reader.Column))
            {
                continue;
            }

            live = true;
            if (reader.Part == RowPart.Element && projection.Table.IsCounter)
            {
                AddToCounter(slot, cell);
            }
            else if (reader.Part == RowPart.Element)
            {
                AddElement(row, slot, reader.ElementKey, cell);
            }
            else if ((slot = projection.SlotOf(isStatic, reader.Column)) >= 0)
            {
                _slots[slot] = new Slot
                {
                    IsPresent = true,
                    Start = OffsetOf(row, cell.Value),
                    Length = cell.Value.Length,
                    Timestamp = cell.Timestamp.Microseconds,
                    TimeToLive = TimeToLiveOf(cell),
                };
            }
        }

        return live;
    }

    public bool TryGetTimestamp(int slot, out long microseconds)
    {
        microseconds = _slots[slot].Timestamp;
        return _slots[slot].IsPresent;
    }

    /// <summary>Gets the remaining TTL. Returns false if there is no value or it never expires.</summary>
    public bool TryGetTimeToLive(int slot, out int seconds)
    {
        seconds = _slots[slot].TimeToLive;
        return _slots[slot].IsPresent && seconds >= 0;
    }

    /// <summary>Writes a column as [bytes].</summary>
    public void Write(ReadOnlyMemory<byte> row, int index, IBufferWriter<byte> destination)
    {
        ref var slot = ref _slots[index];
        if (!slot.IsPresent)
        {
            Wire.WriteNull(destination);
        }
        else if (projection.Table.IsCounter)
        {
            Wire.WriteBigInt(destination, slot.Sum);
        }
        else if (projection.Slots[index].Type.IsMultiCell)
        {
            WriteCollection(row, index, destination);
        }
        else
        {
            Wire.WriteBytes(destination, row.Span.Slice(slot.Start, slot.Length));
        }
    }

    /// <summary>Writes a list of the write times or TTLs of a multi-cell column's elements or fields, with null for missing ones.</summary>
    public void WriteStamps(ReadOnlyMemory<byte> row, int index, bool isTime, IBufferWriter<byte> destination)
    {
        if (!_slots[index].IsPresent)
        {
            Wire.WriteNull(destination);
            return;
        }

        var type = projection.Slots[index].Type;
        SortByType(row, type, index);
        var cells = _elements.AsSpan(_slots[index].Start, _slots[index].Length);
        var stamps = new ArrayBufferWriter<byte>();
        var count = type is UserType user ? user.Fields.Length : cells.Length;
        Wire.WriteInt32(stamps, count);
        for (var place = 0; place < count; place++)
        {
            if (type is UserType && (cells.IsEmpty || BinaryPrimitives.ReadUInt16BigEndian(row.Span[cells[0].KeyStart..]) != place))
            {
                Wire.WriteNull(stamps);
                continue;
            }

            if (isTime)
            {
                Wire.WriteBigInt(stamps, cells[0].Timestamp);
            }
            else if (cells[0].TimeToLive >= 0)
            {
                Wire.WriteInt(stamps, cells[0].TimeToLive);
            }
            else
            {
                Wire.WriteNull(stamps);
            }

            cells = cells[1..];
        }

        Wire.WriteBytes(destination, stamps.WrittenSpan);
    }

    /// <summary>Adds one replica's share to a counter. The counter's value is their sum, and its timestamp the latest of theirs.</summary>
    private void AddToCounter(int slot, in Cell cell)
    {
        if (slot >= 0)
        {
            ref var place = ref _slots[slot];
            place.Timestamp = place.IsPresent ? Math.Max(place.Timestamp, cell.Timestamp.Microseconds) : cell.Timestamp.Microseconds;
            place.Sum = unchecked(place.Sum + CounterElement.Read(cell.Value));
            place.TimeToLive = -1;
            place.IsPresent = true;
        }
    }

    private void AddElement(ReadOnlySpan<byte> row, int slot, ReadOnlySpan<byte> key, in Cell cell)
    {
        if (slot < 0)
        {
            return;
        }

        if (_elementCount == _elements.Length)
        {
            Array.Resize(ref _elements, Math.Max(16, _elementCount * 2));
        }

        ref var place = ref _slots[slot];
        if (!place.IsPresent)
        {
            place = new Slot { IsPresent = true, Start = _elementCount };
        }

        place.Length++;
        _elements[_elementCount++] = new ElementPlace(OffsetOf(row, key), key.Length, OffsetOf(row, cell.Value), cell.Value.Length, cell.Timestamp.Microseconds, TimeToLiveOf(cell));
    }

    private void WriteCollection(ReadOnlyMemory<byte> row, int index, IBufferWriter<byte> destination)
    {
        var type = projection.Slots[index].Type;
        var elements = _elements.AsSpan(_slots[index].Start, _slots[index].Length);
        if (type is UserType user)
        {
            WriteFields(row.Span, user, elements, destination);
            return;
        }

        SortByType(row, type, index);
        var length = sizeof(int);
        foreach (var element in elements)
        {
            length += type switch
            {
                ListType => sizeof(int) + element.ValueLength,
                SetType => sizeof(int) + element.KeyLength,
                _ => (2 * sizeof(int)) + element.KeyLength + element.ValueLength,
            };
        }

        Wire.WriteInt32(destination, length);
        Wire.WriteInt32(destination, elements.Length);
        foreach (var element in elements)
        {
            if (type is not ListType)
            {
                Wire.WriteBytes(destination, row.Span.Slice(element.KeyStart, element.KeyLength));
            }

            if (type is not SetType)
            {
                Wire.WriteBytes(destination, row.Span.Slice(element.ValueStart, element.ValueLength));
            }
        }
    }

    /// <summary>Writes a non-frozen UDT value. The cells are in field order.</summary>
    private static void WriteFields(ReadOnlySpan<byte> row, UserType type, ReadOnlySpan<ElementPlace> cells, IBufferWriter<byte> destination)
    {
        var length = type.Fields.Length * sizeof(int);
        foreach (var cell in cells)
        {
            length += cell.ValueLength;
        }

        Wire.WriteInt32(destination, length);
        for (var place = 0; place < type.Fields.Length; place++)
        {
            if (!cells.IsEmpty && BinaryPrimitives.ReadUInt16BigEndian(row[cells[0].KeyStart..]) == place)
            {
                Wire.WriteBytes(destination, row.Slice(cells[0].ValueStart, cells[0].ValueLength));
                cells = cells[1..];
            }
            else
            {
                Wire.WriteNull(destination);
            }
        }
    }

    /// <summary>Sorts set and map elements by type. Cells are in byte order, which differs for e.g. negative integers.</summary>
    private void SortByType(ReadOnlyMemory<byte> row, CqlType type, int index)
    {
        if (type switch { SetType set => set.Element, MapType map => map.Key, _ => null } is { } keys)
        {
            var order = _order ??= new ByType();
            (order.Row, order.Type) = (row, keys);
            if (!IsSorted(_elements.AsSpan(_slots[index].Start, _slots[index].Length), order))
            {
                Array.Sort(_elements, _slots[index].Start, _slots[index].Length, order);
            }
        }
    }

    /// <summary>Whether the elements are already sorted. They usually are, which avoids the allocation in Array.Sort.</summary>
    private static bool IsSorted(ReadOnlySpan<ElementPlace> elements, ByType order)
    {
        for (var i = 1; i < elements.Length; i++)
        {
            if (order.Compare(elements[i - 1], elements[i]) > 0)
            {
                return false;
            }
        }

        return true;
    }

    /// <summary>The cell's remaining TTL in seconds; −1 if it never expires.</summary>
    private int TimeToLiveOf(in Cell cell) => cell.Kind == CellKind.Expiring ? (int)(cell.ExpiresAtSeconds - nowSeconds) : -1;

    /// <summary>The offset of a part within the row; 0 for an empty part.</summary>
    private static int OffsetOf(ReadOnlySpan<byte> row, ReadOnlySpan<byte> part) => row.Overlaps(part, out var offset) ? offset : 0;

    /// <summary>
    /// One column's location. <see cref="Start"/> and <see cref="Length"/> count elements for a collection, otherwise bytes. Larger fields
    /// come first to keep it small, as there is one per column per read.
    /// </summary>
    private struct Slot
    {
        public long Timestamp;
        public int Start;
        public int Length;
        public int TimeToLive;
        public bool IsPresent;

        /// <summary>A counter's sum. It has no location in the row, so it is packed into Start and Length.</summary>
        public long Sum
        {
            readonly get => ((long)Length << 32) | (uint)Start;
            set => (Start, Length) = ((int)value, (int)(value >> 32));
        }
    }

    private sealed class ByType : IComparer<ElementPlace>
    {
        public ReadOnlyMemory<byte> Row { get; set; }

        public CqlType? Type { get; set; }

        public int Compare(ElementPlace x, ElementPlace y) => Type!.Compare(Row.Span.Slice(x.KeyStart, x.KeyLength), Row.Span.Slice(y.KeyStart, y.KeyLength));
    }

    internal readonly record struct ElementPlace(int KeyStart, int KeyLength, int ValueStart, int ValueLength, long Timestamp, int TimeToLive);
}
