namespace Coterie.Replica.Outliers;

/// <summary>
/// Finds the most frequent partitions in fixed space, by Space-Saving (Metwally, Agrawal and El Abbadi, 2005): a new partition takes over
/// the slot and the count of the least frequent one.
/// </summary>
/// <remarks>
/// Invariant: a partition with more than one in <see cref="Places"/> of all occurrences has a slot. A count is too high by at most what it
/// inherited.
/// </remarks>
internal sealed class FrequentPartitions
{
    public const int Places = 64;

    private readonly Place[] _places = new Place[Places];
    private int _used;

    public int Total { get; private set; }

    /// <summary>Counts one occurrence. Two partitions of a table with the same token count as one.</summary>
    public void Add(StorageId table, Token token, ReadOnlySpan<byte> partitionKey)
    {
        Total++;
        var least = 0;
        for (var i = 0; i < _used; i++)
        {
            if (_places[i].Token == token && _places[i].Table == table)
            {
                _places[i].Count++;
                return;
            }

            least = _places[i].Count < _places[least].Count ? i : least;
        }

        if (_used < Places)
        {
            least = _used++;
            _places[least].Count = 0;
        }

        _places[least].Take(table, token, partitionKey);
    }

    /// <summary>Returns the partitions that have certainly occurred at least this many times.</summary>
    public IEnumerable<(StorageId Table, ReadOnlyMemory<byte> PartitionKey, int Count)> AtLeast(int count) =>
        _places.Take(_used).Where(place => place.Count - place.Inherited >= count).Select(static place => (place.Table, place.PartitionKey, place.Count - place.Inherited));

    public void Clear()
    {
        _used = 0;
        Total = 0;
    }

    private struct Place
    {
        private byte[]? _key;
        private int _keyLength;

        public StorageId Table { get; private set; }

        public Token Token { get; private set; }

        public int Count { get; set; }

        /// <summary>The count inherited from the slot's previous partition.</summary>
        public int Inherited { get; private set; }

        public readonly ReadOnlyMemory<byte> PartitionKey => _key.AsMemory(0, _keyLength);

        /// <summary>Gives this slot to another partition, reusing the key's buffer.</summary>
        public void Take(StorageId table, Token token, ReadOnlySpan<byte> partitionKey)
        {
            (Table, Token, Inherited) = (table, token, Count);
            Count++;
            if (_key is null || _key.Length < partitionKey.Length)
            {
                _key = new byte[Math.Max(64, partitionKey.Length)];
            }

            partitionKey.CopyTo(_key);
            _keyLength = partitionKey.Length;
        }
    }
}
