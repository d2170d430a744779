using System.Buffers;
using System.Buffers.Binary;
using System.Globalization;
using System.Numerics;

namespace Coterie.Model.Types;

/// <summary>
/// CQL <c>decimal</c>: a scale (4 bytes) and an unscaled varint, meaning unscaled × 10^−scale. Ordered by value and then, unlike in
/// Cassandra, by scale, so the keys 1.0 and 1.00 are different rows and neither is lost. CQL operators compare only the value
/// (<see cref="CompareValues"/>).
/// </summary>
/// <remarks>
/// Key encoding: 1, 2 or 3 for negative, zero or positive. A non-zero value 0.d × 10^e continues with e (8 bytes, sign flipped) and the
/// digits d without trailing zeros (one byte per pair, plus 1, terminated by 0), all inverted if negative. The scale (sign flipped) comes
/// last. No power of ten is computed from the scale, which a client may set as high as 2^31.
/// </remarks>
internal sealed class DecimalType() : NativeType("decimal", 0x0006, allowsEmpty: true)
{
    private const int ScaleBytes = sizeof(int);
    private const byte Negative = 1;
    private const byte Zero = 2;
    private const byte Positive = 3;

    /// <summary>The number of digits in an unscaled value that fills the longest key.</summary>
    private const int DigitsMax = 157_830;

    public override int SpellingBytes => ScaleBytes;

    public override int CompareValues(ReadOnlySpan<byte> left, ReadOnlySpan<byte> right) =>
        left.IsEmpty || right.IsEmpty ? Compare(left, right) : CompareNumbers(Split(left), Split(right));

    public override void EncodeOrdered(ReadOnlySpan<byte> value, IBufferWriter<byte> destination)
    {
        var parts = Split(value);
        var span = destination.GetSpan(1 + sizeof(long) + (parts.Digits.Length / 2) + 2 + ScaleBytes);
        span[0] = parts.Class;
        var length = 1;
        if (parts.Class != Zero)
        {
            BinaryPrimitives.WriteInt64BigEndian(span[1..], parts.Exponent ^ long.MinValue);
            length += sizeof(long);
            for (var i = 0; i < parts.Digits.Length; i += 2)
            {
                var low = i + 1 < parts.Digits.Length ? parts.Digits[i + 1] - '0' : 0;
                span[length++] = (byte)(((parts.Digits[i] - '0') * 10) + low + 1);
            }

            span[length++] = 0;
            Invert(parts.Class, span[1..length]);
        }

        BinaryPrimitives.WriteInt32BigEndian(span[length..], parts.Scale ^ int.MinValue);
        destination.Advance(length + ScaleBytes);
    }

    public override int DecodeOrdered(ReadOnlySpan<byte> source, IBufferWriter<byte> destination)
    {
        var kind = source.IsEmpty ? (byte)0 : source[0];
        var end = kind == Zero ? 1 : FindEnd(source, kind) + 1;
        if (source.Length < end + ScaleBytes)
        {
            throw Malformed("ends too early in a key");
        }

        var scale = BinaryPrimitives.ReadInt32BigEndian(source[end..]) ^ int.MinValue;
        var unscaled = kind == Zero ? BigInteger.Zero : ReadUnscaled(source[1..(end - 1)], kind, scale);
        var span = destination.GetSpan(ScaleBytes + unscaled.GetByteCount());
        BinaryPrimitives.WriteInt32BigEndian(span, scale);
        unscaled.TryWriteBytes(span[ScaleBytes..], out var written, isBigEndian: true);
        destination.Advance(ScaleBytes + written);
        return end + ScaleBytes;
    }

    /// <summary>Decodes a value in a bound. Its scale may be missing, or the least or greatest there is; it then gets the least that fits.</summary>
    internal int DecodeBound(ReadOnlySpan<byte> source, IBufferWriter<byte> destination)
    {
        var kind = source.IsEmpty ? (byte)0 : source[0];
        var end = kind == Zero ? 1 : FindEnd(source, kind) + 1;
        if (source.Length >= end + ScaleBytes && BinaryPrimitives.ReadInt32BigEndian(source[end..]) is not (0 or -1))
        {
            return DecodeOrdered(source, destination);
        }

        var scale = 0L;
        if (kind != Zero)
        {
            var flip = kind == Negative ? -1 : 0;
            var digits = (2 * (end - 2 - sizeof(long))) - (((byte)(source[end - 2] ^ flip) - 1) % 10 == 0 ? 1 : 0);
            scale = digits - (BinaryPrimitives.ReadInt64BigEndian(source[1..]) ^ long.MinValue ^ flip);
        }

        byte[] whole = [.. source[..end], .. new byte[ScaleBytes]];
        BinaryPrimitives.WriteInt32BigEndian(whole.AsSpan(end), (int)Math.Max(scale, int.MinValue) ^ int.MinValue);
        DecodeOrdered(whole, destination);
        return Math.Min(source.Length, whole.Length);
    }

