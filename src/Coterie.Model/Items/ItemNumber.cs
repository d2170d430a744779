using System.Buffers.Binary;
using System.Globalization;
using System.Numerics;

namespace Coterie.Model.Items;

/// <summary>
/// A DynamoDB number: zero, or up to 38 significant digits from 1e-130 to just below 1e126. The value is <see cref="Digits"/> ×
/// 10^<see cref="Exponent"/>. The digits have no trailing zeros, so each number has one representation.
/// </summary>
public readonly record struct ItemNumber : IComparable<ItemNumber>
{
    public const int DigitsMax = 38;

    private const int MagnitudeMax = 125;
    private const int MagnitudeMin = -130;
    private const int SizeMax = 21;
    private const int ScaleBytes = sizeof(int);

    /// <summary>The cap on an exponent during parsing: far above any valid exponent, and low enough that arithmetic cannot overflow.</summary>
    private const long ExponentCap = 1L << 40;

    private static readonly Int128[] Powers = [.. Enumerable.Range(0, DigitsMax + 1).Select(static power => (Int128)BigInteger.Pow(10, power))];

    private ItemNumber(Int128 digits, int exponent) => (Digits, Exponent) = (digits, exponent);

    public Int128 Digits { get; }

    public int Exponent { get; }

    /// <summary>The number of significant digits; 1 for zero.</summary>
    public int Precision => Array.BinarySearch(Powers, Int128.Abs(Digits)) is var place && place >= 0 ? place + 1 : Math.Max(1, ~place);

    /// <summary>
    /// The size as DynamoDB counts it, up to 21 bytes: one for the exponent, one per digit pair (aligned at the decimal point), one for a
    /// minus sign.
    /// </summary>
    public int Size => Digits == 0 ? 1 : Math.Min(SizeMax, 1 + ((Precision + (Exponent & 1) + 1) / 2) + (Digits < 0 ? 1 : 0));

    public static ItemNumber Of(long value) => Of(value, 0);

    /// <exception cref="OverflowException">The number has too many digits or is out of range.</exception>
    public static ItemNumber Of(BigInteger digits, long exponent)
    {
        if (digits.IsZero)
        {
            return default;
        }

        while (BigInteger.DivRem(digits, 10) is (var shorter, { IsZero: true }))
        {
            (digits, exponent) = (shorter, exponent + 1);
        }

        return BigInteger.Abs(digits) < (BigInteger)Powers[DigitsMax] ? InRange((Int128)digits, exponent)
            : throw new OverflowException($"Number overflow. Attempting to store a number with more than {DigitsMax} significant digits");
    }

    /// <summary>Parses a decimal number with an optional exponent, in linear time. It does no arithmetic on out-of-range numbers.</summary>
    /// <exception cref="FormatException">The text is not a number.</exception>
    /// <exception cref="OverflowException">The number has too many digits or is out of range.</exception>
    public static ItemNumber Parse(ReadOnlySpan<char> text)
    {
        var isNegative = TakeSign(ref text);
        var end = text.IndexOfAny('e', 'E');
        var exponent = end < 0 ? 0 : ParseExponent(text[(end + 1)..]);
        var mantissa = end < 0 ? text : text[..end];
        var point = mantissa.IndexOf('.');
        var whole = point < 0 ? mantissa : mantissa[..point];
        var fraction = point < 0 ? [] : mantissa[(point + 1)..];
        if (whole.Length + fraction.Length == 0 || whole.ContainsAnyExceptInRange('0', '9') || fraction.ContainsAnyExceptInRange('0', '9'))
        {
            throw NoNumber();
        }

        fraction = fraction.TrimEnd('0');
        exponent -= fraction.Length;
        if (fraction.IsEmpty)
        {
            exponent += whole.Length - whole.TrimEnd('0').Length;
            whole = whole.TrimEnd('0');
        }

        whole = whole.TrimStart('0');
        fraction = whole.IsEmpty ? fraction.TrimStart('0') : fraction;
        if (whole.Length + fraction.Length > DigitsMax)
        {
            throw new OverflowException($"Attempting to store more than {DigitsMax} significant digits in a Number");
        }

        var digits = Append(Append(0, whole), fraction);
        return digits == 0 ? default : InRange(isNegative ? -digits : digits, exponent);
    }

    /// <summary>Decodes a CQL <c>decimal</c> produced by <see cref="ToDecimal"/>.</summary>
    public static ItemNumber FromDecimal(ReadOnlySpan<byte> value) =>
        Of(new BigInteger(value[ScaleBytes..], isBigEndian: true), -(long)BinaryPrimitives.ReadInt32BigEndian(value));

    /// <summary>
    /// Encodes as a CQL <c>decimal</c> with the smallest non-negative scale. CQL distinguishes 1.0 from 1.00; here equal numbers get equal
    /// bytes.
    /// </summary>
    public byte[] ToDecimal()
    {
        var unscaled = Scaled(Math.Min(Exponent, 0));
        var bytes = new byte[ScaleBytes + unscaled.GetByteCount()];
        BinaryPrimitives.WriteInt32BigEndian(bytes, Math.Max(-Exponent, 0));
        unscaled.TryWriteBytes(bytes.AsSpan(ScaleBytes), out _, isBigEndian: true);
        return bytes;
    }

    /// <summary>Truncates to an integer; null if it does not fit in a <c>long</c>.</summary>
    public long? ToWhole() => (Exponent >= 0 ? Scaled(0) : (BigInteger)Digits / BigInteger.Pow(10, -Exponent)) is var whole && BigInteger.Abs(whole) <= long.MaxValue ? (long)whole : null;

    /// <summary>Adds exactly, without rounding.</summary>
    /// <exception cref="OverflowException">The sum has too many digits, or is out of range.</exception>
    public ItemNumber Add(ItemNumber other)
    {
        var exponent = Math.Min(Exponent, other.Exponent);
        return Of(Scaled(exponent) + other.Scaled(exponent), exponent);
    }

    public ItemNumber Negate() => new(-Digits, Exponent);

    public int CompareTo(ItemNumber other)
    {
        var sign = Int128.Sign(Digits);
        if (sign != Int128.Sign(other.Digits) || sign == 0)
        {
            return sign.CompareTo(Int128.Sign(other.Digits));
        }

        var (own, theirs) = (Precision, other.Precision);
        var byMagnitude = (own + Exponent).CompareTo(theirs + other.Exponent);
        return byMagnitude != 0 ? sign * byMagnitude : (Digits * Powers[DigitsMax - own]).CompareTo(other.Digits * Powers[DigitsMax - theirs]);
    }

    public static bool operator <(ItemNumber left, ItemNumber right) => left.CompareTo(right) < 0;

    public static bool operator >(ItemNumber left, ItemNumber right) => left.CompareTo(right) > 0;

    public static bool operator <=(ItemNumber left, ItemNumber right) => left.CompareTo(right) <= 0;

    public static bool operator >=(ItemNumber left, ItemNumber right) => left.CompareTo(right) >= 0;

    /// <summary>Formats the number without an exponent, as DynamoDB does.</summary>
    public override string ToString()
    {
        var digits = Int128.Abs(Digits).ToString(CultureInfo.InvariantCulture);
        var text = Exponent >= 0 ? digits.PadRight(digits.Length + Exponent, '0') : digits.PadLeft(1 - Exponent, '0');
        text = Exponent >= 0 ? text : text.Insert(text.Length + Exponent, ".");
        return Digits < 0 ? "-" + text : text;
    }

    private BigInteger Scaled(int exponent) => Digits * BigInteger.Pow(10, Exponent - exponent);

    private static ItemNumber InRange(Int128 digits, long exponent) => (new ItemNumber(digits, 0).Precision - 1 + exponent) switch
    {
        > MagnitudeMax => throw new OverflowException("Number overflow. Attempting to store a number with magnitude larger than supported range"),
        < MagnitudeMin => throw new OverflowException("Number underflow. Attempting to store a number with magnitude smaller than supported range"),
        _ => new ItemNumber(digits, (int)exponent),
    };

    private static Int128 Append(Int128 value, ReadOnlySpan<char> digits)
    {
        foreach (var digit in digits)
        {
            value = (value * 10) + (digit - '0');
        }

        return value;
    }

    private static long ParseExponent(ReadOnlySpan<char> text)
    {
        var isNegative = TakeSign(ref text);
        if (text.IsEmpty || text.ContainsAnyExceptInRange('0', '9'))
        {
            throw NoNumber();
        }

        long value = 0;
        foreach (var digit in text)
        {
            value = Math.Min((value * 10) + (digit - '0'), ExponentCap);
        }

        return isNegative ? -value : value;
    }

    private static bool TakeSign(ref ReadOnlySpan<char> text)
    {
        var isNegative = text is ['-', ..];
        text = text is ['-' or '+', ..] ? text[1..] : text;
        return isNegative;
    }

    private static FormatException NoNumber() => new("The parameter cannot be converted to a numeric value");
}
