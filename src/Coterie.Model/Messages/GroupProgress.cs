using System.Buffers;
using Coterie.Model.Wire;

namespace Coterie.Model.Messages;

/// <summary>The replication progress of a Raft group member. Format: docs/formats.md.</summary>
/// <param name="Term">The latest term that the member knows.</param>
/// <param name="Leads">Whether the member believes that it leads in this term and knows the commit index.</param>
/// <param name="Committed">The member's commit index.</param>
/// <param name="Applied">The index up to which entries are applied to the member's tables.</param>
public readonly record struct GroupProgress(long Term, bool Leads, long Committed, long Applied) : IWritable
{
    public void Write(IBufferWriter<byte> destination)
    {
        destination.WriteInt64(Term);
        destination.WriteByte(Leads ? (byte)1 : (byte)0);
        destination.WriteInt64(Committed);
        destination.WriteInt64(Applied);
    }

    /// <exception cref="MalformedDataException">The reply is invalid.</exception>
    public static GroupProgress Read(ReadOnlySpan<byte> body)
    {
        var reader = new ByteReader(body);
        var progress = new GroupProgress(reader.ReadInt64(), reader.ReadByte() == 1, reader.ReadInt64(), reader.ReadInt64());
        reader.ExpectEnd("the progress of a group's member");
        return progress;
    }
}
