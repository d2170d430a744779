namespace Coterie.Storage.Merkle;

/// <summary>
/// Joins adjacent Merkle leaves into one, without reading rows. The result is clean if all of them are; otherwise it is rehashed. Nothing
/// happens if one of them has been replaced meanwhile.
/// </summary>
public sealed class LeafJoin(MerkleLeaves leaves, IReadOnlyList<Leaf> adjacent) : LeafRecordsWrite(leaves, adjacent.Count)
{
    internal override void Decide(StorageBatch batch)
    {
        if (!adjacent.All(static leaf => leaf.IsCurrent)
            || !adjacent.Zip(adjacent.Skip(1)).All(pair => Leaves.After(pair.First) == pair.Second))
        {
            return;
        }

        var first = adjacent[0];
        var sum = adjacent.Aggregate(LeafSum.Empty, static (total, leaf) => total.Plus(leaf.Sum));
        var joined = Leaf.Clean(first.Start, sum);
        joined.LastBatch = adjacent.Max(static leaf => leaf.LastBatch);
        if (adjacent.Any(leaf => !leaf.IsClean || leaf.IsUpdating))
        {
            joined.SetState(LeafState.Unknown);
        }

        joined.PutRecord(batch);
        Leaves.Replace(first, [joined]);
        foreach (var leaf in adjacent.Skip(1))
        {
            batch.Delete(StorageArea.Trees, leaf.Start);
            Leaves.Replace(leaf, []);
        }
    }
}
