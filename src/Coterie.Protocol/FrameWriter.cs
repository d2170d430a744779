using System.Buffers;
using System.Buffers.Binary;
using System.Net;
using System.Numerics;
using System.Text;
using Coterie.Model;
using Coterie.Model.Pooling;

namespace Coterie.Protocol;

/// <summary>
/// Writes the frames of one request or response into a reusable buffer, using the notations of native protocol v4 §3. Each frame reserves space for
/// its header, which <see cref="EndFrame"/> fills in. One request owns it at a time. A large buffer is returned to the pool.
/// </summary>
public sealed class FrameWriter : IBufferWriter<byte>
{
    private const int KeptBytesMax = 64 * 1024;

    private byte[] _buffer = [];
    private int _written;
    private int _frameStart;
    private FrameFlags _flags;

    public ReadOnlySpan<byte> Written => _buffer.AsSpan(0, _written);

    /// <summary>Called before the buffer grows, with its present and its next size. May throw.</summary>
    public Action<long, long>? Growing { get; init; }

    public int WrittenCount => _written;

    /// <summary>The body of the most recently started frame.</summary>
    public ReadOnlySpan<byte> Body => _buffer.AsSpan(_frameStart + FrameHeader.Size, _written - _frameStart - FrameHeader.Size);

    public void Advance(int count)
    {
        Check.Request(count >= 0 && count <= _buffer.Length - _written);
        _written += count;
    }

    public Memory<byte> GetMemory(int sizeHint = 0)
    {
        Reserve(Math.Max(sizeHint, 1));
        return _buffer.AsMemory(_written);
    }

    public Span<byte> GetSpan(int sizeHint = 0)
    {
        Reserve(Math.Max(sizeHint, 1));
        return _buffer.AsSpan(_written);
    }

    /// <summary>Discards the written bytes, so that the writer can be reused.</summary>
    public void Clear()
    {
        if (_buffer.Length > KeptBytesMax)
        {
            PooledArray.Release(ref _buffer);
        }

        _written = 0;
        _frameStart = 0;
        _flags = FrameFlags.None;
    }

    /// <summary>Discards the written bytes, and returns the buffer to the pool.</summary>
    public void Release()
    {
        PooledArray.Release(ref _buffer);
        Clear();
    }

    public void BeginFrame(FrameFlags flags)
    {
        _frameStart = _written;
        _flags = flags;
        Reserve(FrameHeader.Size);
        _written += FrameHeader.Size;
    }

    /// <summary>Discards the current frame, for example to replace a partly written result with an error.</summary>
    public void AbandonFrame() => _written = _frameStart;

    public void EndFrame(Opcode opcode, short stream, byte version = ProtocolVersions.V4)
    {
        var length = _written - _frameStart - FrameHeader.Size;
        new FrameHeader((byte)(version | ProtocolVersions.ResponseBit), _flags, stream, opcode, length).Write(_buffer.AsSpan(_frameStart));
    }

    /// <summary>Ends a request frame of protocol v4, on stream 0.</summary>
    public void EndRequest(Opcode opcode)
    {
        EndFrame(opcode, stream: 0);
        _buffer[_frameStart] = ProtocolVersions.V4;
    }

    /// <summary>Replaces the frame's body with its compressed form.</summary>
    public void ReplaceBody(ReadOnlySpan<byte> body, FrameFlags addedFlag)
    {
        _written = _frameStart + FrameHeader.Size;
        Write(body);
        _flags |= addedFlag;
    }

    public void Write(ReadOnlySpan<byte> bytes)
    {
        Reserve(bytes.Length);
        bytes.CopyTo(_buffer.AsSpan(_written));
        _written += bytes.Length;
    }

    public void WriteByte(byte value)
    {
        Reserve(1);
        _buffer[_written++] = value;
    }

    public void WriteShort(int value)
    {
        Check.Request(value is >= 0 and <= ushort.MaxValue);
        Reserve(2);
        BinaryPrimitives.WriteUInt16BigEndian(_buffer.AsSpan(_written), (ushort)value);
        _written += 2;
    }

    public void WriteInt(int value)
    {
        Reserve(4);
        BinaryPrimitives.WriteInt32BigEndian(_buffer.AsSpan(_written), value);
        _written += 4;
    }

    public void WriteLong(long value)
    {
        BinaryPrimitives.WriteInt64BigEndian(GetSpan(sizeof(long)), value);
        _written += sizeof(long);
    }

    /// <summary>Reserves space for an [int] that <see cref="PatchInt"/> fills in later. Returns its offset.</summary>
    public int ReserveInt()
    {
        var at = _written;
        WriteInt(0);
        return at;
    }

    public void PatchInt(int at, int value) => BinaryPrimitives.WriteInt32BigEndian(_buffer.AsSpan(at), value);

    /// <summary>Writes a [string], truncated at a character if over 65,535 bytes. Only message texts can be that long.</summary>
    public void WriteString(string value)
    {
        var text = value.AsSpan();
        while (Encoding.UTF8.GetByteCount(text) > ushort.MaxValue)
        {
            text = text[..Math.Min(text.Length - 1, ushort.MaxValue / 3)];
        }

        var bytes = Encoding.UTF8.GetByteCount(text);
        WriteShort(bytes);
        Reserve(bytes);
        _written += Encoding.UTF8.GetBytes(text, _buffer.AsSpan(_written));
    }

    public void WriteStringList(IReadOnlyList<string> values)
    {
        WriteShort(values.Count);
        foreach (var value in values)
        {
            WriteString(value);
        }
    }

    public void WriteShortBytes(ReadOnlySpan<byte> value)
    {
        WriteShort(value.Length);
        Write(value);
    }

    public void WriteBytes(ReadOnlySpan<byte> value)
    {
        WriteInt(value.Length);
        Write(value);
    }

    /// <summary>Writes an [inet]: an [inetaddr], then the port.</summary>
    public void WriteInet(IPEndPoint endPoint)
    {
        WriteAddress(endPoint.Address);
        WriteInt(endPoint.Port);
    }

    /// <summary>Writes an [inetaddr]: one length byte, then the address.</summary>
    public void WriteAddress(IPAddress address)
    {
        Span<byte> bytes = stackalloc byte[16];
        address.TryWriteBytes(bytes, out var length);
        WriteByte((byte)length);
        Write(bytes[..length]);
    }

    private void Reserve(int count)
    {
        if (_buffer.Length - _written >= count)
        {
            return;
        }

        if ((long)_written + count > Limits.CqlResponseBytesMax)
        {
            throw ClientErrorException.Invalid($"The result is larger than the {Limits.CqlResponseBytesMax} bytes that an answer may have: read it in smaller pages");
        }

        Growing?.Invoke(_buffer.Length, Math.Min(BitOperations.RoundUpToPowerOf2((uint)(_written + count)), Limits.CqlResponseBytesMax));
        PooledArray.Reserve(ref _buffer, _written, count);
    }
}
