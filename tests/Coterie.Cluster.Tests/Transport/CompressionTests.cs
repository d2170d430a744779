using System.Buffers;
using System.IO.Compression;
using System.IO.Pipelines;
using Coterie.Cluster.Transport;
using Coterie.Model;

namespace Coterie.Cluster.Tests.Transport;

public sealed class CompressionTests
{
    [Theory]
    [InlineData(3)]
    [InlineData(1_000)]
    [InlineData(Limits.FlushedBytesMax)]
    public async Task Frames_arrive_whole_wherever_the_pieces_end(int pieceBytes)
    {
        var random = new Random(1);
        int[] sizes = [0, 100, pieceBytes < 10 ? 500 : 700_000, 5];
        var bodies = sizes.Select(
            size => random.GetItems<byte>([.. Enumerable.Range(0, 256).Select(static one => (byte)one)], size)).ToList();
        var wire = new ArrayBufferWriter<byte>();
        using var compressor = new FrameCompressor();
        foreach (var piece in bodies.SelectMany(static body => Frame(PeerFrameKind.Request, body)).Chunk(pieceBytes))
        {
            compressor.Write(piece, wire);
        }

        wire.Write(Frame(PeerFrameKind.Request, [7]));

        Assert.Equal([.. bodies, [7]], await ReadAsync(wire.WrittenSpan.ToArray()));
    }

    [Fact]
    public async Task A_piece_that_inflates_beyond_the_limit_is_refused()
    {
        using var encoder = new BrotliEncoder(2, 16);
        var piece = new byte[4_096];
        encoder.Compress(new byte[Limits.FlushedBytesMax + 1], piece, out _, out var written, isFinalBlock: false);
        encoder.Flush(piece.AsSpan(written), out var flushed);

        var refusal = await Assert.ThrowsAsync<MalformedDataException>(
            () => ReadAsync(Frame(PeerFrameKind.Compressed, piece[..(written + flushed)])));
        Assert.Contains("too large", refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public Task A_piece_that_is_no_Brotli_is_refused() =>
        Assert.ThrowsAsync<MalformedDataException>(
            () => ReadAsync(Frame(PeerFrameKind.Compressed, [.. Enumerable.Repeat((byte)0x11, 50)])));

    private static byte[] Frame(PeerFrameKind kind, byte[] body)
    {
        var frame = new byte[PeerFrame.HeaderBytes + body.Length];
        PeerFrame.Write(frame, new PeerFrameHeader { Kind = kind }, body);
        return frame;
    }

    private static async Task<List<byte[]>> ReadAsync(byte[] wire)
    {
        var receiver = new Receiver();
        await new FrameReader(PipeReader.Create(new ReadOnlySequence<byte>(wire)), receiver, new TransportCounters()).RunAsync();
        return receiver.Bodies;
    }

    private sealed class Receiver : IFrameReceiver
    {
        public List<byte[]> Bodies { get; } = [];

        public void OnFrame(in PeerFrameHeader header, ReadOnlySpan<byte> body) => Bodies.Add(body.ToArray());
    }
}
