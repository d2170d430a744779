using System.Buffers;
using Coterie.Model.Keys;
using Coterie.Model.Mutations;
using Coterie.Model.Schema;
using Coterie.Model.Time;

namespace Coterie.Cql.Plans;

/// <summary>
/// The mutations of a statement or batch, in reused buffers. All entries for one partition of one table form one mutation, which is applied
/// atomically.
/// </summary>
/// <remarks>
/// Owned by one connection and used by one request at a time, so it stops allocating after the first requests. It also lends plans the
/// buffers in which they build keys, rows and elements.
/// </remarks>
/// <param name="charge">Charges memory before the buffers grow large, and may throw.</param>
public sealed class MutationSet(Action<long> charge)
{
    /// <summary>Mutations up to this size are not charged, since the request frame's memory charge covers them. IN can produce far larger mutations.</summary>
    private const long UnchargedBytes = 1024 * 1024;

    // Up to this many partitions, a linear search is faster than hashing.
    private const int LinearSearchMax = 8;
    private const int KeptBufferBytesMax = 1024 * 1024;

    private readonly List<PartitionMutation> _mutations = [];
    private readonly Dictionary<(StorageId, Token), int> _byPartition = [];
    private int _statements;
    private WriteTimestamp? _shared;

    public int Count { get; private set; }

    /// <summary>The size of all keys and rows that were added.</summary>
    public long Bytes { get; private set; }

    /// <summary>Scratch buffers in which plans build the partition key, the entry key and the row.</summary>
    internal ArrayBufferWriter<byte> PartitionKeyBuffer { get; private set; } = new(256);

    internal ArrayBufferWriter<byte> EntryKeyBuffer { get; private set; } = new(256);

    internal ArrayBufferWriter<byte> RowBuffer { get; private set; } = new(1024);

    internal ElementBuffer Elements { get; private set; } = new();

    /// <summary>The next sequence number for a list element or counter increment, reset by <see cref="Clear"/>. It distinguishes elements with the same
    /// timestamp (<see cref="Model.Rows.ListElementKey"/>).</summary>
    internal int NextElement { get; set; }

    /// <summary>The timestamp that all mutations took from this node's clock. Null if any mutation has a client's timestamp, or is for a table that uses client
    /// timestamps.</summary>
    public WriteTimestamp? ClockStamp { get; private set; }

    public TableSchema Table(int index) => Used(index).Table;

    public Token Token(int index) => Used(index).Token;

    /// <summary>The encoded mutation (<see cref="MutationWriter"/>). Valid until <see cref="Clear"/>.</summary>
    public ReadOnlyMemory<byte> Encoded(int index) => Used(index).Encoded();

    /// <summary>Whether the mutation holds counter increments, which a replica must turn into sums before storing.</summary>
    public bool IsIncrement(int index) => Used(index).IsIncrement;

    /// <summary>Adds an entry to the partition's mutation.</summary>
    /// <param name="plan">The statement that writes the entry.</param>
    /// <param name="isIncrement">True for a counter increment. A partition's increments form a separate mutation.</param>
    /// <exception cref="CqlInvalidException">A size limit is exceeded.</exception>
    internal void Add(KeyedPlan plan, ReadOnlySpan<byte> partitionKey, CreationTime created, ReadOnlySpan<byte> entryKey, ReadOnlySpan<byte> row, bool isIncrement = false)
    {
        var charged = Math.Max(Bytes, UnchargedBytes);
        Bytes += entryKey.Length + row.Length;
        if (Bytes > Limits.RequestMutationBytesMax)
        {
            throw new CqlInvalidException($"The writes of one request are over the limit of {Limits.RequestMutationBytesMax} bytes");
        }

        // Each byte is held twice: in the mutation's entries and in its encoded form.
        charge(2 * Math.Max(0, Bytes - charged));
        var token = Partitioner.TokenOf(partitionKey);
        var found = Find(plan.Table, token, partitionKey, isIncrement);
        if (found < 0)
        {
            found = Begin(plan.Table, token, partitionKey, created, isIncrement, plan.NextMark());
        }

        var statement = _shared is null ? StatementOrder.Exempt : _statements;
        _mutations[found].Add(entryKey, row, statement, _shared ?? default);

        // Deletions of counters are written before all increments, so each must also remove the increments that precede it.
        if (plan.Table.IsCounter && !isIncrement && Find(plan.Table, token, partitionKey, isIncrement: true) is >= 0 and var earlier)
        {
            _mutations[earlier].Add(entryKey, row, statement, _shared ?? default);
            _mutations[earlier].HasDeletionsOfIncrements = true;
        }
    }

    /// <param name="shared">The batch's timestamp; null if the statement has its own, which then decides instead of its position.</param>
    internal void BeginStatement(WriteTimestamp? shared) => (_statements, _shared) = (_statements + 1, shared);

    /// <summary>Records a statement's timestamp. Must be called before the statement's entries are added.</summary>
    public void RecordTimestamp(in StampContext stamp) => ClockStamp = stamp.IsOfClock && (Count == 0 || ClockStamp is not null) ? stamp.Timestamp : null;

    /// <summary>Gives one mutation a later timestamp. List elements keep their keys, so that a retry cannot duplicate them.</summary>
    /// <param name="microseconds">The amount added to the timestamp.</param>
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

        (Count, Bytes, _statements) = (0, 0, 0);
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
        if (Count <= LinearSearchMax)
        {
            return FindFrom(0, table, token, partitionKey, isIncrement);
        }

        // The map gives the first mutation with this token. Different keys can share a token, so search linearly from there.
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

    private int Begin(TableSchema table, Token token, ReadOnlySpan<byte> partitionKey, CreationTime created, bool isIncrement, FeedMark? mark)
    {
        if (Count == _mutations.Count)
        {
            _mutations.Add(new PartitionMutation());
        }

        _mutations[Count].Begin(table, token, partitionKey, created, isIncrement, mark);
        if (Count == LinearSearchMax)
        {
            for (var i = 0; i < Count; i++)
            {
                _byPartition.TryAdd((_mutations[i].Table.StorageId, _mutations[i].Token), i);
            }
        }

        if (Count >= LinearSearchMax)
        {
            _byPartition.TryAdd((table.StorageId, token), Count);
        }

        return Count++;
    }
}
