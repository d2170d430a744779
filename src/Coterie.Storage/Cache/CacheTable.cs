namespace Coterie.Storage.Cache;

/// <summary>
/// A hash table whose entries live in native-memory segments. When all segments are full, the oldest is evicted and reused.
/// </summary>
/// <remarks>It is not thread-safe. A position is valid until the next allocation.</remarks>
internal sealed class CacheTable
{
    /// <summary>The largest segment size: enough for a row of the maximum size.</summary>
    public const int SegmentBytesMax = Limits.RowBytesMax + (1024 * 1024);
    public const int SegmentsMin = 8;

    private readonly CacheSegment?[] _segments;
    private int[] _heads = NewHeads(64);
    private int _count;
    private int _filling;

    public CacheTable(long bytes)
    {
        SegmentBytes = (int)Math.Min(bytes / SegmentsMin, SegmentBytesMax) & ~7;
        _segments = new CacheSegment?[SegmentBytes == 0 ? 0 : (int)Math.Min(bytes / SegmentBytes, int.MaxValue / SegmentBytes)];
    }

    public int SegmentBytes { get; }

    /// <summary>The number of bytes allocated.</summary>
    public long Bytes => _segments.Count(static segment => segment is not null) * (long)SegmentBytes + _heads.Length * sizeof(int);

    public CacheEntry this[int position] => _segments[position / SegmentBytes]!.At(position % SegmentBytes);

    /// <summary>Returns the entry's position, or -1.</summary>
    public int Find(ulong hash, ReadOnlySpan<byte> key)
    {
        var position = HeadOf((uint)hash);
        while (position >= 0)
        {
            var entry = this[position];
            if (entry.Hash == (uint)hash && entry.Key.SequenceEqual(key))
            {
                break;
            }

            position = entry.Next;
        }

        return position;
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

        if (_count == _heads.Length)
        {
            Grow();
        }

        var offset = segment.Append(bytes);
        var entry = segment.At(offset);
        entry.Begin((uint)hash, key, bytes);
        Link(_filling * SegmentBytes + offset, entry);
        _count++;
        return entry;
    }

    /// <summary>Removes an entry from the hash table. Its bytes are reclaimed when its segment is evicted.</summary>
    public void Unlink(int position)
    {
        var entry = this[position];
        ref var link = ref HeadOf(entry.Hash);
        while (link != position)
        {
            link = ref this[link].Next;
        }

        link = entry.Next;
        entry.IsLinked = false;
        _count--;
    }

    public void Clear()
    {
        Array.Fill(_heads, -1);
        _count = 0;
        _filling = 0;
        foreach (var segment in _segments)
        {
            segment?.Clear();
        }
    }

    private static int[] NewHeads(int length)
    {
        var heads = new int[length];
        Array.Fill(heads, -1);
        return heads;
    }

    private ref int HeadOf(uint hash) => ref _heads[hash & (uint)(_heads.Length - 1)];

    private void Link(int position, CacheEntry entry)
    {
        ref var head = ref HeadOf(entry.Hash);
        entry.Next = head;
        entry.IsLinked = true;
        head = position;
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
        _heads = NewHeads(_heads.Length * 2);
        for (var i = 0; i < _segments.Length; i++)
        {
            if (_segments[i] is not { } segment)
            {
                continue;
            }

            for (var offset = 0; offset < segment.Filled; offset += segment.At(offset).Bytes)
            {
                if (segment.At(offset).IsLinked)
                {
                    Link(i * SegmentBytes + offset, segment.At(offset));
                }
            }
        }
    }
}
