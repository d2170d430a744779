namespace Coterie.Storage.Merkle;

/// <summary>The Merkle leaves with an unknown hash, and the choice of those to read next. The owner holds a lock.</summary>
internal sealed class RehashQueue(SortedDictionary<uint, LeafIndex> tables)
{
    /// <summary>The maximum number of leaves examined per search, because the writer loop waits meanwhile.</summary>
    private const int LookedAtMax = 4_096;

    /// <summary>
    /// A leaf counts as oversize after this many times as many writes as an average leaf has entries. It is then
    /// read and split even if it is hot.
    /// </summary>
    private const int OversizeFactor = 8;

    private readonly Queue<Leaf> _leaves = [];

    /// <summary>The current period of <see cref="LeafHeat"/>.</summary>
    public int Period { get; set; }

    /// <summary>Makes the leaf's hash unknown, and queues the leaf unless it is queued already.</summary>
    public void Add(Leaf leaf)
    {
        leaf.SetState(LeafState.Unknown);
        if (!leaf.IsQueuedToRehash)
        {
            leaf.IsQueuedToRehash = true;
            _leaves.Enqueue(leaf);
        }
    }

    public static bool IsOversize(Leaf leaf, int bits) => leaf.WritesSince >= (long)OversizeFactor << bits;

    /// <inheritdoc cref="MerkleLeaves.TakeDirty"/>
    /// <param name="settled">The last batch that is no longer recent.</param>
    public List<LeafView> Take(long entriesMax, Func<uint, bool> isCompared, long settled, int bits)
    {
        var views = new List<LeafView>();
        var entries = 0L;
        for (var left = Math.Min(_leaves.Count, LookedAtMax); left > 0 && entries < entriesMax; left--)
        {
            var leaf = _leaves.Dequeue();
            leaf.IsQueuedToRehash = false;
            var isOversize = IsOversize(leaf, bits);
            if (leaf is not { State: LeafState.Unknown, IsInIndex: true }
                || !tables.TryGetValue(MerkleLeaves.TableOf(leaf.Start), out var index) || !(isOversize || isCompared(index.Table)))
            {
                continue;
            }

            if (isOversize || leaf.LastBatch <= settled || leaf.Heat.IsCoolIn(Period))
            {
                views.Add(LeafView.Of(leaf, index.EndOf(leaf)));
                entries += views[^1].EstimatedEntries;
            }
            else
            {
                Add(leaf);
            }
        }

        return views;
    }
}
