using System.Buffers.Binary;
using Coterie.Model.Time;

namespace Coterie.Model.Messages;

/// <summary>Encodes a replica's reply to a write that a node's clock timestamped. The replica applies the write as usual. If it has already seen an equal or
/// higher timestamp from a node's clock, it replies with the highest one (8 bytes, big endian); otherwise the reply is empty.</summary>
public static class StampedWrites
{
    public static void WriteNewer(Span<byte> destination, WriteTimestamp newer) => BinaryPrimitives.WriteInt64BigEndian(destination, newer.Microseconds);

    /// <param name="answer">The body of a replica's reply.</param>
    /// <returns>Null if the replica reported no newer timestamp.</returns>
    public static WriteTimestamp? ReadNewer(ReadOnlySpan<byte> answer) => answer.Length == sizeof(long) ? new(BinaryPrimitives.ReadInt64BigEndian(answer)) : null;

    public static WriteTimestamp? Greater(WriteTimestamp? left, WriteTimestamp? right) => Nullable.Compare(left, right) >= 0 ? left : right;
}
