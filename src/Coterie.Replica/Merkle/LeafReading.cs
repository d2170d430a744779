using Coterie.Model.Rows;
using Coterie.Model.Time;
using Coterie.Storage;
using Coterie.Storage.Merkle;

namespace Coterie.Replica.Merkle;

/// <summary>The hash and statistics of a run of entries that forms one Merkle tree leaf.</summary>
internal readonly record struct LeafContent(byte[] Start, LeafSum Sum);

/// <summary>Reads and hashes a Merkle tree leaf's entries, and splits it at keys whose hash marks the start of a leaf.</summary>
internal sealed class LeafReading
{
    private const int BytesPerCost = 1024;

    private readonly List<LeafContent> _contents = [];

    private LeafReading()
    {
    }

    /// <summary>The resulting leaves. The first leaf starts at the requested key, even if no entry has that key. No other leaf can be empty.</summary>
    public IReadOnlyList<LeafContent> Contents => _contents;

    /// <summary>The start of the first unread leaf, if the cost limit was reached; null if everything was read.</summary>
    public byte[]? ResumeAt { get; private set; }

    public long RowsRead { get; private set; }

    /// <summary>One for each row, and one more for each whole KiB in it.</summary>
    public long Cost { get; private set; }

    public LeafSum Total => _contents.Aggregate(LeafSum.Empty, static (total, content) => total.Plus(content.Sum));

    /// <summary>The leaves that replace the one that was read. Its unread rows become a dirty leaf with an estimated size.</summary>
    public List<Leaf> ToLeaves(in LeafView read)
    {
        var leaves = _contents.ConvertAll(static content => new Leaf(content.Start, new LeafRecord(LeafState.Clean, content.Sum)));
        if (ResumeAt is { } rest)
        {
            leaves.Add(new Leaf(rest, LeafRecord.Dirty(writes: read.EstimatedEntries - RowsRead)));
        }

        return leaves;
    }

    /// <param name="now">This node's current time. Data that expired before it counts as a tombstone.</param>
    /// <param name="costMax">Reading stops at the first leaf boundary after this <see cref="Cost"/>.</param>
    /// <param name="bits">See <see cref="MerkleLeaves.Bits"/>.</param>
    /// <exception cref="StorageCorruptException">The data on disk is corrupt.</exception>
    public static LeafReading Of(RowCursor rows, byte[] start, CreationTime now, long costMax, int bits = EntryHash.LeafBitsMin)
    {
        var reading = new LeafReading();
        var sum = LeafSum.Empty;
        while (rows.MoveNext())
        {
            reading.RowsRead++;
            reading.Cost += 1 + (rows.Row.Length / BytesPerCost);
            var entry = LeafSum.Of(rows.Key, rows.Row, now);
            if (entry.Count > 0 && EntryHash.StartsLeaf(EntryHash.OfKey(rows.Key), bits) && !rows.Key.SequenceEqual(start))
            {
                reading._contents.Add(new LeafContent(start, sum));
                (start, sum) = (rows.Key.ToArray(), LeafSum.Empty);
                if (reading.Cost > costMax)
                {
                    reading.ResumeAt = start;
                    return reading;
                }
            }

            sum = sum.Plus(entry);
        }

        reading._contents.Add(new LeafContent(start, sum));
        return reading;
    }
}
