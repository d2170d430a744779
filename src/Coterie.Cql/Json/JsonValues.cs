using System.Buffers;
using System.Globalization;
using System.Runtime.InteropServices;
using System.Text.Json;
using Coterie.Cql.Binding;
using Coterie.Cql.Plans.Functions;
using Coterie.Cql.Syntax;
using Coterie.Model.Types;

namespace Coterie.Cql.Json;

/// <summary>
/// Converts JSON to CQL values by Cassandra's rules: strings are accepted for any type with a text form, numbers only for numeric types and
/// timestamps, and a collection may be nested in a string.
/// </summary>
internal static class JsonValues
{
    private static readonly JsonDocumentOptions Options = new() { MaxDepth = Limits.NestingMax };

    /// <exception cref="CqlInvalidException">The text is not valid JSON.</exception>
    public static JsonElement Parse(string json)
    {
        try
        {
            using var document = JsonDocument.Parse(json, Options);
            if (json.Contains(@"\ud", StringComparison.OrdinalIgnoreCase))
            {
                CheckSurrogates(document.RootElement);
            }

            return document.RootElement.Clone();
        }
        catch (Exception problem) when (problem is JsonException or InvalidOperationException)
        {
            throw new CqlInvalidException($"Could not decode JSON string '{Quoted.Of(json)}': {problem.Message}");
        }
    }

    /// <summary>Encodes a JSON value as wire bytes; null for JSON null.</summary>
    /// <exception cref="CqlInvalidException">The JSON is not a valid value of the type.</exception>
    public static byte[]? Encode(CqlType type, JsonElement json)
    {
        if (json.ValueKind == JsonValueKind.Null)
        {
            return null;
        }

        if (type is NativeType native)
        {
            return EncodeNative(native, json);
        }

        json = json.ValueKind == JsonValueKind.String ? Parse(json.GetString()!) : json;
        var bytes = type switch
        {
            MapType map when json.ValueKind == JsonValueKind.Object => Collection(2, json.EnumerateObject().SelectMany(pair => new[] { EncodeKey(map.Key, pair.Name), Encode(map.Value, pair.Value) })),
            ListType list when json.ValueKind == JsonValueKind.Array => Collection(1, json.EnumerateArray().Select(item => Encode(list.Element, item))),
            SetType set when json.ValueKind == JsonValueKind.Array => Collection(1, json.EnumerateArray().Select(item => Encode(set.Element, item))),
            UserType user when json.ValueKind == JsonValueKind.Object => Fields(user, json),
            TupleType tuple when json.ValueKind == JsonValueKind.Array && json.GetArrayLength() == tuple.FieldTypes.Length =>
                Fields(json.EnumerateArray().Zip(tuple.FieldTypes, static (item, field) => Encode(field, item))),
            VectorType vector when json.ValueKind == JsonValueKind.Array && json.GetArrayLength() == vector.Dimensions => Vector(vector, json),
            _ => throw new CqlInvalidException($"Expected a value of type {type.CqlName}, but got a {json.ValueKind}: {Quoted.Of(json.GetRawText())}"),
        };
        return type.HasNormalForm ? type.Normalize(bytes).ToArray() : bytes;
    }

    /// <exception cref="InvalidOperationException">A string has half of a surrogate pair, which parsing alone accepts.</exception>
    private static void CheckSurrogates(JsonElement json)
    {
        for (var reader = new Utf8JsonReader(JsonMarshal.GetRawUtf8Value(json)); reader.Read();)
        {
            _ = reader.ValueIsEscaped ? reader.GetString() : null;
        }
    }

    /// <summary>Converts what the shell prints outside the years 1 to 9999, such as <c>day 2932897</c>, to a literal.</summary>
    private static string FromShell(NativeType type, string text) => (type.CqlName, text) switch
    {
        ("timestamp", [.. var number, ' ', 'm', 's']) when long.TryParse(number, CultureInfo.InvariantCulture, out _) => number,
        ("date", ['d', 'a', 'y', ' ', .. var number]) when int.TryParse(number, CultureInfo.InvariantCulture, out var days) =>
            JavaText.Date(days),
        _ => text,
    };

