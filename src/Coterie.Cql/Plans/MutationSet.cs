using System.Buffers;
using Coterie.Model;
using Coterie.Model.Ids;
using Coterie.Model.Keys;
using Coterie.Model.Schema;
using Coterie.Model.Time;

namespace Coterie.Cql.Plans;

/// <summary>
/// The mutations of a statement or batch, one for each partition, in reused buffers. Entries added to the same partition of the same table
/// become one mutation, which is applied whole or not at all.
/// </summary>
/// <remarks>
/// Owned by one connection and used by one request at a time; after the first requests nothing is allocated. It also lends the plans the
/// buffers in which they put keys, rows and elements together.
/// </remarks>
/// <param name="charge">Called before the buffers grow large, with the memory that this takes. It may throw. Null: nobody counts.</param>
public sealed class MutationSet(Action<long>? charge = null)
{
    /// <summary>The frame's own charge covers this much. IN can make far more of it.</summary>
    private const long UnchargedBytes = 1024 * 1024;

    // Few partitions are found faster by looking at each than by hashing.
    private const int LookThroughMax = 8;
    private const int KeptBufferBytesMax = 1024 * 1024;

    private readonly List<PartitionMutation> _mutations = [];
    private readonly Dictionary<(StorageId, Token), int> _byPartition = [];

    public int Count { get; private set; }

    /// <summary>The size of all keys and rows that were added.</summary>
    public long Bytes { get; private set; }

    /// <summary>For plans: the partition key, the entry key and the row being put together.</summary>
    internal ArrayBufferWriter<byte> PartitionKeyBuffer { get; private set; } = new(256);

    internal ArrayBufferWriter<byte> EntryKeyBuffer { get; private set; } = new(256);

    internal ArrayBufferWriter<byte> RowBuffer { get; private set; } = new(1024);

    internal ElementBuffer Elements { get; private set; } = new();

    /// <summary>Counts the elements of lists, and what is added to counters, since <see cref="Clear"/>: what tells apart elements of one timestamp (<see cref="Model.Rows.ListElementKey"/>).</summary>
    internal int NextElement { get; set; }

    /// <summary>What this node's clock has stamped all of it with; null: some of it is of clients' clocks, or for a table that goes by them.</summary>
    public WriteTimestamp? ClockStamp { get; private set; }

    public TableSchema Table(int index) => Used(index).Table;

    public Token Token(int index) => Used(index).Token;

    /// <summary>The encoded mutation (<see cref="Model.Mutations.MutationWriter"/>). Valid until <see cref="Clear"/>.</summary>
    public ReadOnlyMemory<byte> Encoded(int index) => Used(index).Encoded();

    /// <summary>Whether it adds to counters: then it is for a replica that counts, and not to be written as it is.</summary>
    public bool IsIncrement(int index) => Used(index).IsIncrement;

    /// <summary>Adds an entry to the partition's mutation.</summary>
    /// <param name="isIncrement">Those of a partition are a mutation of their own.</param>
    /// <exception cref="CqlInvalidException">Over a limit.</exception>
    public void Add(TableSchema table, ReadOnlySpan<byte> partitionKey, FormationTime formed, ReadOnlySpan<byte> entryKey, ReadOnlySpan<byte> row, bool isIncrement = false)
    {
        var charged = Math.Max(Bytes, UnchargedBytes);
        Bytes += entryKey.Length + row.Length;
        if (Bytes > Limits.RequestMutationBytesMax)
        {
            throw new CqlInvalidException($"The writes of one request are over the limit of {Limits.RequestMutationBytesMax} bytes");
        }

        // Each byte is in a mutation's entries, and again in its encoded form.
        charge?.Invoke(2 * Math.Max(0, Bytes - charged));
        var token = Partitioner.TokenOf(partitionKey);
        var found = Find(table, token, partitionKey, isIncrement);
        if (found < 0)
        {
            found = Begin(table, token, partitionKey, formed, isIncrement);
        }

        _mutations[found].Add(entryKey, row);
    }

    /// <summary>Said before anything is added that has this stamp.</summary>
    public void Stamped(in StampContext stamp) => ClockStamp = stamp.IsOfClock && (Count == 0 || ClockStamp is not null) ? stamp.Timestamp : null;

    /// <summary>Gives one mutation a later timestamp. What it adds to lists keeps its place, or it would be there twice where the first stamp has been.</summary>
    /// <param name="microseconds">By so much.</param>
    public void Postpone(int index, long microseconds) => Used(index).Postpone(microseconds);

    public void Clear()
    {
        for (var i = 0; i < Count; i++)
        {
            if (!_mutations[i].Release(KeptBufferBytesMax))
            {
                _mutations[i] = new PartitionMutation();
            }
        }

        (Count, Bytes) = (0, 0);
        ClockStamp = null;
        NextElement = 0;
        _byPartition.Clear();
        if (RowBuffer.Capacity + EntryKeyBuffer.Capacity + PartitionKeyBuffer.Capacity > KeptBufferBytesMax)
        {
            (PartitionKeyBuffer, EntryKeyBuffer, RowBuffer) = (new(256), new(256), new(1024));
        }

        if (Elements.Capacity > KeptBufferBytesMax)
        {
            Elements = new ElementBuffer();
        }
    }

    private PartitionMutation Used(int index)
    {
        ArgumentOutOfRangeException.ThrowIfGreaterThanOrEqual((uint)index, (uint)Count, nameof(index));
        return _mutations[index];
    }

    private int Find(TableSchema table, Token token, ReadOnlySpan<byte> partitionKey, bool isIncrement)
    {
        if (Count <= LookThroughMax)
        {
            return FindFrom(0, table, token, partitionKey, isIncrement);
        }

        // Two keys of one token are found by looking on from the first.
        return _byPartition.TryGetValue((table.StorageId, token), out var first) ? FindFrom(first, table, token, partitionKey, isIncrement) : -1;
    }

    private int FindFrom(int first, TableSchema table, Token token, ReadOnlySpan<byte> partitionKey, bool isIncrement)
    {
        for (var i = first; i < Count; i++)
        {
            if (_mutations[i].IsIncrement == isIncrement && _mutations[i].IsOf(table, token, partitionKey))
            {
                return i;
            }
        }

        return -1;
    }

    private int Begin(TableSchema table, Token token, ReadOnlySpan<byte> partitionKey, FormationTime formed, bool isIncrement)
    {
        if (Count == _mutations.Count)
        {
            _mutations.Add(new PartitionMutation());
        }

        _mutations[Count].Begin(table, token, partitionKey, formed, isIncrement);
        if (Count == LookThroughMax)
        {
            for (var i = 0; i < Count; i++)
            {
                _byPartition.TryAdd((_mutations[i].Table.StorageId, _mutations[i].Token), i);
            }
        }

        if (Count >= LookThroughMax)
        {
            _byPartition.TryAdd((table.StorageId, token), Count);
        }

        return Count++;
    }
}
