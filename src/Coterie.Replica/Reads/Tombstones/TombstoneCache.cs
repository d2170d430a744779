using System.Buffers.Binary;
using Coterie.Model.Keys;
using Coterie.Model.Reads;
using Coterie.Model.Rows;
using Coterie.Model.Threading;
using Coterie.Replica.Reads.Tombstones;
using Coterie.Storage;
using Coterie.Storage.Writer;

namespace Coterie.Replica.Reads;

/// <summary>A cache of each partition's ranges of dead rows and, if there are many, its range tombstones. Without the cache, every read of a queue's head, or
/// of a row among many deletions, would scan all the tombstones until they are swept.</summary>
/// <remarks>Invariants: a cached range of dead rows always matches the engine, because a write invalidates the range before reaching the engine. A sweep does
/// not change a range that is valid under a later horizon. A partition's cached range tombstones are not served while one is being added, and are dropped
/// before one is removed. A read caches only data that no write touched during the read. A full cache evicts entries.</remarks>
public sealed class TombstoneCache : IWriteListener
{
    private const int StripeCount = 1024;
    private const int PartitionsMax = 4_096;
    private const int DeadRangesMax = 1_024;
    private const int AllDeadRangesMax = 100_000;
    private const int RangesMax = 400_000;

    private readonly TrackedLock _lock = new();

    /// <summary>The number of writes in progress in the engine, per stripe of tokens.</summary>
    private readonly int[] _writes = new int[StripeCount];
    private readonly Dictionary<UInt128, Partition> _partitions = [];
    private readonly List<WriteWatch> _watches = [];
    private int _deadRanges;
    private int _ranges;
    private int _closed;

    /// <summary>The number of range tombstones being written to partitions whose range tombstones are cached.</summary>
    private int _comingRanges;

    /// <summary>Starts watching writes to a partition. A read calls this before it opens its cursor, and must end the watch.</summary>
    internal WriteWatch Watch(ReadOnlySpan<byte> prefix)
    {
        using (_lock.Enter())
        {
            var isQuiet = _closed == 0 && _writes[StripeOf(prefix)] == 0;
            var watch = new WriteWatch(prefix.ToArray(), PlaceOf(prefix), isQuiet, Find(prefix)?.DeadRanges ?? []);
            _watches.Add(watch);
            return watch;
        }
    }

    /// <summary>Returns a watch for a read of an earlier state, which skips the given ranges and caches nothing.</summary>
    internal static WriteWatch WatchOfPast(ReadOnlySpan<byte> prefix, DeadRange[] deadRanges) =>
        new(prefix.ToArray(), PlaceOf(prefix), isQuiet: false, deadRanges);

    internal void End(WriteWatch watch)
    {
        using (_lock.Enter())
        {
            _watches.Remove(watch);
        }
    }

    /// <summary>The partition's ranges of dead rows, in order, valid for any cursor opened since the watch began.</summary>
    internal DeadRange[] DeadRangesOf(WriteWatch watch)
    {
        using (_lock.Enter())
        {
            return watch.DeadRanges;
        }
    }

    /// <summary>Returns all range tombstones of the partition; null if they are not cached.</summary>
    internal RangeTree? RangesOf(ReadOnlySpan<byte> prefix)
    {
        using (_lock.Enter())
        {
            return Find(prefix) is { Coming: 0 } partition ? partition.Ranges : null;
        }
    }

    /// <summary>Caches a range of dead rows, replacing those that it overlaps and merging it with its neighbours.</summary>
    internal void Add(WriteWatch watch, DeadRange deadRange)
    {
        using (_lock.Enter())
        {
            if (!watch.MayNote(deadRange))
            {
                return;
            }

            var partition = Find(watch.Prefix) ?? new Partition(watch.Prefix, [], null);

            // A partition's ranges are all of one kind, that of its latest read.
            var known = partition.DeadRanges is [var one, ..] && one.IsLiveOnly != deadRange.IsLiveOnly ? [] : partition.DeadRanges;
            var at = FirstAfter(known, deadRange.From);
            var first = at;
            while (first > 0 && known[first - 1].Overlaps(deadRange))
            {
                first--;
            }

            while (at < known.Length && known[at].Overlaps(deadRange))
            {
                at++;
            }

            if (deadRange.IsLiveOnly)
            {
                deadRange = known[first..at].Aggregate(deadRange, static (union, other) => union.With(other));
            }
            else if (known[first..at].Any(other => other.IsBetterThan(deadRange)))
            {
                return;
            }

            if (first > 0 && known[first - 1].Joins(deadRange))
            {
                deadRange = known[--first].With(deadRange);
            }

            if (at < known.Length && deadRange.Joins(known[at]))
            {
                deadRange = deadRange.With(known[at++]);
            }

            Set(partition with { DeadRanges = [.. known[..first], deadRange, .. known[at..]] });
        }
    }

