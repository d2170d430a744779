using System.Buffers;
using System.Buffers.Binary;
using System.Buffers.Text;
using System.Globalization;
using System.Net;
using System.Numerics;
using System.Text;
using System.Text.RegularExpressions;
using System.Text.Unicode;
using Coterie.Model.Types;
using Coterie.Protocol;

namespace Coterie.Tools.Copy;

/// <summary>Encodes the text of a non-collection value in its wire format (native protocol v4 §6).</summary>
internal static partial class ScalarText
{
    public static ReadOnlySpan<byte> Empty => "0x"u8;

    /// <exception cref="FormatException">The text is not a valid value of the type; the message says why.</exception>
    public static void Encode(WireType type, ReadOnlySpan<byte> text, ValueFormat format, IBufferWriter<byte> destination)
    {
        switch (type.Id)
        {
            case WireTypeId.Varchar:
                destination.Write(Utf8.IsValid(text) ? text : throw new FormatException("it is not UTF-8: set ENCODING, for example to 'windows-1252'"));
                break;
            case WireTypeId.Ascii:
                destination.Write(Ascii.IsValid(text) ? text : throw new FormatException("it has characters that are not ASCII"));
                break;

            // Fast paths for the most common types.
            case WireTypeId.Int when Utf8Parser.TryParse(text, out int number, out var length) && length == text.Length:
                BinaryPrimitives.WriteInt32BigEndian(destination.GetSpan(sizeof(int)), number);
                destination.Advance(sizeof(int));
                break;
            case WireTypeId.Bigint when Utf8Parser.TryParse(text, out long number, out var length) && length == text.Length:
                WriteLong(destination, number);
                break;
            case WireTypeId.Uuid or WireTypeId.Timeuuid when Utf8Parser.TryParse(text, out Guid uuid, out var length) && length == text.Length:
                uuid.TryWriteBytes(destination.GetSpan(16), bigEndian: true, out _);
                destination.Advance(16);
                break;

            // An empty (zero-byte) value, which old clients could store and which CQL writes as blobAsInt(0x).
            case not WireTypeId.Blob when text.SequenceEqual(Empty):
                break;
            default:
                Encode(type.Id, Encoding.UTF8.GetString(text).Trim(), format, destination);
                break;
        }
    }

    private static void Encode(WireTypeId type, string text, ValueFormat format, IBufferWriter<byte> destination)
    {
        switch (type)
        {
            case WireTypeId.Tinyint:
                destination.Write([(byte)(sbyte)Whole(text, format, sbyte.MinValue, sbyte.MaxValue)]);
                break;
            case WireTypeId.Smallint:
                BinaryPrimitives.WriteInt16BigEndian(destination.GetSpan(sizeof(short)), (short)Whole(text, format, short.MinValue, short.MaxValue));
                destination.Advance(sizeof(short));
                break;
            case WireTypeId.Int:
                WriteInt(destination, (int)Whole(text, format, int.MinValue, int.MaxValue));
                break;
            case WireTypeId.Bigint or WireTypeId.Counter:
                WriteLong(destination, Whole(text, format, long.MinValue, long.MaxValue));
                break;
            case WireTypeId.Varint:
                destination.Write(NumberText.Whole(text, format).ToByteArray(isBigEndian: true));
                break;
            case WireTypeId.Decimal:
                destination.Write(NumberText.Decimal(text, format));
                break;
            case WireTypeId.Double:
                WriteLong(destination, BitConverter.DoubleToInt64Bits(NumberText.Floating(text, format)));
                break;
            case WireTypeId.Float:
                WriteFloat(destination, text, format);
                break;
            case WireTypeId.Boolean:
                destination.Write([Boolean(text, format) ? (byte)1 : (byte)0]);
                break;
            case WireTypeId.Uuid or WireTypeId.Timeuuid:
                destination.Write(Guid.TryParse(text, out var uuid) ? uuid.ToByteArray(bigEndian: true) : throw new FormatException("it is not a UUID"));
                break;
            case WireTypeId.Blob:
                destination.Write(Blob(text));
                break;
            case WireTypeId.Inet:
                destination.Write(Inet(text));
                break;
            case WireTypeId.Timestamp:
                WriteLong(destination, DateTimeText.Timestamp(text, format.DateTime));
                break;
            case WireTypeId.Date:
                WriteInt(destination, unchecked((int)DateTimeText.Date(text, format.DateTime)));
                break;
            case WireTypeId.Time:
                WriteLong(destination, DateTimeText.TimeOfDay(text));
                break;
            case WireTypeId.Duration:
                WriteDuration(destination, text);
                break;
            default:
                throw new FormatException("values of this type cannot be read from text");
        }
    }

    private static long Whole(string text, ValueFormat format, long least, long most)
    {
        var number = NumberText.Whole(text, format);
        return number >= least && number <= most ? (long)number : throw new FormatException(string.Create(CultureInfo.InvariantCulture, $"it is not between {least} and {most}"));
    }

