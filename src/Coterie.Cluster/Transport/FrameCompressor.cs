using System.Buffers;
using System.IO.Compression;
using Coterie.Model.Formats;
using Coterie.Model.Pooling;

namespace Coterie.Cluster.Transport;

/// <summary>
/// Compresses the frames of one direction of a connection as one Brotli stream, so that a small frame profits from those before it.
/// Each piece of the stream is the body of a frame of kind <see cref="PeerFrameKind.Compressed"/>.
/// </summary>
internal sealed class FrameCompressor : IDisposable
{
    /// <summary>
    /// The least number of bytes that is compressed. Fewer are sent as they are, so a connection that carries
    /// only heartbeats needs no encoder.
    /// </summary>
    public const int BytesMin = 256;

    // The lowest quality that finds matches in earlier pieces, and a window of 64 KiB.
    private const int Quality = 2;
    private const int WindowBits = 16;

    private BrotliEncoder _encoder;
    private bool _hasEncoder;

    /// <summary>The first format level with compressed frames. They are sent only to a peer that can read this level.</summary>
    public static FormatLevel Since { get; } = new(11);

    /// <summary>Writes one frame that holds these bytes, of which there are at most <see cref="Limits.FlushedBytesMax"/>.</summary>
    /// <returns>The frame's size.</returns>
    public int Write(ReadOnlySpan<byte> piece, IBufferWriter<byte> destination)
    {
        if (!_hasEncoder)
        {
            // Give the new encoder the first byte on its own, to keep its output deterministic. Brotli does not copy a small first input to
            // the end of its ring buffer, and later hashes the uninitialized bytes there. The output would be valid, but would differ
            // between runs of the simulator. An input of one byte is too short to cause that.
            (_encoder, _hasEncoder) = (new BrotliEncoder(Quality, WindowBits), true);
            _encoder.Compress(piece[..1], stackalloc byte[1], out var taken, out var none, isFinalBlock: false);
            Check.That(taken == 1 && none == 0);
            piece = piece[1..];
        }

        var body = PooledArray.Rent(BrotliEncoder.GetMaxCompressedLength(piece.Length) + BytesMin);
        var status = _encoder.Compress(piece, body, out var consumed, out var written, isFinalBlock: false);
        Check.That(status == OperationStatus.Done && consumed == piece.Length);
        Check.That(_encoder.Flush(body.AsSpan(written), out var flushed) == OperationStatus.Done);

        var header = new PeerFrameHeader { Kind = PeerFrameKind.Compressed };
        var length = written + flushed;
        var size = PeerFrame.Write(destination.GetSpan(PeerFrame.HeaderBytes + length), header, body.AsSpan(0, length));
        destination.Advance(size);
        PooledArray.Return(body);
        return size;
    }

    public void Dispose() => _encoder.Dispose();
}
