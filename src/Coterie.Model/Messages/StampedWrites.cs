using System.Buffers.Binary;
using Coterie.Model.Time;

namespace Coterie.Model.Messages;

/// <summary>
/// Helpers for writes timestamped by a node's clock. A replica applies them normally. If it had already seen such a timestamp at least as
/// high, it replies with that (8 bytes, big endian); otherwise the reply is empty.
/// </summary>
public static class StampedWrites
{
    public static void WriteNewer(Span<byte> destination, WriteTimestamp newer) => BinaryPrimitives.WriteInt64BigEndian(destination, newer.Microseconds);

    /// <param name="answer">The body of a replica's reply.</param>
    /// <returns>Null if the replica reported no newer timestamp.</returns>
    public static WriteTimestamp? ReadNewer(ReadOnlySpan<byte> answer) => answer.Length == sizeof(long) ? new(BinaryPrimitives.ReadInt64BigEndian(answer)) : null;

    public static WriteTimestamp? Greater(WriteTimestamp? left, WriteTimestamp? right) => Nullable.Compare(left, right) >= 0 ? left : right;
}
