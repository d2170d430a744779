using System.Buffers.Binary;
using System.Globalization;
using System.Numerics;
using System.Text.RegularExpressions;
using Coterie.Model;

namespace Coterie.Tools.Copy;

/// <summary>Parses numbers with locale-specific decimal and thousands separators.</summary>
internal static partial class NumberText
{
    // Longer numbers are rejected, because parsing them takes more than linear time.
    private const int DigitsMax = 10_000;

    private const char TypographicMinus = '\u2212';

    /// <summary>Whether the number's only separator, a point or a comma, could be a thousands separator.</summary>
    public static bool MayBeThousands(string number) => Thousands().IsMatch(number);

    /// <summary>Converts a number to invariant form: a decimal point, no thousands separators, no surrounding space.</summary>
    /// <exception cref="FormatException">The number's separators do not match the format, or are misplaced.</exception>
    public static string Normalize(string text, ValueFormat format)
    {
        var number = text.Trim();
        number = number.StartsWith(TypographicMinus) ? $"-{number.AsSpan(1)}" : number;
        if (format.ThousandsSeparator is { } thousands && number.Contains(thousands, StringComparison.Ordinal))
        {
            number = WithoutThousands(number, thousands, format.DecimalSeparator);
        }

        if (format.DecimalSeparator == '.')
        {
            return number.Contains(',', StringComparison.Ordinal) ? throw new FormatException("it has a comma: set DECIMALSEP or THOUSANDSSEP")
                : format.IsPointAmbiguous && MayBeThousands(number) ? throw new FormatException("its point may separate decimals or thousands: set DECIMALSEP = '.' or THOUSANDSSEP = '.'")
                : number;
        }

        return number.Contains('.', StringComparison.Ordinal)
            ? throw new FormatException($"it has a point, but the decimal separator of the file is '{format.DecimalSeparator}': set DECIMALSEP or THOUSANDSSEP")
            : number.Replace(format.DecimalSeparator, '.');
    }

    /// <summary>Whether the text is a number only with this format's separators, or a different one.</summary>
    public static bool DependsOnFormat(string text, ValueFormat format)
    {
        try
        {
            var number = Normalize(text, format);
            return number != text && double.TryParse(number, NumberStyles.Float, CultureInfo.InvariantCulture, out _);
        }
        catch (FormatException)
        {
            return false;
        }
    }

    /// <summary>Parses an integer. Also accepts a zero fraction such as 3.0, which programs write for integers stored as floats.</summary>
    /// <exception cref="FormatException">The text is not an integer.</exception>
    public static BigInteger Whole(string text, ValueFormat format)
    {
        var number = Normalize(text, format);
        var point = number.IndexOf('.', StringComparison.Ordinal);
        var whole = point > 0 && number.AsSpan(point + 1).TrimEnd('0').IsEmpty ? number[..point] : number;
        return whole.Length <= DigitsMax && BigInteger.TryParse(whole, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var value)
            ? value
            : throw new FormatException("it is not a whole number");
    }

    /// <exception cref="FormatException">The text is not a number.</exception>
    public static double Floating(string text, ValueFormat format) => Normalize(text, format) switch
    {
        // double.NaN has a different sign bit from the NaN that Java and the drivers send, so it would be a different key.
        "NaN" or "nan" => BitConverter.Int64BitsToDouble(0x7FF8_0000_0000_0000),
        "Infinity" or "inf" => double.PositiveInfinity,
        "-Infinity" or "-inf" => double.NegativeInfinity,
        var number when double.TryParse(number, NumberStyles.Float, CultureInfo.InvariantCulture, out var value) && double.IsFinite(value) => value,
        _ => throw new FormatException("it is not a number"),
    };

    /// <summary>Encodes a CQL decimal: a four-byte scale, then the unscaled integer. 1.50 is 150 with scale 2.</summary>
    /// <exception cref="FormatException">The text is not a number.</exception>
    public static byte[] Decimal(string text, ValueFormat format)
    {
        var number = Normalize(text, format);
        var exponentAt = number.AsSpan().IndexOfAny('e', 'E');
        var mantissa = exponentAt < 0 ? number : number[..exponentAt];
        var exponent = 0L;
        var point = mantissa.IndexOf('.', StringComparison.Ordinal);
        var digits = point < 0 ? mantissa : mantissa.Remove(point, 1);
        if ((exponentAt >= 0 && !long.TryParse(number.AsSpan(exponentAt + 1), NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out exponent))
            || digits.Length > DigitsMax || !BigInteger.TryParse(digits, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var unscaled))
        {
            throw new FormatException("it is not a decimal number");
        }

        var scale = (point < 0 ? 0 : mantissa.Length - point - 1) - (Int128)exponent;
        if (scale < int.MinValue || scale > int.MaxValue)
        {
            throw new FormatException("its exponent is out of range");
        }

        var bytes = new byte[sizeof(int) + unscaled.GetByteCount()];
        BinaryPrimitives.WriteInt32BigEndian(bytes, (int)scale);
        unscaled.TryWriteBytes(bytes.AsSpan(sizeof(int)), out _, isBigEndian: true);
        return bytes;
    }

    /// <summary>Removes thousands separators. Groups must have three digits, or a wrong option would turn 1,5 into 15.</summary>
    private static string WithoutThousands(string number, char thousands, char point)
    {
        var whole = number.Split(point)[0];
        var groups = whole.TrimStart('+', '-').Split(thousands);
        return groups[0].Length is >= 1 and <= 3 && groups.Skip(1).All(static group => group.Length == 3) && !number.AsSpan(whole.Length).Contains(thousands)
            ? string.Concat(whole.Replace(thousands.ToString(), "", StringComparison.Ordinal), number.AsSpan(whole.Length))
            : throw new FormatException($"'{thousands}' does not separate thousands in {Quoted.Of(number)}");
    }

    [GeneratedRegex(@"\A[-+\u2212]?[1-9][0-9]{0,2}[.,][0-9]{3}\z")]
    private static partial Regex Thousands();
}
