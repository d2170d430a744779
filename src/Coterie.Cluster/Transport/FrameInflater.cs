using System.Buffers;
using System.IO.Compression;

namespace Coterie.Cluster.Transport;

/// <summary>Restores the bytes that a <see cref="FrameCompressor"/> has compressed. It must be given every piece, in order.</summary>
public sealed class FrameInflater : IDisposable
{
    private BrotliDecoder _decoder;

    /// <param name="piece">The body of a compressed frame.</param>
    /// <exception cref="MalformedDataException">The piece does not continue the stream, or holds too many bytes.</exception>
    public void Inflate(ReadOnlySpan<byte> piece, IBufferWriter<byte> destination)
    {
        const int Room = Limits.FlushedBytesMax + 1;
        var status = _decoder.Decompress(piece, destination.GetSpan(Room)[..Room], out var consumed, out var written);
        if (status != OperationStatus.NeedMoreData || consumed != piece.Length || written == Room)
        {
            throw new MalformedDataException("A compressed frame between nodes is damaged or too large.");
        }

        destination.Advance(written);
    }

    public void Dispose() => _decoder.Dispose();
}
