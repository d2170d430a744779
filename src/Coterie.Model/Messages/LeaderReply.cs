using System.Buffers;
using Coterie.Model.Wire;

namespace Coterie.Model.Messages;

/// <summary>A Raft group member's response to a request meant for the leader. Part of the wire format: numbers are never reused.</summary>
public enum LeaderVerdict : byte
{
    /// <summary>The write is committed, or the read may proceed on this node.</summary>
    Done = 0,

    /// <summary>This member is not the leader. Nothing was done.</summary>
    NotLeader = 1,

    /// <summary>The leader is overloaded. Nothing was done.</summary>
    Busy = 2,

    /// <summary>Another leader overwrote the request's log entry, so the write was not applied and never will be.</summary>
    Displaced = 3,

    /// <summary>The table or the Raft group does not exist on this node any more, or the write was built for an earlier state of the table's stream.</summary>
    Stale = 4,

    /// <summary>The compare-and-set found different rows, which the reply contains. Nothing was done.</summary>
    Unequal = 5,

    /// <summary>The rows to compare cannot be read. Nothing was done.</summary>
    Failed = 6,

    /// <summary>The request is a retry, and this leader was elected too recently to know whether an earlier attempt succeeded.</summary>
    Unknown = 7,

    /// <summary>The partition has moved to another Raft group. Nothing was done. Since format level 7.</summary>
    Moved = 8,
}

/// <param name="Leader">The current leader, if the member knows it.</param>
/// <param name="Rows">
/// For <see cref="LeaderVerdict.Unequal"/>: the leader's rows as an encoded <see cref="Reads.ReadResponse"/>, read with no write in flight.
/// </param>
public readonly record struct LeaderReply(LeaderVerdict Verdict, NodeId? Leader = null, ReadOnlyMemory<byte> Rows = default) : IWritable
{
    public void Write(IBufferWriter<byte> destination)
    {
        destination.WriteByte((byte)Verdict);
        if (Verdict == LeaderVerdict.Unequal)
        {
            destination.Write(Rows.Span);
        }
        else if (Leader is { } leader)
        {
            destination.WriteNode(leader);
        }
    }

    /// <exception cref="MalformedDataException">The reply is invalid.</exception>
    public static LeaderReply Read(ReadOnlyMemory<byte> body)
    {
        var reader = new ByteReader(body.Span);
        var verdict = (LeaderVerdict)reader.ReadByte();
        if (verdict > LeaderVerdict.Moved)
        {
            throw new MalformedDataException($"a verdict of {(byte)verdict} of a group's member");
        }

        if (verdict == LeaderVerdict.Unequal)
        {
            return new LeaderReply(verdict, Rows: body[1..]);
        }

        NodeId? leader = reader.Remaining > 0 ? reader.ReadNode() : null;
        reader.ExpectEnd("a reply of a group's member");
        return new LeaderReply(verdict, leader);
    }
}
