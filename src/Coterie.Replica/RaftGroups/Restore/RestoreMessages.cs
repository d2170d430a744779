using System.Buffers;
using Coterie.Model.Wire;

namespace Coterie.Replica.RaftGroups.Restore;

/// <summary>A request for one page of a Raft group's rows.</summary>
/// <param name="Least">The rows must include all entries up to this log index.</param>
/// <param name="From">The key to start at; empty for the first page.</param>
internal readonly record struct RowsRequest(GroupId Group, long Least, byte[] From)
{
    public byte[] ToBytes()
    {
        var bytes = new ArrayBufferWriter<byte>();
        bytes.WriteUInt64(Group.Value);
        bytes.WriteInt64(Least);
        bytes.WriteBlock(From);
        return bytes.WrittenSpan.ToArray();
    }

    /// <exception cref="MalformedDataException">The bytes are not a valid request.</exception>
    public static RowsRequest Read(ReadOnlySpan<byte> body)
    {
        var reader = new ByteReader(body);
        var request = new RowsRequest(new GroupId(reader.ReadUInt64()), reader.ReadInt64(), reader.ReadBlock(Limits.DataKeyBytesMax, "key").ToArray());
        reader.ExpectEnd("a request for a group's rows");
        return request;
    }
}

/// <summary>A Raft member's reply to a member that has lost its disk.</summary>
/// <param name="Committed">The commit index, if the sender leads, knows all commits, and has heard that the requester is passive; otherwise -1.</param>
internal readonly record struct TermReply(long Term, long Committed)
{
    public const long NotLeading = -1;

    /// <summary>What the sender has lost. It is sent in place of the commit index, as a number below -1, from format level 13.</summary>
    public GroupLoss Loss { get; init; }

    public byte[] ToBytes()
    {
        var bytes = new ArrayBufferWriter<byte>(2 * sizeof(long));
        bytes.WriteInt64(Term);
        bytes.WriteInt64(Loss == GroupLoss.None ? Committed : NotLeading - (long)Loss);
        return bytes.WrittenSpan.ToArray();
    }

    /// <exception cref="MalformedDataException">The bytes are not a valid reply.</exception>
    public static TermReply Read(ReadOnlySpan<byte> body)
    {
        var reader = new ByteReader(body);
        var (term, committed) = (reader.ReadInt64(), reader.ReadInt64());
        reader.ExpectEnd("what a member says of its term");
        return term < 0 || committed < NotLeading - (long)GroupLoss.Rows
            ? throw new MalformedDataException("a term or an index that cannot be")
            : new TermReply(term, Math.Max(committed, NotLeading)) { Loss = (GroupLoss)Math.Max(0, NotLeading - committed) };
    }
}
