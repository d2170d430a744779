using System.Buffers.Binary;
using System.Globalization;
using System.Numerics;
using System.Text.RegularExpressions;
using Coterie.Model;

namespace Coterie.Tools.Copy;

/// <summary>Numbers with the separators of the country that they were written in.</summary>
internal static partial class NumberText
{
    // Longer numbers are refused rather than spent time on: reading them takes more than linear time.
    private const int DigitsMax = 10_000;

    private const char TypographicMinus = '\u2212';

    /// <summary>Whether its only separator, a point or a comma, could separate thousands.</summary>
    public static bool MayBeThousands(string number) => Thousands().IsMatch(number);

    /// <summary>The same number as programs write it: a point, no separators of thousands, no space around.</summary>
    /// <exception cref="FormatException">It has separators other than the ones said, or in other places.</exception>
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

    /// <summary>Also of a number with a fraction of zeros, as programs write whole numbers that they keep as floating ones.</summary>
    /// <exception cref="FormatException">It is not a whole number.</exception>
    public static BigInteger Whole(string text, ValueFormat format)
    {
        var number = Normalize(text, format);
        var point = number.IndexOf('.', StringComparison.Ordinal);
        var whole = point > 0 && number.AsSpan(point + 1).TrimEnd('0').IsEmpty ? number[..point] : number;
        return whole.Length <= DigitsMax && BigInteger.TryParse(whole, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var value)
            ? value
            : throw new FormatException("it is not a whole number");
    }

    /// <exception cref="FormatException">It is not a number.</exception>
    public static double Floating(string text, ValueFormat format) => Normalize(text, format) switch
    {
        // .NET's own has another sign than the one that Java has and drivers send: it would be another key.
        "NaN" or "nan" => BitConverter.Int64BitsToDouble(0x7FF8_0000_0000_0000),
        "Infinity" or "inf" => double.PositiveInfinity,
        "-Infinity" or "-inf" => double.NegativeInfinity,
        var number when double.TryParse(number, NumberStyles.Float, CultureInfo.InvariantCulture, out var value) && double.IsFinite(value) => value,
        _ => throw new FormatException("it is not a number"),
    };

    /// <summary>Scale in four bytes, then the unscaled number: 1.50 is 150 with scale 2.</summary>
    /// <exception cref="FormatException">It is not a number.</exception>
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

    /// <summary>Groups of three digits, or 1,5 with the wrong separator said would be 15.</summary>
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
