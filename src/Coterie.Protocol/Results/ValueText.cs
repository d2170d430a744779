using System.Buffers.Binary;
using System.Globalization;
using System.Net;
using System.Numerics;
using System.Text;
using Coterie.Model;
using Coterie.Model.Types;

namespace Coterie.Protocol;

/// <summary>
/// Formats wire values as readable CQL literals (native protocol v4 §6). Control characters are escaped, so that stored data cannot control
/// the terminal.
/// </summary>
public static class ValueText
{
    private const int PlainScaleMax = 100;
    private const long EpochDay = 1L << 31;

    public static string Format(WireType type, ReadOnlyMemory<byte>? value) => value is { } bytes ? FormatTop(type, bytes.Span) : "null";

    /// <summary>Whether the type is numeric, so that its columns are best right-aligned.</summary>
    public static bool IsNumeric(WireType type) => type.Id is WireTypeId.Bigint or WireTypeId.Int or WireTypeId.Smallint or WireTypeId.Tinyint
        or WireTypeId.Varint or WireTypeId.Decimal or WireTypeId.Double or WireTypeId.Float or WireTypeId.Counter;

    public static string Escape(string text)
    {
        if (!text.Any(char.IsControl))
        {
            return text;
        }

        var escaped = new StringBuilder(text.Length + 8);
        foreach (var c in text)
        {
            _ = c switch
            {
                '\n' => escaped.Append("\\n"),
                '\t' => escaped.Append("\\t"),
                '\r' => escaped.Append("\\r"),
                _ when char.IsControl(c) => escaped.Append(CultureInfo.InvariantCulture, $"\\x{(int)c:x2}"),
                _ => escaped.Append(c),
            };
        }

        return escaped.ToString();
    }

    private static string FormatTop(WireType type, ReadOnlySpan<byte> value) =>
        type.Id is WireTypeId.Ascii or WireTypeId.Varchar ? Escape(Encoding.UTF8.GetString(value)) : FormatValue(type, value);

    private static string FormatValue(WireType type, ReadOnlySpan<byte> value)
    {
        if (value.IsEmpty && type.Id is not (WireTypeId.Ascii or WireTypeId.Varchar or WireTypeId.Blob or WireTypeId.Custom or WireTypeId.Tuple or WireTypeId.UserDefined))
        {
            return "(empty)";
        }

        try
        {
            return type.Id switch
            {
                WireTypeId.Ascii or WireTypeId.Varchar => $"'{Escape(Encoding.UTF8.GetString(value)).Replace("'", "''", StringComparison.Ordinal)}'",
                WireTypeId.List => FormatElements(type, value, '[', ']'),
                WireTypeId.Set => FormatElements(type, value, '{', '}'),
                WireTypeId.Map => FormatMap(type, value),
                WireTypeId.UserDefined => $"{{{string.Join(", ", FormatFields(type, value).Zip(type.Fields!, static (text, field) => $"{field.Name}: {text}"))}}}",
                WireTypeId.Tuple => $"({string.Join(", ", FormatFields(type, value))})",
                _ when type.Dimensions > 0 => FormatVector(type, value),
                _ => FormatScalar(type.Id, value),
            };
        }
        catch (Exception e) when (e is ArgumentException or IndexOutOfRangeException or MalformedDataException or OverflowException)
        {
            return $"(not a {type.Id}: 0x{Convert.ToHexStringLower(value)})";
        }
    }

    /// <exception cref="MalformedDataException">The value is invalid. Truncated input may throw range errors instead.</exception>
    public static string FormatScalar(WireTypeId type, ReadOnlySpan<byte> value)
    {
        var culture = CultureInfo.InvariantCulture;
        return type switch
        {
            WireTypeId.Bigint or WireTypeId.Counter => BinaryPrimitives.ReadInt64BigEndian(value).ToString(culture),
            WireTypeId.Int => BinaryPrimitives.ReadInt32BigEndian(value).ToString(culture),
            WireTypeId.Smallint => BinaryPrimitives.ReadInt16BigEndian(value).ToString(culture),
            WireTypeId.Tinyint => ((sbyte)value[0]).ToString(culture),
            WireTypeId.Boolean => value[0] == 0 ? "false" : "true",
            WireTypeId.Double => FormatFloating(BinaryPrimitives.ReadDoubleBigEndian(value)),
            WireTypeId.Float => FormatFloating(BinaryPrimitives.ReadSingleBigEndian(value)),
            WireTypeId.Varint => new BigInteger(value, isUnsigned: false, isBigEndian: true).ToString(culture),
            WireTypeId.Decimal => FormatDecimal(BinaryPrimitives.ReadInt32BigEndian(value), new BigInteger(value[4..], isUnsigned: false, isBigEndian: true)),
            WireTypeId.Uuid or WireTypeId.Timeuuid => new Guid(value, bigEndian: true).ToString("D"),
            WireTypeId.Inet => new IPAddress(value).ToString(),
            WireTypeId.Timestamp => FormatTimestamp(BinaryPrimitives.ReadInt64BigEndian(value)),
            WireTypeId.Date => FormatDate(BinaryPrimitives.ReadUInt32BigEndian(value)),
            WireTypeId.Time => FormatTime(BinaryPrimitives.ReadInt64BigEndian(value)),
            WireTypeId.Duration => Durations.Format(value),
            _ => $"0x{Convert.ToHexStringLower(value)}",
        };
    }

