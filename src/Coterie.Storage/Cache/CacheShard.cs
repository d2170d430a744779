using Coterie.Model.Keys;
using Coterie.Model.Pooling;
using Coterie.Model.Threading;

namespace Coterie.Storage.Cache;

/// <summary>Lets a reader cache the value that it reads after a miss, unless a key in the same hash stripe was written in between.</summary>
public readonly record struct CachePermit(bool IsGiven, uint Closings, uint Version);

/// <summary>
/// One shard of the row cache: a hash table whose entries live in native-memory segments. When all segments are full, the oldest is evicted
/// and reused.
/// </summary>
/// <remarks>
/// Invariant: an entry equals the engine's value, unless a write in flight hides it. Every key, cached or not, maps to a stripe, which counts the writes to
/// its keys and tracks whether one is in flight.
/// </remarks>
internal sealed class CacheShard
{
    private const int StripeCount = 1024;
    private const int EntriesOfSegmentMin = 4;

    /// <summary>The largest segment size: enough for a row of the maximum size.</summary>
    public const int SegmentBytesMax = Limits.RowBytesMax + (1024 * 1024);
    public const int SegmentsMin = 8;

    /// <summary>The largest row that is cached for whole-row reads, which must copy it. A row that is read in part may be as large as a segment.</summary>
    private const int WholeBytesMax = 1024 * 1024;

    /// <summary>The largest row that a non-blocking (cachedOnly) read may process.</summary>
    private const int NonBlockingBytesMax = 64 * 1024;

    /// <summary>First rows are dropped after so many writes without a read, which have then cost about as much as a scan.</summary>
    private const int UnreadWritesMax = 32;

    private readonly PooledBuffer _edited = new();
    private readonly TrackedLock _lock = new();
    private readonly (uint Version, int Writes)[] _stripes = new (uint, int)[StripeCount];
    private readonly CacheSegment?[] _segments;
    private readonly int _segmentBytes;
    private int[] _heads = NewHeads(64);
    private int _count;
    private int _filling;
    private int _closed;
    private uint _closings;
    private long _hits;
    private long _misses;

    public CacheShard(long bytes)
    {
        _segmentBytes = (int)Math.Min(bytes / SegmentsMin, SegmentBytesMax) & ~7;
        _segments = new CacheSegment?[_segmentBytes == 0 ? 0 : (int)Math.Min(bytes / _segmentBytes, int.MaxValue / _segmentBytes)];
    }

    public long Hits => Volatile.Read(ref _hits);

    public long Misses => Volatile.Read(ref _misses);

    public long Bytes
    {
        get
        {
            using (_lock.Enter())
            {
                return _segments.Count(static segment => segment is not null) * (long)_segmentBytes + _heads.Length * sizeof(int);
            }
        }
    }

    /// <summary>
    /// Returns true if <paramref name="found"/> is the result. On false, the caller reads the engine, and caches the value using the
    /// permit.
    /// </summary>
    public bool TryGet(ulong hash, ReadOnlySpan<byte> key, PooledBuffer destination, bool cachedOnly, IRowSelector? selector, out GetResult found, out CachePermit permit)
    {
        using (_lock.Enter())
        {
            var position = Find(hash, key);
            if (position >= 0 && cachedOnly && EntryAt(position) is var one && (one.IsTooLong || one.Value.Length > NonBlockingBytesMax))
            {
                (found, permit) = (GetResult.NotCached, default);
                return true;
            }

            if (position >= 0 && EntryAt(position) is { Writes: 0 } entry && TryTake(entry, selector, destination))
            {
                _hits++;
                permit = default;
                found = entry.Exists ? GetResult.Found : GetResult.Absent;
                return true;
            }

            permit = Miss(hash);
            found = default;
            return false;
        }
    }

    /// <summary>Whether the row was too long to cache when it was last read.</summary>
    public bool IsTooLong(ulong hash, ReadOnlySpan<byte> key)
    {
        using (_lock.Enter())
        {
            var position = Find(hash, key);
            return position >= 0 && EntryAt(position).IsTooLong;
        }
    }

    /// <param name="exists">False if the engine has no value for the key.</param>
    public void Add(ulong hash, ReadOnlySpan<byte> key, bool exists, ReadOnlySpan<byte> value, in CachePermit permit, bool isSelected = false)
    {
        using (_lock.Enter())
        {
            if (!IsValid(permit, hash))
            {
                return;
            }

            var position = Find(hash, key);
            if (position < 0)
            {
                Append(hash, key, exists, value, writes: 0, isSelected);
            }
            else if (!EntryAt(position).LaterWrites.IsEmpty || EntryAt(position).IsTooLong)
            {
                Replace(position, hash, key, exists, value, isSelected);
            }
        }
    }

