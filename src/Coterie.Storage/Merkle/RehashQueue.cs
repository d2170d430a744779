namespace Coterie.Storage.Merkle;

/// <summary>How the Merkle leaves of a table are kept current.</summary>
public enum LeafUpkeep
{
    /// <summary>Its hashes are not compared. Leaves are read only to split those that are far too large.</summary>
    None,

    /// <summary>A write makes its leaf dirty, and the leaf is read once the writes have paused. For format level 12.</summary>
    Reading,

    /// <summary>A write is added to its leaf's hash. A dirty leaf is read at once, since later writes do not undo that.</summary>
    Summing,
}

/// <summary>The dirty Merkle leaves, and the choice of those to read next. The owner holds a lock.</summary>
internal sealed class RehashQueue(SortedDictionary<uint, LeafIndex> tables)
{
    /// <summary>The maximum number of leaves examined per search, because the writer loop waits meanwhile.</summary>
    private const int LookedAtMax = 4_096;

    /// <summary>A leaf counts as oversize after this many times as many writes as an average leaf has entries.</summary>
    private const int OversizeFactor = 8;

    private readonly Queue<Leaf> _leaves = [];

    public static bool IsOversize(Leaf leaf, int bits) => leaf.Record.Writes >= (long)OversizeFactor << bits;

    /// <summary>Queues the leaf if it is dirty and not queued already.</summary>
    public void Add(Leaf leaf)
    {
        if (leaf is { Record.HasHash: false, IsQueuedToRehash: false })
        {
            leaf.IsQueuedToRehash = true;
            _leaves.Enqueue(leaf);
        }
    }

    /// <inheritdoc cref="MerkleLeaves.TakeDirty"/>
    /// <param name="settled">The last batch that is no longer recent.</param>
    public List<LeafView> Take(long entriesMax, Func<uint, LeafUpkeep> upkeepOf, long settled, int bits)
    {
        var views = new List<LeafView>();
        var entries = 0L;
        for (var left = Math.Min(_leaves.Count, LookedAtMax); left > 0 && entries < entriesMax; left--)
        {
            var leaf = _leaves.Dequeue();
            leaf.IsQueuedToRehash = false;
            if (leaf is not { Record.HasHash: false, IsInIndex: true })
            {
                continue;
            }

            var index = tables[MerkleLeaves.TableOf(leaf.Start)];
            var upkeep = upkeepOf(index.Table);
            if (upkeep == LeafUpkeep.Summing || IsOversize(leaf, bits) || (upkeep == LeafUpkeep.Reading && leaf.LastBatch <= settled))
            {
                views.Add(LeafView.Of(leaf, index.EndOf(leaf)));
                entries += views[^1].EstimatedEntries;
            }
            else if (upkeep == LeafUpkeep.Reading)
            {
                Add(leaf);
            }
        }

        return views;
    }
}
