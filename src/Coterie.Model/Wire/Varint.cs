using System.Buffers;
using System.Buffers.Binary;
using System.Numerics;
using System.Runtime.CompilerServices;

namespace Coterie.Model.Wire;

/// <summary>
/// LEB128 unsigned integers: seven bits per byte, least significant first, with the high bit set if more follow. Only the shortest form is
/// accepted, so equal numbers have equal bytes.
/// </summary>
public static class Varint
{
    /// <summary>Bytes of the longest form.</summary>
    public const int BytesMax = 10;

    /// <summary>Writes the number at the front of the span and returns how many bytes it took.</summary>
    public static int Write(Span<byte> destination, ulong value)
    {
        var length = 0;
        while (value >= 0x80)
        {
            destination[length++] = (byte)(value | 0x80);
            value >>= 7;
        }

        destination[length++] = (byte)value;
        return length;
    }

    public static void Write(IBufferWriter<byte> destination, ulong value) =>
        destination.Wrote(Write(destination.Room(BytesMax), value));

    /// <summary>Reads the number at the front of the span and moves past it.</summary>
    /// <exception cref="MalformedDataException">The number is truncated, exceeds 64 bits, or is not in its shortest form.</exception>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static ulong Read(ref ReadOnlySpan<byte> source)
    {
        if (!source.IsEmpty && source[0] < 0x80)
        {
            var single = source[0];
            source = source[1..];
            return single;
        }

        return ReadLong(ref source);
    }

    /// <summary>Reads a number that may be at most <paramref name="max"/>: a length or a count.</summary>
    /// <exception cref="MalformedDataException">Not a number, or over the maximum.</exception>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static int ReadCount(ref ReadOnlySpan<byte> source, int max)
    {
        var value = Read(ref source);
        return value <= (ulong)max ? (int)value : throw OverLimit(value, max);
    }

    /// <summary>Maps signed numbers to unsigned ones, small magnitudes first: 0, −1, 1, −2, …</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static ulong ZigZag(long value) => (ulong)((value << 1) ^ (value >> 63));

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static long UnZigZag(ulong value) => (long)(value >> 1) ^ -(long)(value & 1);

    private static MalformedDataException OverLimit(ulong value, int max) => new($"A count of {value} is over the limit of {max}.");

    /// <summary>Decodes up to eight bytes at once, as every timestamp needs.</summary>
    private static ulong ReadLong(ref ReadOnlySpan<byte> source)
    {
        const ulong MoreBits = 0x8080_8080_8080_8080;
        if (!BinaryPrimitives.TryReadUInt64LittleEndian(source, out var word))
        {
            return ReadBytewise(ref source);
        }

        var length = (BitOperations.TrailingZeroCount(~word & MoreBits) / 8) + 1;
        if (length > sizeof(ulong) || source[length - 1] == 0)
        {
            return ReadBytewise(ref source);
        }

        // Joins the groups of 7 bits into groups of 14, 28 and 56.
        source = source[length..];
        word &= ulong.MaxValue >> (64 - (8 * length));
        word = (word & 0x007F_007F_007F_007F) | ((word & 0x7F00_7F00_7F00_7F00) >> 1);
        word = (word & 0x0000_3FFF_0000_3FFF) | ((word & 0x3FFF_0000_3FFF_0000) >> 2);
        return (word & 0x0000_0000_0FFF_FFFF) | ((word & 0x0FFF_FFFF_0000_0000) >> 4);
    }

    private static ulong ReadBytewise(ref ReadOnlySpan<byte> source)
    {
        ulong value = 0;
        for (var i = 0; i < BytesMax; i++)
        {
            if (i == source.Length)
            {
                throw new MalformedDataException("A number ends too early.");
            }

            var next = source[i];
            if (i == BytesMax - 1 && next > 1)
            {
                throw new MalformedDataException("A number is over 64 bits.");
            }

            value |= (ulong)(next & 0x7F) << (7 * i);
            if (next < 0x80)
            {
                source = i == 0 || next != 0 ? source[(i + 1)..] : throw new MalformedDataException("A number is not in its shortest form.");
                return value;
            }
        }

        throw new MalformedDataException("A number is over 64 bits.");
    }
}
