using System.Buffers;
using System.Buffers.Binary;
using System.Text;
using Coterie.Clients.Cql;
using Coterie.Tools.Csv;

namespace Coterie.Tools.Copy;

/// <summary>What an empty cell of a column of texts is. Of any other type it is null.</summary>
public enum EmptyCell
{
    /// <summary>Null; with quotes, the empty text.</summary>
    ByQuotes,
    Null,
    Text,
}

/// <summary>Cells of a file to values of the wire and back.</summary>
/// <param name="nullText">What stands for null, if it has no quotes, besides an empty cell.</param>
public sealed class CellCodec(ValueFormat format, string nullText, EmptyCell empty)
{
    private const int UnsetLength = -2;

    private readonly byte[] _null = Encoding.UTF8.GetBytes(nullText);
    private readonly ArrayBufferWriter<byte> _value = new();
    private readonly StringBuilder _text = new();

    /// <summary>How many texts were written that a spreadsheet would take for formulas.</summary>
    public long Formulas { get; private set; }

    /// <summary>Appends a [value]. Null is sent as a value that is not set: it leaves no tombstone in a new row, and what is there in an old one.</summary>
    /// <exception cref="FormatException">The text is no value of the type.</exception>
    public void Encode(WireType type, ReadOnlySpan<byte> text, bool isQuoted, IBufferWriter<byte> destination)
    {
        if (IsNull(type, text, isQuoted))
        {
            WriteLength(destination, UnsetLength);
            return;
        }

        _value.ResetWrittenCount();
        if (LiteralReader.IsFor(type))
        {
            LiteralReader.Encode(type, text, _value);
        }
        else
        {
            ScalarText.Encode(type, format.EscapesFormulas && text is [(byte)'\'', ..] && IsFormula(text) ? text[1..] : text, format, _value);
        }

        WriteLength(destination, _value.WrittenCount);
        destination.Write(_value.WrittenSpan);
    }

    /// <param name="isName">Says whether a cell could be taken for a header's. It is then quoted.</param>
    public void Write(CsvWriter destination, WireType type, ReadOnlyMemory<byte>? value, Func<string, bool>? isName = null)
    {
        if (value is not { Span: var cell })
        {
            destination.Write(_null);
            return;
        }

        if (type.Id is not (WireTypeId.Varchar or WireTypeId.Ascii))
        {
            _text.Clear();
            Append(type, cell);
            cell = Encoding.UTF8.GetBytes(_text.ToString());
        }
        else if (IsFormula(cell) && format.EscapesFormulas)
        {
            cell = (byte[])[(byte)'\'', .. cell];
        }
        else if (IsFormula(cell) && cell[0] != '\'')
        {
            Formulas++;
        }

        destination.Write(cell, isQuoted: cell.IsEmpty || cell.SequenceEqual(_null) || isName?.Invoke(Encoding.UTF8.GetString(cell)) == true);
    }

    public bool IsNull(WireType type, ReadOnlySpan<byte> text, bool isQuoted)
    {
        var isText = type.Id is WireTypeId.Varchar or WireTypeId.Ascii;
        if (!(isText ? text : text.Trim((byte)' ')).IsEmpty)
        {
            return !isQuoted && text.SequenceEqual(_null);
        }

        return !isText || empty == EmptyCell.Null || (empty == EmptyCell.ByQuotes && !isQuoted);
    }

    /// <summary>Also behind apostrophes, so that text that begins with one of its own comes back unchanged.</summary>
    private static bool IsFormula(ReadOnlySpan<byte> text) => text.TrimStart((byte)'\'') is [(byte)'=' or (byte)'+' or (byte)'-' or (byte)'@', ..];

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
