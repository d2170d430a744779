using Coterie.Model.Keys;
using Coterie.Model.Rows;

namespace Coterie.Storage.Merkle;

/// <summary>
/// Finds where leaves are to be cut as rows of another replica are written: at each that starts a leaf. So a node that is given millions of rows can compare them at once, where otherwise one leaf would
/// have to be read again and again to be cut. On the writer loop alone.
/// </summary>
internal sealed class LeafCuts
{
    private readonly Dictionary<Leaf, SortedSet<byte[]>> _starts = [];

    /// <summary>A record of such a row is written, which belongs to this leaf.</summary>
    public void Note(Leaf leaf, ReadOnlySpan<byte> recordKey)
    {
        var key = DataKey.RowOf(recordKey);
        if (!EntryHash.StartsLeaf(EntryHash.OfKey(key)) || key.SequenceEqual(leaf.Start))
        {
            return;
        }

        if (!_starts.TryGetValue(leaf, out var starts))
        {
            _starts[leaf] = starts = new SortedSet<byte[]>(ByteOrder.Instance);
        }

        starts.Add(key.ToArray());
    }

    /// <summary>The leaves to cut, each with what takes its place; and begins anew.</summary>
    public List<(Leaf Old, IReadOnlyList<Leaf> New)> Take()
    {
        var cut = new List<(Leaf Old, IReadOnlyList<Leaf> New)>();
        foreach (var (old, starts) in _starts)
        {
            var entries = (old.Count + old.WritesSince) / (starts.Count + 1);
            cut.Add((old, [.. starts.Prepend(old.Start).Select(start => Leaf.Dirty(start, old.OldestPurgeable, entries))]));
        }

        _starts.Clear();
        return cut;
    }
}
