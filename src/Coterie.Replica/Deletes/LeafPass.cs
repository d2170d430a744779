using Coterie.Model.Deletes;
using Coterie.Model.Keys;
using Coterie.Model.Time;
using Coterie.Storage;
using Coterie.Storage.Merkle;

namespace Coterie.Replica.Deletes;

/// <summary>The result of reading one Merkle tree leaf in a sweep pass.</summary>
/// <param name="View">The leaf's state before the read.</param>
/// <param name="Part">The part of the leaf's key range that was requested.</param>
/// <param name="IsWhole">True if that part is the whole leaf.</param>
/// <param name="IsVisible">True if the last write to the leaf was visible to the read.</param>
/// <param name="Reading">The entries to sweep; null if the leaf is too large for a pass.</param>
/// <param name="Remainder">The leaf's hash after the sweep; null if the pass cannot tell it.</param>
internal sealed record PassedLeaf(LeafView View, KeyRange Part, bool IsWhole, bool IsVisible, SweepReading? Reading, LeafRemainder? Remainder);

/// <summary>Reads consecutive Merkle tree leaves and finds what to sweep in each. Uses one cursor for all the leaves, since most rows are not swept. May block
/// on the disk.</summary>
/// <param name="rowsMax">
/// A pass ends after the leaf in which it reaches this limit or BytesMax. A leaf that reaches a limit by itself is too large for a pass.
/// </param>
internal sealed class LeafPass(IStorageEngine engine, MerkleLeaves leaves, PurgeLimit limit, int rowsMax, CreationTime now)
{
    private const int BytesMax = 1024 * 1024;

    private readonly PartitionDeletions _deletions = new(engine, limit);

    /// <summary>True if the last entry examined directly precedes the cursor's entry.</summary>
    private bool _follows;

    /// <param name="range">Only keys in this range are read.</param>
    /// <param name="views">Leaves that overlap the range, in order.</param>
    /// <returns>The results for the leading leaves that fit in one pass; at least one.</returns>
    /// <exception cref="StorageCorruptException">The data on disk is corrupt.</exception>
    /// <exception cref="Model.MalformedDataException">A stored entry is malformed.</exception>
    public List<PassedLeaf> Read(KeyRange range, IReadOnlyList<LeafView> views)
    {
        // Check before reading: the read can compute a leaf's oldest purgeable time only if the leaf's last write is visible to the read.
        var areVisible = views.Select(view => leaves.TryBeginAgeScan(view)).ToArray();
        var all = range.Within(views[0].Start, views[^1].End);
        using var cursor = engine.ScanOnce(StorageArea.Data, all.Lower, all.Upper);
        var passed = new List<PassedLeaf>(views.Count);
        var isAtEntry = cursor.MoveNext();
        var (rows, bytes) = (0L, 0);
        while (passed.Count < views.Count && rows < rowsMax && bytes < BytesMax)
        {
            var view = views[passed.Count];
            var part = range.Within(view.Start, view.End);
            var isWhole = range.Lower.AsSpan().SequenceCompareTo(view.Start) <= 0 && range.Upper.AsSpan().SequenceCompareTo(view.End) >= 0;
            var remainder = isWhole && view.State == LeafState.Summed ? LeafRemainder.OfWhole(now) : LeafRemainder.OfClean(view);
            var reading = new SweepReading(_deletions, limit, isOfPartition: false, remainder);
            isAtEntry = isAtEntry && MoveTo(cursor, part.Lower) && Read(cursor, part.Upper, reading);
            (rows, bytes) = (rows + reading.Read, bytes + reading.Bytes);
            var isRead = reading.Read < rowsMax && reading.Bytes < BytesMax;
            if (isWhole && reading.Partitions.Count == 0)
            {
                remainder?.OldestLeft = reading.OldestLeft;
            }

            passed.Add(new PassedLeaf(view, part, isWhole, areVisible[passed.Count], isRead ? reading : null, remainder));
        }

        return passed;
    }

    /// <summary>Moves to the first entry at or after the key. Returns false if there is none.</summary>
    private bool MoveTo(IStorageCursor cursor, byte[] key)
    {
        if (cursor.Key.SequenceCompareTo(key) >= 0)
        {
            return true;
        }

        _follows = false;
        cursor.SkipTo(key);
        return cursor.MoveNext();
    }

    /// <summary>Reads up to the key or the limits of a pass. Returns false if the cursor is exhausted.</summary>
    private bool Read(IStorageCursor cursor, byte[] upper, SweepReading reading)
    {
        var isAtEntry = true;
        while (isAtEntry && reading.Read < rowsMax && reading.Bytes < BytesMax)
        {
            var key = cursor.Key;
            if (key.SequenceCompareTo(upper) >= 0)
            {
                break;
            }

            reading.Add(key, cursor.Value, _follows);
            _follows = true;
            isAtEntry = cursor.MoveNext();
        }

        return isAtEntry;
    }
}
