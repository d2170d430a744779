namespace Coterie.Storage.Merkle;

/// <summary>
/// Clean leaves that stay clean though the batch being written changes them, because who changes them knows their new hash. In effect once the batch is durable; until
/// then they say what they held. Its owner holds a lock.
/// </summary>
internal sealed class LeafUpdates
{
    private readonly List<(Leaf Leaf, Leaf After)> _updates = [];

    public void Add(Leaf leaf, Leaf after)
    {
        leaf.IsUpdating = true;
        _updates.Add((leaf, after));
    }

    /// <summary>When nothing else comes into the batch. A leaf that something else in it has marked, or replaced, is dirty: that stands.</summary>
    public void PutRecords(StorageBatch batch, Func<Leaf, bool> isCurrent)
    {
        foreach (var (leaf, after) in _updates)
        {
            if (leaf.IsClean && isCurrent(leaf))
            {
                after.PutRecord(batch);
            }
        }
    }

    public void End(bool durable, long batch)
    {
        foreach (var (leaf, after) in _updates)
        {
            leaf.IsUpdating = false;
            if (durable && leaf.IsClean)
            {
                leaf.SetClean(after.Hash, after.Count, after.OldestPurgeable, after.Tombstones);
                leaf.LastBatch = batch;
            }
        }

        _updates.Clear();
    }
}
