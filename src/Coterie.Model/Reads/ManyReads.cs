using Coterie.Model.Formats;
using Coterie.Model.Pooling;
using Coterie.Model.Wire;

namespace Coterie.Model.Reads;

/// <summary>
/// Several reads of single partitions in one message: a block for each request. The reply has a block for each of them, which is empty
/// if the replica leaves that read to a request of its own. Format: docs/formats.md.
/// </summary>
public static class ManyReads
{
    /// <summary>The most reads in one message.</summary>
    public const int CountMax = 32;

    /// <summary>The most bytes that the replies in one message have together.</summary>
    public const int ReplyBytesMax = 64 * 1024;

    /// <summary>The most slices of each read.</summary>
    public const int SlicesMax = 8;

    public static FormatLevel Since { get; } = new(10);

    /// <param name="scratch">A temporary buffer, which is overwritten.</param>
    public static void WriteRequest(IReadOnlyList<ReadCommand> commands, bool isBrief, PooledBuffer destination, PooledBuffer scratch)
    {
        for (var i = 0; i < commands.Count; i++)
        {
            scratch.Truncate(0);
            scratch.WriteByte((byte)(isBrief ? ReadRequestHead.Brief : ReadRequestHead.Data));
            commands[i].Encode(scratch, isBrief);
            destination.WriteBlock(scratch.Span);
        }
    }

    /// <summary>Takes the next read's reply from the front of the message.</summary>
    /// <exception cref="MalformedDataException">The message has no further reply.</exception>
    public static ReadOnlyMemory<byte> TakeReply(ref ReadOnlyMemory<byte> message)
    {
        var reader = new ByteReader(message.Span);
        var length = reader.ReadBlock(ReplyBytesMax, "reply to a read").Length;
        var reply = message.Slice(reader.Position - length, length);
        message = message[reader.Position..];
        return reply;
    }
}
