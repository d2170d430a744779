namespace Coterie.Storage.Merkle;

/// <summary>
/// Joins adjacent Merkle leaves into one by adding their hashes, without reading rows. Nothing happens if one of them has been replaced
/// meanwhile.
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

        var record = adjacent.Select(Leaves.RecordOf).Aggregate(static (total, next) => total.Plus(next));
        var joined = new Leaf(adjacent[0].Start, record) { LastBatch = adjacent.Max(static leaf => leaf.LastBatch) };
        Leaves.Replace(adjacent[0], [joined], batch);
        foreach (var leaf in adjacent.Skip(1))
        {
            batch.Delete(StorageArea.Trees, leaf.Start);
            Leaves.Replace(leaf, [], batch);
        }
    }
}
