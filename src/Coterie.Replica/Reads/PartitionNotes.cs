using System.Buffers.Binary;
using Coterie.Model.Keys;
using Coterie.Model.Reads;
using Coterie.Model.Rows;
using Coterie.Model.Threading;
using Coterie.Storage;
using Coterie.Storage.Writer;

namespace Coterie.Replica.Reads;

/// <summary>
/// What reads have found out about partitions and the next ones need not find out again: where nothing is alive, and the range tombstones, where there are many. Without it the head of a queue costs what
/// has been deleted there, and a row what has been deleted beside it, at each read, until it is swept.
/// </summary>
/// <remarks>
/// Invariants: a stretch stands for what the engine holds, whatever has been committed: a write cuts it before the engine has the write. What a sweep removes changes no stretch that
/// holds for a later horizon. The range tombstones are hidden while one comes, and forgotten before one goes. A read notes only what nobody was writing when it began, nor has since.
/// Only a memory of what is in the engine: when it is full some of it goes.
/// </remarks>
public sealed class PartitionNotes : IWriteListener
{
    private const int StripeCount = 1024;
    private const int PartitionsMax = 4_096;
    private const int StretchesMax = 1_024;
    private const int AllStretchesMax = 100_000;
    private const int RangesMax = 400_000;

    private readonly TrackedLock _lock = new();

    /// <summary>How many batches that the engine has now write to keys of such tokens.</summary>
    private readonly int[] _writes = new int[StripeCount];
    private readonly Dictionary<UInt128, Partition> _partitions = [];
    private readonly List<WriteWatch> _watches = [];
    private int _stretches;
    private int _ranges;
    private int _closed;

    /// <summary>Range tombstones that the engine has now, of partitions whose others are known.</summary>
    private int _comingRanges;

    /// <summary>For a read of the partition whose keys have this prefix: to be called before it opens its cursor, and ended.</summary>
    internal WriteWatch Watch(ReadOnlySpan<byte> prefix)
    {
        using (_lock.Enter())
        {
            var isQuiet = _closed == 0 && _writes[StripeOf(prefix)] == 0;
            var watch = new WriteWatch(prefix.ToArray(), PlaceOf(prefix), isQuiet, Find(prefix)?.Stretches ?? []);
            _watches.Add(watch);
            return watch;
        }
    }

    internal void End(WriteWatch watch)
    {
        using (_lock.Enter())
        {
            _watches.Remove(watch);
        }
    }

    /// <summary>The partition's stretches, in order, as they are in all that a cursor may see that has been opened since the watch began.</summary>
    internal Stretch[] StretchesOf(WriteWatch watch)
    {
        using (_lock.Enter())
        {
            return watch.Stretches;
        }
    }

    /// <summary>All range tombstones of the partition; null: they are not known.</summary>
    internal RangeTree? RangesOf(ReadOnlySpan<byte> prefix)
    {
        using (_lock.Enter())
        {
            return Find(prefix) is { Coming: 0 } partition ? partition.Ranges : null;
        }
    }

