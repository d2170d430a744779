using Coterie.Model.Deletes;
using Coterie.Model.Rows;
using Coterie.Storage.Merkle;

namespace Coterie.Replica.Deletes;

/// <summary>
/// What a sweep leaves of a leaf that is clean: its hash is the sum of its rows', so that those that stay need not be read again. Worked out as rows are read, and valid
/// only if nobody has written to the leaf since.
/// </summary>
/// <param name="leaf">Clean when it was looked at, before anything was read.</param>
internal sealed class LeafRemainder(Leaf leaf)
{
    private readonly DigestForm _form = leaf.Form;
    private UInt128 _hash;
    private long _count;
    
    /// <summary>Rows that have no tombstone and no expiry any more.</summary>
    private int _settled;

    /// <summary>Of everything that the leaf is left with, if all of it was read, the least formation or expiry that could be swept one day. Null: not all was read.</summary>
    public long? OldestLeft { get; set; }

    /// <param name="left">Empty: nothing.</param>
    /// <exception cref="Model.MalformedDataException">A row is not decodable.</exception>
    public void Replace(ReadOnlySpan<byte> key, ReadOnlySpan<byte> row, ReadOnlySpan<byte> left)
    {
        if (EntryHash.TryOf(_form, key, row, out var before))
        {
            _hash -= before;
            _count--;
        }

        _settled += left.IsEmpty || RowPurge.OldestPurgeable(left) == long.MaxValue ? 1 : 0;
        if (!left.IsEmpty && EntryHash.TryOf(_form, key, left, out var after))
        {
            _hash += after;
            _count++;
        }
    }

    /// <summary>On the writer loop. Null: the leaf has to be read again, if only to be joined with the one before it because nothing is left in it.</summary>
    public Leaf? ToLeaf() => leaf.IsClean && leaf.Count + _count > 0
        ? Leaf.Clean(leaf.Start, _form, leaf.Hash + _hash, leaf.Count + _count, OldestLeft ?? leaf.OldestPurgeable, Math.Max(0, leaf.Tombstones - _settled))
        : null;
}
