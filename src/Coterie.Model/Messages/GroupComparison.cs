using System.Buffers;
using Coterie.Model.Formats;
using Coterie.Model.Keys;
using Coterie.Model.Time;
using Coterie.Model.Wire;

namespace Coterie.Model.Messages;

/// <summary>Identifies a round: the comparison of a Raft group's members at one log index. See docs/formats.md, "Raft groups".</summary>
public readonly record struct GroupRound(GroupId Group, Guid Id) : IWritable
{
    private const int IdBytes = 16;

    /// <summary>The format level from which members are compared.</summary>
    public static FormatLevel Since { get; } = new(11);

    /// <summary>How long a member keeps a round's snapshot at most.</summary>
    public static TimeSpan Lifetime => TimeSpan.FromSeconds(30);

    public void Write(IBufferWriter<byte> destination)
    {
        destination.WriteUInt64(Group.Value);
        Id.TryWriteBytes(destination.GetSpan(IdBytes), bigEndian: true, out _);
        destination.Advance(IdBytes);
    }

    public static GroupRound Read(ref ByteReader reader) =>
        new(new GroupId(reader.ReadUInt64()), new Guid(reader.ReadBytes(IdBytes), bigEndian: true));
}

/// <summary>Asks a member to join a round, and to take a snapshot at the next Raft log entry that carries only a timestamp.</summary>
/// <param name="Epoch">The epoch that defines the group's tables and ranges. A member at another epoch refuses.</param>
/// <param name="IsOutvoted">True if the member's rows have differed from a majority's, so that it should not lead.</param>
public readonly record struct RoundBegin(GroupRound Round, Epoch Epoch, bool IsOutvoted) : IWritable
{
    public void Write(IBufferWriter<byte> destination)
    {
        Round.Write(destination);
        destination.WriteInt64(Epoch.Value);
        destination.WriteByte(IsOutvoted ? (byte)1 : (byte)0);
    }

    /// <exception cref="MalformedDataException">The request is invalid.</exception>
    public static RoundBegin Read(ReadOnlySpan<byte> body)
    {
        var reader = new ByteReader(body);
        var begin = new RoundBegin(GroupRound.Read(ref reader), new Epoch(reader.ReadInt64()), reader.ReadByte() != 0);
        reader.ExpectEnd("the start of a round");
        return begin;
    }
}

/// <summary>A member's answer to <see cref="RoundBegin"/>.</summary>
/// <param name="Now">The time by the member's clock.</param>
public readonly record struct RoundBegun(bool Leads, CreationTime Now) : IWritable
{
    public void Write(IBufferWriter<byte> destination)
    {
        destination.WriteByte(Leads ? (byte)1 : (byte)0);
        destination.WriteInt64(Now.Milliseconds);
    }

    /// <exception cref="MalformedDataException">The answer is invalid.</exception>
    public static RoundBegun Read(ReadOnlySpan<byte> body)
    {
        var reader = new ByteReader(body);
        var begun = new RoundBegun(reader.ReadByte() != 0, new CreationTime(reader.ReadInt64()));
        reader.ExpectEnd("the answer to the start of a round");
        return begun;
    }
}

/// <summary>The position of the log entry at which a round's snapshots are taken.</summary>
public readonly record struct RoundMark(long Index, long Term) : IWritable
{
    public void Write(IBufferWriter<byte> destination)
    {
        destination.WriteInt64(Index);
        destination.WriteInt64(Term);
    }

    /// <exception cref="MalformedDataException">The answer is invalid.</exception>
    public static RoundMark Read(ReadOnlySpan<byte> body)
    {
        var reader = new ByteReader(body);
        var mark = new RoundMark(reader.ReadInt64(), reader.ReadInt64());
        reader.ExpectEnd("the mark of a round");
        return mark;
    }
}

/// <summary>Asks for the digest of the first page of a group's rows within a range of one table, from a round's snapshot.</summary>
/// <param name="LiveAt">Only data that is live at this time is hashed. The time must be so late that no member has swept such data.</param>
public readonly record struct DigestRequest(GroupRound Round, RoundMark Mark, CreationTime LiveAt, KeyRange Range) : IWritable
{
    public StorageId Table => DataKey.TableOf(Range.Lower);

    public void Write(IBufferWriter<byte> destination)
    {
        Round.Write(destination);
        Mark.Write(destination);
        destination.WriteInt64(LiveAt.Milliseconds);
        destination.WriteUInt32(Table.Value);
        Range.Write(destination);
    }

    /// <exception cref="MalformedDataException">The request is invalid.</exception>
    public static DigestRequest Read(ReadOnlySpan<byte> body)
    {
        var reader = new ByteReader(body);
        var round = GroupRound.Read(ref reader);
        var mark = new RoundMark(reader.ReadInt64(), reader.ReadInt64());
        var liveAt = new CreationTime(reader.ReadInt64());
        var table = new StorageId(reader.ReadUInt32());
        var range = KeyRange.Read(ref reader, table);
        reader.ExpectEnd("a request for a digest");
        return new DigestRequest(round, mark, liveAt, range);
    }
}

/// <summary>The digest of one page of rows.</summary>
/// <param name="Hash">The sum of the content hashes of the live data.</param>
/// <param name="LiveRows">The number of rows that have live data.</param>
/// <param name="Cost">The work of reading the page: one for each entry, and one for each KiB.</param>
/// <param name="End">The key before which the page ends.</param>
public readonly record struct PageDigest(UInt128 Hash, uint LiveRows, uint Cost, byte[] End) : IWritable
{
    public void Write(IBufferWriter<byte> destination)
    {
        destination.WriteUInt128(Hash);
        destination.WriteUInt32(LiveRows);
        destination.WriteUInt32(Cost);
        destination.WriteBlock(End);
    }

    /// <param name="asked">The range of the request.</param>
    /// <exception cref="MalformedDataException">The answer is invalid.</exception>
    public static PageDigest Read(ReadOnlySpan<byte> body, KeyRange asked)
    {
        var reader = new ByteReader(body);
        var (hash, liveRows, cost) = (reader.ReadUInt128(), reader.ReadUInt32(), reader.ReadUInt32());
        var end = reader.ReadBlock(Limits.DataKeyBytesMax, "key");
        reader.ExpectEnd("the digest of a page");
        return end.SequenceCompareTo(asked.Lower) > 0 && end.SequenceCompareTo(asked.Upper) <= 0
            ? new PageDigest(hash, liveRows, cost, end.ToArray())
            : throw new MalformedDataException("a page that ends outside the range that was asked for");
    }
}

/// <summary>Tells a member to replace its rows of the group, because they differ from those of a majority.</summary>
public readonly record struct RefillRequest(GroupId Group) : IWritable
{
    public void Write(IBufferWriter<byte> destination) => destination.WriteUInt64(Group.Value);
}
