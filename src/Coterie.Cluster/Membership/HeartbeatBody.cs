using System.Buffers.Binary;
using Coterie.Model.Time;

namespace Coterie.Cluster.Membership;

/// <summary>The body of a heartbeat or its reply: 8-byte big-endian fields. The epoch is in the frame (docs/formats.md).</summary>
/// <param name="Latest">The sender's hybrid clock.</param>
/// <param name="WallClock">The send time in microseconds since the Unix epoch; null if the sender's version omits it.</param>
/// <param name="StampCeiling">A bound on all node-assigned timestamps the sender acknowledged; 0 from old versions.</param>
internal readonly record struct HeartbeatBody(WriteTimestamp Latest, long? WallClock, WriteTimestamp StampCeiling)
{
    public const int Bytes = 3 * sizeof(long);

    /// <summary>The size of the older format, which has only the first field.</summary>
    public const int LeastBytes = sizeof(long);

    public void Write(Span<byte> destination)
    {
        BinaryPrimitives.WriteInt64BigEndian(destination, Latest.Microseconds);
        BinaryPrimitives.WriteInt64BigEndian(destination[8..], WallClock.GetValueOrDefault());
        BinaryPrimitives.WriteInt64BigEndian(destination[16..], StampCeiling.Microseconds);
    }

    /// <exception cref="MalformedDataException">Shorter than a heartbeat.</exception>
    public static HeartbeatBody Read(ReadOnlySpan<byte> body)
    {
        if (body.Length < LeastBytes)
        {
            throw new MalformedDataException($"A heartbeat of {body.Length} bytes.");
        }

        var latest = new WriteTimestamp(BinaryPrimitives.ReadInt64BigEndian(body));
        return body.Length < Bytes
            ? new HeartbeatBody(latest, null, default)
            : new HeartbeatBody(latest, BinaryPrimitives.ReadInt64BigEndian(body[8..]), new WriteTimestamp(BinaryPrimitives.ReadInt64BigEndian(body[16..])));
    }
}
