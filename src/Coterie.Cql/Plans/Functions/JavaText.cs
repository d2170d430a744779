using System.Buffers.Binary;
using System.Globalization;
using System.Net;
using System.Net.Sockets;
using System.Numerics;
using System.Text;
using Coterie.Model.Types;

namespace Coterie.Cql.Plans.Functions;

/// <summary>Formats native values as Java does, to match the text of Cassandra's casts and JSON.</summary>
internal static class JavaText
{
    private const long NanosecondsPerSecond = 1_000_000_000;

    /// <summary>Formats a value, which must not be empty.</summary>
    public static string Of(CqlType type, ReadOnlySpan<byte> value) => type.CqlName switch
    {
        "text" or "ascii" => Encoding.UTF8.GetString(value),
        "boolean" => value[0] == 0 ? "false" : "true",
        "float" => Floating(BinaryPrimitives.ReadSingleBigEndian(value), BinaryPrimitives.ReadSingleBigEndian(value).ToString("R", CultureInfo.InvariantCulture)),
        "double" => Floating(BinaryPrimitives.ReadDoubleBigEndian(value), BinaryPrimitives.ReadDoubleBigEndian(value).ToString("R", CultureInfo.InvariantCulture)),
        "decimal" => BigDecimal.Read(value).ToString(),
        "uuid" or "timeuuid" => new Guid(value, bigEndian: true).ToString("D"),
        "inet" => Address(value),
        "date" => Date(BinaryPrimitives.ReadUInt32BigEndian(value) - (1L << 31)),
        "time" => Time(BinaryPrimitives.ReadInt64BigEndian(value)),
        "timestamp" => Timestamp(BinaryPrimitives.ReadInt64BigEndian(value), 'T'),
        "blob" => "0x" + Convert.ToHexStringLower(value),
        "duration" => Durations.Format(value),
        _ => new BigInteger(value, isBigEndian: true).ToString(CultureInfo.InvariantCulture),
    };

    /// <param name="separator">The character between the date and the time.</param>
    public static string Timestamp(long milliseconds, char separator)
    {
        var day = Math.DivRem(milliseconds, 86_400_000, out var rest);
        (day, rest) = rest < 0 ? (day - 1, rest + 86_400_000) : (day, rest);
        return string.Create(CultureInfo.InvariantCulture, $"{Date(day)}{separator}{rest / 3_600_000:00}:{rest / 60_000 % 60:00}:{rest / 1_000 % 60:00}.{rest % 1_000:000}Z");
    }

    public static string Date(long daysSinceEpoch)
    {
        var (year, month, day) = Calendar.DateOf(daysSinceEpoch);
        return string.Create(CultureInfo.InvariantCulture, $"{(year > 9999 ? "+" : "")}{year:0000}-{month:00}-{day:00}");
    }

    private static string Time(long nanoseconds)
    {
        var seconds = nanoseconds / NanosecondsPerSecond;
        return string.Create(CultureInfo.InvariantCulture, $"{seconds / 3_600:00}:{seconds / 60 % 60:00}:{seconds % 60:00}.{nanoseconds % NanosecondsPerSecond:000000000}");
    }

    /// <summary>Formats an IP address. An IPv6 address is written in full, with all eight groups.</summary>
    private static string Address(ReadOnlySpan<byte> value)
    {
        var address = new IPAddress(value);
        return address.AddressFamily == AddressFamily.InterNetwork
            ? address.ToString()
            : string.Join(':', Enumerable.Range(0, 8).Select(part =>
                ((address.GetAddressBytes()[2 * part] << 8) | address.GetAddressBytes()[(2 * part) + 1]).ToString("x", CultureInfo.InvariantCulture)));
    }

    /// <summary>Formats as Java does: always with a fraction, and with an exponent from 10^7 up and below 10^-3.</summary>
    private static string Floating(double value, string shortest)
    {
        if (!double.IsFinite(value))
        {
            return double.IsNaN(value) ? "NaN" : value > 0 ? "Infinity" : "-Infinity";
        }

        var number = BigDecimal.Parse(shortest).WithoutTrailingZeros();
        var sign = double.IsNegative(value) ? "-" : "";
        if (number.Unscaled.IsZero)
        {
            return sign + "0.0";
        }

        var digits = BigInteger.Abs(number.Unscaled).ToString(CultureInfo.InvariantCulture);
        var exponent = digits.Length - 1 - number.Scale;
        if (exponent is < -3 or >= 7)
        {
            return string.Create(CultureInfo.InvariantCulture, $"{sign}{digits[0]}.{(digits.Length > 1 ? digits[1..] : "0")}E{exponent}");
        }

        var plain = exponent < 0 ? new string('0', -exponent) + digits : digits.PadRight(exponent + 2, '0');
        var whole = Math.Max(exponent, 0) + 1;
        return $"{sign}{plain[..whole]}.{plain[whole..]}";
    }
}
