using System.Buffers;
using Coterie.Model.Types;

namespace Coterie.Model.Keys;

/// <summary>Encodes a value inside a key: a lead byte, then the type's order-preserving encoding. An empty value is just a lead byte, so it sorts first and
/// fixed-size types need no encoding for it. Byte values below the lead bytes are reserved to end a collection, and those above to end a bound.</summary>
internal static class OrderedValue
{
    /// <summary>Terminates a collection. It is below every lead byte, so that a shorter collection sorts first.</summary>
    public const byte End = 0x00;

    private const byte Empty = 0x20;
    private const byte Present = 0x40;

    public static void Write(CqlType type, ReadOnlySpan<byte> value, IBufferWriter<byte> destination)
    {
        destination.Write([value.IsEmpty ? Empty : Present]);
        if (!value.IsEmpty)
        {
            type.EncodeOrdered(value, destination);
        }
    }

    /// <exception cref="MalformedDataException">The bytes are not a valid encoded value.</exception>
    public static int Read(CqlType type, ReadOnlySpan<byte> source, IBufferWriter<byte> destination)
    {
        switch (source.IsEmpty ? End : source[0])
        {
            case Empty when type.AllowsEmpty:
                return 1;
            case Present when type is not (BytesType or InetType) || !IsEscapedEmpty(source[1..]):
                return 1 + type.DecodeOrdered(source[1..], destination);
            default:
                throw new MalformedDataException($"No {type.CqlName} begins here in a key.");
        }
    }

    /// <summary>Like <see cref="Read"/>, for a value in a bound, where a decimal may stand for all of its spellings.</summary>
    public static int ReadOfBound(CqlType type, ReadOnlySpan<byte> source, IBufferWriter<byte> destination) =>
        type is DecimalType number && source is [Present, .. var digits]
            ? 1 + number.DecodeBound(digits, destination)
            : Read(type, source, destination);

    /// <summary>Detects an escaped empty string, which is invalid: the only encoding of an empty value is a lead byte.</summary>
    private static bool IsEscapedEmpty(ReadOnlySpan<byte> source) => source.StartsWith((ReadOnlySpan<byte>)[0x00, 0x01]);
}
