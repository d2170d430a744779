using System.Runtime.InteropServices;

namespace Coterie.Storage.Merkle;

/// <summary>
/// The records that leaves will have once the batch being written is durable. Until then, no other replica may see a hash that includes
/// the batch, since a full disk can still refuse it. The owner holds a lock.
/// </summary>
internal sealed class LeafChanges
{
    private readonly List<LeafChange> _changes = [];

    public ReadOnlySpan<LeafChange> All => CollectionsMarshal.AsSpan(_changes);

    /// <summary>The leaf's record, with the batch's changes so far.</summary>
    public LeafRecord RecordOf(Leaf leaf) => leaf.ChangeAt < 0 ? leaf.Record : _changes[leaf.ChangeAt].Record;

    public void Set(Leaf leaf, in LeafRecord record)
    {
        if (leaf.ChangeAt < 0)
        {
            leaf.ChangeAt = _changes.Count;
            _changes.Add(new LeafChange(leaf, record, leaf.LastBatch));
        }
        else
        {
            _changes[leaf.ChangeAt] = _changes[leaf.ChangeAt] with { Record = record };
        }
    }

    public void Clear()
    {
        foreach (ref readonly var change in All)
        {
            change.Leaf.ChangeAt = -1;
        }

        _changes.Clear();
    }
}

/// <param name="BatchBefore">The last batch that wrote to the leaf before this one.</param>
internal readonly record struct LeafChange(Leaf Leaf, LeafRecord Record, long BatchBefore);