    /// <inheritdoc cref="RowCache.TryGetFirstRows"/>
    public bool TryGetFirstRows(
        ulong hash, ReadOnlySpan<byte> partition, bool isReversed, int rows, PooledBuffer destination, out CachePermit permit)
    {
        using (_lock.Enter())
        {
            var position = Find(hash, FirstRows.KeyOf(partition));
            if (position >= 0 && EntryAt(position) is { Writes: 0 } entry && new FirstRows(entry.Value).Covers(partition, isReversed, rows))
            {
                _hits++;
                entry.UnreadWrites = 0;
                destination.Truncate(0);
                destination.Write(entry.Value);
                permit = default;
                return true;
            }

            permit = Miss(hash);
            return false;
        }
    }

    /// <summary>Caches first rows with a quarter to spare. Writes never enlarge the entry; they push its last rows out.</summary>
    public void AddFirstRows(ulong hash, ReadOnlySpan<byte> key, ReadOnlySpan<byte> rows, in CachePermit permit)
    {
        var bytes = CacheEntry.BytesFor(key.Length, rows.Length, spareBytes: rows.Length / 4);
        using (_lock.Enter())
        {
            if (!IsValid(permit, hash) || bytes > _segmentBytes / EntriesOfSegmentMin)
            {
                return;
            }

            if (Find(hash, key) is >= 0 and var position)
            {
                if (EntryAt(position).TrySet(exists: true, rows))
                {
                    return;
                }

                Unlink(position);
            }

            Allocate(hash, key, bytes).TrySet(exists: true, rows);
        }
    }

    public void Remove(ulong hash, ReadOnlySpan<byte> key)
    {
        using (_lock.Enter())
        {
            if (Find(hash, key) is >= 0 and var position)
            {
                Unlink(position);
            }
        }
    }

    /// <summary>Hides a key that a batch is about to write.</summary>
    public void Hide(ulong hash, ReadOnlySpan<byte> key)
    {
        using (_lock.Enter())
        {
            ref var stripe = ref StripeOf(hash);
            stripe.Version++;
            stripe.Writes++;
            var position = Find(hash, key);
            if (position >= 0)
            {
                EntryAt(position).Writes++;
            }
        }
    }

    /// <summary>Unhides a key after its batch has ended, and updates the cached entry if the batch was applied.</summary>
    public void Show(ulong hash, in StorageBatch.Item item, bool isApplied, RowMergeFunction merge, PooledBuffer merged)
    {
        using (_lock.Enter())
        {
            var position = Unhide(hash, item.Key);
            if (position < 0 || !isApplied)
            {
                return;
            }

            switch (item.Operation)
            {
                case BatchOperation.Delete:
                    Replace(position, hash, item.Key, exists: false, []);
                    break;
                case BatchOperation.Put:
                    Replace(position, hash, item.Key, exists: true, item.Value);
                    break;
                default:
                    Merge(position, hash, item, merge, merged);
                    break;
            }
        }
    }

    /// <summary>Like <see cref="Show"/>, for the first rows of the written partition.</summary>
    public void ShowFirstRows(ulong hash, in StorageBatch.Item item, bool isApplied, RowMergeFunction merge, PooledBuffer merged)
    {
        using (_lock.Enter())
        {
            var position = Unhide(hash, FirstRows.KeyOf(item.Key));
            if (position >= 0 && isApplied && !TryEditFirstRows(EntryAt(position), item, merge, merged))
            {
                Unlink(position);
            }
        }
    }

    /// <summary>Clears the shard before a batch deletes a key range, and disables it until the batch has ended.</summary>
    public void Close()
    {
        using (_lock.Enter())
        {
            _closed++;
            _closings++;
            Array.Fill(_heads, -1);
            _count = 0;
            _filling = 0;
            foreach (var segment in _segments)
            {
                segment?.Clear();
            }
        }
    }

    public void Open()
    {
        using (_lock.Enter())
        {
            _closed--;
        }
    }

    private static bool TryTake(in CacheEntry entry, IRowSelector? selector, PooledBuffer destination)
    {
        if (entry.IsTooLong)
        {
            return false;
        }

        if (entry.Exists && selector?.TrySelect(entry.Value, entry.LaterWrites, destination) == true)
        {
            return true;
        }

        if (!entry.LaterWrites.IsEmpty || entry.Value.Length > WholeBytesMax)
        {
            return false;
        }

        destination.Write(entry.Value);
        return true;
    }

    private static int[] NewHeads(int length)
    {
        var heads = new int[length];
        Array.Fill(heads, -1);
        return heads;
    }

    private ref (uint Version, int Writes) StripeOf(ulong hash) => ref _stripes[(hash >> 32) % StripeCount];

    private ref int HeadOf(uint hash) => ref _heads[hash & (uint)(_heads.Length - 1)];

    private CacheEntry EntryAt(int position) => _segments[position / _segmentBytes]!.At(position % _segmentBytes);

    private CachePermit Miss(ulong hash)
    {
        _misses++;
        ref var stripe = ref StripeOf(hash);
        return new CachePermit(_closed == 0 && stripe.Writes == 0, _closings, stripe.Version);
    }

    private bool IsValid(in CachePermit permit, ulong hash) =>
        permit.IsGiven && permit.Closings == _closings && permit.Version == StripeOf(hash).Version;

