using System.Buffers.Binary;
using System.Runtime.InteropServices;

namespace Coterie.Storage.Merkle;

/// <summary>The Merkle leaves of one table, sorted by start key. They are held in chunks, so that a lookup is two binary searches and an insertion moves only
/// the leaves of one chunk. Not thread-safe: the owner holds a lock.</summary>
/// <remarks>Invariant: the index is never empty, and the first leaf starts at the bare table id, so every key has a leaf.</remarks>
internal sealed class LeafIndex
{
    private const int ChunkMax = 512;

    private readonly List<Chunk> _chunks = [];

    /// <param name="leaves">The leaves, sorted by start key; may be empty.</param>
    public LeafIndex(uint table, IEnumerable<Leaf> leaves)
    {
        Table = table;
        foreach (var leaf in leaves)
        {
            if (_chunks.Count == 0 || _chunks[^1].Count == ChunkMax / 2)
            {
                _chunks.Add(new Chunk());
            }

            _chunks[^1].Insert(_chunks[^1].Count, [leaf]);
        }

        var first = new byte[sizeof(uint)];
        BinaryPrimitives.WriteUInt32BigEndian(first, table);
        if (_chunks.Count == 0)
        {
            _chunks.Add(new Chunk());
            _chunks[0].Insert(0, [new Leaf(first, LeafRecord.Dirty())]);
        }
        else if (!_chunks[0][0].Start.AsSpan().SequenceEqual(first))
        {
            // The first leaf's record was lost or damaged, so its range is hashed again.
            _chunks[0].Insert(0, [new Leaf(first, LeafRecord.Dirty())]);
        }

        foreach (var leaf in All())
        {
            leaf.MoveTo(Totals);
        }
    }

    public uint Table { get; }

    public LeafTotals Totals { get; } = new();

    public int Count => Totals.Leaves;

    /// <summary>The number of the last batch that changed the table or its leaves; 0 if none has since the node started.</summary>
    public long LastBatch { get; set; }

    /// <summary>How often a leaf has been set to await a check: see <see cref="LeafView.AwaitsCheck"/>.</summary>
    public long Checks { get; set; }

    public Leaf First => _chunks[0][0];

    /// <summary>The leaf that the key belongs to.</summary>
    public Leaf Find(ReadOnlySpan<byte> key)
    {
        Locate(key, out var chunk, out var index);
        return _chunks[chunk][index];
    }

    /// <summary>The next leaf; null if this is the last.</summary>
    public Leaf? After(Leaf leaf)
    {
        Locate(leaf.Start, out var chunk, out var index);
        return index + 1 < _chunks[chunk].Count ? _chunks[chunk][index + 1]
            : chunk + 1 < _chunks.Count ? _chunks[chunk + 1][0]
            : null;
    }

    /// <summary>The leaf's exclusive upper bound: the next leaf's start, or the end of the table.</summary>
    public byte[] EndOf(Leaf leaf) => After(leaf)?.Start ?? MerkleLeaves.EndOfTable(Table);

    /// <summary>Replaces a leaf with others. If there are none, its range passes to the preceding leaf.</summary>
    public void Replace(Leaf leaf, IReadOnlyList<Leaf> leaves)
    {
        Locate(leaf.Start, out var chunk, out var index);
        Check.That(ReferenceEquals(_chunks[chunk][index], leaf));
        Check.That(leaves.Count > 0 || chunk > 0 || index > 0, "the first leaf of a table stays");
        _chunks[chunk].RemoveAt(index);
        _chunks[chunk].Insert(index, leaves);
        leaf.MoveTo(null);
        foreach (var added in leaves)
        {
            added.MoveTo(Totals);
        }

        if (_chunks[chunk].Count == 0)
        {
            _chunks.RemoveAt(chunk);
        }
        else
        {
            CutChunk(chunk);
        }
    }

    /// <summary>The leaves that overlap the range from <paramref name="lower"/> up to <paramref name="upper"/>, in order.</summary>
    public IEnumerable<Leaf> Covering(byte[] lower, byte[] upper)
    {
        Locate(lower, out var chunk, out var index);
        for (; chunk < _chunks.Count; chunk++, index = 0)
        {
            for (; index < _chunks[chunk].Count; index++)
            {
                var leaf = _chunks[chunk][index];
                if (leaf.Start.AsSpan().SequenceCompareTo(upper) >= 0)
                {
                    yield break;
                }

                yield return leaf;
            }
        }
    }

    public IEnumerable<Leaf> All()
    {
        foreach (var chunk in _chunks)
        {
            for (var i = 0; i < chunk.Count; i++)
            {
                yield return chunk[i];
            }
        }
    }

    private void Locate(ReadOnlySpan<byte> key, out int chunk, out int index)
    {
        var prefix = Leaf.PrefixOf(key);
        var low = 0;
        var high = _chunks.Count;
        while (high - low > 1)
        {
            var middle = (low + high) / 2;
            if (_chunks[middle][0].CompareStartTo(prefix, key) <= 0)
            {
                low = middle;
            }
            else
            {
                high = middle;
            }
        }

        chunk = low;
        index = _chunks[chunk].Locate(prefix, key);
    }

    private void CutChunk(int chunk)
    {
        while (_chunks[chunk].Count > ChunkMax)
        {
            _chunks.Insert(chunk + 1, _chunks[chunk].TakeLast(ChunkMax / 2));
        }
    }

    /// <summary>
    /// A run of leaves with a parallel array of their prefixes. Lookups read only that contiguous array unless prefixes are equal, which
    /// avoids following a pointer to each leaf.
    /// </summary>
    private sealed class Chunk
    {
        private readonly List<Leaf> _leaves = [];
        private readonly List<ulong> _prefixes = [];

        public int Count => _leaves.Count;

        public Leaf this[int index] => _leaves[index];

        public void Insert(int index, IReadOnlyList<Leaf> leaves)
        {
            _leaves.InsertRange(index, leaves);
            _prefixes.InsertRange(index, leaves.Select(static leaf => leaf.Prefix));
        }

        public void RemoveAt(int index)
        {
            _leaves.RemoveAt(index);
            _prefixes.RemoveAt(index);
        }

        public Chunk TakeLast(int count)
        {
            var taken = new Chunk();
            taken._leaves.AddRange(_leaves.GetRange(Count - count, count));
            taken._prefixes.AddRange(_prefixes.GetRange(Count - count, count));
            _leaves.RemoveRange(Count - count, count);
            _prefixes.RemoveRange(_prefixes.Count - count, count);
            return taken;
        }

        /// <summary>The index of the last leaf that starts at or before the key; 0 if there is none.</summary>
        public int Locate(ulong prefix, ReadOnlySpan<byte> key)
        {
            var prefixes = CollectionsMarshal.AsSpan(_prefixes);
            var low = 0;
            var high = prefixes.Length;
            while (high - low > 1)
            {
                var middle = (low + high) / 2;
                if (prefixes[middle] < prefix || (prefixes[middle] == prefix && _leaves[middle].CompareStartTo(prefix, key) <= 0))
                {
                    low = middle;
                }
                else
                {
                    high = middle;
                }
            }

            return low;
        }
    }
}
