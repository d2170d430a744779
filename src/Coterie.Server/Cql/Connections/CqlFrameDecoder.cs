using System.Buffers;
using System.Buffers.Binary;
using Coterie.Protocol;

namespace Coterie.Server.Cql.Connections;

/// <summary>Decodes a client's frames. It checks each header before buffering the body, and skips rejected frames' bodies.</summary>
internal sealed class CqlFrameDecoder(Session session)
{
    /// <summary>The specification's frame size limit. A larger frame closes the connection instead of being skipped.</summary>
    private const int ProtocolFrameBytesMax = 256 * 1024 * 1024;

    /// <summary>Version, flags and stream id: enough to send an error, and present in the shortest frame of any version.</summary>
    private const int VersionAndStreamBytes = 4;

    /// <summary>The first byte of a TLS handshake (RFC 8446, 5.1).</summary>
    private const byte TlsHandshake = 0x16;

    private long _skip;

    /// <summary>Takes the first frame from the buffer. Returns false if it is incomplete.</summary>
    public bool TryTake(ref ReadOnlySequence<byte> buffer, out DecodedFrame frame)
    {
        frame = default;
        if (!TrySkip(ref buffer) || buffer.Length < VersionAndStreamBytes)
        {
            return false;
        }

        Span<byte> start = stackalloc byte[FrameHeader.Size];
        start.Clear();
        buffer.Slice(0, Math.Min(buffer.Length, FrameHeader.Size)).CopyTo(start);
        if (start[0] != session.Version && !TryChoose(start[0], out var problem))
        {
            frame = new DecodedFrame(default, default, VersionRefusal(start, problem) with { IsTls = start[0] == TlsHandshake && session.Version == 0 });
            return true;
        }

        if (buffer.Length < FrameHeader.Size)
        {
            return false;
        }

        var header = FrameHeader.Read(start);
        if (RefusalOf(header) is { } refusal)
        {
            frame = new DecodedFrame(header, default, refusal);
            SkipFrame(header, ref buffer);
            return true;
        }

        if (buffer.Length - FrameHeader.Size < header.Length)
        {
            return false;
        }

        frame = new DecodedFrame(header, buffer.Slice(FrameHeader.Size, header.Length), null);
        buffer = buffer.Slice(FrameHeader.Size + header.Length);
        return true;
    }

    /// <summary>Skips the first frame in the buffer, which has only partly arrived.</summary>
    /// <returns>The frame's stream id.</returns>
    public short Skip(ref ReadOnlySequence<byte> buffer)
    {
        Span<byte> start = stackalloc byte[FrameHeader.Size];
        buffer.Slice(0, FrameHeader.Size).CopyTo(start);
        var header = FrameHeader.Read(start);
        SkipFrame(header, ref buffer);
        return header.Stream;
    }

    private void SkipFrame(in FrameHeader header, ref ReadOnlySequence<byte> buffer)
    {
        _skip = FrameHeader.Size + Math.Max(0L, header.Length);
        TrySkip(ref buffer);
    }

    private bool TrySkip(ref ReadOnlySequence<byte> buffer)
    {
        var skipped = Math.Min(_skip, buffer.Length);
        buffer = buffer.Slice(skipped);
        _skip -= skipped;
        return _skip == 0;
    }

    /// <summary>Sets the session's protocol version. A client may switch versions until STARTUP has been answered.</summary>
    private bool TryChoose(byte version, out string problem)
    {
        var isSpoken = ProtocolVersions.IsSupported(version);
        problem = isSpoken ? ProtocolVersions.MismatchMessage(version, session.Version) : ProtocolVersions.Refusal(version);
        if (!isSpoken || session.IsStarted)
        {
            return false;
        }

        session.Version = version;
        return true;
    }

    private static FrameRefusal VersionRefusal(ReadOnlySpan<byte> start, string problem)
    {
        // In v1 and v2, which no driver starts with, the stream id is a single byte.
        var version = start[0] & ~ProtocolVersions.ResponseBit;
        var stream = version is 1 or 2 ? (sbyte)start[2] : BinaryPrimitives.ReadInt16BigEndian(start[2..]);
        return new FrameRefusal(stream, ErrorCode.Protocol, problem, Closes: true);
    }

    private FrameRefusal? RefusalOf(in FrameHeader header)
    {
        if (header.Length < 0 || header.Stream < 0)
        {
            var problem = header.Length < 0 ? $"A frame has length {header.Length}" : $"Invalid stream id {header.Stream}: it must be from 0 to {short.MaxValue}";
            return new FrameRefusal(Math.Max(header.Stream, (short)0), ErrorCode.Protocol, problem, Closes: true);
        }

        return header.Length <= Limits.CqlFrameBytesMax ? null : new FrameRefusal(
            header.Stream,
            ErrorCode.Invalid,
            $"The request is too big: its length {header.Length} exceeds the {Limits.CqlFrameBytesMax} bytes allowed",
            Closes: !session.IsReady || header.Length > ProtocolFrameBytesMax);
    }
}

/// <param name="Body">Valid until the connection's next read.</param>
/// <param name="Refusal">If not null, the frame is rejected and must not be processed.</param>
internal readonly record struct DecodedFrame(FrameHeader Header, ReadOnlySequence<byte> Body, FrameRefusal? Refusal);

/// <param name="Stream">The stream id for the error response.</param>
/// <param name="Closes">Whether to close the connection, because the following bytes cannot be parsed or are not worth reading.</param>
internal sealed record FrameRefusal(short Stream, ErrorCode Code, string Message, bool Closes)
{
    /// <summary>Whether the client started a TLS handshake, and so cannot read the error.</summary>
    public bool IsTls { get; init; }
}
