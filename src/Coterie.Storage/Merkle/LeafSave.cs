namespace Coterie.Storage.Merkle;

/// <summary>Stores the hashes of tracked leaves, which makes them clean. It skips those that have been written to again.</summary>
public sealed class LeafSave(MerkleLeaves leaves, IReadOnlyList<Leaf> tracked) : LeafRecordsWrite(leaves, tracked.Count)
{
    private readonly List<Leaf> _saved = [];

    /// <summary>The number of leaves that became clean. Valid once the write is durable.</summary>
    public int Saved => _saved.Count;

    internal override void Decide(StorageBatch batch)
    {
        foreach (var leaf in tracked.Where(leaf => Leaves.Tracker.CanSave(leaf) && leaf.IsCurrent))
        {
            leaf.AdoptHashedOldest();
            leaf.PutClean(batch);
            _saved.Add(leaf);
        }
    }

    internal override void OnDurable() => _saved.ForEach(static leaf => leaf.SetClean(leaf.Sum));
}