    internal void Add(WriteWatch watch, RangeTree ranges)
    {
        using (_lock.Enter())
        {
            if (watch.MayNoteRanges && ranges.Count <= RangesMax)
            {
                Set((Find(watch.Prefix) ?? new Partition(watch.Prefix, [], null)) with { Ranges = ranges });
            }
        }
    }

    /// <inheritdoc/>
    public void BeginWrite(StorageBatch batch)
    {
        using (_lock.Enter())
        {
            foreach (var item in batch)
            {
                if (item.Area != StorageArea.Data)
                {
                    continue;
                }

                if (item.Operation == BatchOperation.DeleteRange)
                {
                    _closed++;
                    _partitions.Clear();
                    _ranges = _deadRanges = _comingRanges = 0;
                    _watches.ForEach(static watch => watch.Invalidate());
                    continue;
                }

                _writes[StripeOf(item.Key)]++;
                if (_partitions.Count > 0 || _watches.Count > 0)
                {
                    Forget(item);
                }
            }
        }
    }

    /// <inheritdoc/>
    public void EndWrite(StorageBatch batch, bool isApplied)
    {
        using (_lock.Enter())
        {
            foreach (var item in batch)
            {
                if (item.Area != StorageArea.Data)
                {
                    continue;
                }

                if (item.Operation == BatchOperation.DeleteRange)
                {
                    _closed--;
                }
                else
                {
                    _writes[StripeOf(item.Key)]--;
                    if (_comingRanges > 0)
                    {
                        Arrived(item, isApplied);
                    }
                }
            }
        }
    }

    /// <summary>Returns the ranges that stay valid after a write of this entry. A range with no dead rows to report is split around the written row.</summary>
    internal static DeadRange[] Without(DeadRange[] deadRanges, ReadOnlySpan<byte> entryKey)
    {
        if (entryKey[0] != (byte)EntryKind.Row)
        {
            var key = entryKey.ToArray();
            return Array.Exists(deadRanges, deadRange => deadRange.IsChangedBy(key)) ? [.. deadRanges.Where(deadRange => !deadRange.IsChangedBy(key))] : deadRanges;
        }

        var at = FirstAfter(deadRanges, entryKey) - 1;
        if (at < 0 || !deadRanges[at].Contains(entryKey))
        {
            return deadRanges;
        }

        var deadRange = deadRanges[at];
        var rest = new List<DeadRange>(2);
        if (deadRange.IsSilent)
        {
            if (!deadRange.From.AsSpan().SequenceEqual(entryKey))
            {
                rest.Add(deadRange with { To = entryKey.ToArray() });
            }

            // Appending a zero byte gives the key's immediate successor.
            byte[] next = [.. entryKey, 0];
            if (!next.AsSpan().SequenceEqual(deadRange.To))
            {
                rest.Add(deadRange with { From = next });
            }
        }

        return [.. deadRanges[..at], .. rest, .. deadRanges[(at + 1)..]];
    }

    /// <summary>The index of the first range that begins after the key.</summary>
    internal static int FirstAfter(ReadOnlySpan<DeadRange> deadRanges, ReadOnlySpan<byte> entryKey)
    {
        int low = 0, high = deadRanges.Length;
        while (low < high)
        {
            var middle = (low + high) >>> 1;
            if (deadRanges[middle].From.AsSpan().SequenceCompareTo(entryKey) <= 0)
            {
                low = middle + 1;
            }
            else
            {
                high = middle;
            }
        }

        return low;
    }

    /// <summary>The table id and token of a data key, as one number.</summary>
    private static UInt128 PlaceOf(ReadOnlySpan<byte> key) =>
        new(BinaryPrimitives.ReadUInt32BigEndian(key), BinaryPrimitives.ReadUInt64BigEndian(key[sizeof(uint)..]));

    // A token is already a hash, so it selects the stripe directly.
    private static int StripeOf(ReadOnlySpan<byte> key) => (int)(BinaryPrimitives.ReadUInt64BigEndian(key[sizeof(uint)..]) % StripeCount);

