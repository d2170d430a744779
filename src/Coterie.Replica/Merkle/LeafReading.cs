using Coterie.Model.Deletes;
using Coterie.Model.Rows;
using Coterie.Model.Time;
using Coterie.Storage;

namespace Coterie.Replica.Merkle;

/// <summary>A run of entries as it was read: a leaf as it should be.</summary>
internal readonly record struct LeafContent(byte[] Start, UInt128 Hash, long Count, long OldestPurgeable, long Tombstones);

/// <summary>Reads a leaf's entries and cuts it where they say that a leaf starts.</summary>
internal sealed class LeafReading
{
    private readonly List<LeafContent> _contents = [];

    private LeafReading()
    {
    }

    /// <summary>The first has the start that was asked for, whether there is an entry with that key or not; it alone may be empty.</summary>
    public IReadOnlyList<LeafContent> Contents => _contents;

    /// <summary>Where the next leaf starts that was not read, because there was more than was asked for; null: everything was read.</summary>
    public byte[]? ResumeAt { get; private set; }

    public long RowsRead { get; private set; }

    /// <summary>What the hashes stand for.</summary>
    public DigestForm Form { get; private init; }

    /// <param name="form">What the hashes are to stand for.</param>
    /// <param name="engine">Read in one consistent state.</param>
    /// <param name="start">The leaf's first key.</param>
    /// <param name="end">The next leaf's.</param>
    /// <param name="now">By this node's clock: what expired before then counts as a tombstone.</param>
    /// <param name="rowsMax">Reading ends with the first leaf that ends behind so many entries.</param>
    /// <exception cref="StorageCorruptException">The bytes on disk are not what was written.</exception>
    public static LeafReading Of(DigestForm form, IStorageEngine engine, byte[] start, byte[] end, FormationTime now, long rowsMax)
    {
        using var rows = StoredRows.Scan(engine, start, end);
        return Of(form, rows, start, now, rowsMax);
    }

    /// <summary>The same of rows from the leaf's start to its end.</summary>
    internal static LeafReading Of(DigestForm form, RowCursor rows, byte[] start, FormationTime now, long rowsMax)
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
