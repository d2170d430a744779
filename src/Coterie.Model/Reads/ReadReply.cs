using System.Buffers;
using System.Buffers.Binary;
using Coterie.Model.Time;
using Coterie.Model.Wire;

namespace Coterie.Model.Reads;

/// <summary>
/// A replica's reply to a data read: its tombstone GC horizon, then the <see cref="ReadResponse"/>. Digests exclude the horizon, so
/// replicas with the same data agree even if they sweep at different times.
/// </summary>
public static class ReadReply
{
    public const int HorizonBytes = sizeof(long);

    public static void Begin(CreationTime horizon, IBufferWriter<byte> destination) => destination.WriteInt64(horizon.Milliseconds);

    /// <exception cref="MalformedDataException">Too short, or not a horizon.</exception>
    public static CreationTime HorizonOf(ReadOnlySpan<byte> reply)
    {
        if (reply.Length < HorizonBytes || BinaryPrimitives.ReadInt64BigEndian(reply) is var horizon && horizon < 0)
        {
            throw new MalformedDataException($"a read is answered with {reply.Length} bytes and no horizon");
        }

        return new CreationTime(horizon);
    }

    /// <exception cref="MalformedDataException">Too short, or not a horizon.</exception>
    public static ReadOnlySpan<byte> ResponseOf(ReadOnlySpan<byte> reply)
    {
        HorizonOf(reply);
        return reply[HorizonBytes..];
    }

    /// <summary>See <see cref="ReadResponse.IsBrief"/>.</summary>
    /// <exception cref="MalformedDataException">Not a reply.</exception>
    public static bool IsBrief(ReadOnlySpan<byte> reply)
    {
        var reader = new ReadResponseReader(ResponseOf(reply));
        while (reader.MoveNext())
        {
        }

        return reader.OmittedHash is not null;
    }

    /// <exception cref="MalformedDataException">Not a reply, or over a limit.</exception>
    public static ReadResponse Decode(ReadOnlyMemory<byte> reply)
    {
        HorizonOf(reply.Span);
        return ReadResponse.Decode(reply[HorizonBytes..]);
    }
}
