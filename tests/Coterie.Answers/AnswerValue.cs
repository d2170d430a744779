using System.Buffers.Binary;
using System.Globalization;
using System.Net;
using System.Numerics;
using System.Text;
using System.Text.Json;
using System.Text.RegularExpressions;
using Coterie.Protocol;

namespace Coterie.Answers;

/// <summary>Parses and encodes the bind values of the answer files: JSON, plus <c>unset</c> for an unset value.</summary>
internal static partial class AnswerValue
{
    private const string Unset = "\0unset";
    private const int NullLength = -1;
    private const int UnsetLength = -2;

    private static readonly CultureInfo Culture = CultureInfo.InvariantCulture;

    public static IReadOnlyList<JsonElement> Parse(string values)
    {
        using var document = JsonDocument.Parse($"[{UnsetWord().Replace(values, "\"\\u0000unset\"")}]");
        return [.. document.RootElement.EnumerateArray().Select(static value => value.Clone())];
    }

    /// <summary>Writes a value with its length prefix, as the native protocol requires.</summary>
    public static void Write(FrameWriter into, AnswerType type, JsonElement value)
    {
        if (value.ValueKind == JsonValueKind.Null || (value.ValueKind == JsonValueKind.String && value.GetString() == Unset))
        {
            into.WriteInt(value.ValueKind == JsonValueKind.Null ? NullLength : UnsetLength);
            return;
        }

        into.WriteBytes(Encode(type, value));
    }

    private static byte[] Encode(AnswerType type, JsonElement value)
    {
        var text = value.ValueKind == JsonValueKind.String ? value.GetString()! : value.GetRawText();
        if (text.StartsWith("raw:", StringComparison.Ordinal))
        {
            return Convert.FromHexString(text[4..]);
        }

        return type switch
        {
            { Fields: not null } => Parts(type.Fields.Select((field, i) => (type.Parts[i], value.TryGetProperty(field, out var part) ? part : Null))),
            { Name: "tuple" } => Parts(type.Parts.Zip(value.EnumerateArray())),
            { Name: "list" or "set" } => [.. Long(value.GetArrayLength())[4..], .. Parts(value.EnumerateArray().Select(part => (type.Parts[0], part)))],
            { Name: "map" } => [.. Long(Pairs(value).Count)[4..], .. Parts(Pairs(value).SelectMany(pair => new[] { (type.Parts[0], pair.Key), (type.Parts[1], pair.Value) }))],
            { Name: "vector" } => [.. value.EnumerateArray().SelectMany(part => Encode(type.Parts[0], part))],
            _ => EncodeScalar(type.Name, text),
        };
    }

    private static JsonElement Null { get; } = JsonElement.Parse("null");

    private static byte[] EncodeScalar(string type, string text) => type switch
    {
        "text" or "ascii" => Encoding.UTF8.GetBytes(text),
        "blob" => Convert.FromHexString(text[2..]),
        "int" => Long(int.Parse(text, Culture))[4..],
        "bigint" or "counter" or "timestamp" or "time" => Long(long.Parse(text, Culture)),
        "smallint" => Long(short.Parse(text, Culture))[6..],
        "tinyint" => Long(sbyte.Parse(text, Culture))[7..],
        "float" => Long(BitConverter.SingleToInt32Bits(float.Parse(text, Culture)))[4..],
        "double" => Long(BitConverter.DoubleToInt64Bits(double.Parse(text, Culture))),
        "boolean" => [(byte)(text == "true" ? 1 : 0)],
        "varint" => BigInteger.Parse(text, Culture).ToByteArray(isUnsigned: false, isBigEndian: true),
        "decimal" => Decimal(text),
        "uuid" or "timeuuid" => Guid.Parse(text).ToByteArray(bigEndian: true),
        "inet" => IPAddress.Parse(text).GetAddressBytes(),
        "date" => Long(DateOnly.Parse(text, Culture).DayNumber - DateOnly.FromDateTime(DateTime.UnixEpoch).DayNumber + (1L << 31))[4..],
        _ => throw new FormatException($"No value of type {type} can be written here; write \"raw:HEX\""),
    };

    private static byte[] Decimal(string text)
    {
        var point = text.IndexOf('.', StringComparison.Ordinal);
        return [.. Long(point < 0 ? 0 : text.Length - point - 1)[4..], .. EncodeScalar("varint", text.Replace(".", "", StringComparison.Ordinal))];
    }

    private static byte[] Parts(IEnumerable<(AnswerType Type, JsonElement Value)> parts)
    {
        var writer = new FrameWriter();
        foreach (var (type, value) in parts)
        {
            Write(writer, type, value);
        }

        return writer.Written.ToArray();
    }

    /// <summary>Reads map entries from a JSON object or, if the keys are not strings, from a list of pairs.</summary>
    private static List<(JsonElement Key, JsonElement Value)> Pairs(JsonElement value) => value.ValueKind == JsonValueKind.Object
        ? [.. value.EnumerateObject().Select(static pair => (JsonSerializer.SerializeToElement(pair.Name), pair.Value))]
        : [.. value.EnumerateArray().Select(static pair => (pair[0], pair[1]))];

    /// <summary>Encodes a number as 8 big-endian bytes. Smaller types use the last bytes.</summary>
    private static byte[] Long(long value)
    {
        var bytes = new byte[sizeof(long)];
        BinaryPrimitives.WriteInt64BigEndian(bytes, value);
        return bytes;
    }

    [GeneratedRegex(@"(?<=^|[,\s\[])unset(?=\s*(,|$|\]))")]
    private static partial Regex UnsetWord();
}
