using System.Buffers;

namespace Coterie.Tools.Csv;

/// <summary>Writes UTF-8 CSV records. Lines end with LF, which spreadsheets that prefer CR LF also accept.</summary>
internal sealed class CsvWriter(IBufferWriter<byte> destination, CsvDialect dialect)
{
    private static readonly SearchValues<byte> Special = SearchValues.Create([.. CsvDialect.Delimiters, (byte)'\n', (byte)'\r', 0]);

    private bool _isFirst = true;

    /// <param name="isQuoted">True to force quotes, by which a reader distinguishes null from text that looks like null.</param>
    public void Write(ReadOnlySpan<byte> field, bool isQuoted = false)
    {
        BeginField();
        if (isQuoted || NeedsQuotes(field, dialect))
        {
            destination.Write([dialect.Quote]);
            WriteEscaped(field);
            destination.Write([dialect.Quote]);
        }
        else
        {
            destination.Write(field);
        }
    }

    /// <summary>Writes the text that stands for null. It is never quoted, because it would then be read as text.</summary>
    /// <exception cref="FormatException">The text cannot be written without quotes.</exception>
    public void WriteNull(ReadOnlySpan<byte> text)
    {
        if (text.ContainsAny([dialect.Delimiter, dialect.Quote, (byte)'\n', (byte)'\r']))
        {
            throw new FormatException("NULL: must not contain the delimiter, the quote or a line break");
        }

        BeginField();
        WriteEscaped(text);
    }

    public void EndRecord()
    {
        destination.Write("\n"u8);
        _isFirst = true;
    }

    /// <summary>
    /// Whether a field must be quoted. This includes anything that a reader could detect as another delimiter or a byte-order mark, and
    /// leading or trailing space, which some readers strip. An unquoted <c>\.</c> would end the rows in a script.
    /// </summary>
    internal static bool NeedsQuotes(ReadOnlySpan<byte> field, CsvDialect dialect) =>
        field.ContainsAny(Special) || field.ContainsAny(dialect.Delimiter, dialect.Quote, dialect.Escape)
        || field is [<= (byte)' ', ..] or [.., <= (byte)' '] or [0xEF, 0xBB, 0xBF, ..] or [CsvDialect.Backslash, (byte)'.'];

    private void BeginField()
    {
        if (!_isFirst)
        {
            destination.Write([dialect.Delimiter]);
        }

        _isFirst = false;
    }

    private void WriteEscaped(ReadOnlySpan<byte> field)
    {
        while (field.IndexOfAny(dialect.Quote, dialect.Escape) is var at and >= 0)
        {
            destination.Write(field[..at]);
            destination.Write([dialect.Escape]);
            destination.Write([field[at]]);
            field = field[(at + 1)..];
        }

        destination.Write(field);
    }
}
