using System.Buffers.Binary;
using System.Globalization;
using System.Text;
using Coterie.Model.Schema;
using Coterie.Model.Types;
using Coterie.Protocol;

namespace Coterie.Tools.Copy;

/// <summary>
/// Formats protocol values as exact CQL literals, which <see cref="LiteralReader"/> parses back to the same bytes. In contrast,
/// <see cref="ValueText"/> escapes characters for display.
/// </summary>
internal static class LiteralWriter
{
    public static void Write(StringBuilder text, WireType type, ReadOnlySpan<byte> value)
    {
        switch (type.Id)
        {
            case WireTypeId.List or WireTypeId.Set:
                WriteElements(text, type, value);
                break;
            case WireTypeId.Map:
                WriteMap(text, type, value);
                break;
            case WireTypeId.Tuple or WireTypeId.UserDefined:
                WriteFields(text, type, value);
                break;
            case WireTypeId.Varchar or WireTypeId.Ascii:
                Quote(text, Encoding.UTF8.GetString(value), '\'');
                break;
            case WireTypeId.Timestamp or WireTypeId.Date or WireTypeId.Time or WireTypeId.Inet:
                Quote(text, Scalar(type.Id, value), '\'');
                break;
            case WireTypeId.Custom when type.Dimensions > 0:
                WriteVector(text, type, value);
                break;
            default:
                text.Append(Scalar(type.Id, value));
                break;
        }
    }

    /// <summary>Formats a scalar value without quotes.</summary>
    public static string Scalar(WireTypeId type, ReadOnlySpan<byte> value) => (type, value.Length) switch
    {
        (not WireTypeId.Blob, 0) => Encoding.ASCII.GetString(ScalarText.Empty),
        (WireTypeId.Timestamp, _) => Timestamp(value),
        (WireTypeId.Date, _) => DateTimeText.OfDate(BinaryPrimitives.ReadUInt32BigEndian(value)),
        _ => ValueText.FormatScalar(type, value),
    };

    private static string Timestamp(ReadOnlySpan<byte> value)
    {
        var milliseconds = BinaryPrimitives.ReadInt64BigEndian(value);
        return milliseconds >= DateTimeOffset.MinValue.ToUnixTimeMilliseconds() && milliseconds <= DateTimeOffset.MaxValue.ToUnixTimeMilliseconds()
            ? ValueText.FormatScalar(WireTypeId.Timestamp, value)
            : milliseconds.ToString(CultureInfo.InvariantCulture);
    }

    private static void WriteElements(StringBuilder text, WireType type, ReadOnlySpan<byte> value)
    {
        var (open, close) = type.Id == WireTypeId.List ? ('[', ']') : ('{', '}');
        text.Append(open);
        var reader = new CollectionReader(value, width: 1);
        for (var isFirst = true; reader.MoveNext(); isFirst = false)
        {
            text.Append(isFirst ? "" : ", ");
            Write(text, type.First!, reader.Current);
        }

        text.Append(close);
    }

    private static void WriteVector(StringBuilder text, WireType type, ReadOnlySpan<byte> value)
    {
        text.Append('[');
        var reader = new VectorReader(value, type.First!.LengthInVector, type.Dimensions);
        for (var isFirst = true; reader.MoveNext(); isFirst = false)
        {
            text.Append(isFirst ? "" : ", ");
            Write(text, type.First, reader.Current);
        }

        text.Append(']');
    }

    private static void WriteMap(StringBuilder text, WireType type, ReadOnlySpan<byte> value)
    {
        text.Append('{');
        var reader = new CollectionReader(value, width: 2);
        for (var isFirst = true; reader.MoveNext(); isFirst = false)
        {
            text.Append(isFirst ? "" : ", ");
            Write(text, type.First!, reader.Current);
            reader.MoveNext();
            text.Append(": ");
            Write(text, type.Second!, reader.Current);
        }

        text.Append('}');
    }

    private static void WriteFields(StringBuilder text, WireType type, ReadOnlySpan<byte> value)
    {
        var isTuple = type.Id == WireTypeId.Tuple;
        text.Append(isTuple ? '(' : '{');
        var reader = new FieldsReader(value);
        for (var i = 0; i < type.Fields!.Count; i++)
        {
            text.Append(i == 0 ? "" : ", ");
            if (!isTuple)
            {
                text.Append(CqlText.Name(type.Fields[i].Name)).Append(": ");
            }

            if (reader.TryNext(out var field))
            {
                Write(text, type.Fields[i].Type, field);
            }
            else
            {
                text.Append("null");
            }
        }

        text.Append(isTuple ? ')' : '}');
    }

    private static void Quote(StringBuilder text, string value, char quote) =>
        text.Append(quote).Append(value.Replace(quote.ToString(), new string(quote, 2), StringComparison.Ordinal)).Append(quote);
}
