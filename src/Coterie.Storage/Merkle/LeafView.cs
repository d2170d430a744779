using Coterie.Model.Rows;

namespace Coterie.Storage.Merkle;

/// <summary>Statistics of a table's Merkle leaves. Entries and tombstones (or expired cells) are as of each leaf's last hash.</summary>
public readonly record struct TableLeaves(int Leaves, int Dirty, long Entries, long Tombstones = 0);

/// <summary>A snapshot of a leaf, which covers the keys from <paramref name="Start"/> up to <paramref name="End"/>.</summary>
public readonly record struct LeafView(
    Leaf Leaf, byte[] Start, byte[] End, LeafState State, UInt128 Hash, long Count, long OldestPurgeable,
    long LastBatch, int WritesSince, long Tombstones)
{
    public bool IsClean => State == LeafState.Clean;

    public bool HasHash => State is LeafState.Clean or LeafState.Tracked;

    /// <summary>A guess at the cost of reading the leaf. A dirty record on disk has no count, so the usual size stands in for it.</summary>
    public long EstimatedEntries => (Count == 0 && !IsClean ? 1 << EntryHash.LeafBitsMin : Count) + WritesSince;

    internal static LeafView Of(Leaf leaf, byte[] end) =>
        new(leaf, leaf.Start, end, leaf.State, leaf.Hash, leaf.Count, leaf.OldestPurgeable, leaf.LastBatch,
            leaf.WritesSince, leaf.Tombstones);
}