    private static void WriteFloat(IBufferWriter<byte> destination, string text, ValueFormat format)
    {
        var number = NumberText.Normalize(text, format);
        var wide = NumberText.Floating(text, format);
        var value = double.IsFinite(wide) ? float.Parse(number, NumberStyles.Float, CultureInfo.InvariantCulture) : (float)wide;
        if ((double.IsFinite(wide) && float.IsInfinity(value)) || (wide != 0 && value == 0))
        {
            throw new FormatException("it is out of a float's range");
        }

        WriteInt(destination, float.IsNaN(value) ? 0x7FC0_0000 : BitConverter.SingleToInt32Bits(value));
    }

    private static bool Boolean(string text, ValueFormat format) =>
        text.Equals(format.True, StringComparison.OrdinalIgnoreCase) || (text.Equals(format.False, StringComparison.OrdinalIgnoreCase)
            ? false
            : throw new FormatException($"it is neither '{format.True}' nor '{format.False}': set BOOLSTYLE='yes,no'"));

    private static byte[] Blob(string text) => text.StartsWith("0x", StringComparison.OrdinalIgnoreCase) && text.Length % 2 == 0 && text.AsSpan(2).IndexOfAnyExcept(HexDigits) < 0
        ? Convert.FromHexString(text.AsSpan(2))
        : throw new FormatException("it is not of the form 0x00ff");

    private static SearchValues<char> HexDigits { get; } = SearchValues.Create("0123456789abcdefABCDEF");

    /// <summary>Parses an IP address strictly. IPAddress alone would read 010.0.0.1 as octal, and accept 1 as an address.</summary>
    private static byte[] Inet(string text)
    {
        var parts = text.Split('.');
        var isPlain = text.Contains(':', StringComparison.Ordinal) && !text.Contains('%', StringComparison.Ordinal) && !text.Contains('[', StringComparison.Ordinal);
        return isPlain && IPAddress.TryParse(text, out var address) ? address.GetAddressBytes()
            : parts.Length == 4 && Array.TrueForAll(parts, static part => byte.TryParse(part, NumberStyles.None, CultureInfo.InvariantCulture, out _))
                ? Array.ConvertAll(parts, static part => byte.Parse(part, NumberStyles.None, CultureInfo.InvariantCulture))
                : throw new FormatException("it is not an IP address");
    }

    private static void WriteDuration(IBufferWriter<byte> destination, string text)
    {
        var match = DurationForm().Match(text);
        if (!match.Success || text.Length == 0 || text == "-")
        {
            throw new FormatException("it is not a duration such as 1y2mo3d4h5m6s");
        }

        var sign = text[0] == '-' ? -1 : 1;
        var months = sign * Sum(match, ("y", 12), ("mo", 1));
        var days = sign * Sum(match, ("w", 7), ("d", 1));
        var nanoseconds = sign * Sum(match, ("h", 3_600_000_000_000), ("m", 60_000_000_000), ("s", 1_000_000_000), ("ms", 1_000_000), ("us", 1_000), ("ns", 1));
        var isInRange = BigInteger.Min(months, days) >= int.MinValue && BigInteger.Max(months, days) <= int.MaxValue
            && nanoseconds >= long.MinValue && nanoseconds <= long.MaxValue;
        if (!isInRange)
        {
            throw new FormatException("it is out of range");
        }

        Durations.Write(destination, (long)months, (long)days, (long)nanoseconds);
    }

    private static BigInteger Sum(Match match, params ReadOnlySpan<(string Unit, long Size)> units)
    {
        var sum = BigInteger.Zero;
        foreach (var (unit, size) in units)
        {
            sum += match.Groups[unit] is { Success: true } found ? size * BigInteger.Parse(found.Value, NumberStyles.None, CultureInfo.InvariantCulture) : 0;
        }

        return sum;
    }

    private static void WriteInt(IBufferWriter<byte> destination, int value)
    {
        BinaryPrimitives.WriteInt32BigEndian(destination.GetSpan(sizeof(int)), value);
        destination.Advance(sizeof(int));
    }

    private static void WriteLong(IBufferWriter<byte> destination, long value)
    {
        BinaryPrimitives.WriteInt64BigEndian(destination.GetSpan(sizeof(long)), value);
        destination.Advance(sizeof(long));
    }

    [GeneratedRegex(
        @"\A-?((?<y>[0-9]{1,20})y)?((?<mo>[0-9]{1,20})mo)?((?<w>[0-9]{1,20})w)?((?<d>[0-9]{1,20})d)?"
            + @"((?<h>[0-9]{1,20})h)?((?<m>[0-9]{1,20})m)?((?<s>[0-9]{1,20})s)?"
            + @"((?<ms>[0-9]{1,20})ms)?((?<us>[0-9]{1,20})(us|µs))?((?<ns>[0-9]{1,20})ns)?\z",
        RegexOptions.CultureInvariant | RegexOptions.ExplicitCapture | RegexOptions.IgnoreCase)]
    private static partial Regex DurationForm();
}
