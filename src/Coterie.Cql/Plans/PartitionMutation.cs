using System.Buffers;
using System.Collections.Frozen;
using Coterie.Model.Mutations;
using Coterie.Model.Schema;
using Coterie.Model.Time;

namespace Coterie.Cql.Plans;

/// <summary>A reusable buffer that encodes one partition's mutation as entries are added.</summary>
internal sealed class PartitionMutation
{
    // An upper bound on the bytes for one entry's length prefixes plus the mutation's end marker.
    private const int OverheadMax = 32;

    private readonly ArrayBufferWriter<byte> _encoded = new(512);
    private readonly ArrayBufferWriter<byte> _partitionKey = new(64);
    private readonly StatementOrder _order = new();
    private TableSchema? _table;
    private int _entries;
    private bool _finished;

    public TableSchema Table => _table!;

    public Token Token { get; private set; }

    public bool IsIncrement { get; private set; }

    /// <summary>Whether some entries are deletions that only remove the increments before them, and are not sent.</summary>
    public bool HasDeletionsOfIncrements { get; set; }

    public bool IsOf(TableSchema table, Token token, ReadOnlySpan<byte> partitionKey) =>
        Token == token && Table.StorageId == table.StorageId && _partitionKey.WrittenSpan.SequenceEqual(partitionKey);

    public void Begin(TableSchema table, Token token, ReadOnlySpan<byte> partitionKey, CreationTime created, bool isIncrement, FeedMark? mark)
    {
        (IsIncrement, HasDeletionsOfIncrements) = (isIncrement, false);
        _table = table;
        Token = token;
        _entries = 0;
        _finished = false;
        _order.Clear();
        _partitionKey.ResetWrittenCount();
        _partitionKey.Write(partitionKey);
        _encoded.ResetWrittenCount();
        _ = new MutationWriter(_encoded, table.StorageId, token, created, partitionKey, mark);
    }

    /// <param name="statement">The number of the entry's statement in its batch, or <see cref="StatementOrder.Exempt"/>.</param>
    public void Add(ReadOnlySpan<byte> entryKey, ReadOnlySpan<byte> row, int statement, WriteTimestamp timestamp)
    {
        Check.Request(!_finished);
        if (row.Length > Limits.RowBytesMax)
        {
            throw new CqlInvalidException($"A row of {row.Length} bytes is over the limit of {Limits.RowBytesMax}");
        }

        var (bytesMax, of) = Table.Options.Feed is { IsOn: true } ? (Limits.FeedWriteBytesMax, " of a table with a feed") : (Limits.MutationBytesMax, "");
        if (_encoded.WrittenCount + entryKey.Length + row.Length + OverheadMax > bytesMax)
        {
            throw new CqlInvalidException($"The writes to one partition{of} are over the limit of {bytesMax} bytes");
        }

        if (++_entries > Limits.MutationEntriesMax)
        {
            throw new CqlInvalidException($"The writes to one partition are over the limit of {Limits.MutationEntriesMax} rows");
        }

        MutationWriter.Resume(_encoded).Entry(entryKey, row);
        _order.Add(statement, timestamp);
    }

    public ReadOnlyMemory<byte> Encoded()
    {
        if (!_finished)
        {
            MutationWriter.Resume(_encoded).Finish();
            _finished = true;
            if (HasDeletionsOfIncrements || _order.Matters(_encoded.WrittenSpan))
            {
                var unordered = _encoded.WrittenSpan.ToArray();
                _encoded.ResetWrittenCount();
                _order.Apply(unordered, _encoded, dropsDeletions: HasDeletionsOfIncrements);
            }
        }

        return _encoded.WrittenMemory;
    }

    /// <summary>Adds the given amount to every timestamp in the mutation.</summary>
    public void Postpone(long microseconds)
    {
        var later = new ArrayBufferWriter<byte>(_encoded.WrittenCount + OverheadMax);
        MutationShift.Write(Encoded().Span, microseconds, FrozenSet<ColumnId>.Empty, later);
        _encoded.ResetWrittenCount();
        _encoded.Write(later.WrittenSpan);
    }

    /// <summary>Drops the reference to the table. Returns false if the buffers have grown too large to keep for reuse.</summary>
    public bool Release(int bytesMax)
    {
        _table = null;
        return _encoded.Capacity <= bytesMax;
    }
}
