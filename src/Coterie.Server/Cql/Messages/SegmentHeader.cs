using Coterie.Model;

namespace Coterie.Server.Cql.Messages;

/// <summary>
/// What stands before the payload of a segment, which native protocol v5 §2 calls a frame: the lengths of 17 bits, whether the messages in it are whole, and a checksum of these, all little endian.
/// </summary>
/// <param name="PayloadLength">Of the payload as it is sent.</param>
/// <param name="PlainLength">Of the payload once decompressed; 0: it is not compressed.</param>
internal readonly record struct SegmentHeader(int PayloadLength, int PlainLength, bool IsSelfContained)
{
    public const int PayloadBytesMax = (1 << LengthBits) - 1;

    /// <summary>Behind the payload: its CRC32.</summary>
    public const int TrailerSize = 4;

    private const int LengthBits = 17;
    private const int ChecksumSize = 3;

    /// <summary>The header has a second length where compression was agreed on, whether or not this payload is compressed.</summary>
    public static int SizeOf(bool compresses) => compresses ? 5 + ChecksumSize : 3 + ChecksumSize;

    /// <param name="source">As long as <see cref="SizeOf"/> says.</param>
    /// <exception cref="MalformedDataException">The checksum is another.</exception>
    public static SegmentHeader Read(ReadOnlySpan<byte> source)
    {
        var fields = source[..^ChecksumSize];
        var bits = ReadBits(fields);
        var sent = (uint)ReadBits(source[^ChecksumSize..]);
        var computed = SegmentChecksum.OfHeader(fields);
        if (sent != computed)
        {
            throw new MalformedDataException($"The header of a segment is damaged: its checksum is {sent:x6}, and should be {computed:x6}");
        }

        var payload = (int)bits & PayloadBytesMax;
        bits >>= LengthBits;
        if (source.Length == SizeOf(compresses: false))
        {
            return new SegmentHeader(payload, 0, (bits & 1) != 0);
        }

        return new SegmentHeader(payload, (int)bits & PayloadBytesMax, ((bits >> LengthBits) & 1) != 0);
    }

    /// <param name="destination">As long as <see cref="SizeOf"/> says.</param>
    public void Write(Span<byte> destination)
    {
        var isShort = destination.Length == SizeOf(compresses: false);
        var bits = isShort ? 0UL : (uint)PlainLength;
        bits |= (IsSelfContained ? 1UL : 0) << (isShort ? 0 : LengthBits);
        var fields = destination[..^ChecksumSize];
        WriteBits(fields, (bits << LengthBits) | (uint)PayloadLength);
        WriteBits(destination[^ChecksumSize..], SegmentChecksum.OfHeader(fields));
    }

    private static ulong ReadBits(ReadOnlySpan<byte> source)
    {
        var bits = 0UL;
        for (var i = source.Length - 1; i >= 0; i--)
        {
            bits = (bits << 8) | source[i];
        }

        return bits;
    }

    private static void WriteBits(Span<byte> destination, ulong bits)
    {
        for (var i = 0; i < destination.Length; i++)
        {
            destination[i] = (byte)(bits >> (8 * i));
        }
    }
}
