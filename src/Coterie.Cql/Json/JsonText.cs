using System.Buffers.Binary;
using System.Globalization;
using System.Text;
using Coterie.Cql.Plans.Functions;
using Coterie.Model.Pooling;
using Coterie.Model.Types;

namespace Coterie.Cql.Json;

/// <summary>Formats values as JSON as Cassandra does, using the same string forms that it parses.</summary>
internal static class JsonText
{
    /// <summary>The characters of the longest escape sequence.</summary>
    private const int EscapeLength = 6;

    public static void Write(StringBuilder json, CqlType type, ReadOnlySpan<byte> value)
    {
        switch (type)
        {
            case MapType map:
                WriteMap(json, map, value);
                break;
            case CollectionType collection:
                WriteItems(json, collection.PartType(0), value);
                break;
            case UserType user:
                WriteFields(json, user, value);
                break;
            case TupleType tuple:
                WriteTuple(json, tuple, value);
                break;
            case VectorType vector:
                WriteVector(json, vector, value);
                break;
            default:
                WriteNative(json, type, value);
                break;
        }
    }

    /// <exception cref="InsufficientMemoryException">The heap has no room for the string and its bytes.</exception>
    public static byte[] ToUtf8(StringBuilder json)
    {
        HeapRoom.Require((sizeof(char) + 1L) * json.Length);
        return Encoding.UTF8.GetBytes(json.ToString());
    }

    /// <summary>Writes a property name. As in CQL, a name that is not all lower case gets an extra pair of quotes.</summary>
    public static void WriteName(StringBuilder json, string name)
    {
        WriteString(json, name.Equals(name.ToLowerInvariant(), StringComparison.Ordinal) ? name : $"\"{name}\"");
        json.Append(": ");
    }

    private static void WriteNative(StringBuilder json, CqlType type, ReadOnlySpan<byte> value)
    {
        if (value.IsEmpty && type.CqlName is not ("text" or "ascii" or "blob"))
        {
            json.Append("\"\"");
            return;
        }

        var text = type.Equals(NativeType.Timestamp) ? JavaText.Timestamp(BinaryPrimitives.ReadInt64BigEndian(value), ' ') : JavaText.Of(type, value);
        if (type.Equals(NativeType.Boolean) || Numbers.IsNumber(type))
        {
            HeapRoom.RequireForPart(sizeof(char) * text.Length);

            // JSON has neither infinity nor NaN.
            json.Append(text is "NaN" or "Infinity" or "-Infinity" ? "null" : text);
        }
        else
        {
            WriteString(json, text);
        }
    }

    private static void WriteItems(StringBuilder json, CqlType element, ReadOnlySpan<byte> value)
    {
        json.Append('[');
        var reader = new CollectionReader(value, 1);
        for (var i = 0; reader.MoveNext(); i++)
        {
            json.Append(i == 0 ? "" : ", ");
            Write(json, element, reader.Current);
        }

        json.Append(']');
    }

    private static void WriteVector(StringBuilder json, VectorType type, ReadOnlySpan<byte> value)
    {
        json.Append('[');
        var reader = type.Read(value);
        for (var i = 0; reader.MoveNext(); i++)
        {
            json.Append(i == 0 ? "" : ", ");
            Write(json, type.Element, reader.Current);
        }

        json.Append(']');
    }

    /// <summary>Writes a map. Keys of every type are written as JSON strings.</summary>
    private static void WriteMap(StringBuilder json, MapType type, ReadOnlySpan<byte> value)
    {
        json.Append('{');
        var key = new StringBuilder();
        var reader = new CollectionReader(value, 2);
        for (var i = 0; reader.MoveNext(); i++)
        {
            json.Append(i == 0 ? "" : ", ");
            Write(key.Clear(), type.Key, reader.Current);
            if (key[0] == '"')
            {
                json.Append(key);
            }
            else
            {
                WriteString(json, key.ToString());
            }

            json.Append(": ");
            reader.MoveNext();
            Write(json, type.Value, reader.Current);
        }

        json.Append('}');
    }

    private static void WriteFields(StringBuilder json, UserType type, ReadOnlySpan<byte> value)
    {
        json.Append('{');
        var reader = new FieldsReader(value);
        for (var i = 0; i < type.Fields.Length; i++)
        {
            json.Append(i == 0 ? "" : ", ");
            WriteName(json, type.Fields[i].Name);
            WriteField(json, type.FieldTypes[i], ref reader);
        }

        json.Append('}');
    }

    private static void WriteTuple(StringBuilder json, TupleType type, ReadOnlySpan<byte> value)
    {
        json.Append('[');
        var reader = new FieldsReader(value);
        for (var i = 0; i < type.FieldTypes.Length; i++)
        {
            json.Append(i == 0 ? "" : ", ");
            WriteField(json, type.FieldTypes[i], ref reader);
        }

        json.Append(']');
    }

    private static void WriteField(StringBuilder json, CqlType type, ref FieldsReader reader)
    {
        if (reader.TryNext(out var field))
        {
            Write(json, type, field);
        }
        else
        {
            json.Append("null");
        }
    }

    private static void WriteString(StringBuilder json, string text)
    {
        // Limit the size: a map used as a map key is escaped again, so each level of nesting can double the text.
        if ((long)json.Length + text.Length > Limits.ComputedBytesMax + Limits.StatementBytesMax)
        {
            throw new CqlInvalidException($"A value has over {Limits.ComputedBytesMax} characters as JSON");
        }

        var controls = text.AsSpan().ContainsAnyInRange('\0', '\u001F') ? text.Count(static letter => letter < ' ') : 0L;
        HeapRoom.RequireForPart(3L * sizeof(char) * (text.Length + ((EscapeLength - 1) * controls)));
        json.Append('"');
        foreach (var letter in text)
        {
            _ = letter switch
            {
                '"' => json.Append("\\\""),
                '\\' => json.Append("\\\\"),
                '\n' => json.Append("\\n"),
                '\r' => json.Append("\\r"),
                '\t' => json.Append("\\t"),
                '\b' => json.Append("\\b"),
                '\f' => json.Append("\\f"),
                < ' ' => json.Append(CultureInfo.InvariantCulture, $"\\u{(int)letter:X4}"),
                _ => json.Append(letter),
            };
        }

        json.Append('"');
    }
}
