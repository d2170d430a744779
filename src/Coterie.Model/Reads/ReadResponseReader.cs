using Coterie.Model.Keys;
using Coterie.Model.Rows;
using Coterie.Model.Time;
using Coterie.Model.Wire;

namespace Coterie.Model.Reads;

internal enum ReadResponsePart : byte
{
    /// <summary>A partition begins: its token, key and deletion.</summary>
    Partition,

    /// <summary>A range tombstone: its entry key and deletion.</summary>
    Range,

    /// <summary>The static row, if there is one.</summary>
    Static,

    /// <summary>A row: its entry key and encoding.</summary>
    Row,

    EndOfPartition,

    /// <summary>Follows the last partition if the replica stopped early: the partition key and entry key where it stopped.</summary>
    Stopped,
}

/// <summary>
/// Iterates over an encoded <see cref="ReadResponse"/> without allocating. It validates lengths and key kinds, but not row contents.
/// </summary>
internal ref struct ReadResponseReader
{
    private readonly ReadOnlySpan<byte> _source;
    private ByteReader _reader;
    private State _state;

    /// <exception cref="MalformedDataException">The format is unknown.</exception>
    public ReadResponseReader(ReadOnlySpan<byte> source)
    {
        _source = source;
        _reader = new ByteReader(source);
        var format = _reader.ReadByte();
        if (format != ReadResponseWriter.Format)
        {
            throw new MalformedDataException($"read response of format {format}; this node reads {ReadResponseWriter.Format}");
        }
    }

    private enum State : byte
    {
        Partitions,
        Ranges,
        Rows,
        End,
    }

    public ReadResponsePart Part { get; private set; }

    public Token Token { get; private set; }

    /// <summary>The deletion of the current partition or range tombstone.</summary>
    public Deletion Deletion { get; private set; }

    /// <summary>The position of the partition key in the source.</summary>
    public Range PartitionKeyAt { get; private set; }

    /// <summary>The position of the entry key in the source.</summary>
    public Range EntryKeyAt { get; private set; }

    /// <summary>The position of the encoded row in the source.</summary>
    public Range RowAt { get; private set; }

    /// <summary>At the end of a partition, whether the per-partition row limit cut it short.</summary>
    public bool IsLimited { get; private set; }

    /// <summary>At the end of the response, the hash of the omitted dead rows; null if none were omitted.</summary>
    public UInt128? OmittedHash { get; private set; }

    public readonly ReadOnlySpan<byte> this[Range range] => _source[range];

    /// <summary>Moves to the next part. Returns false at the end of the response.</summary>
    /// <exception cref="MalformedDataException">The response is invalid.</exception>
    public bool MoveNext()
    {
        switch (_state)
        {
            case State.Partitions when ReadMark("a partition") == ReadResponseWriter.PartitionMark:
                BeginPartition();
                return true;
            case State.Partitions:
                return ReadEnd();
            case State.Ranges when TryReadEntryKey():
                EntryKey.ReadRangeTombstone(_source[EntryKeyAt], out _, out _);
                Deletion = ReadDeletion();
                Part = ReadResponsePart.Range;
                return true;
            case State.Ranges:
                _state = State.Rows;
                RowAt = RangeOf(_reader.ReadBlock(Limits.PeerFrameBytesMax, "static row"));
                Part = ReadResponsePart.Static;
                return !IsEmpty(RowAt) || MoveNext();
            case State.Rows when TryReadEntryKey():
                var kind = _source[EntryKeyAt.Start.Value];
                if (kind != (byte)EntryKind.Row)
                {
                    throw new MalformedDataException($"entry key of kind 0x{kind:X2} among rows");
                }

                RowAt = RangeOf(_reader.ReadBlock(Limits.PeerFrameBytesMax, "row"));
                Part = ReadResponsePart.Row;
                return true;
            case State.Rows:
                IsLimited = ReadMark("the end of a partition") == ReadResponseWriter.LimitedMark;
                _state = State.Partitions;
                Part = ReadResponsePart.EndOfPartition;
                return true;
            default:
                return false;
        }
    }

    private static bool IsEmpty(Range range) => range.Start.Value == range.End.Value;

    private void BeginPartition()
    {
        Token = new Token(_reader.ReadInt64());
        PartitionKeyAt = RangeOf(_reader.ReadBytes(_reader.ReadUInt16()));
        if (IsEmpty(PartitionKeyAt))
        {
            throw new MalformedDataException("read response with an empty partition key");
        }

        Deletion = ReadDeletion();
        _state = State.Ranges;
        Part = ReadResponsePart.Partition;
    }

    private bool ReadEnd()
    {
        _state = State.End;
        var mark = ReadMark("the end of a read response", ReadResponseWriter.StoppedMark | ReadResponseWriter.BriefFlag);
        var stopped = (mark & ReadResponseWriter.StoppedMark) != 0;
        if (stopped)
        {
            Token = new Token(_reader.ReadInt64());
            PartitionKeyAt = RangeOf(_reader.ReadBytes(_reader.ReadUInt16()));
            EntryKeyAt = RangeOf(_reader.ReadBlock(Limits.EntryKeyBytesMax, "entry key"));
            Part = ReadResponsePart.Stopped;
        }

        if ((mark & ReadResponseWriter.BriefFlag) != 0)
        {
            OmittedHash = _reader.ReadUInt128();
        }

        _reader.ExpectEnd("the read response");
        return stopped;
    }

    /// <summary>Returns false at the end of the list.</summary>
    private bool TryReadEntryKey()
    {
        EntryKeyAt = RangeOf(_reader.ReadBlock(Limits.EntryKeyBytesMax, "entry key"));
        return !IsEmpty(EntryKeyAt);
    }

    private Deletion ReadDeletion() => new(new WriteTimestamp(_reader.ReadInt64()), new CreationTime(_reader.ReadInt64()));

    private byte ReadMark(string what, int max = 1)
    {
        var mark = _reader.ReadByte();
        return mark <= max ? mark : throw new MalformedDataException($"mark 0x{mark:X2} at {what}");
    }

    /// <summary>The range in the source of the bytes just read, which end at the reader's position.</summary>
    private readonly Range RangeOf(ReadOnlySpan<byte> read) => new(_reader.Position - read.Length, _reader.Position);
}
