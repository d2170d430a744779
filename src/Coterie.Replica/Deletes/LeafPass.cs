using Coterie.Model.Deletes;
using Coterie.Model.Keys;
using Coterie.Storage;
using Coterie.Storage.Merkle;

namespace Coterie.Replica.Deletes;

/// <summary>A leaf as a pass has read it.</summary>
/// <param name="View">As it was before.</param>
/// <param name="Part">Its keys, or those that were asked for.</param>
/// <param name="IsWhole">These are all.</param>
/// <param name="IsVisible">What was last written to it was visible.</param>
/// <param name="Reading">Null: it is too large for a pass.</param>
/// <param name="Remainder">Of a leaf that is clean.</param>
internal sealed record PassedLeaf(LeafView View, KeyRange Part, bool IsWhole, bool IsVisible, SweepReading? Reading, LeafRemainder? Remainder);

/// <summary>
/// Reads leaves one after the other with one cursor, since most of what a sweep reads stays, and works out for each what goes. Runs where it may wait for the disk.
/// </summary>
internal sealed class LeafPass(IStorageEngine engine, TreeLeaves leaves, PurgeLimit limit)
{
    /// <summary>A pass ends with the leaf that reaches one of these. One that does so by itself is too large.</summary>
    private const int RowsMax = 16_384;
    private const int BytesMax = 1024 * 1024;

    private readonly PartitionDeletions _deletions = new(engine, limit);

    /// <summary>The last entry that was judged is the one right before the cursor's.</summary>
    private bool _follows;

    /// <param name="range">Nothing outside is looked at.</param>
    /// <param name="views">Some leaves that meet it, in order.</param>
    /// <returns>The first of them, at least one.</returns>
    /// <exception cref="StorageCorruptException">The bytes on disk are not what was written.</exception>
    /// <exception cref="Model.MalformedDataException">What was written is not what it should be.</exception>
    public List<PassedLeaf> Read(KeyRange range, IReadOnlyList<LeafView> views)
    {
        // Before anything is read: what was last written to a leaf must be visible to the read that counts.
        var areVisible = views.Select(view => leaves.TryBeginDating(view.Leaf)).ToArray();
        var all = range.Within(views[0].Start, views[^1].End);
        using var cursor = engine.ScanOnce(StorageArea.Data, all.Lower, all.Upper);
        var passed = new List<PassedLeaf>(views.Count);
        var isAtEntry = cursor.MoveNext();
        var (rows, bytes) = (0L, 0);
        while (passed.Count < views.Count && rows < RowsMax && bytes < BytesMax)
        {
            var view = views[passed.Count];
            var part = range.Within(view.Start, view.End);
            var isWhole = range.Lower.AsSpan().SequenceCompareTo(view.Start) <= 0 && range.Upper.AsSpan().SequenceCompareTo(view.End) >= 0;
            var remainder = view.IsClean ? new LeafRemainder(view.Leaf) : null;
            var reading = new SweepReading(_deletions, limit, isOfPartition: false, remainder);
            isAtEntry = isAtEntry && MoveTo(cursor, part.Lower) && Read(cursor, part.Upper, reading);
            (rows, bytes) = (rows + reading.Read, bytes + reading.Bytes);
            var isRead = reading.Read < RowsMax && reading.Bytes < BytesMax;
            if (isWhole && reading.Partitions.Count == 0)
            {
                remainder?.OldestLeft = reading.OldestLeft;
            }

            passed.Add(new PassedLeaf(view, part, isWhole, areVisible[passed.Count], isRead ? reading : null, remainder));
        }

        return passed;
    }

    /// <summary>To the first entry from the key on; false: there is none.</summary>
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

    /// <summary>Up to the key, or as much as one pass takes; false: there is nothing more.</summary>
    private bool Read(IStorageCursor cursor, byte[] upper, SweepReading reading)
    {
        var isAtEntry = true;
        while (isAtEntry && reading.Read < RowsMax && reading.Bytes < BytesMax)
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
