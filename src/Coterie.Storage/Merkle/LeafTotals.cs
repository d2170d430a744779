namespace Coterie.Storage.Merkle;

/// <summary>Running totals of a table's Merkle leaves, so that metrics need not walk them. The owner holds a lock.</summary>
internal sealed class LeafTotals
{
    private int _dirty;
    private long _entries;
    private long _tombstones;
    private long _writes;

    public int Leaves { get; private set; }

    public TableLeaves Describe() => new(Leaves, _dirty, _entries, _tombstones, _writes);

    public void Add(in LeafRecord leaf) => Count(leaf, 1);

    public void Remove(in LeafRecord leaf) => Count(leaf, -1);

    private void Count(in LeafRecord leaf, int sign)
    {
        Leaves += sign;
        _dirty += leaf.HasHash ? 0 : sign;
        _entries += sign * leaf.Sum.Count;
        _tombstones += sign * leaf.Sum.Tombstones;
        _writes += sign * leaf.Writes;
    }
}
