using System.Runtime.InteropServices;

namespace Coterie.Storage.Merkle;

/// <summary>
/// The records that leaves will have once the batch being written is durable. Until then, no other replica may see a hash that includes
/// the batch, since a full disk can still refuse it. The owner holds a lock.
/// </summary>
internal sealed class LeafChanges
{
    private readonly List<(Leaf Leaf, LeafRecord Record)> _changes = [];

    public ReadOnlySpan<(Leaf Leaf, LeafRecord Record)> All => CollectionsMarshal.AsSpan(_changes);

    /// <summary>The leaf's record, with the batch's changes so far.</summary>
    public LeafRecord RecordOf(Leaf leaf) => leaf.ChangeAt < 0 ? leaf.Record : _changes[leaf.ChangeAt].Record;

    public void Set(Leaf leaf, in LeafRecord record)
    {
        if (leaf.ChangeAt < 0)
        {
            leaf.ChangeAt = _changes.Count;
            _changes.Add(default);
        }

        _changes[leaf.ChangeAt] = (leaf, record);
    }

    /// <summary>Adds the new records to the batch. A leaf that was dirty and stays so needs none.</summary>
    public void PutRecords(StorageBatch batch)
    {
        foreach (ref readonly var change in All)
        {
            if (change.Record.HasHash || change.Leaf.Record.HasHash)
            {
                change.Record.Put(batch, change.Leaf.Start);
            }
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
