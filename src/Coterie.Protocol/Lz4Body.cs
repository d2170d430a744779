using System.Buffers.Binary;
using Coterie.Model;
using Coterie.Model.Pooling;
using K4os.Compression.LZ4;

namespace Coterie.Protocol;

/// <summary>
/// LZ4 frame bodies in protocol v4: the uncompressed length (four bytes, big endian), then one block. The declared length is checked
/// against the frame limit before a buffer is rented, and the output must match it exactly. Rented buffers are not cleared, so trusting the
/// length would leak other requests' bytes (as in CVE-2022-29240).
/// </summary>
public static class Lz4Body
{
    public const string Name = "lz4";

    private const int LengthBytes = 4;

    /// <summary>Reads and validates the uncompressed length that a compressed body declares.</summary>
    /// <exception cref="MalformedDataException">The length is missing, or impossible for a body of this size.</exception>
    /// <exception cref="OverLimitException">The length exceeds the limit.</exception>
    public static int PlainLength(ReadOnlySpan<byte> body, int bytesMax = Limits.CqlFrameBytesMax)
    {
        if (body.Length < LengthBytes)
        {
            throw new MalformedDataException("A compressed body is too short to hold its length");
        }

        var length = BinaryPrimitives.ReadInt32BigEndian(body);
        if (length < 0)
        {
            throw new MalformedDataException($"A compressed body claims {length} bytes");
        }

        // An LZ4 block expands at most 255 times, so a larger declared length is rejected without allocating for it.
        if (length > 255L * (body.Length - LengthBytes))
        {
            throw new MalformedDataException($"A compressed body of {body.Length} bytes cannot hold the {length} it claims");
        }

        return length <= bytesMax
            ? length
            : throw new OverLimitException($"A compressed body claims {length} bytes; {bytesMax} are allowed");
    }

    /// <exception cref="MalformedDataException">The decompressed length differs from the destination's.</exception>
    public static void Decompress(ReadOnlySpan<byte> body, Span<byte> destination)
    {
        if (destination.IsEmpty)
        {
            return;
        }

        var produced = LZ4Codec.Decode(body[LengthBytes..], destination);
        if (produced != destination.Length)
        {
            throw new MalformedDataException($"A compressed body claims {destination.Length} bytes and does not decompress to them");
        }
    }

    /// <summary>Replaces the current frame's body with its compressed form, if that is smaller.</summary>
    public static void Compress(FrameWriter frame)
    {
        var plain = frame.Body;
        var rented = PooledArray.Rent(LengthBytes + LZ4Codec.MaximumOutputSize(plain.Length));
        try
        {
            BinaryPrimitives.WriteInt32BigEndian(rented, plain.Length);
            var written = LZ4Codec.Encode(plain, rented.AsSpan(LengthBytes));
            if (written > 0 && written + LengthBytes < plain.Length)
            {
                frame.ReplaceBody(rented.AsSpan(0, LengthBytes + written), FrameFlags.Compressed);
            }
        }
        finally
        {
            PooledArray.Return(rented);
        }
    }
}
