using System.Buffers.Binary;
using System.Globalization;
using System.Net;
using System.Numerics;
using System.Text;

namespace Coterie.Answers;

/// <summary>Formats values as in the answer files: close to CQL literals, with distinct text for distinct bytes.</summary>
internal static class AnswerText
{
    private static readonly CultureInfo Culture = CultureInfo.InvariantCulture;

    /// <summary>Reads and formats a length-prefixed value from the start of the bytes.</summary>
    public static string Take(AnswerType type, ref ReadOnlySpan<byte> bytes)
    {
        var length = BinaryPrimitives.ReadInt32BigEndian(bytes);
        bytes = bytes[4..];
        if (length < 0)
        {
            return "null";
        }

        var value = bytes[..length];
        bytes = bytes[length..];
        return Of(type, value);
    }

    public static string Of(AnswerType type, ReadOnlySpan<byte> value) => type switch
    {
        { Fields: not null } => UserDefined(type, value),
        { Dimensions: > 0 } => Vector(type, value),
        { Name: "list" } => $"[{Elements(type, value)}]",
        { Name: "set" } => $"{{{Elements(type, value)}}}",
        { Name: "map" } => Map(type, value),
        { Name: "tuple", Parts.Count: > 0 } => $"({string.Join(", ", Fields(type, value))})",
        { Name: "text" or "ascii" } => $"'{Encoding.UTF8.GetString(value).Replace("'", "''", StringComparison.Ordinal).Replace("\n", "\\n", StringComparison.Ordinal)}'",
        { Name: "blob" } => Hex(value),
        _ when value.IsEmpty => "empty",
        _ => Scalar(type.Name, value),
    };

    private static string Scalar(string type, ReadOnlySpan<byte> value) => type switch
    {
        "int" or "bigint" or "counter" or "smallint" or "tinyint" or "varint" => new BigInteger(value, isUnsigned: false, isBigEndian: true).ToString(Culture),
        "float" => Floating(BinaryPrimitives.ReadSingleBigEndian(value)),
        "double" => Floating(BinaryPrimitives.ReadDoubleBigEndian(value)),
        "boolean" when value is [0] => "false",
        "boolean" when value is [1] => "true",
        "decimal" => Scientific(new BigInteger(value[4..], isUnsigned: false, isBigEndian: true), -(long)BinaryPrimitives.ReadInt32BigEndian(value)),
        "uuid" or "timeuuid" => new Guid(value, bigEndian: true).ToString("D"),
        "inet" => new IPAddress(value).ToString(),
        "timestamp" => string.Create(Culture, $"{BinaryPrimitives.ReadInt64BigEndian(value)}ms"),
        "time" => string.Create(Culture, $"{BinaryPrimitives.ReadInt64BigEndian(value)}ns"),
        "date" => Date(BinaryPrimitives.ReadUInt32BigEndian(value) - (1L << 31)),
        "duration" => Duration(value),
        _ => Hex(value),
    };

    private static string Hex(ReadOnlySpan<byte> value) => $"0x{Convert.ToHexStringLower(value)}";

    private static string Elements(AnswerType type, ReadOnlySpan<byte> value)
    {
        var texts = new string[TakeInt(ref value)];
        for (var i = 0; i < texts.Length; i++)
        {
            texts[i] = Take(type.Parts[0], ref value);
        }

        return string.Join(", ", texts);
    }

    private static string Map(AnswerType type, ReadOnlySpan<byte> value)
    {
        var texts = new string[TakeInt(ref value)];
        for (var i = 0; i < texts.Length; i++)
        {
            texts[i] = $"{Take(type.Parts[0], ref value)}: {Take(type.Parts[1], ref value)}";
        }

        return $"{{{string.Join(", ", texts)}}}";
    }

    /// <summary>Formats the fields of a tuple or UDT. Missing trailing fields count as null, as they do in clients.</summary>
    private static List<string> Fields(AnswerType type, ReadOnlySpan<byte> value)
    {
        var texts = new List<string>();
        foreach (var part in type.Parts)
        {
            texts.Add(value.IsEmpty ? "null" : Take(part, ref value));
        }

        return texts;
    }

    private static string UserDefined(AnswerType type, ReadOnlySpan<byte> value) =>
        $"{{{string.Join(", ", type.Fields!.Zip(Fields(type, value), static (field, text) => $"{field}: {text}"))}}}";

