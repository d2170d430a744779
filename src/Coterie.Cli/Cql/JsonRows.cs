using System.Buffers;
using System.Buffers.Binary;
using System.Text;
using System.Text.Encodings.Web;
using System.Text.Json;
using Coterie.Model.Types;
using Coterie.Protocol;

namespace Coterie.Cli.Cql;

/// <summary>Prints rows as JSON Lines: one object for each row. The values have the forms that INSERT JSON reads.</summary>
internal static class JsonRows
{
    private static readonly JsonWriterOptions Options = new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    public static void Write(TextWriter output, CqlResult result)
    {
        var lines = new StringBuilder();
        foreach (var row in result.Rows)
        {
            lines.Append(Text(json => WriteRow(json, result.Columns!, row))).Append('\n');
        }

        output.Write(lines.ToString());
    }

    private static string Text(Action<Utf8JsonWriter> write)
    {
        var bytes = new ArrayBufferWriter<byte>();
        using (var json = new Utf8JsonWriter(bytes, Options))
        {
            write(json);
        }

        return Encoding.UTF8.GetString(bytes.WrittenSpan);
    }

    private static void WriteRow(Utf8JsonWriter json, IReadOnlyList<CqlColumn> columns, ReadOnlyMemory<byte>?[] row)
    {
        // The rows of SELECT JSON are objects already.
        if (columns is [{ Name: "[json]" }] && row[0] is { } text)
        {
            json.WriteRawValue(text.Span, skipInputValidation: true);
            return;
        }

        json.WriteStartObject();
        foreach (var (column, value) in columns.Zip(row))
        {
            json.WritePropertyName(column.Name);
            WriteValue(json, column.Type, value.GetValueOrDefault().Span, isNull: value is null);
        }

        json.WriteEndObject();
    }

    private static void WriteValue(Utf8JsonWriter json, WireType type, ReadOnlySpan<byte> value, bool isNull = false)
    {
        if (isNull)
        {
            json.WriteNullValue();
        }
        else if (type.Id is WireTypeId.Ascii or WireTypeId.Varchar || (value.IsEmpty && type.Id != WireTypeId.Blob))
        {
            json.WriteStringValue(Encoding.UTF8.GetString(value));
        }
        else if (type.Fields is not null)
        {
            WriteFields(json, type, value);
        }
        else if (type.Id == WireTypeId.Map)
        {
            WriteMap(json, type, value);
        }
        else if (type.First is not null)
        {
            WriteElements(json, type, value);
        }
        else
        {
            WriteScalar(json, type, ValueText.FormatScalar(type.Id, value));
        }
    }

    private static void WriteScalar(Utf8JsonWriter json, WireType type, string text)
    {
        // JSON has no numbers for NaN and the infinities, so they become strings.
        if (type.Id == WireTypeId.Boolean || (ValueText.IsNumeric(type) && char.IsAsciiDigit(text[^1])))
        {
            json.WriteRawValue(text);
        }
        else
        {
            json.WriteStringValue(type.Id == WireTypeId.Timestamp && text.EndsWith("+0000", StringComparison.Ordinal)
                ? $"{text[..10]}T{text[11..^5]}Z" : text);
        }
    }

    private static void WriteElements(Utf8JsonWriter json, WireType type, ReadOnlySpan<byte> value)
    {
        json.WriteStartArray();
        if (type.Dimensions > 0)
        {
            for (var reader = new VectorReader(value, type.First!.LengthInVector, type.Dimensions); reader.MoveNext();)
            {
                WriteValue(json, type.First, reader.Current);
            }
        }
        else
        {
            // After its count, a collection is laid out like a tuple. Lists from writetime() and ttl() can hold nulls.
            var reader = new FieldsReader(value[sizeof(int)..]);
            for (var left = BinaryPrimitives.ReadInt32BigEndian(value); left > 0; left--)
            {
                WriteNext(json, type.First!, ref reader);
            }
        }

        json.WriteEndArray();
    }

    private static void WriteMap(Utf8JsonWriter json, WireType type, ReadOnlySpan<byte> value)
    {
        json.WriteStartObject();
        for (var reader = new CollectionReader(value, 2); reader.MoveNext();)
        {
            var bytes = reader.Current.ToArray();
            var key = Text(inner => WriteValue(inner, type.First!, bytes));
            json.WritePropertyName(key[0] == '"' ? JsonElement.Parse(key).GetString()! : key);
            reader.MoveNext();
            WriteValue(json, type.Second!, reader.Current);
        }

        json.WriteEndObject();
    }

    private static void WriteFields(Utf8JsonWriter json, WireType type, ReadOnlySpan<byte> value)
    {
        var reader = new FieldsReader(value);
        if (type.Id == WireTypeId.Tuple)
        {
            json.WriteStartArray();
            foreach (var (_, field) in type.Fields!)
            {
                WriteNext(json, field, ref reader);
            }

            json.WriteEndArray();
            return;
        }

        json.WriteStartObject();
        foreach (var (name, field) in type.Fields!)
        {
            json.WritePropertyName(name);
            WriteNext(json, field, ref reader);
        }

        json.WriteEndObject();
    }

    private static void WriteNext(Utf8JsonWriter json, WireType type, ref FieldsReader reader)
    {
        var isNull = !reader.TryNext(out var field);
        WriteValue(json, type, field, isNull);
    }
}
