using System.Buffers.Binary;
using System.Collections.Immutable;
using System.Globalization;
using System.Numerics;
using Coterie.Model.Types;

namespace Coterie.Cql.Plans.Functions;

/// <summary>Conversions and arithmetic on numeric values, as in Cassandra, except that integers never wrap around.</summary>
internal static class Numbers
{
    /// <summary>The integer types, smallest first. An operation on two integers has the larger type.</summary>
    private static readonly CqlType[] Whole = [NativeType.TinyInt, NativeType.SmallInt, NativeType.Int, NativeType.BigInt, NativeType.Varint];

    /// <summary>The numeric types, largest first, so that the first matching overload loses the least precision.</summary>
    public static ImmutableArray<CqlType> All { get; } = [NativeType.Decimal, NativeType.Double, NativeType.Float, .. Enumerable.Reverse(Whole)];

    /// <summary>The argument types of numeric functions: the numeric types, plus counter, which is never the target of a conversion.</summary>
    public static ImmutableArray<CqlType> Operands { get; } = [.. All, NativeType.Counter];

    public static bool IsNumber(CqlType type) => IsWhole(type) || IsFloating(type) || type.Equals(NativeType.Decimal);

    public static bool IsWhole(CqlType type) => SizeOf(type) >= 0;

    /// <summary>The type's rank among the integer types; −1 if it is not one.</summary>
    private static int SizeOf(CqlType type) => Array.IndexOf(Whole, type.Equals(NativeType.Counter) ? NativeType.BigInt : type);

    private static bool IsFloating(CqlType type) => type.Equals(NativeType.Float) || type.Equals(NativeType.Double);

    /// <summary>The result type of an operation on two numbers.</summary>
    public static CqlType Common(CqlType left, CqlType right)
    {
        if (IsWhole(left) && IsWhole(right))
        {
            return Whole[Math.Max(SizeOf(left), SizeOf(right))];
        }

        if (left.Equals(NativeType.Decimal) || right.Equals(NativeType.Decimal) || left.Equals(NativeType.Varint) || right.Equals(NativeType.Varint))
        {
            return NativeType.Decimal;
        }

        var isFloat = (left.Equals(NativeType.Float) || right.Equals(NativeType.Float)) && !left.Equals(NativeType.Double) && !right.Equals(NativeType.Double)
            && SizeOf(left) != SizeOf(NativeType.BigInt) && SizeOf(right) != SizeOf(NativeType.BigInt);
        return isFloat ? NativeType.Float : NativeType.Double;
    }

    /// <summary>The smallest type that holds a numeric literal, used when the context gives no type.</summary>
    public static CqlType TypeOf(string number, bool isWhole)
    {
        if (!isWhole)
        {
            return number is "NaN" or "Infinity" or "-Infinity"
                || double.TryParse(number, CultureInfo.InvariantCulture, out var value) && double.IsFinite(value)
                && BigDecimal.Parse(number).WithoutTrailingZeros()
                == BigDecimal.Parse(value.ToString("R", CultureInfo.InvariantCulture)).WithoutTrailingZeros()
                ? NativeType.Double
                : NativeType.Decimal;
        }

        return int.TryParse(number, CultureInfo.InvariantCulture, out _) ? NativeType.Int : long.TryParse(number, CultureInfo.InvariantCulture, out _) ? NativeType.BigInt : NativeType.Varint;
    }

    /// <param name="symbol">One of <c>+ - * / %</c>.</param>
    /// <param name="type">The result type, from <see cref="Common"/>.</param>
    /// <exception cref="DivideByZeroException">An integer or decimal is divided by zero.</exception>
    public static byte[] Compute(char symbol, CqlType type, CqlType leftType, ReadOnlySpan<byte> left, CqlType rightType, ReadOnlySpan<byte> right)
    {
        if (IsWhole(type))
        {
            var (first, second) = (ToInteger(leftType, left), ToInteger(rightType, right));
            return FromInteger(type, symbol switch
            {
                '+' => first + second,
                '-' => first - second,
                '*' => first * second,
                '/' => first / second,
                _ => BigInteger.Remainder(first, second),
            });
        }

        if (type.Equals(NativeType.Decimal))
        {
            var (first, second) = (DecimalOperand(leftType, left), DecimalOperand(rightType, right));
            return (symbol switch
            {
                '+' => first + second,
                '-' => first + -second,
                '*' => first * second,
                '/' => first / second,
                _ => first % second,
            }).ToBytes();
        }

        return FromDouble(type, type.Equals(NativeType.Float)
            ? Compute(symbol, (float)ToDouble(leftType, left), (float)ToDouble(rightType, right))
            : Compute(symbol, ToDouble(leftType, left), ToDouble(rightType, right)));
    }