    private protected override void ValidatePresent(ReadOnlySpan<byte> value)
    {
        if (value.Length <= ScaleBytes)
        {
            throw Malformed($"has {value.Length} bytes where a scale and a number are needed");
        }
    }

    private protected override int ComparePresent(ReadOnlySpan<byte> left, ReadOnlySpan<byte> right)
    {
        var leftParts = Split(left);
        var rightParts = Split(right);
        var byNumber = CompareNumbers(leftParts, rightParts);
        return byNumber != 0 ? byNumber : leftParts.Scale.CompareTo(rightParts.Scale);
    }

    private static int CompareNumbers(in Parts left, in Parts right)
    {
        var byClass = left.Class.CompareTo(right.Class);
        if (byClass != 0)
        {
            return byClass;
        }

        var byExponent = left.Exponent.CompareTo(right.Exponent);
        var byMagnitude = byExponent != 0 ? byExponent : left.Digits.SequenceCompareTo(right.Digits);
        return left.Class == Negative ? -byMagnitude : byMagnitude;
    }

    private Parts Split(ReadOnlySpan<byte> value)
    {
        var scale = BinaryPrimitives.ReadInt32BigEndian(value);
        var bytes = VarintType.Shortest(value[ScaleBytes..]);
        if (bytes.Length > Limits.PartitionKeyBytesMax)
        {
            throw Malformed($"of {bytes.Length} bytes is too long to be a key or an element");
        }

        var unscaled = new BigInteger(bytes, isBigEndian: true);
        if (unscaled.IsZero)
        {
            return new Parts(Zero, 0, default, scale);
        }

        var digits = BigInteger.Abs(unscaled).ToString(CultureInfo.InvariantCulture);
        return new Parts(unscaled.Sign < 0 ? Negative : Positive, digits.Length - (long)scale, digits.AsSpan().TrimEnd('0'), scale);
    }

    /// <summary>The index of the byte that terminates the digits.</summary>
    private int FindEnd(ReadOnlySpan<byte> source, byte kind)
    {
        var end = kind is Negative or Positive && source.Length > 1 + sizeof(long)
            ? source[(1 + sizeof(long))..].IndexOf(kind == Negative ? (byte)0xFF : (byte)0)
            : -1;
        return end > 0 ? end + 1 + sizeof(long) : throw Malformed("has no sign or no end in a key");
    }

    private BigInteger ReadUnscaled(ReadOnlySpan<byte> source, byte kind, int scale)
    {
        var flip = kind == Negative ? 0xFF : 0;
        var exponent = BinaryPrimitives.ReadInt64BigEndian(source) ^ long.MinValue ^ (kind == Negative ? -1 : 0);
        var pairs = source[sizeof(long)..];
        var count = exponent + scale;
        if (exponent is < -2L * int.MaxValue or > 2L * int.MaxValue || count <= 0 || count > DigitsMax || pairs.Length > DigitsMax)
        {
            throw Malformed("has an exponent in a key that cannot be");
        }

        Span<char> digits = new char[Math.Max((int)count, pairs.Length * 2)];
        digits.Fill('0');
        for (var i = 0; i < pairs.Length; i++)
        {
            var pair = (pairs[i] ^ flip) - 1;
            if (pair is < 0 or > 99)
            {
                throw Malformed("has a digit in a key that cannot be");
            }

            digits[2 * i] = (char)('0' + (pair / 10));
            digits[(2 * i) + 1] = (char)('0' + (pair % 10));
        }

        if (digits[0] == '0' || (pairs[^1] ^ flip) == 1 || digits[(int)count..].ContainsAnyExcept('0'))
        {
            throw Malformed("has zeros in a key that cannot be");
        }

        var magnitude = BigInteger.Parse(digits[..(int)count], NumberStyles.None, CultureInfo.InvariantCulture);
        return kind == Negative ? -magnitude : magnitude;
    }

    private static void Invert(byte kind, Span<byte> bytes)
    {
        if (kind == Negative)
        {
            Keys.InvertingWriter.Invert(bytes, bytes);
        }
    }

    private readonly ref struct Parts(byte kind, long exponent, ReadOnlySpan<char> digits, int scale)
    {
        public byte Class { get; } = kind;

        public long Exponent { get; } = exponent;

        public ReadOnlySpan<char> Digits { get; } = digits;

        public int Scale { get; } = scale;
    }
}
