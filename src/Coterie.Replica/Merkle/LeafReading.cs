using Coterie.Model.Deletes;
using Coterie.Model.Rows;
using Coterie.Model.Time;
using Coterie.Storage;

namespace Coterie.Replica.Merkle;

/// <summary>The hash and statistics of a run of entries that forms one Merkle tree leaf.</summary>
internal readonly record struct LeafContent(byte[] Start, UInt128 Hash, long Count, long OldestPurgeable, long Tombstones);

/// <summary>Reads and hashes a Merkle tree leaf's entries, and splits it at keys whose hash marks the start of a leaf.</summary>
internal sealed class LeafReading
{
    private readonly List<LeafContent> _contents = [];

    private LeafReading()
    {
    }

    /// <summary>The resulting leaves. The first leaf starts at the requested key, even if no entry has that key. No other leaf can be empty.</summary>
    public IReadOnlyList<LeafContent> Contents => _contents;

    /// <summary>The start of the first unread leaf, if the row limit was reached; null if everything was read.</summary>
    public byte[]? ResumeAt { get; private set; }

    public long RowsRead { get; private set; }

    public DigestForm Form { get; private init; }

    /// <param name="engine">The engine, which is read in one consistent snapshot.</param>
    /// <param name="now">This node's current time. Data that expired before it counts as a tombstone.</param>
    /// <param name="rowsMax">Reading stops at the first leaf boundary after this many entries.</param>
    /// <exception cref="StorageCorruptException">The data on disk is corrupt.</exception>
    public static LeafReading Of(DigestForm form, IStorageEngine engine, byte[] start, byte[] end, CreationTime now, long rowsMax)
    {
        using var rows = StoredRows.Scan(engine, start, end);
        return Of(form, rows, start, now, rowsMax);
    }

    /// <summary>Reads a leaf from a cursor over its rows.</summary>
    internal static LeafReading Of(DigestForm form, RowCursor rows, byte[] start, CreationTime now, long rowsMax)
    {
        var reading = new LeafReading { Form = form };
        UInt128 hash = 0;
        var count = 0L;
        var oldest = long.MaxValue;
        var tombstones = 0L;
        while (rows.MoveNext())
        {
            reading.RowsRead++;
            if (!EntryHash.TryOf(form, rows.Key, rows.Row, out var entry))
            {
                continue;
            }

            if (EntryHash.StartsLeaf(EntryHash.OfKey(rows.Key)) && !rows.Key.SequenceEqual(start))
            {
                reading._contents.Add(new LeafContent(start, hash, count, oldest, tombstones));
                start = rows.Key.ToArray();
                (hash, count, oldest, tombstones) = (0, 0, long.MaxValue, 0);
                if (reading.RowsRead > rowsMax)
                {
                    reading.ResumeAt = start;
                    return reading;
                }
            }

            hash += entry;
            count++;
            var purgeable = RowPurge.OldestPurgeable(rows.Row);
            oldest = Math.Min(oldest, purgeable);
            tombstones += purgeable <= now.Milliseconds ? 1 : 0;
        }

        reading._contents.Add(new LeafContent(start, hash, count, oldest, tombstones));
        return reading;
    }
}