    private static string Vector(AnswerType type, ReadOnlySpan<byte> value)
    {
        if (value.Length % type.Dimensions != 0 || type.Parts[0].Name is not ("int" or "float" or "bigint" or "double" or "boolean"))
        {
            return Hex(value);
        }

        var size = value.Length / type.Dimensions;
        var texts = new string[type.Dimensions];
        for (var i = 0; i < texts.Length; i++)
        {
            texts[i] = Of(type.Parts[0], value.Slice(i * size, size));
        }

        return $"[{string.Join(", ", texts)}]";
    }

    /// <summary>Formats a double with the fewest digits that round-trip. Uses an exponent from 10^16 up and below 10^-4.</summary>
    private static string Floating(double value)
    {
        if (!double.IsFinite(value))
        {
            return double.IsNaN(value) ? "nan" : value > 0 ? "inf" : "-inf";
        }

        var sign = double.IsNegative(value) ? "-" : "";
        var (digits, exponent) = Digits(Math.Abs(value).ToString("R", Culture));
        return exponent switch
        {
            < -4 or >= 16 => $"{sign}{digits[0]}{(digits.Length > 1 ? $".{digits[1..]}" : "")}e{(exponent < 0 ? '-' : '+')}{Math.Abs(exponent):00}",
            < 0 => $"{sign}0.{new string('0', -exponent - 1)}{digits}",
            _ when digits.Length <= exponent + 1 => $"{sign}{digits.PadRight(exponent + 1, '0')}.0",
            _ => $"{sign}{digits[..(exponent + 1)]}.{digits[(exponent + 1)..]}",
        };
    }

    /// <summary>Returns the significant digits, and the decimal exponent of the first digit.</summary>
    private static (string Digits, int Exponent) Digits(string number)
    {
        var parts = number.Split('E');
        var whole = parts[0].Split('.')[0].Length;
        var all = parts[0].Replace(".", "", StringComparison.Ordinal);
        var digits = all.Trim('0');
        return digits.Length == 0 ? ("0", 0) : (digits, whole - (all.Length - all.TrimStart('0').Length) - 1 + (parts.Length > 1 ? int.Parse(parts[1], Culture) : 0));
    }

    /// <summary>Formats a decimal and preserves its scale: in plain notation if possible, otherwise with an exponent.</summary>
    private static string Scientific(BigInteger unscaled, long exponent)
    {
        var sign = unscaled.Sign < 0 ? "-" : "";
        var digits = BigInteger.Abs(unscaled).ToString(Culture);
        var adjusted = exponent + digits.Length - 1;
        if (exponent <= 0 && adjusted >= -6)
        {
            var padded = digits.PadLeft((int)-exponent + 1, '0');
            return exponent == 0 ? sign + digits : $"{sign}{padded[..^(int)-exponent]}.{padded[^(int)-exponent..]}";
        }

        return string.Create(Culture, $"{sign}{digits[0]}{(digits.Length > 1 ? $".{digits[1..]}" : "")}E{(adjusted < 0 ? '-' : '+')}{Math.Abs(adjusted)}");
    }

    private static string Date(long days)
    {
        var number = days + DateOnly.FromDateTime(DateTime.UnixEpoch).DayNumber;
        return number < 0 || number > DateOnly.MaxValue.DayNumber
            ? string.Create(Culture, $"{days}d")
            : DateOnly.FromDayNumber((int)number).ToString("yyyy-MM-dd", Culture);
    }

    private static string Duration(ReadOnlySpan<byte> value) => string.Create(Culture, $"{TakeVint(ref value)}mo{TakeVint(ref value)}d{TakeVint(ref value)}ns");

    private static int TakeInt(ref ReadOnlySpan<byte> value)
    {
        var taken = BinaryPrimitives.ReadInt32BigEndian(value);
        value = value[4..];
        return taken;
    }

    /// <summary>Reads a zig-zag [vint]. The number of leading ones in the first byte is the number of bytes that follow.</summary>
    private static long TakeVint(ref ReadOnlySpan<byte> value)
    {
        var extra = BitOperations.LeadingZeroCount((uint)(byte)~value[0]) - 24;
        var bits = extra >= 8 ? 0UL : (ulong)(value[0] & (0xFF >> extra));
        for (var i = 1; i <= extra; i++)
        {
            bits = (bits << 8) | value[i];
        }

        value = value[(extra + 1)..];
        return (long)(bits >> 1) ^ -(long)(bits & 1);
    }
}
