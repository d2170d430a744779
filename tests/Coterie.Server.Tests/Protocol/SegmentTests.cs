using System.Buffers;
using System.IO.Pipelines;
using Coterie.Model;
using Coterie.Protocol;
using Coterie.Server.Cql.Connections;
using Coterie.Server.Cql.Messages;
using Coterie.Server.Tests.Fixtures;

namespace Coterie.Server.Tests.Protocol;

/// <summary>Protocol v5 segment framing. The bytes are those that the Python driver writes and reads.</summary>
public sealed class SegmentTests
{
    private const string Options = "05 00 0001 05 00000000";

    [Theory]
    [InlineData(false, Options, "090002 A4C8C1" + Options + "B5557486")]
    [InlineData(true, Options, "0900000004 C2B895" + Options + "B5557486")]
    public async Task A_segment_has_lengths_and_two_checksums(bool compresses, string frames, string segment)
    {
        Assert.Equal(Hex(segment), Written(compresses, Hex(frames)));
        Assert.Equal(Hex(frames), await ReadAsync(compresses, Hex(segment)));
    }

    [Theory]
    [InlineData(131071, 0, false, false, "FFFF01 3891FE")]
    [InlineData(131070, 131071, true, true, "FEFFFFFF07 AE819E")]
    public void The_lengths_have_17_bits(int payload, int plain, bool isSelfContained, bool compresses, string header)
    {
        var written = new byte[SegmentHeader.SizeOf(compresses)];
        new SegmentHeader(payload, plain, isSelfContained).Write(written);
        Assert.Equal(Hex(header), written);
        Assert.Equal(new SegmentHeader(payload, plain, isSelfContained), SegmentHeader.Read(written));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Small_frames_are_packed_and_large_ones_split_and_all_round_trip(bool compresses)
    {
        var random = new Random(5);
        var frames = new List<byte>();
        foreach (var length in new[] { 0, 100, 3_000, 131_062, 131_063, 7, 400_000, 0, 90_000, 60_000 })
        {
            var body = new byte[length];
            random.NextBytes(body.AsSpan(0, length / 2));
            frames.AddRange(TestClient.FrameOf(new FrameHeader(5, FrameFlags.None, 1, Opcode.Query, length), body));
        }

        var segments = Written(compresses, [.. frames]);
        Assert.Equal(compresses, segments.Length < frames.Count * 2 / 3);
        Assert.Equal(frames, await ReadAsync(compresses, segments));
    }

    [Fact]
    public void Responses_up_to_and_including_that_to_STARTUP_are_not_in_segments()
    {
        var writer = new SegmentWriter(compresses: false);
        var written = new ArrayBufferWriter<byte>();
        var before = Hex("85 00 0001 06 00000001 AA" + "85 00 0002 02 00000000");
        var after = Hex("85 00 0003 08 00000004 00000001");
        byte[] all = [.. before, .. after];
        for (var sent = 0; sent < all.Length;)
        {
            sent += writer.Write(written, all.AsSpan(sent));
        }

        Assert.Equal([.. before, .. Written(compresses: false, after)], written.WrittenSpan.ToArray());
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Any_flipped_bit_is_noticed(bool compresses)
    {
        var segment = Written(compresses, TestClient.FrameOf(new FrameHeader(5, FrameFlags.None, 1, Opcode.Query, 600), new byte[600]));
        for (var bit = 0; bit < segment.Length * 8; bit++)
        {
            var damaged = segment.ToArray();
            damaged[bit / 8] ^= (byte)(1 << (bit % 8));
            await Assert.ThrowsAsync<MalformedDataException>(() => ReadAsync(compresses, damaged));
        }
    }

    [Theory]
    [InlineData("05 00", true)]
    [InlineData("05 00 0001 05 00000001", true)]
    [InlineData(Options + "05", true)]
    [InlineData("05 00", false)]
    public async Task A_partial_frame_is_malformed_where_a_whole_frame_or_header_is_required(string frames, bool isSelfContained) =>
        await Assert.ThrowsAsync<MalformedDataException>(() => ReadAsync(compresses: false, Segment(Hex(frames), isSelfContained)));

    [Fact]
    public async Task A_whole_frame_within_one_that_is_sent_in_parts_is_malformed()
    {
        byte[] sent = [.. Segment(Hex("05 00 0001 05 00000020"), isSelfContained: false), .. Segment(Hex(Options), isSelfContained: true)];
        await Assert.ThrowsAsync<MalformedDataException>(() => ReadAsync(compresses: false, sent));
    }

    [Fact]
    public async Task Highly_compressed_segments_are_decompressed_a_few_at_a_time()
    {
        var frame = TestClient.FrameOf(new FrameHeader(5, FrameFlags.None, 1, Opcode.Query, 130_000), new byte[130_000]);
        var pipe = new Pipe();
        for (var i = 0; i < 50; i++)
        {
            pipe.Writer.Write(Written(compresses: true, frame));
        }

        await pipe.Writer.CompleteAsync();
        var reader = new SegmentReader(pipe.Reader, compresses: true);
        var frames = 0;
        for (var isOver = false; !isOver;)
        {
            var result = await reader.ReadAsync(TestContext.Current.CancellationToken);
            Assert.True(result.Buffer.Length <= 3 * frame.Length, $"{result.Buffer.Length} bytes at once");
            frames += (int)(result.Buffer.Length / frame.Length);
            reader.AdvanceTo(result.Buffer.End);
            isOver = result.IsCompleted;
        }

        Assert.Equal(50, frames);
    }

    private static byte[] Segment(byte[] payload, bool isSelfContained)
    {
        var segment = new byte[SegmentHeader.SizeOf(compresses: false) + payload.Length + SegmentHeader.TrailerSize];
        new SegmentHeader(payload.Length, 0, isSelfContained).Write(segment.AsSpan(0, SegmentHeader.SizeOf(compresses: false)));
        payload.CopyTo(segment, SegmentHeader.SizeOf(compresses: false));
        BitConverter.TryWriteBytes(segment.AsSpan(segment.Length - SegmentHeader.TrailerSize), new SegmentChecksum().OfPayload(payload));
        return segment;
    }

    private static byte[] Written(bool compresses, byte[] frames)
    {
        var writer = new SegmentWriter(compresses, isStarted: true);
        var written = new ArrayBufferWriter<byte>();
        for (var sent = 0; sent < frames.Length;)
        {
            sent += writer.Write(written, frames.AsSpan(sent));
        }

        return written.WrittenSpan.ToArray();
    }

    /// <summary>Feeds the segments to a reader in small pieces and returns their whole payload.</summary>
    private static async Task<byte[]> ReadAsync(bool compresses, byte[] segments)
    {
        var pipe = new Pipe(new PipeOptions(pauseWriterThreshold: 0, minimumSegmentSize: 100));
        for (var i = 0; i < segments.Length; i += 1_000)
        {
            segments.AsSpan(i, Math.Min(1_000, segments.Length - i)).CopyTo(pipe.Writer.GetSpan(1_000));
            pipe.Writer.Advance(Math.Min(1_000, segments.Length - i));
        }

        await pipe.Writer.CompleteAsync();
        var reader = new SegmentReader(pipe.Reader, compresses);
        while (true)
        {
            var result = await reader.ReadAsync();
            if (result.IsCompleted)
            {
                var left = result.Buffer.ToArray();
                reader.AdvanceTo(result.Buffer.End);
                return left;
            }

            reader.AdvanceTo(result.Buffer.Start, result.Buffer.End);
        }
    }

    private static byte[] Hex(string hex) => Convert.FromHexString(hex.Replace(" ", "", StringComparison.Ordinal));
}
