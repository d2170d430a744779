using System.Buffers;
using System.Buffers.Binary;
using Coterie.Model;
using Coterie.Protocol;

namespace Coterie.Server.Cql.Connections;

/// <summary>
/// Takes frames out of a client's bytes. Each is judged by its header before anything is kept of its body; the body of one that is refused is skipped as it comes.
/// </summary>
internal sealed class CqlFrameDecoder(Session session)
{
    /// <summary>Of the specification. Nothing well-meant is larger, so nothing larger is worth skipping through.</summary>
    private const int ProtocolFrameBytesMax = 256 * 1024 * 1024;

    /// <summary>Version, flags and stream: what an answer needs, and what the shortest frame of any version has.</summary>
    private const int VersionAndStreamBytes = 4;

    /// <summary>With which TLS begins (RFC 8446, 5.1).</summary>
    private const byte TlsHandshake = 0x16;

    private long _skip;

    /// <summary>Takes what stands at the front of the bytes. False: that is not complete.</summary>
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
            frame = new DecodedFrame(default, default, OfVersion(start, problem) with { IsTls = start[0] == TlsHandshake && session.Version == 0 });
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

    /// <summary>Skips the frame at the front, of which only a part has come.</summary>
    /// <returns>Its stream.</returns>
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

    /// <summary>Until STARTUP has been answered a client may go on to another version.</summary>
    private bool TryChoose(byte version, out string problem)
    {
        var isSpoken = ProtocolVersions.IsSpoken(version);
        problem = isSpoken ? ProtocolVersions.Change(version, session.Version) : ProtocolVersions.Refusal(version);
        if (!isSpoken || session.IsStarted)
        {
            return false;
        }

        session.Version = version;
        return true;
    }

    private static FrameRefusal OfVersion(ReadOnlySpan<byte> start, string problem)
    {
        // In v1 and v2, which no driver begins with, the stream is one byte and stands elsewhere.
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

/// <param name="Body">Good until the connection reads on.</param>
/// <param name="Refusal">Not null: nothing is done with it.</param>
internal readonly record struct DecodedFrame(FrameHeader Header, ReadOnlySequence<byte> Body, FrameRefusal? Refusal);

/// <param name="Stream">On which the error goes out.</param>
/// <param name="Closes">What comes after it cannot be understood, or is not worth waiting for.</param>
internal sealed record FrameRefusal(short Stream, ErrorCode Code, string Message, bool Closes)
{
    /// <summary>The client has begun with TLS, and cannot read the error.</summary>
    public bool IsTls { get; init; }
}
