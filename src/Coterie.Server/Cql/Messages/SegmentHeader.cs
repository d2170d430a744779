namespace Coterie.Server.Cql.Messages;

/// <summary>
/// The header of a segment, which native protocol v5 §2 calls a frame: 17-bit lengths, the self-contained flag and a checksum of those
/// fields, all little endian.
/// </summary>
/// <param name="PayloadLength">The payload's length on the wire.</param>
/// <param name="PlainLength">The payload's uncompressed length, or 0 if it is not compressed.</param>
internal readonly record struct SegmentHeader(int PayloadLength, int PlainLength, bool IsSelfContained)
{
    public const int PayloadBytesMax = (1 << LengthBits) - 1;

    /// <summary>The size of the CRC32 that follows the payload.</summary>
    public const int TrailerSize = 4;

    private const int LengthBits = 17;
    private const int ChecksumSize = 3;

    /// <summary>The header size. If compression was negotiated it has a second length, even for an uncompressed payload.</summary>
    public static int SizeOf(bool compresses) => compresses ? 5 + ChecksumSize : 3 + ChecksumSize;

    /// <param name="source">Exactly <see cref="SizeOf"/> bytes.</param>
    /// <exception cref="MalformedDataException">The checksum does not match.</exception>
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

    /// <param name="destination">Exactly <see cref="SizeOf"/> bytes.</param>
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
