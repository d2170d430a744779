using Coterie.Storage;
using Coterie.Storage.Merkle;

namespace Coterie.Replica.Merkle;

/// <summary>
/// Replaces a Merkle tree leaf with the leaves that a read of its rows produced. They are clean if the leaf was not written to since the
/// read, and tracked if all later writes were logged. The leaf is split either way, since boundaries do not depend on values.
/// </summary>
/// <param name="reading">Taken from a snapshot that includes the last write that the view records.</param>
internal sealed class LeafRewrite(MerkleLeaves leaves, LeafView view, LeafReading reading)
    : OptimisticWrite(leaves, new LeafBasis([(view.Leaf, view.LastBatch)]))
{
    private readonly MerkleLeaves _leaves = leaves;

    public override int Bytes => 128 * reading.Contents.Count;

    /// <summary>The number of clean or tracked leaves that resulted. Valid once the write is durable.</summary>
    public int Hashed { get; private set; }

    protected override void AppendUnchanged(StorageBatch batch) => Append(batch, LeafState.Clean);

    protected override void AppendChanged(StorageBatch batch)
    {
        // A replaced leaf's records would be orphans. A leaf that was clean when it was chosen keeps following its old hash.
        if (view.Leaf is { IsCurrent: true, State: LeafState.Rehashing or LeafState.Unknown })
        {
            Append(batch, view.Leaf.State == LeafState.Rehashing ? LeafState.Tracked : LeafState.Unknown);
        }
    }

    private void Append(StorageBatch batch, LeafState state)
    {
        var parts = new List<Leaf>(reading.Contents.Count + 1);
        foreach (var (start, sum) in reading.Contents)
        {
            // An empty leaf merges into its predecessor, except for a table's first leaf, which has none.
            if (state == LeafState.Clean && sum.Count == 0 && start.Length > sizeof(uint))
            {
                batch.Delete(StorageArea.Trees, start);
                continue;
            }

            parts.Add(state == LeafState.Clean
                ? Leaf.Clean(start, sum)
                : Leaf.Written(start, sum, state, view.Leaf.OldestPurgeable));
        }

        if (reading.ResumeAt is { } rest)
        {
            // The unread rows become a dirty leaf with an estimated row count. If that is too large, it is split even while it is hot.
            parts.Add(Leaf.Dirty(rest, view.Leaf.OldestPurgeable, view.EstimatedEntries - reading.RowsRead));
        }

        foreach (var leaf in parts)
        {
            leaf.PutRecord(batch);
        }

        _leaves.Replace(view.Leaf, parts);
        Hashed = state == LeafState.Unknown ? 0 : reading.Contents.Count;
    }
}
