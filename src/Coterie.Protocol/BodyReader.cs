using System.Buffers.Binary;
using System.Text;
using Coterie.Model;

namespace Coterie.Protocol;

/// <summary>
/// Reads the notations of native protocol v4 §3 from a frame body. Every length is checked against the remaining bytes before anything is
/// allocated. Bad input throws only <see cref="MalformedDataException"/>. Bytes are returned as slices of the body.
/// </summary>
public ref struct BodyReader
{
    private static readonly UTF8Encoding StrictUtf8 = new(encoderShouldEmitUTF8Identifier: false, throwOnInvalidBytes: true);

    private readonly ReadOnlyMemory<byte> _body;
    private readonly ReadOnlySpan<byte> _span;
    private int _position;

    public BodyReader(ReadOnlyMemory<byte> body)
    {
        _body = body;
        _span = body.Span;
        _position = 0;
    }

    public readonly int Remaining => _span.Length - _position;

    public readonly int Position => _position;

    /// <summary>The bytes that have not been read.</summary>
    public readonly ReadOnlySpan<byte> Rest => _span[_position..];

    public void Skip(int length) => Take(length);

    public byte ReadByte() => Take(1)[0];

    public ushort ReadShort() => BinaryPrimitives.ReadUInt16BigEndian(Take(2));

    public int ReadInt() => BinaryPrimitives.ReadInt32BigEndian(Take(4));

    public long ReadLong() => BinaryPrimitives.ReadInt64BigEndian(Take(8));

    public Guid ReadUuid() => new(Take(16), bigEndian: true);

    /// <summary>[string]: its length as a short, then UTF-8.</summary>
    public string ReadString() => Decode(Take(ReadShort()));

    /// <summary>Reads a [string] as raw bytes, for callers that only compare it.</summary>
    public ReadOnlyMemory<byte> ReadStringBytes() => Slice(ReadShort());

    /// <summary>[long string]: its length as an int, then UTF-8.</summary>
    public string ReadLongString(int bytesMax)
    {
        var length = ReadInt();
        if (length < 0)
        {
            throw new MalformedDataException($"A long string has length {length}.");
        }

        if (length > bytesMax)
        {
            throw new OverLimitException($"A text of {length} bytes is longer than the {bytesMax} allowed.");
        }

        return Decode(Take(length));
    }

    /// <summary>[short bytes].</summary>
    public ReadOnlyMemory<byte> ReadShortBytes() => Slice(ReadShort());

    /// <summary>[bytes]: null if its length is negative.</summary>
    public ReadOnlyMemory<byte>? ReadBytes()
    {
        var length = ReadInt();
        // The cast matters: a bare null would convert to a null array, and from there to an empty memory.
        return length < 0 ? (ReadOnlyMemory<byte>?)null : Slice(length);
    }

    /// <summary>[value]: −1 is null, −2 is not set, anything below is an error.</summary>
    /// <returns>The length read; the bytes are empty when it is negative.</returns>
    public int ReadValue(out ReadOnlyMemory<byte> bytes)
    {
        var length = ReadInt();
        if (length < -2)
        {
            throw new MalformedDataException($"A value has length {length}.");
        }

        bytes = length < 0 ? default : Slice(length);
        return length;
    }

    /// <summary>
    /// Reads a count of items of at least <paramref name="bytesEach"/> bytes each. Throws if the rest of the body cannot hold that many, so
    /// that a count cannot cause an allocation larger than the data received.
    /// </summary>
    public int ReadCount(int bytesEach)
    {
        int count = ReadShort();
        if ((long)count * bytesEach > Remaining)
        {
            throw new MalformedDataException($"{count} items cannot be in the {Remaining} bytes that are left.");
        }

        return count;
    }

    private ReadOnlyMemory<byte> Slice(int length)
    {
        Need(length);
        var slice = _body.Slice(_position, length);
        _position += length;
        return slice;
    }

    private ReadOnlySpan<byte> Take(int length)
    {
        Need(length);
        var slice = _span.Slice(_position, length);
        _position += length;
        return slice;
    }

    private readonly void Need(int length)
    {
        if (length > Remaining)
        {
            throw new MalformedDataException($"The message ends too early: {length} bytes are needed at {_position}, {Remaining} are left.");
        }
    }

    private static string Decode(ReadOnlySpan<byte> bytes)
    {
        try
        {
            return StrictUtf8.GetString(bytes);
        }
        catch (DecoderFallbackException)
        {
            throw new MalformedDataException("A string is not valid UTF-8.");
        }
    }
}