    private static byte[] EncodeNative(NativeType type, JsonElement json)
    {
        var text = json.ValueKind == JsonValueKind.String ? FromShell(type, json.GetString()!) : json.GetRawText();
        if (text.Length == 0 && type.AllowsEmpty && !type.Equals(NativeType.Varint) && !type.Equals(NativeType.Blob))
        {
            // As in Cassandra, an empty string is an empty value, or false for a boolean.
            return type.Equals(NativeType.Boolean) ? [0] : [];
        }

        var isNumber = json.ValueKind == JsonValueKind.Number;
        LiteralKind? kind = type.CqlName switch
        {
            "tinyint" or "smallint" or "int" or "bigint" or "varint" when isNumber || json.ValueKind == JsonValueKind.String => LiteralKind.Integer,
            "float" or "double" or "decimal" when isNumber || json.ValueKind == JsonValueKind.String => LiteralKind.Float,
            "boolean" when json.ValueKind is JsonValueKind.True or JsonValueKind.False or JsonValueKind.String && text.ToLowerInvariant() is "true" or "false" => LiteralKind.Boolean,
            "timestamp" when isNumber => LiteralKind.Integer,
            "blob" when json.ValueKind == JsonValueKind.String && text.StartsWith("0x", StringComparison.OrdinalIgnoreCase) => LiteralKind.Hex,
            "duration" when json.ValueKind == JsonValueKind.String => LiteralKind.Duration,
            not ("tinyint" or "smallint" or "int" or "bigint" or "varint" or "float" or "double" or "decimal" or "boolean" or "blob" or "duration")
                when json.ValueKind == JsonValueKind.String => LiteralKind.String,
            _ => null,
        };
        return kind is { } found
            ? Literals.Encode(new LiteralTerm(found, found switch { LiteralKind.Hex => text[2..], LiteralKind.Boolean => text.ToLowerInvariant(), _ => text }), type, type.CqlName)
            : throw new CqlInvalidException($"Expected a value of type {type.CqlName}, but got a {json.ValueKind}: {Quoted.Of(text)}");
    }

    /// <summary>Encodes a map key, which JSON gives as a string whatever the key type.</summary>
    private static byte[]? EncodeKey(CqlType type, string key) => Encode(type, StringElement(key));

    private static JsonElement StringElement(string text)
    {
        var bytes = new ArrayBufferWriter<byte>();
        using (var writer = new Utf8JsonWriter(bytes))
        {
            writer.WriteStringValue(text);
        }

        var reader = new Utf8JsonReader(bytes.WrittenSpan);
        return JsonElement.ParseValue(ref reader);
    }

    private static byte[] Collection(int width, IEnumerable<byte[]?> parts)
    {
        var writer = new CollectionWriter(width);
        foreach (var part in parts)
        {
            writer.Add(part ?? throw new CqlInvalidException("Invalid null element in collection"));
        }

        var bytes = new ArrayBufferWriter<byte>();
        writer.CopyTo(bytes);
        return bytes.WrittenSpan.ToArray();
    }

    private static byte[] Vector(VectorType type, JsonElement json)
    {
        var bytes = new ArrayBufferWriter<byte>();
        foreach (var item in json.EnumerateArray())
        {
            type.WriteElement(bytes,
                Encode(type.Element, item) is { } element && (type.ElementLength == 0 || element.Length == type.ElementLength)
                ? element
                : throw new CqlInvalidException("Invalid null element in vector"));
        }

        return bytes.WrittenSpan.ToArray();
    }

    private static byte[] Fields(UserType type, JsonElement json)
    {
        var fields = new byte[]?[type.Fields.Length];

        // The shell prints every field. An object with fewer is not from the shell, and gets Cassandra's answer.
        var isWhole = json.GetPropertyCount() == fields.Length;
        foreach (var (name, property) in JsonNames.Of(json, isWhole ? key => type.IndexOf(key) >= 0 : null))
        {
            var place = type.IndexOf(name);
            fields[place >= 0 ? place
                : throw CqlInvalidException.UnknownName(
                    $"Unknown field '{Quoted.Of(property.Name)}' in value of user defined type {type.Name}")] =
                Encode(type.FieldTypes[place], property.Value);
        }

        return Fields(fields);
    }

    private static byte[] Fields(IEnumerable<byte[]?> fields)
    {
        var bytes = new ArrayBufferWriter<byte>();
        foreach (var field in fields)
        {
            if (field is null)
            {
                FieldsType.WriteNull(bytes);
            }
            else
            {
                FieldsType.WriteField(bytes, field);
            }
        }

        return bytes.WrittenSpan.ToArray();
    }
}