    private static string FormatFloating(double value) => double.IsFinite(value)
        ? value.ToString("R", CultureInfo.InvariantCulture)
        : double.IsNaN(value) ? "NaN" : value > 0 ? "Infinity" : "-Infinity";

    private static string FormatFloating(float value) => float.IsFinite(value) ? value.ToString("R", CultureInfo.InvariantCulture) : FormatFloating((double)value);

    private static string FormatDecimal(int scale, BigInteger unscaled)
    {
        if (scale is < 0 or > PlainScaleMax)
        {
            return string.Create(CultureInfo.InvariantCulture, $"{unscaled}E{-(long)scale}");
        }

        var digits = BigInteger.Abs(unscaled).ToString(CultureInfo.InvariantCulture).PadLeft(scale + 1, '0');
        var sign = unscaled.Sign < 0 ? "-" : "";
        return scale == 0 ? sign + digits : $"{sign}{digits[..^scale]}.{digits[^scale..]}";
    }

    private static string FormatTimestamp(long milliseconds)
    {
        var least = DateTimeOffset.MinValue.ToUnixTimeMilliseconds();
        var most = DateTimeOffset.MaxValue.ToUnixTimeMilliseconds();
        return milliseconds < least || milliseconds > most
            ? string.Create(CultureInfo.InvariantCulture, $"{milliseconds} ms")
            : DateTimeOffset.FromUnixTimeMilliseconds(milliseconds).ToString("yyyy-MM-dd HH:mm:ss.fff'+0000'", CultureInfo.InvariantCulture);
    }

    private static string FormatDate(uint stored)
    {
        var days = stored - EpochDay;
        var date = days + DateOnly.FromDateTime(DateTime.UnixEpoch).DayNumber;
        return date < 0 || date > DateOnly.MaxValue.DayNumber
            ? string.Create(CultureInfo.InvariantCulture, $"day {days}")
            : DateOnly.FromDayNumber((int)date).ToString("yyyy-MM-dd", CultureInfo.InvariantCulture);
    }

    private static string FormatTime(long nanoseconds) => string.Create(
        CultureInfo.InvariantCulture, $"{new TimeSpan(nanoseconds / 100):hh\\:mm\\:ss}.{nanoseconds % 1_000_000_000:000000000}");

    private static string FormatElements(WireType type, ReadOnlySpan<byte> value, char open, char close)
    {
        var text = new StringBuilder().Append(open);
        var count = TakeInt(ref value);
        for (var i = 0; i < count; i++)
        {
            text.Append(i == 0 ? "" : ", ").Append(FormatElement(type.First!, ref value));
        }

        return text.Append(close).ToString();
    }

    private static string FormatVector(WireType type, ReadOnlySpan<byte> value)
    {
        var texts = new List<string>();
        var reader = new VectorReader(value, type.First!.LengthInVector, type.Dimensions);
        while (reader.MoveNext())
        {
            texts.Add(FormatValue(type.First, reader.Current));
        }

        return $"[{string.Join(", ", texts)}]";
    }

    private static string FormatMap(WireType type, ReadOnlySpan<byte> value)
    {
        var text = new StringBuilder().Append('{');
        var count = TakeInt(ref value);
        for (var i = 0; i < count; i++)
        {
            text.Append(i == 0 ? "" : ", ").Append(FormatElement(type.First!, ref value)).Append(": ").Append(FormatElement(type.Second!, ref value));
        }

        return text.Append('}').ToString();
    }

    /// <summary>Formats the fields of a tuple or user-defined type. Missing trailing fields are shown as null.</summary>
    private static List<string> FormatFields(WireType type, ReadOnlySpan<byte> value)
    {
        var texts = new List<string>();
        var reader = new FieldsReader(value);
        foreach (var (_, field) in type.Fields!)
        {
            texts.Add(reader.TryNext(out var bytes) ? FormatValue(field, bytes) : "null");
        }

        return texts;
    }

    private static string FormatElement(WireType type, ref ReadOnlySpan<byte> value)
    {
        var length = TakeInt(ref value);
        if (length < 0)
        {
            return "null";
        }

        var element = value[..length];
        value = value[length..];
        return FormatValue(type, element);
    }

    private static int TakeInt(ref ReadOnlySpan<byte> value)
    {
        var taken = BinaryPrimitives.ReadInt32BigEndian(value);
        value = value[4..];
        return taken;
    }
}
