using System.Buffers;
using Coterie.Model.Deletes;
using Coterie.Model.Keys;
using Coterie.Model.Rows;

namespace Coterie.Replica.Deletes;

/// <summary>
/// Examines entries in key order, and collects the rows that a purge limit removes or shrinks and the partitions that have a purgeable
/// deletion. Unchanged rows use no memory.
/// </summary>
/// <param name="deletions">The current partition's deletions, which may carry over from the previous reading.</param>
/// <param name="isOfPartition">True if this reading is part of sweeping one whole partition and its deletions.</param>
/// <param name="remainder">Notified of each entry.</param>
internal sealed class SweepReading(PartitionDeletions deletions, PurgeLimit limit, bool isOfPartition, LeafRemainder? remainder)
{
    private readonly ArrayBufferWriter<byte> _left = new();
    private readonly List<SweptEntry> _entries = [];
    private readonly List<byte[]> _partitions = [];

    public IReadOnlyList<SweptEntry> Entries => _entries;

    /// <summary>The key prefixes of partitions with a deletion that can be swept once the rows that it shadows are gone.</summary>
    public IReadOnlyList<byte[]> Partitions => _partitions;

    public int Bytes { get; private set; }

    public long Read { get; private set; }

    /// <summary>The earliest purgeable creation or expiry time among the remaining data, in milliseconds.</summary>
    public long OldestLeft { get; private set; } = long.MaxValue;

    /// <param name="key">The entry's data key.</param>
    /// <param name="row">The stored row.</param>
    /// <param name="follows">True if the preceding entry was added too, so a partition that begins here is seen from its start.</param>
    /// <exception cref="Model.MalformedDataException">The stored entry is malformed.</exception>
    public void Add(ReadOnlySpan<byte> key, ReadOnlySpan<byte> row, bool follows)
    {
        Read++;
        deletions.MoveTo(key, purgeableOnly: true, isFirst: follows);
        var entryKey = key[deletions.PrefixLength..];
        if (entryKey[0] is (byte)EntryKind.Header or (byte)EntryKind.RangeTombstone)
        {
            AddDeletion(row);
            remainder?.Keep(key, row);
            return;
        }

        _left.ResetWrittenCount();
        var action = deletions.Purge.Row(entryKey, row, _left, out var oldest);
        OldestLeft = Math.Min(OldestLeft, oldest);
        if (action == PurgeAction.Keep)
        {
            remainder?.Keep(key, row);
        }
        else
        {
            remainder?.Replace(key, row, _left.WrittenSpan);
            byte[]? rest = action == PurgeAction.Remove ? null : _left.WrittenSpan.ToArray();
            _entries.Add(new SweptEntry(key.ToArray(), rest) { Over = deletions.Purge.Over(entryKey) });
            Bytes += key.Length + _left.WrittenCount;
        }
    }

    private void AddDeletion(ReadOnlySpan<byte> row)
    {
        if (!isOfPartition && deletions.Purge.HasPurgeable && (_partitions.Count == 0 || !deletions.Prefix.SequenceEqual(_partitions[^1])))
        {
            _partitions.Add(deletions.Prefix.ToArray());
        }

        // Leave purgeable deletions out of OldestLeft: the sweep of the whole partition either removes them or reports a failure.
        OldestLeft = RowPurge.IsPurgeable(new RowReader(row).RowDeletion, limit) ? OldestLeft : Math.Min(OldestLeft, RowPurge.OldestPurgeable(row));
    }
}