    /// <summary>Merges adjacent ranges when a partition has too many. If too many remain, drops them all; later reads will find them again.</summary>
    private static DeadRange[] Fold(DeadRange[] deadRanges)
    {
        var folded = new List<DeadRange>(deadRanges.Length);
        for (var i = 0; i < deadRanges.Length; i++)
        {
            folded.Add(i + 1 < deadRanges.Length && deadRanges[i].Touches(deadRanges[i + 1]) ? deadRanges[i].With(deadRanges[++i]) : deadRanges[i]);
        }

        return folded.Count < DeadRangesMax ? [.. folded] : [];
    }

    private Partition? Find(ReadOnlySpan<byte> prefix) =>
        _partitions.TryGetValue(PlaceOf(prefix), out var partition) && prefix.SequenceEqual(partition.Prefix) ? partition : null;

    private void Set(Partition partition)
    {
        var place = PlaceOf(partition.Prefix);
        Remove(place);
        if (partition.DeadRanges.Length > DeadRangesMax)
        {
            partition = partition with { DeadRanges = Fold(partition.DeadRanges) };
        }

        if (partition.DeadRanges.Length == 0 && partition.Ranges is null)
        {
            return;
        }

        var ranges = partition.Ranges?.Count ?? 0;
        while (_partitions.Count > 0 && (_partitions.Count >= PartitionsMax || _ranges + ranges > RangesMax || _deadRanges + partition.DeadRanges.Length > AllDeadRangesMax))
        {
            Remove(_partitions.Keys.First());
        }

        _partitions.Add(place, partition);
        _ranges += ranges;
        _comingRanges += partition.Coming;
        _deadRanges += partition.DeadRanges.Length;
    }

    private void Remove(UInt128 place)
    {
        if (_partitions.Remove(place, out var removed))
        {
            _ranges -= removed.Ranges?.Count ?? 0;
            _comingRanges -= removed.Coming;
            _deadRanges -= removed.DeadRanges.Length;
        }
    }

    private void Forget(in StorageBatch.Item item)
    {
        var place = PlaceOf(item.Key);
        foreach (var watch in _watches)
        {
            if (watch.Place == place && item.Key.StartsWith(watch.Prefix) && MayInvalidate(item, watch.Prefix.Length))
            {
                watch.Written(item.Key[watch.Prefix.Length..]);
            }
        }

        if (_partitions.TryGetValue(place, out var partition) && item.Key.StartsWith(partition.Prefix) && MayInvalidate(item, partition.Prefix.Length))
        {
            var entryKey = item.Key[partition.Prefix.Length..];
            var deadRanges = Without(partition.DeadRanges, entryKey);
            var isOfRanges = WriteWatch.IsOfRanges(entryKey);
            if (isOfRanges && partition.Ranges is not null && item.Operation is BatchOperation.Merge or BatchOperation.MergeSettled)
            {
                Set(partition with { DeadRanges = deadRanges, Coming = partition.Coming + 1 });
                return;
            }

            var ranges = isOfRanges ? null : partition.Ranges;
            if (deadRanges != partition.DeadRanges || ranges != partition.Ranges)
            {
                Set(partition with { DeadRanges = deadRanges, Ranges = ranges, Coming = ranges is null ? 0 : partition.Coming });
            }
        }
    }

    private void Arrived(in StorageBatch.Item item, bool isApplied)
    {
        if (!_partitions.TryGetValue(PlaceOf(item.Key), out var partition) || partition.Coming == 0 || !item.Key.StartsWith(partition.Prefix)
            || !WriteWatch.IsOfRanges(item.Key[partition.Prefix.Length..]) || item.Operation is not (BatchOperation.Merge or BatchOperation.MergeSettled))
        {
            return;
        }

        var ranges = isApplied ? partition.Ranges!.With(new RangeDeletion(item.Key[partition.Prefix.Length..].ToArray(), new RowReader(item.Value).RowDeletion)) : null;
        Set(partition with { Ranges = ranges, Coming = ranges is null ? 0 : partition.Coming - 1 });
    }

    /// <summary>Whether a write can invalidate cached data. A sweep's removal of a row or header cannot, since a sweep removes only data that replies omit, and
    /// removes a deletion only after all that it shadows. A header that only flags range tombstones cannot either.</summary>
    private static bool MayInvalidate(in StorageBatch.Item item, int prefix) => (EntryKind)item.Key[prefix] switch
    {
        EntryKind.RangeTombstone => true,
        EntryKind.Header => item.Operation != BatchOperation.Delete && !new RowReader(item.Value).RowDeletion.IsNone,
        _ => item.Operation != BatchOperation.Delete,
    };

    private sealed record Partition(byte[] Prefix, DeadRange[] DeadRanges, RangeTree? Ranges)
    {
        /// <summary>The number of range tombstones being written. While there are any, the cached ones are not served.</summary>
        public int Coming { get; init; }
    }
}
