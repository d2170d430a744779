namespace Coterie.Storage.Merkle;

/// <summary>
/// The summed leaves that are written so often that their sums are kept only in memory. Storing each would cost a tenth of the writes' CPU
/// time. They are stored as dirty, which is always true, until their writes pause. The owner holds a lock.
/// </summary>
/// <param name="max">The most leaves, and so the most that a restart must read for this reason.</param>
/// <param name="repeats">See <see cref="MerkleLeavesOptions.HotRepeats"/>.</param>
internal sealed class HotLeaves(int max, ushort repeats)
{
    private readonly List<Leaf> _leaves = [];
    private long _settled;
    private bool _hasEnded;

    /// <summary>Adds the records of a batch's changes to it, and those of the leaves that are no longer hot.</summary>
    /// <param name="settled">The last batch that is no longer recent.</param>
    public void PutRecords(LeafChanges changes, long settled, StorageBatch batch)
    {
        settled = _hasEnded ? long.MaxValue : settled;
        if (settled > _settled)
        {
            _settled = settled;
            _leaves.RemoveAll(leaf => TryCool(leaf, batch));
        }

        foreach (ref readonly var change in changes.All)
        {
            var leaf = change.Leaf;
            leaf.Repeats = (ushort)(change.BatchBefore > settled ? Math.Min(leaf.Repeats + 1, repeats) : 0);
            if (leaf.IsHot || !(change.Record.HasHash || leaf.Record.HasHash))
            {
                // It is stored as dirty already.
                continue;
            }

            if (change.Record.State == LeafState.Summed && leaf.Repeats == repeats && _leaves.Count < max)
            {
                leaf.IsHot = true;
                _leaves.Add(leaf);
            }

            (leaf.IsHot ? LeafRecord.Dirty() : change.Record).Put(batch, leaf.Start);
        }
    }

    /// <summary>Makes the next batch store all sums, and lets no further leaf become hot.</summary>
    public void End() => _hasEnded = true;

    /// <summary>Treats no leaf as hot any more, without storing anything. Each is stored with its next write.</summary>
    public void Clear()
    {
        _leaves.ForEach(static leaf => leaf.IsHot = false);
        _leaves.Clear();
    }

    /// <summary>Stores no further record of a dropped table.</summary>
    public void Forget(uint table) => _leaves.RemoveAll(leaf => MerkleLeaves.TableOf(leaf.Start) == table);

    private bool TryCool(Leaf leaf, StorageBatch batch)
    {
        leaf.IsHot = leaf.LastBatch > _settled;
        if (leaf is { IsHot: false, IsInIndex: true })
        {
            leaf.Record.Put(batch, leaf.Start);
        }

        return !leaf.IsHot;
    }
}
