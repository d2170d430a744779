using Coterie.Model.Pooling;
using Coterie.Model.Wire;

namespace Coterie.Model.Reads;

/// <summary>
/// Encodes several single-partition reads in one message, with one block for each read. The reply also has one block for each read. An
/// empty block means that the replica has not run that read, which must then be sent on its own. Format: docs/formats.md.
/// </summary>
public static class ManyReads
{
    /// <summary>The most reads in one message.</summary>
    public const int CountMax = 32;

    /// <summary>The most bytes that the replies in one message have together.</summary>
    public const int ReplyBytesMax = 64 * 1024;

    /// <summary>The most slices of each read.</summary>
    public const int SlicesMax = 8;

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
