using System.Buffers;
using System.Numerics;

namespace Coterie.Model.Wire;

/// <summary>
/// The [unsigned vint] of native protocol v5 §3: the first byte's leading one bits give the number of big-endian bytes that follow. Used
/// inside client values; internal formats use <see cref="Varint"/>.
/// </summary>
public static class Vint
{
    /// <summary>The maximum number of bytes after the first.</summary>
    private const int MoreMax = 8;

    public static void Write(IBufferWriter<byte> destination, ulong number)
    {
        var more = 0;
        while (more < MoreMax && number >> (7 * (more + 1)) != 0)
        {
            more++;
        }

        var bytes = destination.GetSpan(1 + more);
        bytes[0] = more == MoreMax ? (byte)0xFF : (byte)((byte)(0xFF << (8 - more)) | (byte)(number >> (8 * more)));
        for (var i = 1; i <= more; i++)
        {
            bytes[i] = (byte)(number >> (8 * (more - i)));
        }

        destination.Advance(1 + more);
    }

    /// <summary>Reads the number at the front of the span and moves past it. It need not be in its shortest form.</summary>
    /// <exception cref="MalformedDataException">The number is truncated.</exception>
    public static ulong Read(ref ReadOnlySpan<byte> source)
    {
        var more = source.IsEmpty ? 0 : BitOperations.LeadingZeroCount((uint)(byte)~source[0]) - 24;
        if (source.Length < 1 + more)
        {
            throw new MalformedDataException("A number of variable length ends too early.");
        }

        var number = more >= 7 ? 0UL : source[0] & (0xFFUL >> (more + 1));
        foreach (var next in source.Slice(1, more))
        {
            number = (number << 8) | next;
        }

        source = source[(1 + more)..];
        return number;
    }
}
