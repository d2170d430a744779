using Coterie.Model.Keys;

namespace Coterie.Storage.Merkle;

/// <summary>Collects split points for Merkle leaves while rows from another replica are written. A key is a split point if its hash marks it as the start of a
/// leaf. A node that receives millions of rows can then compare them at once, without rereading one huge leaf to split it. Writer loop only.</summary>
internal sealed class LeafCuts
{
    private readonly Dictionary<Leaf, SortedSet<byte[]>> _starts = [];

    /// <summary>Notes that a record from another replica is being written to this leaf.</summary>
    public void Note(Leaf leaf, ReadOnlySpan<byte> recordKey, int bits)
    {
        var key = DataKey.RowOf(recordKey);
        if (!leaf.IsSplitBy(key, bits))
        {
            return;
        }

        if (!_starts.TryGetValue(leaf, out var starts))
        {
            _starts[leaf] = starts = new SortedSet<byte[]>(ByteOrder.Instance);
        }

        starts.Add(key.ToArray());
    }

    /// <summary>Returns the leaves to split, each with its replacements, and resets the collected split points.</summary>
    public List<(Leaf Old, IReadOnlyList<Leaf> New)> Take(LeafChanges changes)
    {
        var cut = new List<(Leaf Old, IReadOnlyList<Leaf> New)>();
        foreach (var (old, starts) in _starts)
        {
            var whole = changes.RecordOf(old);
            var part = LeafRecord.Dirty(whole.Sum.OldestPurgeable, (whole.Sum.Count + whole.Writes) / (starts.Count + 1));
            cut.Add((old, [.. starts.Prepend(old.Start).Select(start => new Leaf(start, part))]));
        }

        _starts.Clear();
        return cut;
    }
}
