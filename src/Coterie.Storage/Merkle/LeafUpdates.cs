namespace Coterie.Storage.Merkle;

/// <summary>
/// Pending updates of leaves that stay clean although the current batch changes them, because the write supplies their new hash. They take
/// effect once the batch is durable. The owner holds a lock.
/// </summary>
internal sealed class LeafUpdates
{
    private readonly List<(Leaf Leaf, Leaf After)> _updates = [];

    public void Add(Leaf leaf, Leaf after)
    {
        leaf.IsUpdating = true;
        _updates.Add((leaf, after));
    }

    /// <summary>Adds the leaves' new records to the filled batch, skipping leaves that another write dirtied or replaced.</summary>
    public void PutRecords(StorageBatch batch)
    {
        foreach (var (leaf, after) in _updates)
        {
            if (leaf.IsClean && leaf.IsCurrent)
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
                leaf.SetClean(after.Sum);
                leaf.LastBatch = batch;
            }
        }

        _updates.Clear();
    }
}
