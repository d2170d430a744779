namespace Coterie.Storage.Merkle;

/// <summary>Running totals of a table's Merkle leaves, so that metrics need not walk them. The owner holds a lock.</summary>
internal sealed class LeafTotals
{
    private int _clean;
    private long _tombstones;

    public int Leaves { get; private set; }

    public long Entries { get; private set; }

    public TableLeaves Describe() => new(Leaves, Dirty: Leaves - _clean, Entries, _tombstones);

    public void Add(Leaf leaf) => Count(leaf, 1);

    public void Remove(Leaf leaf) => Count(leaf, -1);

    private void Count(Leaf leaf, int sign)
    {
        Leaves += sign;
        Entries += sign * leaf.Count;
        _tombstones += sign * leaf.Tombstones;
        _clean += leaf.IsClean ? sign : 0;
    }
}