    public static byte[] Negate(CqlType type, ReadOnlySpan<byte> value) =>
        type.Equals(NativeType.Decimal) ? (-BigDecimal.Read(value)).ToBytes()
        : IsWhole(type) ? FromInteger(type, -ToInteger(type, value))
        : FromDouble(type, -ToDouble(type, value));

    /// <summary>Converts between numeric types. An integer type drops the fraction.</summary>
    /// <exception cref="OverflowException">The integer type cannot hold the value.</exception>
    public static byte[] Convert(CqlType from, ReadOnlySpan<byte> value, CqlType to) =>
        to.Equals(NativeType.Decimal) ? ToDecimal(from, value).ToBytes()
        : IsFloating(to) ? FromDouble(to, ToDouble(from, value))
        : FromInteger(to, ToInteger(from, value));

    public static BigInteger ToInteger(CqlType type, ReadOnlySpan<byte> value) =>
        IsWhole(type) ? new BigInteger(value, isBigEndian: true)
        : type.Equals(NativeType.Decimal) ? BigDecimal.Read(value).ToInteger()
        : ToDouble(type, value) is var number && double.IsFinite(number) ? new BigInteger(number)
        : throw new OverflowException($"{JavaText.Of(type, value)} is not a whole number");

    public static BigDecimal ToDecimal(CqlType type, ReadOnlySpan<byte> value)
    {
        if (type.Equals(NativeType.Decimal))
        {
            return BigDecimal.Read(value);
        }

        if (!IsFloating(type))
        {
            return new BigDecimal(new BigInteger(value, isBigEndian: true), 0);
        }

        // Converts through text, so that the float 0.1 becomes the decimal 0.1.
        var text = JavaText.Of(type, value);
        return text is "NaN" or "Infinity" or "-Infinity" ? throw new CqlInvalidException($"A {text} cannot be converted to a decimal") : BigDecimal.Parse(text);
    }

    /// <summary>
    /// Converts an operand of decimal arithmetic as Cassandra does, through the text of its double: 2 is 2.0, and the float 0.1 is
    /// 0.10000000149011612. Only integers that a double cannot hold are converted exactly instead.
    /// </summary>
    private static BigDecimal DecimalOperand(CqlType type, ReadOnlySpan<byte> value)
    {
        if (type.Equals(NativeType.Decimal) || type.Equals(NativeType.Varint))
        {
            return ToDecimal(type, value);
        }

        var number = ToDouble(type, value);
        return IsWhole(type) && new BigInteger(number) != ToInteger(type, value) ? ToDecimal(type, value) : ToDecimal(NativeType.Double, FromDouble(NativeType.Double, number));
    }

    public static double ToDouble(CqlType type, ReadOnlySpan<byte> value) =>
        type.Equals(NativeType.Double) ? BinaryPrimitives.ReadDoubleBigEndian(value)
        : type.Equals(NativeType.Float) ? BinaryPrimitives.ReadSingleBigEndian(value)
        : type.Equals(NativeType.Decimal) ? double.Parse(BigDecimal.Read(value).ToString(), CultureInfo.InvariantCulture)
        : new BigInteger(value, isBigEndian: true) is var number && number >= long.MinValue && number <= long.MaxValue ? (long)number
        : double.Parse(number.ToString(CultureInfo.InvariantCulture), CultureInfo.InvariantCulture);

    /// <exception cref="OverflowException">The type cannot hold the value.</exception>
    public static byte[] FromInteger(CqlType type, BigInteger value)
    {
        if (type.Equals(NativeType.Varint))
        {
            return value.ToByteArray(isBigEndian: true);
        }

        var size = type.Equals(NativeType.TinyInt) ? 1 : type.Equals(NativeType.SmallInt) ? 2 : type.Equals(NativeType.Int) ? 4 : 8;
        if (value.GetByteCount() > size)
        {
            throw new OverflowException(
                $"the result is out of the range of {type.CqlName}. Use a wider type, as in CAST(x AS {(size < 8 ? "bigint" : "varint")})");
        }

        var bytes = new byte[sizeof(long)];
        BinaryPrimitives.WriteInt64BigEndian(bytes, (long)value);
        return bytes[^size..];
    }

    public static byte[] FromDouble(CqlType type, double value)
    {
        var bytes = new byte[type.Equals(NativeType.Float) ? sizeof(float) : sizeof(double)];
        if (type.Equals(NativeType.Float))
        {
            BinaryPrimitives.WriteInt32BigEndian(bytes, float.IsNaN((float)value) ? 0x7FC0_0000 : BitConverter.SingleToInt32Bits((float)value));
        }
        else
        {
            BinaryPrimitives.WriteInt64BigEndian(bytes, double.IsNaN(value) ? 0x7FF8_0000_0000_0000 : BitConverter.DoubleToInt64Bits(value));
        }

        return bytes;
    }

    private static double Compute(char symbol, double left, double right) => symbol switch
    {
        '+' => left + right,
        '-' => left - right,
        '*' => left * right,
        '/' => left / right,
        _ => left % right,
    };
}
