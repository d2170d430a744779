using System.Globalization;
using System.Numerics;
using System.Buffers.Binary;

namespace Coterie.Cql.Plans.Functions;

/// <summary>An arbitrary-precision decimal, unscaled × 10^−scale. It computes and formats as Java's does, to match Cassandra.</summary>
internal readonly record struct BigDecimal(BigInteger Unscaled, int Scale)
{
    /// <summary>The largest scale difference that arithmetic accepts; clients may send scales up to 2^31.</summary>
    private const int PlacesMax = 10_000;

    /// <summary>The minimum number of significant digits and of decimal places of a quotient, unless that exceeds QuotientScaleMax.</summary>
    private const int QuotientDigits = 32;
    private const int QuotientScaleMax = 1_000;

    /// <summary>A fraction with more leading zeros than this is written with an exponent.</summary>
    private const int ZerosWritten = 6;

    public int Precision => Unscaled.IsZero ? 1 : BigInteger.Abs(Unscaled).ToString(CultureInfo.InvariantCulture).Length;

    /// <summary>The decimal exponent of the first digit: 2 for 123.4.</summary>
    public int Exponent => checked((int)(Precision - 1 - (long)Scale));

    public static BigDecimal Read(ReadOnlySpan<byte> value) => new(new BigInteger(value[sizeof(int)..], isBigEndian: true), BinaryPrimitives.ReadInt32BigEndian(value));

    public static BigDecimal Parse(string number)
    {
        var at = number.AsSpan().IndexOfAny('e', 'E');
        var (mantissa, exponent) = at < 0 ? (number, 0) : (number[..at], int.Parse(number.AsSpan(at + 1), NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture));
        var point = mantissa.IndexOf('.', StringComparison.Ordinal);
        var scale = point < 0 ? 0 : mantissa.Length - point - 1;
        return new BigDecimal(BigInteger.Parse(mantissa.Replace(".", "", StringComparison.Ordinal), CultureInfo.InvariantCulture), scale - exponent);
    }

    public byte[] ToBytes()
    {
        var number = Unscaled.ToByteArray(isBigEndian: true);
        var value = new byte[sizeof(int) + number.Length];
        BinaryPrimitives.WriteInt32BigEndian(value, Scale);
        number.CopyTo(value, sizeof(int));
        return value;
    }

    public static BigDecimal operator +(BigDecimal left, BigDecimal right)
    {
        var scale = Math.Max(left.Scale, right.Scale);
        return new BigDecimal(left.At(scale) + right.At(scale), scale);
    }

    public static BigDecimal operator -(BigDecimal value) => value with { Unscaled = -value.Unscaled };

    public static BigDecimal operator *(BigDecimal left, BigDecimal right) => new(left.Unscaled * right.Unscaled, checked(left.Scale + right.Scale));

    /// <exception cref="DivideByZeroException"/>
    public static BigDecimal operator /(BigDecimal left, BigDecimal right)
    {
        var first = (long)left.Precision - left.Scale - (right.Precision - (long)right.Scale);
        var scale = (int)Math.Min(Math.Max(Math.Max(QuotientDigits - first, QuotientDigits), Math.Max(left.Scale, right.Scale)), QuotientScaleMax);
        var places = (long)scale + right.Scale - left.Scale;
        var (dividend, divisor) = left.Unscaled.IsZero ? (0, right.Unscaled) : (left.Unscaled * Power(Math.Max(0, places)), right.Unscaled * Power(Math.Max(0, -places)));
        var quotient = BigInteger.DivRem(dividend, divisor, out var rest);
        quotient += BigInteger.Abs(rest) * 2 >= BigInteger.Abs(divisor) ? dividend.Sign * divisor.Sign : 0;
        return new BigDecimal(quotient, scale).WithoutTrailingZeros();
    }

    /// <summary>The remainder with Java's scale: that of left − right × (integer quotient without trailing zeros).</summary>
    /// <exception cref="DivideByZeroException"/>
    public static BigDecimal operator %(BigDecimal left, BigDecimal right)
    {
        var scale = Math.Max(left.Scale, right.Scale);
        var quotient = BigInteger.DivRem(left.At(scale), right.At(scale), out var rest);
        var whole = new BigDecimal(quotient, 0).WithoutTrailingZeros(left.Scale - (long)right.Scale);
        return new BigDecimal(rest, scale).Round(Math.Max(left.Scale, whole.Scale + right.Scale));
    }

    /// <summary>Divides to the given number of significant digits. An exact quotient has its trailing zeros removed.</summary>
    /// <exception cref="DivideByZeroException"/>
    public BigDecimal Divide(BigDecimal divisor, int digits)
    {
        var scale = checked(digits + 1 - (Exponent - divisor.Exponent));
        var places = checked(scale + divisor.Scale - Scale);
        var quotient = new BigDecimal(BigInteger.DivRem(Unscaled * Power(Math.Max(0, places)), divisor.Unscaled * Power(Math.Max(0, -places)), out var rest), scale);
        return rest.IsZero ? quotient.WithoutTrailingZeros(Scale - (long)divisor.Scale).RoundDigits(digits) : quotient.RoundDigits(digits);
    }

    /// <summary>Divides at this number's scale, rounding half to even.</summary>
    public BigDecimal DivideEvenly(long divisor)
    {
        var quotient = BigInteger.DivRem(Unscaled, divisor, out var rest);
        var half = (BigInteger.Abs(rest) * 2).CompareTo(divisor);
        return this with { Unscaled = quotient + (half > 0 || (half == 0 && !quotient.IsEven) ? Unscaled.Sign : 0) };
    }

    /// <summary>Rounds to at most this many significant digits, half away from zero.</summary>
    public BigDecimal RoundDigits(int digits)
    {
        var rounded = Round(checked(Scale - Math.Max(0, Precision - digits)));
        return rounded.Precision > digits ? rounded.Round(rounded.Scale - 1) : rounded;
    }

    /// <summary>Rounds to the given scale, half away from zero.</summary>
    public BigDecimal Round(int scale)
    {
        if (scale >= Scale)
        {
            return this;
        }

        var unit = Power(Scale - (long)scale);
        var quotient = BigInteger.DivRem(Unscaled, unit, out var rest);
        return new BigDecimal(quotient + (BigInteger.Abs(rest) * 2 >= unit ? Unscaled.Sign : 0), scale);
    }

    /// <summary>The integer part.</summary>
    public BigInteger ToInteger() => Scale > PlacesMax && Precision < Scale ? 0 : Scale > 0 ? Unscaled / Power(Scale) : Unscaled * Power(-(long)Scale);

    public override string ToString()
    {
        var digits = BigInteger.Abs(Unscaled).ToString(CultureInfo.InvariantCulture);
        var sign = Unscaled.Sign < 0 ? "-" : "";
        var exponent = digits.Length - 1 - (long)Scale;
        if (Scale < 0 || exponent < -ZerosWritten)
        {
            var fraction = digits.Length > 1 ? $".{digits[1..]}" : "";
            return string.Create(CultureInfo.InvariantCulture, $"{sign}{digits[0]}{fraction}E{(exponent < 0 ? "" : "+")}{exponent}");
        }

        var padded = digits.PadLeft(Scale + 1, '0');
        return Scale == 0 ? sign + digits : $"{sign}{padded[..^Scale]}.{padded[^Scale..]}";
    }

    /// <param name="scaleMin">The scale is not reduced below this.</param>
    public BigDecimal WithoutTrailingZeros(long scaleMin = int.MinValue)
    {
        if (Unscaled.IsZero)
        {
            return new BigDecimal(0, scaleMin > int.MinValue ? checked((int)scaleMin) : 0);
        }

        var (unscaled, scale) = (Unscaled, Scale);
        while (scale > scaleMin && BigInteger.DivRem(unscaled, 10, out var rest) is var shorter && rest.IsZero)
        {
            (unscaled, scale) = (shorter, scale - 1);
        }

        return new BigDecimal(unscaled, scale);
    }

    /// <summary>The unscaled value at the given scale, which must not be less than this number's.</summary>
    public BigInteger At(int scale) => Unscaled.IsZero ? 0 : Unscaled * Power(scale - (long)Scale);

    private static BigInteger Power(long places) => places <= PlacesMax
        ? BigInteger.Pow(10, (int)places)
        : throw new CqlInvalidException($"Computing with decimals that are {places} places apart is not supported");
}