    /// <summary>Notes a stretch in the place of those that it overlaps, and joins it with its neighbours.</summary>
    internal void Add(WriteWatch watch, Stretch stretch)
    {
        using (_lock.Enter())
        {
            if (!watch.MayNote(stretch))
            {
                return;
            }

            var partition = Find(watch.Prefix) ?? new Partition(watch.Prefix, [], null);
            var known = partition.Stretches;
            var at = FirstBehind(known, stretch.From);
            var first = at;
            while (first > 0 && known[first - 1].Overlaps(stretch))
            {
                first--;
            }

            while (at < known.Length && known[at].Overlaps(stretch))
            {
                at++;
            }

            if (known[first..at].Any(other => other.IsBetterThan(stretch)))
            {
                return;
            }

            if (first > 0 && known[first - 1].Joins(stretch))
            {
                stretch = known[--first].With(stretch);
            }

            if (at < known.Length && stretch.Joins(known[at]))
            {
                stretch = stretch.With(known[at++]);
            }

            Set(partition with { Stretches = [.. known[..first], stretch, .. known[at..]] });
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
                    _ranges = _stretches = _comingRanges = 0;
                    _watches.ForEach(static watch => watch.Void());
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

    /// <summary>The stretches that a write of this entry does not change; of a silent one the row alone is cut out.</summary>
    internal static Stretch[] Without(Stretch[] stretches, ReadOnlySpan<byte> entryKey)
    {
        if (entryKey[0] != (byte)EntryKind.Row)
        {
            var key = entryKey.ToArray();
            return Array.Exists(stretches, stretch => stretch.IsChangedBy(key)) ? [.. stretches.Where(stretch => !stretch.IsChangedBy(key))] : stretches;
        }

        var at = FirstBehind(stretches, entryKey) - 1;
        if (at < 0 || !stretches[at].Contains(entryKey))
        {
            return stretches;
        }

        var stretch = stretches[at];
        var rest = new List<Stretch>(2);
        if (stretch.IsSilent)
        {
            if (!stretch.From.AsSpan().SequenceEqual(entryKey))
            {
                rest.Add(stretch with { To = entryKey.ToArray() });
            }

            // A key and what follows it at once: nothing lies between.
            byte[] next = [.. entryKey, 0];
            if (!next.AsSpan().SequenceEqual(stretch.To))
            {
                rest.Add(stretch with { From = next });
            }
        }

        return [.. stretches[..at], .. rest, .. stretches[(at + 1)..]];
    }

    /// <summary>The first of the stretches that begins behind the key.</summary>
    internal static int FirstBehind(ReadOnlySpan<Stretch> stretches, ReadOnlySpan<byte> entryKey)
    {
        int low = 0, high = stretches.Length;
        while (low < high)
        {
            var middle = (low + high) >>> 1;
            if (stretches[middle].From.AsSpan().SequenceCompareTo(entryKey) <= 0)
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

    /// <summary>Table and token.</summary>
    private static UInt128 PlaceOf(ReadOnlySpan<byte> key) =>
        new(BinaryPrimitives.ReadUInt32BigEndian(key), BinaryPrimitives.ReadUInt64BigEndian(key[sizeof(uint)..]));

    // Tokens are hashes already.
    private static int StripeOf(ReadOnlySpan<byte> key) => (int)(BinaryPrimitives.ReadUInt64BigEndian(key[sizeof(uint)..]) % StripeCount);

    /// <summary>So many that the walk over them costs more than each is worth: two neighbours become one. What is still too much is soon found again.</summary>
    private static Stretch[] Fold(Stretch[] stretches)
    {
        var folded = new List<Stretch>(stretches.Length);
        for (var i = 0; i < stretches.Length; i++)
        {
            folded.Add(i + 1 < stretches.Length && stretches[i].Touches(stretches[i + 1]) ? stretches[i].With(stretches[++i]) : stretches[i]);
        }

        return folded.Count < StretchesMax ? [.. folded] : [];
    }

    private Partition? Find(ReadOnlySpan<byte> prefix) =>
        _partitions.TryGetValue(PlaceOf(prefix), out var partition) && prefix.SequenceEqual(partition.Prefix) ? partition : null;

    private void Set(Partition partition)
    {
        var place = PlaceOf(partition.Prefix);
        Remove(place);
        if (partition.Stretches.Length > StretchesMax)
        {
            partition = partition with { Stretches = Fold(partition.Stretches) };
        }

        if (partition.Stretches.Length == 0 && partition.Ranges is null)
        {
            return;
        }

        var ranges = partition.Ranges?.Count ?? 0;
        while (_partitions.Count > 0 && (_partitions.Count >= PartitionsMax || _ranges + ranges > RangesMax || _stretches + partition.Stretches.Length > AllStretchesMax))
        {
            Remove(_partitions.Keys.First());
        }

        _partitions.Add(place, partition);
        _ranges += ranges;
        _comingRanges += partition.Coming;
        _stretches += partition.Stretches.Length;
    }

    private void Remove(UInt128 place)
    {
        if (_partitions.Remove(place, out var removed))
        {
            _ranges -= removed.Ranges?.Count ?? 0;
            _comingRanges -= removed.Coming;
            _stretches -= removed.Stretches.Length;
        }
    }

    private void Forget(in StorageBatch.Item item)
    {
        var place = PlaceOf(item.Key);
        foreach (var watch in _watches)
        {
            if (watch.Place == place && item.Key.StartsWith(watch.Prefix) && Tells(item, watch.Prefix.Length))
            {
                watch.Written(item.Key[watch.Prefix.Length..]);
            }
        }

        if (_partitions.TryGetValue(place, out var partition) && item.Key.StartsWith(partition.Prefix) && Tells(item, partition.Prefix.Length))
        {
            var entryKey = item.Key[partition.Prefix.Length..];
            var stretches = Without(partition.Stretches, entryKey);
            var isOfRanges = WriteWatch.IsOfRanges(entryKey);
            if (isOfRanges && partition.Ranges is not null && item.Operation is BatchOperation.Merge or BatchOperation.MergeSettled)
            {
                Set(partition with { Stretches = stretches, Coming = partition.Coming + 1 });
                return;
            }

            var ranges = isOfRanges ? null : partition.Ranges;
            if (stretches != partition.Stretches || ranges != partition.Ranges)
            {
                Set(partition with { Stretches = stretches, Ranges = ranges, Coming = ranges is null ? 0 : partition.Coming });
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

    /// <summary>
    /// Whether anything changes by it that may have been noted. What is swept is what there was nothing to say of, and a deletion goes after all that it shadows; a header may only say that there are ranges.
    /// </summary>
    private static bool Tells(in StorageBatch.Item item, int prefix) => (EntryKind)item.Key[prefix] switch
    {
        EntryKind.RangeTombstone => true,
        EntryKind.Header => item.Operation != BatchOperation.Delete && !new RowReader(item.Value).RowDeletion.IsNone,
        _ => item.Operation != BatchOperation.Delete,
    };

    private sealed record Partition(byte[] Prefix, Stretch[] Stretches, RangeTree? Ranges)
    {
        /// <summary>Of range tombstones that the engine has now. While there are any the others are not told.</summary>
        public int Coming { get; init; }
    }
}
