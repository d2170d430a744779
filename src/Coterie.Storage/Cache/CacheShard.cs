using Coterie.Model.Keys;
using Coterie.Model.Pooling;
using Coterie.Model.Threading;

namespace Coterie.Storage.Cache;

/// <summary>Lets a reader cache the value that it reads after a miss, unless a key in the same hash stripe was written in between.</summary>
public readonly record struct CachePermit(bool IsGiven, uint Closings, uint Version);

/// <summary>One shard of the row cache. It keeps the entries of its table consistent with the engine, under one lock.</summary>
/// <remarks>
/// Invariant: an entry equals the engine's value, unless a write in flight hides it. Every key, cached or not, maps to a stripe, which counts the writes to
/// its keys and tracks whether one is in flight.
/// </remarks>
internal sealed class CacheShard(long bytesMax)
{
    private const int StripeCount = 1024;
    private const int EntriesOfSegmentMin = 4;

    /// <summary>The largest row that is cached for whole-row reads, which must copy it. A row that is read in part may be as large as a segment.</summary>
    private const int WholeBytesMax = 1024 * 1024;

    /// <summary>The largest row that a non-blocking (cachedOnly) read may process.</summary>
    private const int NonBlockingBytesMax = 64 * 1024;

    /// <summary>First rows are dropped after so many writes without a read, which have then cost about as much as a scan.</summary>
    private const int UnreadWritesMax = 32;

    private readonly PooledBuffer _edited = new();
    private readonly TrackedLock _lock = new();
    private readonly (uint Version, int Writes)[] _stripes = new (uint, int)[StripeCount];
    private readonly CacheTable _table = new(bytesMax);
    private int _closed;
    private uint _closings;
    private long _hits;
    private long _misses;

    public long Hits => Volatile.Read(ref _hits);

    public long Misses => Volatile.Read(ref _misses);

    public long Bytes
    {
        get
        {
            using (_lock.Enter())
            {
                return _table.Bytes;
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
            var position = _table.Find(hash, key);
            if (position >= 0 && cachedOnly && _table[position] is var one && (one.IsTooLong || one.Value.Length > NonBlockingBytesMax))
            {
                (found, permit) = (GetResult.NotCached, default);
                return true;
            }

            if (position >= 0 && _table[position] is { Writes: 0 } entry && TryTake(entry, selector, destination))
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
            var position = _table.Find(hash, key);
            return position >= 0 && _table[position].IsTooLong;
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

            var position = _table.Find(hash, key);
            if (position < 0)
            {
                Append(hash, key, exists, value, writes: 0, isSelected);
            }
            else if (!_table[position].LaterWrites.IsEmpty || _table[position].IsTooLong)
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
            var position = _table.Find(hash, FirstRows.KeyOf(partition));
            if (position >= 0 && _table[position] is { Writes: 0 } entry && new FirstRows(entry.Value).Covers(partition, isReversed, rows))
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
            if (!IsValid(permit, hash) || bytes > _table.SegmentBytes / EntriesOfSegmentMin)
            {
                return;
            }

            if (_table.Find(hash, key) is >= 0 and var position)
            {
                if (_table[position].TrySet(exists: true, rows))
                {
                    return;
                }

                _table.Unlink(position);
            }

            _table.Allocate(hash, key, bytes).TrySet(exists: true, rows);
        }
    }

    public void Remove(ulong hash, ReadOnlySpan<byte> key)
    {
        using (_lock.Enter())
        {
            if (_table.Find(hash, key) is >= 0 and var position)
            {
                _table.Unlink(position);
            }
        }
    }

    /// <inheritdoc cref="CacheTable.Prefetch"/>
    public void Prefetch(ulong hash) => _table.Prefetch(hash);

    /// <summary>Hides a key that a batch is about to write.</summary>
    public void Hide(ulong hash, ReadOnlySpan<byte> key)
    {
        using (_lock.Enter())
        {
            ref var stripe = ref StripeOf(hash);
            stripe.Version++;
            stripe.Writes++;
            var position = _table.Find(hash, key);
            if (position >= 0)
            {
                _table[position].Writes++;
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
            if (position >= 0 && isApplied && !TryEditFirstRows(_table[position], item, merge, merged))
            {
                _table.Unlink(position);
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
            _table.Clear();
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

    private ref (uint Version, int Writes) StripeOf(ulong hash) => ref _stripes[(hash >> 32) % StripeCount];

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
        var position = _table.Find(hash, key);
        if (position >= 0)
        {
            _table[position].Writes--;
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

    private void Merge(int position, ulong hash, in StorageBatch.Item item, RowMergeFunction merge, PooledBuffer merged)
    {
        var entry = _table[position];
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
                _table.Unlink(position);
            }
        }
        catch (MalformedDataException)
        {
            // Drops the entry, so that readers go to the engine, which counts and reports the malformed row.
            _table.Unlink(position);
        }
    }

    private void Replace(int position, ulong hash, ReadOnlySpan<byte> key, bool exists, ReadOnlySpan<byte> value, bool isSelected = false)
    {
        var entry = _table[position];
        if (!entry.TrySet(exists, value))
        {
            var writes = entry.Writes;
            _table.Unlink(position);
            Append(hash, key, exists, value, writes, isSelected);
        }
    }

    private void Append(ulong hash, ReadOnlySpan<byte> key, bool exists, ReadOnlySpan<byte> value, int writes, bool isSelected)
    {
        var bytes = CacheEntry.BytesFor(key.Length, value.Length);
        var isTooLong = bytes > (isSelected ? _table.SegmentBytes : Math.Min(_table.SegmentBytes / EntriesOfSegmentMin, WholeBytesMax));
        if (isTooLong)
        {
            value = [];
            bytes = CacheEntry.BytesFor(key.Length, 0);
            if (bytes > _table.SegmentBytes / EntriesOfSegmentMin)
            {
                return;
            }
        }

        var entry = _table.Allocate(hash, key, bytes);
        entry.TrySet(exists, value);
        entry.IsTooLong = isTooLong;
        entry.Writes = writes;
    }
}
