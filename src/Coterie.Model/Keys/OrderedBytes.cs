using System.Buffers;

namespace Coterie.Model.Keys;

/// <summary>Building blocks of encodings whose unsigned lexicographic order is the order of the values.</summary>
internal static class OrderedBytes
{
    private const byte Escape = 0x00;
    private const byte EscapedZero = 0xFF;
    private const byte End = 0x01;

    /// <summary>
    /// Writes a variable-length value: 0x00 becomes 0x00 0xFF, and 0x00 0x01 ends it. So a prefix sorts first, and no encoding is a prefix
    /// of another.
    /// </summary>
    public static void WriteEscaped(ReadOnlySpan<byte> value, IBufferWriter<byte> destination)
    {
        while (true)
        {
            var zero = value.IndexOf(Escape);
            var plain = zero < 0 ? value : value[..zero];
            var span = destination.Room(plain.Length + 2);
            plain.CopyTo(span);
            span[plain.Length] = Escape;
            span[plain.Length + 1] = zero < 0 ? End : EscapedZero;
            destination.Wrote(plain.Length + 2);
            if (zero < 0)
            {
                return;
            }

            value = value[(zero + 1)..];
        }
    }

    /// <summary>The length of an escaped value, including the terminator.</summary>
    /// <exception cref="MalformedDataException">An escape is invalid, or the terminator is missing.</exception>
    public static int LengthOfEscaped(ReadOnlySpan<byte> source)
    {
        for (var at = 0; ; at += 2)
        {
            var zero = source[at..].IndexOf(Escape);
            at += zero;
            if (zero < 0 || at + 1 == source.Length)
            {
                throw new MalformedDataException("Escaped bytes have no end.");
            }

            if (source[at + 1] != EscapedZero)
            {
                return source[at + 1] == End ? at + 2 : throw new MalformedDataException($"0x{source[at + 1]:x2} is not an escape.");
            }
        }
    }

    /// <summary>Appends the unescaped value and returns the bytes read, the terminator included.</summary>
    /// <exception cref="MalformedDataException">An escape is invalid, or the terminator is missing.</exception>
    public static int ReadEscaped(ReadOnlySpan<byte> source, IBufferWriter<byte> destination)
    {
        var rest = source;
        while (true)
        {
            var zero = rest.IndexOf(Escape);
            if (zero < 0 || zero + 1 == rest.Length)
            {
                throw new MalformedDataException("Escaped bytes have no end.");
            }

            var mark = rest[zero + 1];
            if (mark == End)
            {
                destination.Write(rest[..zero]);
                return source.Length - rest.Length + zero + 2;
            }

            if (mark != EscapedZero)
            {
                throw new MalformedDataException($"0x{mark:x2} is not an escape.");
            }

            destination.Write(rest[..(zero + 1)]);
            rest = rest[(zero + 2)..];
        }
    }
}
