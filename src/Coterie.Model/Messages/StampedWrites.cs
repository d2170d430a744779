using System.Buffers.Binary;
using Coterie.Model.Formats;
using Coterie.Model.Time;

namespace Coterie.Model.Messages;

/// <summary>
/// Writes that a node's clock has stamped. A replica takes them as others; its answer says which greater stamp of that kind it had before, 8 bytes, big endian, or is empty.
/// </summary>
public static class StampedWrites
{
    public static void WriteNewer(Span<byte> destination, WriteTimestamp newer) => BinaryPrimitives.WriteInt64BigEndian(destination, newer.Microseconds);

    /// <param name="answer">Of a replica.</param>
    /// <returns>Null: it had none.</returns>
    public static WriteTimestamp? ReadNewer(ReadOnlySpan<byte> answer) => answer.Length == sizeof(long) ? new(BinaryPrimitives.ReadInt64BigEndian(answer)) : null;

    public static WriteTimestamp? Greater(WriteTimestamp? left, WriteTimestamp? right) => Nullable.Compare(left, right) >= 0 ? left : right;
}
