using Coterie.Model.Deletes;
using Coterie.Model.Rows;
using Coterie.Storage.Merkle;

namespace Coterie.Replica.Deletes;

/// <summary>
/// Computes a clean Merkle tree leaf's hash after a sweep. The hash is the sum of the row hashes, so the remaining rows need not be read
/// again. The result is valid only if the leaf has not been written to since the read.
/// </summary>
/// <param name="leaf">A leaf that was clean before the read began.</param>
internal sealed class LeafRemainder(Leaf leaf)
{
    private UInt128 _hash;
    private long _count;
    
    /// <summary>The number of swept rows that are left without tombstones or expiring cells.</summary>
    private int _settled;

    /// <summary>The earliest purgeable creation or expiry time left in the leaf; null if not all of the leaf was read.</summary>
    public long? OldestLeft { get; set; }

    /// <param name="left">The row after the sweep; empty if it is removed.</param>
    /// <exception cref="Model.MalformedDataException">A row cannot be decoded.</exception>
    public void Replace(ReadOnlySpan<byte> key, ReadOnlySpan<byte> row, ReadOnlySpan<byte> left)
    {
        if (EntryHash.TryOf(key, row, out var before))
        {
            _hash -= before;
            _count--;
        }

        _settled += left.IsEmpty || RowPurge.OldestPurgeable(left) == long.MaxValue ? 1 : 0;
        if (!left.IsEmpty && EntryHash.TryOf(key, left, out var after))
        {
            _hash += after;
            _count++;
        }
    }

    /// <summary>Returns the leaf after the sweep. Null if the leaf must be read again, or is empty and must be merged. Runs on the writer loop.</summary>
    public Leaf? ToLeaf() => leaf.IsClean && leaf.Count + _count > 0
        ? Leaf.Clean(leaf.Start, leaf.Hash + _hash, leaf.Count + _count, OldestLeft ?? leaf.OldestPurgeable, Math.Max(0, leaf.Tombstones - _settled))
        : null;
}
