using System.Buffers;
using System.Buffers.Binary;
using System.Text;
using Coterie.Protocol;
using Coterie.Tools.Csv;

namespace Coterie.Tools.Copy;

/// <summary>How an empty CSV cell is read in a text column. In a column of any other type, it is always null.</summary>
public enum EmptyCell
{
    /// <summary>Null if the cell is unquoted, and the empty string if it is quoted.</summary>
    ByQuotes,
    Null,
    Text,
}

/// <summary>Converts between CSV cells and values of the CQL protocol.</summary>
/// <param name="nullText">The text that means null when it is unquoted, in addition to an empty cell.</param>
internal sealed class CellCodec(ValueFormat format, string nullText, EmptyCell empty)
{
    private const int NullLength = -1;
    private const int UnsetLength = -2;

    private readonly byte[] _null = Encoding.UTF8.GetBytes(nullText);
    private readonly ArrayBufferWriter<byte> _value = new();
    private readonly StringBuilder _text = new();

    /// <summary>Appends a protocol [value].</summary>
    /// <param name="skipsNull">True to send a null as unset, which keeps the stored value.</param>
    /// <exception cref="FormatException">The text is not a valid value of the type.</exception>
    public void Encode(WireType type, ReadOnlySpan<byte> text, bool isQuoted, IBufferWriter<byte> destination, bool skipsNull = false)
    {
        if (IsNull(type, text, isQuoted))
        {
            WriteLength(destination, skipsNull ? UnsetLength : NullLength);
            return;
        }

        _value.ResetWrittenCount();
        if (LiteralReader.IsFor(type))
        {
            LiteralReader.Encode(type, text, _value, _null, format);
        }
        else
        {
            var isEscaped = format.EscapesFormulas && IsText(type) && text is [(byte)'\'', ..] && IsFormula(text);
            ScalarText.Encode(type, isEscaped ? text[1..] : text, format, _value);
        }

        WriteLength(destination, _value.WrittenCount);
        destination.Write(_value.WrittenSpan);
    }

    /// <param name="isName">Tests whether a cell could be mistaken for a column name in a header. Such a cell is quoted.</param>
    public void Write(CsvWriter destination, WireType type, ReadOnlyMemory<byte>? value, Func<string, bool>? isName = null)
    {
        if (value is not { Span: var cell })
        {
            destination.WriteNull(_null);
            return;
        }

        if (!IsText(type))
        {
            _text.Clear();
            Append(type, cell);
            cell = Encoding.UTF8.GetBytes(_text.ToString());
        }
        else if (IsFormula(cell) && format.EscapesFormulas)
        {
            cell = (byte[])[(byte)'\'', .. cell];
        }

        destination.Write(cell, isQuoted: cell.IsEmpty || cell.SequenceEqual(_null) || isName?.Invoke(Encoding.UTF8.GetString(cell)) == true);
    }

    public bool IsNull(WireType type, ReadOnlySpan<byte> text, bool isQuoted)
    {
        var isText = IsText(type);
        if (!(isText ? text : text.Trim((byte)' ')).IsEmpty)
        {
            return !isQuoted && text.SequenceEqual(_null);
        }

        return !isText || empty == EmptyCell.Null || (empty == EmptyCell.ByQuotes && !isQuoted);
    }

    private static bool IsText(WireType type) => type.Id is WireTypeId.Varchar or WireTypeId.Ascii;

    /// <summary>
    /// Whether text looks like a formula, also after white space, which spreadsheets may drop. Leading apostrophes are passed over too, so
    /// that text which looks escaped is escaped again, and comes back unchanged.
    /// </summary>
    private static bool IsFormula(ReadOnlySpan<byte> text) =>
        text.TrimStart("' \t\r\n"u8) is [(byte)'=' or (byte)'+' or (byte)'-' or (byte)'@', ..];

    private static void WriteLength(IBufferWriter<byte> destination, int length)
    {
        BinaryPrimitives.WriteInt32BigEndian(destination.GetSpan(sizeof(int)), length);
        destination.Advance(sizeof(int));
    }

    private void Append(WireType type, ReadOnlySpan<byte> value)
    {
        if (LiteralReader.IsFor(type))
        {
            LiteralWriter.Write(_text, type, value);
            return;
        }

        _ = type.Id switch
        {
            WireTypeId.Boolean when !value.IsEmpty => _text.Append(value[0] == 0 ? format.False : format.True),
            WireTypeId.Float or WireTypeId.Double or WireTypeId.Decimal => _text.Append(LiteralWriter.Scalar(type.Id, value)).Replace('.', format.DecimalSeparator),
            WireTypeId.Timestamp when format.DateTime is { } pattern && TryReadTime(value, out var time) => _text.Append(pattern.Format(time)),
            _ => _text.Append(LiteralWriter.Scalar(type.Id, value)),
        };
    }

    private static bool TryReadTime(ReadOnlySpan<byte> value, out DateTimeOffset time)
    {
        var milliseconds = value.IsEmpty ? long.MinValue : BinaryPrimitives.ReadInt64BigEndian(value);
        var exists = milliseconds >= DateTimeOffset.MinValue.ToUnixTimeMilliseconds() && milliseconds <= DateTimeOffset.MaxValue.ToUnixTimeMilliseconds();
        time = exists ? DateTimeOffset.FromUnixTimeMilliseconds(milliseconds) : default;
        return exists;
    }
}
