using Coterie.Model.Rows;

namespace Coterie.Storage.Merkle;

/// <summary>Statistics of a table's Merkle leaves. Entries and tombstones (or expired cells) are as of each leaf's last count.</summary>
/// <param name="Dirty">The leaves without a hash.</param>
/// <param name="Writes">The writes to leaves since they were counted.</param>
public readonly record struct TableLeaves(int Leaves, int Dirty, long Entries, long Tombstones = 0, long Writes = 0);

/// <summary>A snapshot of a leaf, which covers the keys from its start up to <paramref name="End"/>.</summary>
/// <param name="AwaitsCheck">
/// Whether the leaf's rows are due to be verified, which for a summed leaf takes the other replicas: see docs/decisions/0004-trees.md.
/// </param>
public readonly record struct LeafView(Leaf Leaf, byte[] Start, byte[] End, LeafRecord Record, long LastBatch, bool AwaitsCheck = false)
{
    public LeafState State => Record.State;

    public LeafSum Sum => Record.Sum;

    /// <summary>
    /// A guess at the cost of reading the leaf. A dirty record on disk has no count, so the usual size stands in for it. Most writes to a
    /// summed leaf replace rows, or one of them would have split it.
    /// </summary>
    public long EstimatedEntries => Record.HasHash
        ? Sum.Count + Math.Min(Record.Writes, UsualEntries)
        : (Sum.Count == 0 ? UsualEntries : Sum.Count) + Record.Writes;

    private static int UsualEntries => 1 << EntryHash.LeafBitsMin;

    internal static LeafView Of(Leaf leaf, byte[] end) => new(leaf, leaf.Start, end, leaf.Record, leaf.LastBatch, leaf.AwaitsCheck);
}
