using System.Text.Encodings.Web;
using System.Text.Json;
using Coterie.Model.Pooling;

namespace Coterie.Model.Items;

/// <summary>Writes items in DynamoDB's JSON, in which each value names its type.</summary>
public static class ItemJson
{
    private static readonly JsonEncodedText[] Names = [default, .. Enum.GetNames<ItemKind>().Select(static name => JsonEncodedText.Encode(name))];

    /// <summary>Leaves non-ASCII characters unescaped, since the output is not embedded in HTML.</summary>
    public static JsonWriterOptions Options { get; } = new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping, SkipValidation = true };

    public static byte[] ToUtf8(Item item)
    {
        var bytes = new ResultBuffer();
        using (var writer = new Utf8JsonWriter(bytes, Options))
        {
            writer.WriteItem(item);
        }

        return HeapRoom.Copy(bytes.Written.Span);
    }

    public static void WriteItem(this Utf8JsonWriter writer, string property, Item item)
    {
        writer.WritePropertyName(property);
        writer.WriteItem(item);
    }

    public static void WriteItem(this Utf8JsonWriter writer, Item item)
    {
        writer.WriteStartObject();
        foreach (var (name, value) in item)
        {
            writer.WritePropertyName(name);
            WriteTyped(writer, value);
        }

        writer.WriteEndObject();
    }

    private static void WriteTyped(Utf8JsonWriter writer, ItemValue value)
    {
        writer.WriteStartObject();
        writer.WritePropertyName(Names[(int)value.Kind]);
        WriteBare(writer, value);
        writer.WriteEndObject();
    }

    private static void WriteBare(Utf8JsonWriter writer, ItemValue value)
    {
        switch (value.Kind)
        {
            case ItemKind.S:
                writer.WriteStringValue(value.Bytes.Span);
                break;
            case ItemKind.N:
                writer.WriteStringValue(value.Number.ToString());
                break;
            case ItemKind.B:
                writer.WriteBase64StringValue(value.Bytes.Span);
                break;
            case ItemKind.BOOL or ItemKind.NULL:
                writer.WriteBooleanValue(value.IsTrue || value.Kind == ItemKind.NULL);
                break;
            case ItemKind.M:
                writer.WriteItem(value.Members);
                break;
            default:
                Action<Utf8JsonWriter, ItemValue> write = value.Kind == ItemKind.L ? WriteTyped : WriteBare;
                writer.WriteStartArray();
                if (value.Encoded is { } encoded)
                {
                    foreach (var element in encoded.ReadElements())
                    {
                        write(writer, element);
                    }
                }
                else
                {
                    foreach (var element in value.Elements)
                    {
                        write(writer, element);
                    }
                }

                writer.WriteEndArray();
                break;
        }
    }
}
