using System.Buffers.Binary;
using Coterie.Model.Keys;
using Coterie.Model.Wire;

namespace Coterie.Model.Reads;

/// <summary>
/// A replica's view of an encoded <see cref="ReadCommand"/>: fully validated on construction, then read in place without allocating.
/// </summary>
public ref struct ReadCommandReader
{
    private readonly ReadOnlySpan<byte> _source;
    private readonly int _slicesAt;
    private readonly ReadOnlySpan<byte> _columns;
    private readonly ReadOnlySpan<byte> _tests;
    private readonly int _testCount;
    private ByteReader _slices;
    private int _slicesRead;

    /// <exception cref="MalformedDataException">Not a read command, or over a limit.</exception>
    public ReadCommandReader(ReadOnlySpan<byte> source)
    {
        _source = source;
        var reader = new ByteReader(source);
        var format = reader.ReadByte();
        var flags = reader.ReadByte();
        if (format != ReadCommand.Format)
        {
            throw new MalformedDataException($"read command of format {format}; this node reads {ReadCommand.Format}");
        }

        IsSingle = (flags & ReadCommand.SingleFlag) != 0;
        Reversed = (flags & ReadCommand.ReversedFlag) != 0;
        WithStatic = (flags & ReadCommand.StaticFlag) != 0;
        HasResume = (flags & ReadCommand.ResumeFlag) != 0;
        IsLiveOnly = (flags & ReadCommand.LiveOnlyFlag) != 0;
        Snapshot = (flags & ReadCommand.SnapshotFlag) == 0 ? null : new Guid(reader.ReadBytes(16), bigEndian: true);
        Table = new StorageId(reader.ReadUInt32());
        NowSeconds = reader.ReadInt64();
        Token = new Token(reader.ReadInt64());
        if (IsSingle)
        {
            PartitionKey = ReadPartitionKey(ref reader);
            EndToken = Token;
        }
        else
        {
            EndToken = new Token(reader.ReadInt64());
        }

        if (HasResume)
        {
            ResumeToken = new Token(reader.ReadInt64());
            ResumePartitionKey = ReadPartitionKey(ref reader);
            ResumeEntryKey = reader.ReadBlock(Limits.EntryKeyBytesMax, "entry key");
        }

        Limit = ReadLimit(ref reader);
        PartitionLimit = ReadLimit(ref reader);
        HasColumns = (flags & ReadCommand.ColumnsFlag) != 0;
        if (HasColumns)
        {
            _columns = reader.ReadBytes(reader.ReadCount(Limits.ColumnsMax, "columns") * sizeof(ushort));
            CheckColumns(_columns);
        }

        if ((flags & ReadCommand.FiltersFlag) != 0)
        {
            var testsAt = reader.Position;
            _testCount = reader.ReadCount(Limits.RowFiltersMax, "tests");
            for (var i = 0; i < _testCount; i++)
            {
                RowFilter.Read(ref reader);
            }

            _tests = source[testsAt..reader.Position];
        }

        CheckPlace();
        SliceCount = reader.ReadCount(Limits.ReadSlicesMax, "slices");
        _slicesAt = reader.Position;
        CheckSlices(reader, SliceCount);
        _slices = new ByteReader(source[_slicesAt..]);
    }

    public StorageId Table { get; }

    public long NowSeconds { get; }

    /// <summary>Whether the command reads one partition rather than a token range.</summary>
    public bool IsSingle { get; }

    public ReadOnlySpan<byte> PartitionKey { get; }

    public Token Token { get; }

    public Token EndToken { get; }

    public bool HasResume { get; }

    public Token ResumeToken { get; }

    public ReadOnlySpan<byte> ResumePartitionKey { get; }

    public ReadOnlySpan<byte> ResumeEntryKey { get; }

    public bool Reversed { get; }

    public bool WithStatic { get; }

    /// <summary>See <see cref="ReadCommand.IsLiveOnly"/>.</summary>
    public bool IsLiveOnly { get; }

    /// <summary>See <see cref="ReadCommand.OmitsRows"/>.</summary>
    public readonly bool OmitsRows => IsLiveOnly || _testCount > 0;

    /// <summary>
    /// The id of a snapshot to read. A command that <see cref="OmitsRows"/> makes the replica open and hold that snapshot. Any other
    /// command fails unless the replica still holds it.
    /// </summary>
    public Guid? Snapshot { get; }

    public int Limit { get; }

    public int PartitionLimit { get; }

    /// <summary>Whether the command selects only some columns.</summary>
    public bool HasColumns { get; }

    public int SliceCount { get; }

    /// <summary>Reads the next slice's bounds, in key order, as ranges for <see cref="Bytes"/>. Returns false at the end.</summary>
    public bool NextSlice(out Range start, out Range end)
    {
        start = end = default;
        if (_slicesRead == SliceCount)
        {
            return false;
        }

        _slicesRead++;
        start = Place(_slices.ReadBlock(Limits.EntryKeyBytesMax, "slice"));
        end = Place(_slices.ReadBlock(Limits.EntryKeyBytesMax, "slice"));
        return true;
    }

    /// <summary>Returns the selected columns; null if all are selected.</summary>
    public readonly ColumnId[]? ReadColumns()
    {
        if (!HasColumns)
        {
            return null;
        }

        var columns = new ColumnId[_columns.Length / sizeof(ushort)];
        for (var i = 0; i < columns.Length; i++)
        {
            columns[i] = new ColumnId(BinaryPrimitives.ReadUInt16BigEndian(_columns[(i * sizeof(ushort))..]));
        }

        return columns;
    }

    public readonly IReadOnlyList<RowFilter> ReadFilters()
    {
        if (_testCount == 0)
        {
            return [];
        }

        var reader = new ByteReader(_tests);
        var tests = new RowFilter[reader.ReadCount(Limits.RowFiltersMax, "tests")];
        for (var i = 0; i < tests.Length; i++)
        {
            tests[i] = RowFilter.Read(ref reader);
        }

        return tests;
    }

    public readonly ReadOnlySpan<byte> Bytes(Range place) => _source[place];

    /// <summary>The range in the source of the bytes just read, which end at the reader's position.</summary>
    private readonly Range Place(ReadOnlySpan<byte> justRead)
    {
        var end = _slicesAt + _slices.Position;
        return (end - justRead.Length)..end;
    }

    private static ReadOnlySpan<byte> ReadPartitionKey(scoped ref ByteReader reader)
    {
        var key = reader.ReadBytes(reader.ReadUInt16());
        return !key.IsEmpty ? key : throw new MalformedDataException("read command with an empty partition key");
    }

    private static int ReadLimit(scoped ref ByteReader reader)
    {
        var limit = reader.ReadVariable();
        return limit is > 0 and <= int.MaxValue ? (int)limit : throw new MalformedDataException($"limit of {limit} rows");
    }

    private static void CheckColumns(ReadOnlySpan<byte> columns)
    {
        for (var at = sizeof(ushort); at < columns.Length; at += sizeof(ushort))
        {
            if (BinaryPrimitives.ReadUInt16BigEndian(columns[at..]) <= BinaryPrimitives.ReadUInt16BigEndian(columns[(at - sizeof(ushort))..]))
            {
                throw new MalformedDataException("the columns of a read are not in ascending order");
            }
        }
    }

    private readonly void CheckPlace()
    {
        if (!IsSingle && (Reversed || Token.Value >= EndToken.Value))
        {
            throw new MalformedDataException("a token range must be read forward, from a lower token to a higher one");
        }

        if (HasResume && !(IsSingle
            ? ResumeToken == Token && ResumePartitionKey.SequenceEqual(PartitionKey)
            : ResumeToken.Value > Token.Value && ResumeToken.Value <= EndToken.Value))
        {
            throw new MalformedDataException("the place to go on from is outside of what is to be read");
        }
    }

    /// <summary>Checks that each slice is a non-empty range of row keys that starts at or after the end of the previous one.</summary>
    private static void CheckSlices(ByteReader reader, int count)
    {
        ReadOnlySpan<byte> first = [(byte)EntryKind.Row];
        ReadOnlySpan<byte> last = [(byte)EntryKind.Row + 1];
        var previousEnd = first;
        for (var i = 0; i < count; i++)
        {
            var start = reader.ReadBlock(Limits.EntryKeyBytesMax, "slice");
            var end = reader.ReadBlock(Limits.EntryKeyBytesMax, "slice");
            if (start.SequenceCompareTo(previousEnd) < 0 || start.SequenceCompareTo(end) >= 0 || end.SequenceCompareTo(last) > 0)
            {
                throw new MalformedDataException($"slice {i} is empty, out of order or not of rows");
            }

            previousEnd = end;
        }

        reader.ExpectEnd("the read command");
    }
}
