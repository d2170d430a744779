using System.Buffers;
using Coterie.Model.Deletes;
using Coterie.Model.Keys;
using Coterie.Model.Messages;
using Coterie.Model.Rows;
using Coterie.Model.Time;
using Coterie.Replica.Deletes;
using Coterie.Replica.Merkle;
using Coterie.Storage;

namespace Coterie.Replica.RaftGroups;

/// <summary>
/// Hashes one page of the data that is live at a given time. Deletions, the data that they shadow and expired cells are left out, because
/// Raft members sweep them at different times. May block on the disk.
/// </summary>
internal sealed class LiveRowsDigest(IEngineSnapshot store, CreationTime liveAt)
{
    /// <summary>A page ends when its <see cref="PageDigest.Cost"/> reaches this.</summary>
    public const int CostMax = 4096;

    private const int BytesPerCost = 1024;

    private readonly PartitionDeletions _deletions = new(store, PurgeLimit.AllDeadAt(liveAt));
    private readonly ArrayBufferWriter<byte> _live = new();
    private UInt128 _hash;
    private uint _liveRows;
    private long _entries;
    private long _bytes;

    private uint Cost => (uint)(_entries + (_bytes / BytesPerCost));

    /// <param name="owned">The group's ranges of the table, in key order.</param>
    /// <param name="asked">The page begins at this range's start.</param>
    /// <exception cref="StorageCorruptException">The data on disk is corrupt.</exception>
    public PageDigest Read(IEnumerable<KeyRange> owned, KeyRange asked)
    {
        foreach (var (lower, upper) in owned.Select(range => range.Within(asked.Lower, asked.Upper)))
        {
            if (lower.AsSpan().SequenceCompareTo(upper) >= 0)
            {
                continue;
            }

            using var cursor = StoredRows.ScanOnce(store, lower, upper);
            for (var follows = false; cursor.MoveNext(); follows = true)
            {
                if (Cost >= CostMax)
                {
                    return new PageDigest(_hash, _liveRows, Cost, cursor.Key.ToArray());
                }

                Add(cursor.Key, cursor.Row, follows);
            }
        }

        return new PageDigest(_hash, _liveRows, Cost, asked.Upper);
    }

    /// <param name="follows">True if the preceding entry was added too, so a partition that begins here is seen from its start.</param>
    private void Add(ReadOnlySpan<byte> key, ReadOnlySpan<byte> row, bool follows)
    {
        (_entries, _bytes) = (_entries + 1, _bytes + key.Length + row.Length);
        UInt128 hash;
        bool counts;
        try
        {
            var live = LivePartOf(key, row, follows);
            hash = 0;
            counts = !live.IsEmpty && EntryHash.TryOf(key, live, out hash);
        }
        catch (MalformedDataException)
        {
            // An entry that cannot be decoded counts by its bytes. This member then differs from the others, and is refilled.
            (counts, hash) = (true, EntryHash.OfBytes(key, row));
        }

        if (counts)
        {
            (_hash, _liveRows) = (_hash + hash, _liveRows + 1);
        }
    }

    private ReadOnlySpan<byte> LivePartOf(ReadOnlySpan<byte> key, ReadOnlySpan<byte> row, bool follows)
    {
        _deletions.MoveTo(key, purgeableOnly: false, isFirst: follows);
        var entryKey = key[_deletions.PrefixLength..];
        if (entryKey is [(byte)EntryKind.Header or (byte)EntryKind.RangeTombstone, ..])
        {
            return [];
        }

        _live.ResetWrittenCount();
        return _deletions.Purge.Row(entryKey, row, _live, out _) == PurgeAction.Keep ? row : _live.WrittenSpan;
    }
}
