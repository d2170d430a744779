using System.Buffers;
using System.Buffers.Binary;
using System.IO.Pipelines;
using System.Runtime.CompilerServices;
using Coterie.Model.Pooling;
using Coterie.Protocol;
using Coterie.Server.Cql.Messages;
using K4os.Compression.LZ4;

namespace Coterie.Server.Cql.Connections;

/// <summary>
/// Unwraps protocol v5 segments (native protocol v5 §2), so that the caller sees a plain stream of frames, as in v4. A wrong checksum fails
/// the read with a <see cref="MalformedDataException"/>, because nothing after it can be trusted.
/// </summary>
/// <remarks>
/// Invariant: one read unwraps at most <see cref="PlainBytesAhead"/> bytes plus one segment, however well the input was compressed. An idle
/// connection holds no buffer.
/// </remarks>
internal sealed class SegmentReader(PipeReader source, bool compresses) : PipeReader
{
    private const int PlainBytesAhead = 256 * 1024;

    private readonly SegmentChecksum _checksum = new();
    private readonly int _headerSize = SegmentHeader.SizeOf(compresses);
    private byte[] _plain = [];
    private int _length;
    private bool _hasUnexamined;

    /// <summary>The bytes still to come of a frame that spans several segments.</summary>
    private long _leftOfLarge;

    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    public override async ValueTask<ReadResult> ReadAsync(CancellationToken cancellationToken = default)
    {
        if (_hasUnexamined)
        {
            return new ReadResult(new ReadOnlySequence<byte>(_plain, 0, _length), isCanceled: false, isCompleted: false);
        }

        while (true)
        {
            var result = await source.ReadAsync(cancellationToken);
            var buffer = result.Buffer;
            var before = _length;
            var tookAll = false;
            try
            {
                tookAll = TakeSegments(ref buffer);
            }
            finally
            {
                // Wait for more input only if the remainder holds no complete segment.
                source.AdvanceTo(buffer.Start, tookAll ? buffer.End : buffer.Start);
            }

            if (_length > before || result.IsCanceled || result.IsCompleted)
            {
                return new ReadResult(new ReadOnlySequence<byte>(_plain, 0, _length), result.IsCanceled, result.IsCompleted && tookAll);
            }
        }
    }

    public override void AdvanceTo(SequencePosition consumed) => AdvanceTo(consumed, consumed);

    public override void AdvanceTo(SequencePosition consumed, SequencePosition examined)
    {
        _hasUnexamined = examined.GetInteger() < _length;
        var read = consumed.GetInteger();
        if (read == 0 && _length > 0)
        {
            // Nothing was consumed, because a large frame is still arriving. Keep the buffer as it is.
            return;
        }

        _plain.AsSpan(read, _length - read).CopyTo(_plain);
        _length -= read;
        if (_length == 0)
        {
            PooledArray.Release(ref _plain);
        }
    }

    public override void CancelPendingRead() => source.CancelPendingRead();

    public override void Complete(Exception? exception = null) => PooledArray.Release(ref _plain);

    public override bool TryRead(out ReadResult result) => throw new NotSupportedException();

    /// <summary>Unwraps complete segments. Returns false if it stopped at the read-ahead limit, so more may remain.</summary>
    private bool TakeSegments(ref ReadOnlySequence<byte> buffer)
    {
        Span<byte> start = stackalloc byte[_headerSize];
        var enough = _length + PlainBytesAhead;
        while (buffer.Length >= _headerSize)
        {
            if (_length >= enough)
            {
                return false;
            }

            buffer.Slice(0, _headerSize).CopyTo(start);
            var header = SegmentHeader.Read(start);
            if (buffer.Length < _headerSize + header.PayloadLength + SegmentHeader.TrailerSize)
            {
                return true;
            }

            Take(header, buffer.Slice(_headerSize, header.PayloadLength), buffer.Slice(_headerSize + header.PayloadLength, SegmentHeader.TrailerSize));
            buffer = buffer.Slice(_headerSize + header.PayloadLength + SegmentHeader.TrailerSize);
        }

        return true;
    }

    private void Take(in SegmentHeader header, in ReadOnlySequence<byte> payload, in ReadOnlySequence<byte> trailer)
    {
        Span<byte> sent = stackalloc byte[SegmentHeader.TrailerSize];
        trailer.CopyTo(sent);
        var computed = _checksum.OfPayload(payload);
        if (BinaryPrimitives.ReadUInt32LittleEndian(sent) != computed)
        {
            throw new MalformedDataException($"The payload of a segment is damaged: its checksum is {BinaryPrimitives.ReadUInt32LittleEndian(sent):x8}, and should be {computed:x8}");
        }

        var length = header.PlainLength > 0 ? header.PlainLength : header.PayloadLength;
        PooledArray.Reserve(ref _plain, _length, length);
        var plain = _plain.AsSpan(_length, length);
        if (header.PlainLength > 0)
        {
            Decompress(payload, plain);
        }
        else
        {
            payload.CopyTo(plain);
        }

        CheckBounds(plain, header.IsSelfContained);
        _length += length;
    }

    private static void Decompress(in ReadOnlySequence<byte> payload, Span<byte> plain)
    {
        byte[] rented = [];
        try
        {
            var compressed = payload.FirstSpan;
            if (!payload.IsSingleSegment)
            {
                rented = PooledArray.Rent((int)payload.Length);
                payload.CopyTo(rented);
                compressed = rented.AsSpan(0, (int)payload.Length);
            }

            if (LZ4Codec.Decode(compressed, plain) != plain.Length)
            {
                throw new MalformedDataException($"The payload of a segment claims {plain.Length} bytes and does not decompress to them");
            }
        }
        finally
        {
            PooledArray.Return(rented);
        }
    }

    /// <summary>Checks that a self-contained segment has only whole frames, and that a split frame ends before the next.</summary>
    private void CheckBounds(ReadOnlySpan<byte> plain, bool isSelfContained)
    {
        var isWhole = !isSelfContained || _leftOfLarge == 0;
        while (plain.Length > 0 && isWhole)
        {
            if (_leftOfLarge == 0)
            {
                if (plain.Length < FrameHeader.Size)
                {
                    throw new MalformedDataException($"A segment ends in the header of a frame, of which it has {plain.Length} bytes");
                }

                _leftOfLarge = FrameHeader.Size + Math.Max(0L, FrameHeader.Read(plain).Length);
            }

            var here = (int)Math.Min(_leftOfLarge, plain.Length);
            _leftOfLarge -= here;
            plain = plain[here..];
        }

        if (isSelfContained && !(isWhole && _leftOfLarge == 0))
        {
            throw new MalformedDataException("A segment that claims to be self-contained has only a part of a frame");
        }
    }
}