    /// <summary>Undoes <see cref="Hide"/>, and returns the entry's position.</summary>
    private int Unhide(ulong hash, ReadOnlySpan<byte> key)
    {
        StripeOf(hash).Writes--;
        var position = Find(hash, key);
        if (position >= 0)
        {
            EntryAt(position).Writes--;
        }

        return position;
    }

    private bool TryEditFirstRows(CacheEntry entry, in StorageBatch.Item item, RowMergeFunction merge, PooledBuffer merged)
    {
        var rows = new FirstRows(entry.Value);
        if (!item.Key.StartsWith(rows.Partition) || item.Key[rows.Partition.Length] != (byte)EntryKind.Row)
        {
            return true;
        }

        if (++entry.UnreadWrites > UnreadWritesMax || item.Value.Length > FirstRows.BytesMax)
        {
            return false;
        }

        try
        {
            rows.Apply(item, merge, merged, _edited, entry.Capacity);
            return entry.TrySet(exists: true, _edited.Span);
        }
        catch (MalformedDataException)
        {
            return false;
        }
    }

    private int Find(ulong hash, ReadOnlySpan<byte> key)
    {
        var position = HeadOf((uint)hash);
        while (position >= 0)
        {
            var entry = EntryAt(position);
            if (entry.Hash == (uint)hash && entry.Key.SequenceEqual(key))
            {
                break;
            }

            position = entry.Next;
        }

        return position;
    }

    private void Merge(int position, ulong hash, in StorageBatch.Item item, RowMergeFunction merge, PooledBuffer merged)
    {
        var entry = EntryAt(position);
        if (entry.IsTooLong)
        {
            return;
        }

        if (!entry.Exists)
        {
            Replace(position, hash, item.Key, exists: true, item.Value);
            return;
        }

        try
        {
            merged.Truncate(0);
            if (!entry.IsLong)
            {
                merge(entry.Value, item.Value, merged);
                Replace(position, hash, item.Key, exists: true, merged.Span);
                return;
            }

            if (entry.LaterWrites.IsEmpty)
            {
                merged.Write(item.Value);
            }
            else
            {
                merge(entry.LaterWrites, item.Value, merged);
            }

            if (!entry.TrySetLaterWrites(merged.Span))
            {
                Unlink(position);
            }
        }
        catch (MalformedDataException)
        {
            // Drops the entry, so that readers go to the engine, which counts and reports the malformed row.
            Unlink(position);
        }
    }

    private void Replace(int position, ulong hash, ReadOnlySpan<byte> key, bool exists, ReadOnlySpan<byte> value, bool isSelected = false)
    {
        var entry = EntryAt(position);
        if (!entry.TrySet(exists, value))
        {
            var writes = entry.Writes;
            Unlink(position);
            Append(hash, key, exists, value, writes, isSelected);
        }
    }

    private void Append(ulong hash, ReadOnlySpan<byte> key, bool exists, ReadOnlySpan<byte> value, int writes, bool isSelected)
    {
        var bytes = CacheEntry.BytesFor(key.Length, value.Length);
        var isTooLong = bytes > (isSelected ? _segmentBytes : Math.Min(_segmentBytes / EntriesOfSegmentMin, WholeBytesMax));
        if (isTooLong)
        {
            value = [];
            bytes = CacheEntry.BytesFor(key.Length, 0);
            if (bytes > _segmentBytes / EntriesOfSegmentMin)
            {
                return;
            }
        }

        var entry = Allocate(hash, key, bytes);
        entry.TrySet(exists, value);
        entry.IsTooLong = isTooLong;
        entry.Writes = writes;
    }

    private CacheEntry Allocate(ulong hash, ReadOnlySpan<byte> key, int bytes)
    {
        var segment = _segments[_filling] ??= new CacheSegment(_segmentBytes);
        if (!segment.HasRoom(bytes))
        {
            _filling = (_filling + 1) % _segments.Length;
            segment = _segments[_filling] ??= new CacheSegment(_segmentBytes);
            Empty(segment);
        }

        if (_count == _heads.Length)
        {
            Grow();
        }

        var offset = segment.Append(bytes);
        var entry = segment.At(offset);
        entry.Begin((uint)hash, key, bytes);
        Link(_filling * _segmentBytes + offset, entry);
        _count++;
        return entry;
    }

    private void Link(int position, CacheEntry entry)
    {
        ref var head = ref HeadOf(entry.Hash);
        entry.Next = head;
        entry.IsLinked = true;
        head = position;
    }

    /// <summary>Removes an entry from the hash table. Its bytes are reclaimed when its segment is evicted.</summary>
    private void Unlink(int position)
    {
        var entry = EntryAt(position);
        ref var link = ref HeadOf(entry.Hash);
        while (link != position)
        {
            link = ref EntryAt(link).Next;
        }

        link = entry.Next;
        entry.IsLinked = false;
        _count--;
    }

    private void Empty(CacheSegment segment)
    {
        var start = _filling * _segmentBytes;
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
                    Link(i * _segmentBytes + offset, segment.At(offset));
                }
            }
        }
    }
}
