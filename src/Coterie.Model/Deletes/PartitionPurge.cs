using System.Buffers;
using Coterie.Model.Keys;
using Coterie.Model.Reads;
using Coterie.Model.Rows;

namespace Coterie.Model.Deletes;

/// <summary>Purges tombstones from one partition entry by entry, so the partition may be larger than memory. There are three steps: register the header and
/// range tombstones; purge the rows, in any order and batch size; then purge the range tombstones and the header. Reads use only the first two steps, so they
/// omit exactly what a sweep would remove. Pure and not thread-safe; reusable after <see cref="Begin"/>.</summary>
/// <remarks>Partition and range deletions are removed last, since removing them earlier would make shadowed rows visible again. Only the deletions registered
/// in the first step are removed, because only the rows under those are known to be swept. A row that arrives under such a deletion during the sweep need not
/// be removed: it was created after the horizon, and so after the delete, however old its timestamp.</remarks>
public sealed class PartitionPurge
{
    private readonly List<RangeDeletion> _ranges = [];
    private readonly ArrayBufferWriter<byte> _scratch = new();
    private RangeDeletionIndex? _index;
    private PurgeLimit _limit;
    private Deletion _partition = Deletion.None;
    private bool _headerSaysRanges;

    /// <summary>The partition-level deletion, or <c>Deletion.None</c>.</summary>
    public Deletion Partition => _partition;

    /// <summary>Whether the header or a range tombstone seen so far can be swept once the rows that it shadows are gone.</summary>
    public bool HasPurgeable { get; private set; }

    /// <summary>The header says that there are range tombstones.</summary>
    public bool HasRanges => _headerSaysRanges;

    public void Begin(PurgeLimit limit)
    {
        _ranges.Clear();
        _index = null;
        _limit = limit;
        _partition = Deletion.None;
        _headerSaysRanges = HasPurgeable = false;
    }

    /// <exception cref="MalformedDataException">The row is not decodable.</exception>
    public void Header(ReadOnlySpan<byte> row)
    {
        var reader = new RowReader(row);
        _headerSaysRanges = reader.HasRanges;
        _partition = reader.RowDeletion;
        HasPurgeable |= RowPurge.IsPurgeable(_partition, _limit);
    }

    /// <summary>Registers a range tombstone; call it after <see cref="Header"/>. Unregistered range tombstones are neither applied nor swept.</summary>
    /// <exception cref="MalformedDataException">Key or row is not decodable.</exception>
    public void Range(ReadOnlySpan<byte> entryKey, ReadOnlySpan<byte> row)
    {
        EntryKey.ReadRangeTombstone(entryKey, out _, out _);
        var deletion = new RowReader(row).RowDeletion;
        var isShadowed = !deletion.IsNone && _partition.Shadows(deletion.Timestamp);
        if (!deletion.IsNone && !isShadowed)
        {
            _ranges.Add(new RangeDeletion(entryKey.ToArray(), deletion));
            _index = null;
        }

        HasPurgeable |= isShadowed || RowPurge.IsPurgeable(deletion, _limit);
    }

    /// <summary>The latest partition or range deletion that covers a row. Range tombstones do not cover the static row.</summary>
    public Deletion Over(ReadOnlySpan<byte> entryKey) => _ranges.Count == 0 || entryKey[0] != (byte)EntryKind.Row
        ? _partition
        : Deletion.Later(_partition, (_index ??= new RangeDeletionIndex(_ranges)).At(entryKey));

    /// <summary>Purges a row or the static row. On <see cref="PurgeAction.Replace"/>, the remainder is appended.</summary>
    /// <param name="oldestLeft"><see cref="RowPurge.OldestPurgeable"/> of the remaining row.</param>
    /// <exception cref="MalformedDataException">The row is not decodable.</exception>
    public PurgeAction Row(ReadOnlySpan<byte> entryKey, ReadOnlySpan<byte> row, IBufferWriter<byte> destination, out long oldestLeft)
    {
        var outer = Over(entryKey);
        oldestLeft = RowPurge.OldestPurgeable(row);
        if (outer.IsNone && oldestLeft >= (_limit.CoversAllTombstones ? long.MaxValue : _limit.Horizon.Milliseconds))
        {
            return PurgeAction.Keep;
        }

        _scratch.ResetWrittenCount();
        if (!RowPurge.Apply(row, outer, _limit, keepsRanges: true, _scratch))
        {
            oldestLeft = long.MaxValue;
            return PurgeAction.Remove;
        }

        if (_scratch.WrittenSpan.SequenceEqual(row))
        {
            return PurgeAction.Keep;
        }

        oldestLeft = RowPurge.OldestPurgeable(_scratch.WrittenSpan);
        destination.Write(_scratch.WrittenSpan);
        return PurgeAction.Replace;
    }

    /// <summary>Decides whether to remove a range tombstone, given its current value. Call it after all rows are purged. The tombstone is removed if the
    /// partition deletion shadows it, or if it is purgeable and unchanged since it was registered.</summary>
    public PurgeAction LastRange(ReadOnlySpan<byte> entryKey, ReadOnlySpan<byte> row)
    {
        var deletion = new RowReader(row).RowDeletion;
        if (deletion.IsNone || _partition.Shadows(deletion.Timestamp))
        {
            return PurgeAction.Remove;
        }

        return RowPurge.IsPurgeable(deletion, _limit) && WasRegistered(entryKey, deletion) ? PurgeAction.Remove : PurgeAction.Keep;
    }

    /// <summary>Purges the header, after all ranges. On <see cref="PurgeAction.Replace"/>, the remainder is appended.</summary>
    /// <param name="anyRangeLeft">Whether any range tombstone remains.</param>
    public PurgeAction LastHeader(ReadOnlySpan<byte> row, bool anyRangeLeft, IBufferWriter<byte> destination)
    {
        // If the partition deletion changed after the rows were swept, keep it: a later sweep must first remove the rows that it shadows.
        var limit = new RowReader(row).RowDeletion == _partition ? _limit : default;
        var scratch = new ArrayBufferWriter<byte>(row.Length + 1);
        if (!RowPurge.Apply(row, Deletion.None, limit, anyRangeLeft, scratch))
        {
            return PurgeAction.Remove;
        }

        if (scratch.WrittenSpan.SequenceEqual(row))
        {
            return PurgeAction.Keep;
        }

        destination.Write(scratch.WrittenSpan);
        return PurgeAction.Replace;
    }

    private bool WasRegistered(ReadOnlySpan<byte> entryKey, Deletion deletion)
    {
        // Binary search: range tombstones are stored and registered in key order.
        int low = 0, high = _ranges.Count;
        while (low < high)
        {
            var middle = (low + high) >>> 1;
            if (_ranges[middle].EntryKey.Span.SequenceCompareTo(entryKey) < 0)
            {
                low = middle + 1;
            }
            else
            {
                high = middle;
            }
        }

        return low < _ranges.Count && _ranges[low].Deletion == deletion && _ranges[low].EntryKey.Span.SequenceEqual(entryKey);
    }
}

/// <summary>What a purge does with one entry.</summary>
public enum PurgeAction : byte
{
    Keep = 0,

    /// <summary>Part of the entry is purged, and the remainder replaces it.</summary>
    Replace = 1,

    /// <summary>The whole entry is purged.</summary>
    Remove = 2,
}
