using System.Buffers;
using System.Buffers.Binary;

namespace Coterie.Model.Keys;

/// <summary>
/// Encodes a composite partition key as Cassandra does: for each column its length (2 bytes), its value and 0x00. A single-column key is
/// just the value.
/// </summary>
public static class CompositeKey
{
    /// <param name="part">At most 65,535 bytes.</param>
    public static void WritePart(IBufferWriter<byte> destination, ReadOnlySpan<byte> part)
    {
        var span = destination.GetSpan(part.Length + 3);
        BinaryPrimitives.WriteUInt16BigEndian(span, checked((ushort)part.Length));
        part.CopyTo(span[2..]);
        span[part.Length + 2] = 0;
        destination.Advance(part.Length + 3);
    }

    /// <summary>Whether the bytes begin with a whole value.</summary>
    public static bool HasPart(ReadOnlySpan<byte> rest) => rest.Length >= 3 && rest.Length >= BinaryPrimitives.ReadUInt16BigEndian(rest) + 3;

    /// <summary>Takes the first value off a composite key.</summary>
    public static ReadOnlySpan<byte> ReadPart(scoped ref ReadOnlySpan<byte> rest)
    {
        var part = rest.Slice(2, BinaryPrimitives.ReadUInt16BigEndian(rest));
        rest = rest[(part.Length + 3)..];
        return part;
    }

    /// <summary>The value at a position of a partition key that has so many columns, which may be one.</summary>
    public static ReadOnlySpan<byte> PartAt(ReadOnlySpan<byte> key, int columns, int position)
    {
        for (; position > 0; position--)
        {
            ReadPart(ref key);
        }

        return columns == 1 ? key : ReadPart(ref key);
    }
}
