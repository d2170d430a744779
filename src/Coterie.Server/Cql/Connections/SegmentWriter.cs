using System.Buffers;
using System.Buffers.Binary;
using Coterie.Protocol;
using Coterie.Server.Cql.Messages;
using K4os.Compression.LZ4;

namespace Coterie.Server.Cql.Connections;

/// <summary>
/// Packs responses into protocol v5 segments: as many whole frames as fit, with larger frames split. Frames up to and including the
/// response to STARTUP are sent unwrapped (native protocol v5 §2.3.1).
/// </summary>
/// <param name="isStarted">STARTUP has been answered.</param>
internal sealed class SegmentWriter(bool compresses, bool isStarted = false)
{
    /// <summary>Smaller payloads are not worth compressing.</summary>
    private const int CompressedBytesMin = 512;

    private readonly SegmentChecksum _checksum = new();
    private bool _isStarted = isStarted;
    private int _leftOfLarge;

    /// <param name="frames">Whole frames, or the unwritten remainder from the previous call.</param>
    /// <returns>The number of input bytes consumed.</returns>
    public int Write(IBufferWriter<byte> destination, ReadOnlySpan<byte> frames)
    {
        if (!_isStarted)
        {
            var first = frames[..SizeOfFirst(frames)];
            destination.Write(first);
            _isStarted = FrameHeader.Read(first).Opcode is Opcode.Ready or Opcode.Authenticate;
            return first.Length;
        }

        var whole = _leftOfLarge > 0 ? 0 : WholeIn(frames);
        if (whole > 0)
        {
            WriteSegment(destination, frames[..whole], isSelfContained: true);
            return whole;
        }

        _leftOfLarge = _leftOfLarge > 0 ? _leftOfLarge : SizeOfFirst(frames);
        var part = Math.Min(_leftOfLarge, SegmentHeader.PayloadBytesMax);
        WriteSegment(destination, frames[..part], isSelfContained: false);
        _leftOfLarge -= part;
        return part;
    }

    /// <summary>The total size of the leading frames that fit in one segment. 0 if the first frame does not fit.</summary>
    private static int WholeIn(ReadOnlySpan<byte> frames)
    {
        var length = 0;
        while (length < frames.Length)
        {
            var size = SizeOfFirst(frames[length..]);
            if (size > SegmentHeader.PayloadBytesMax - length)
            {
                break;
            }

            length += size;
        }

        return length;
    }

    private static int SizeOfFirst(ReadOnlySpan<byte> frames) => FrameHeader.Size + FrameHeader.Read(frames).Length;

    private void WriteSegment(IBufferWriter<byte> destination, ReadOnlySpan<byte> plain, bool isSelfContained)
    {
        var headerSize = SegmentHeader.SizeOf(compresses);
        var segment = destination.GetSpan(headerSize + plain.Length + SegmentHeader.TrailerSize);
        var payload = segment.Slice(headerSize, plain.Length);

        // The target is one byte shorter than the input, so incompressible data fails to encode and is sent uncompressed.
        var length = compresses && plain.Length >= CompressedBytesMin ? LZ4Codec.Encode(plain, payload[..^1]) : -1;
        var isCompressed = length > 0;
        if (!isCompressed)
        {
            plain.CopyTo(payload);
            length = plain.Length;
        }

        new SegmentHeader(length, isCompressed ? plain.Length : 0, isSelfContained).Write(segment[..headerSize]);
        BinaryPrimitives.WriteUInt32LittleEndian(segment[(headerSize + length)..], _checksum.OfPayload(payload[..length]));
        destination.Advance(headerSize + length + SegmentHeader.TrailerSize);
    }
}
