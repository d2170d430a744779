using Coterie.Model.Keys;
using Coterie.Model.Metadata;
using Coterie.Model.Rows;
using Coterie.Model.Time;
using Coterie.Model.Wire;

namespace Coterie.Model.Mutations;

/// <summary>Iterates over an encoded mutation without allocating. Call <see cref="Validate"/> before applying any of it.</summary>
public ref struct MutationReader
{
    private ByteReader _reader;
    private bool _ended;

    /// <exception cref="MalformedDataException">Not a mutation, or over a limit.</exception>
    public MutationReader(ReadOnlySpan<byte> mutation)
    {
        if (mutation.Length > Limits.MutationBytesMax)
        {
            throw new MalformedDataException($"mutation of {mutation.Length} bytes; the limit is {Limits.MutationBytesMax}");
        }

        _reader = new ByteReader(mutation);
        var format = _reader.ReadByte();
        if (format is not (MutationWriter.Format or MutationWriter.MarkedFormat or MutationWriter.AttachedFormat))
        {
            throw new MalformedDataException($"mutation format {format}; this node reads {MutationWriter.Format}");
        }

        Table = new StorageId(_reader.ReadUInt32());
        Token = new Token(_reader.ReadInt64());
        Created = new CreationTime(_reader.ReadInt64());
        PartitionKey = _reader.ReadBytes(_reader.ReadUInt16());
        if (PartitionKey.IsEmpty)
        {
            throw new MalformedDataException("mutation without a partition key");
        }

        Encoded = mutation;
        if (format != MutationWriter.Format)
        {
            Mark = new FeedMark(new StorageId(_reader.ReadUInt32()), _reader.ReadGuid());
            Attached = format == MutationWriter.AttachedFormat ? _reader.ReadBlock(mutation.Length, "attached records") : default;
        }
    }

    /// <summary>The whole mutation.</summary>
    public ReadOnlySpan<byte> Encoded { get; }

    /// <summary>Null unless the table had a feed when the mutation was created. Repairs are never marked.</summary>
    public FeedMark? Mark { get; }

    /// <summary>The encoded <see cref="AttachedRecords"/>; empty in a mutation of CQL.</summary>
    public ReadOnlySpan<byte> Attached { get; }

    public StorageId Table { get; }

    public Token Token { get; }

    public CreationTime Created { get; }

    public ReadOnlySpan<byte> PartitionKey { get; }

    public ReadOnlySpan<byte> EntryKey { get; private set; }

    public ReadOnlySpan<byte> Row { get; private set; }

    /// <summary>Moves to the next entry. Returns false after the last one.</summary>
    /// <exception cref="MalformedDataException">The next bytes are neither an entry nor a valid end.</exception>
    public bool MoveNext()
    {
        if (_ended)
        {
            return false;
        }

        EntryKey = _reader.ReadBlock(Limits.EntryKeyBytesMax, "entry key");
        if (EntryKey.IsEmpty)
        {
            _reader.ExpectEnd("the mutation");
            _ended = true;
            return false;
        }

        Row = _reader.ReadBlock(Limits.RowBytesMax, "row");
        return true;
    }

    /// <summary>Validates every entry key and row, so that a merge never meets an operand that it cannot decode.</summary>
    /// <param name="entriesMin">The minimum number of entries. A standalone mutation needs at least one.</param>
    /// <exception cref="MalformedDataException">The mutation is invalid.</exception>
    public static void Validate(ReadOnlySpan<byte> mutation, int entriesMin = 1)
    {
        var reader = new MutationReader(mutation);
        if (Partitioner.TokenOf(reader.PartitionKey) != reader.Token)
        {
            throw new MalformedDataException("the token of a mutation is not that of its partition key");
        }

        _ = AttachedRecords.CountOf(reader);
        var entries = 0;
        while (reader.MoveNext())
        {
            if (++entries > Limits.MutationEntriesMax)
            {
                throw new MalformedDataException($"more than {Limits.MutationEntriesMax} entries in a mutation");
            }

            ValidateEntryKey(reader.EntryKey);
            RowMerge.Validate(reader.Row);
        }

        if (entries < entriesMin)
        {
            throw new MalformedDataException("mutation without entries");
        }
    }

    /// <summary>Checks that the bytes are the key of an entry within its partition.</summary>
    /// <exception cref="MalformedDataException">The bytes are not a valid entry key.</exception>
    public static void ValidateEntryKey(ReadOnlySpan<byte> key)
    {
        switch (key.IsEmpty ? 0 : (EntryKind)key[0])
        {
            case EntryKind.Header or EntryKind.Static when key.Length == 1:
            case EntryKind.Row:
                return;
            case EntryKind.RangeTombstone:
                Keys.EntryKey.ReadRangeTombstone(key, out var start, out var end);
                if (start.SequenceCompareTo(end) >= 0)
                {
                    throw new MalformedDataException("a range tombstone ends before it starts");
                }

                return;
            default:
                throw new MalformedDataException($"entry key of {key.Length} bytes and kind 0x{(key.IsEmpty ? 0 : key[0]):X2}");
        }
    }
}
