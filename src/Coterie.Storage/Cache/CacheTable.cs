using System.Runtime.CompilerServices;

namespace Coterie.Storage.Cache;

/// <summary>
/// A hash table whose entries live in native-memory segments. When all segments are full, the oldest is evicted and reused.
/// </summary>
/// <remarks>
/// It is not thread-safe. A position is valid until the next allocation. The slots hold the hashes and are probed linearly,
/// so a lookup reads only the entry that it finds. That matters because every write looks up its key, and reading any other
/// entry would cost a CPU cache miss.
/// </remarks>
internal sealed class CacheTable
{
    /// <summary>The largest segment size: enough for a row of the maximum size.</summary>
    public const int SegmentBytesMax = Limits.RowBytesMax + (1024 * 1024);
    public const int SegmentsMin = 8;

    /// <summary>The number of slots that a prefetch examines. Most keys are within this many slots of their home slot.</summary>
    private const int PrefetchedSlots = 3;

    private readonly CacheSegment?[] _segments;
    private Slot[] _slots = NewSlots(64);
    private int _count;
    private int _filling;

    public CacheTable(long bytes)
    {
        SegmentBytes = (int)Math.Min(bytes / SegmentsMin, SegmentBytesMax) & ~7;
        _segments = new CacheSegment?[SegmentBytes == 0 ? 0 : (int)Math.Min(bytes / SegmentBytes, int.MaxValue / SegmentBytes)];
    }

    public int SegmentBytes { get; }

    /// <summary>The number of bytes allocated.</summary>
    public long Bytes =>
        _segments.Count(static segment => segment is not null) * (long)SegmentBytes + (long)_slots.Length * Unsafe.SizeOf<Slot>();

    public CacheEntry this[int position] => _segments[position / SegmentBytes]!.At(position % SegmentBytes);

    /// <summary>Returns the entry's position, or -1.</summary>
    public int Find(ulong hash, ReadOnlySpan<byte> key)
    {
        for (var i = HomeOf((uint)hash); _slots[i] is { IsFree: false } slot; i = After(i))
        {
            if (slot.Hash == (uint)hash && this[slot.Position].Key.SequenceEqual(key))
            {
                return slot.Position;
            }
        }

        return -1;
    }

    /// <summary>Starts to fetch the memory that a lookup will need. It needs no lock, since a stale slot only wastes the fetch.</summary>
    public void Prefetch(ulong hash)
    {
        var slots = Volatile.Read(ref _slots);
        for (var i = (int)hash; i != (int)hash + PrefetchedSlots; i++)
        {
            if (slots[i & (slots.Length - 1)] is { IsFree: false } slot && slot.Hash == (uint)hash)
            {
                _segments[slot.Position / SegmentBytes]?.At(slot.Position % SegmentBytes).Prefetch();
            }
        }
    }

    public CacheEntry Allocate(ulong hash, ReadOnlySpan<byte> key, int bytes)
    {
        var segment = _segments[_filling] ??= new CacheSegment(SegmentBytes);
        if (!segment.HasRoom(bytes))
        {
            _filling = (_filling + 1) % _segments.Length;
            segment = _segments[_filling] ??= new CacheSegment(SegmentBytes);
            Empty(segment);
        }

        if (_count == _slots.Length / 4 * 3)
        {
            Grow();
        }

        var offset = segment.Append(bytes);
        var entry = segment.At(offset);
        entry.Begin((uint)hash, key, bytes);
        entry.IsLinked = true;
        Insert(new Slot((uint)hash, _filling * SegmentBytes + offset));
        _count++;
        return entry;
    }

    /// <summary>Removes an entry from the hash table. Its bytes are reclaimed when its segment is evicted.</summary>
    public void Unlink(int position)
    {
        var entry = this[position];
        var gap = HomeOf(entry.Hash);
        while (_slots[gap].Position != position)
        {
            gap = After(gap);
        }

        // Close the gap, because a lookup stops at a free slot: move each later slot into it whose probe sequence passes through the gap.
        var mask = _slots.Length - 1;
        for (var i = After(gap); !_slots[i].IsFree; i = After(i))
        {
            if (((i - HomeOf(_slots[i].Hash)) & mask) >= ((i - gap) & mask))
            {
                _slots[gap] = _slots[i];
                gap = i;
            }
        }

        _slots[gap] = Slot.Free;
        entry.IsLinked = false;
        _count--;
    }

    public void Clear()
    {
        Array.Fill(_slots, Slot.Free);
        _count = 0;
        _filling = 0;
        foreach (var segment in _segments)
        {
            segment?.Clear();
        }
    }

    private static Slot[] NewSlots(int length)
    {
        var slots = new Slot[length];
        Array.Fill(slots, Slot.Free);
        return slots;
    }

    private int HomeOf(uint hash) => (int)hash & (_slots.Length - 1);

    private int After(int slot) => (slot + 1) & (_slots.Length - 1);

    private void Insert(Slot slot)
    {
        var i = HomeOf(slot.Hash);
        while (!_slots[i].IsFree)
        {
            i = After(i);
        }

        _slots[i] = slot;
    }

    private void Empty(CacheSegment segment)
    {
        var start = _filling * SegmentBytes;
        for (var offset = 0; offset < segment.Filled; offset += segment.At(offset).Bytes)
        {
            if (segment.At(offset).IsLinked)
            {
                Unlink(start + offset);
            }
        }

        segment.Clear();
    }

    private void Grow()
    {
        var old = _slots;
        _slots = NewSlots(old.Length * 2);
        foreach (var slot in old)
        {
            if (!slot.IsFree)
            {
                Insert(slot);
            }
        }
    }

    private readonly record struct Slot(uint Hash, int Position)
    {
        public static Slot Free => new(0, -1);

        public bool IsFree => Position < 0;
    }
}
