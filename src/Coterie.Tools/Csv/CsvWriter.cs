using System.Buffers;

namespace Coterie.Tools.Csv;

/// <summary>Writes records of UTF-8 text. Lines end with LF; the spreadsheets that want CR LF read them, too.</summary>
public sealed class CsvWriter(IBufferWriter<byte> destination, CsvDialect dialect)
{
    private static readonly SearchValues<byte> Special = SearchValues.Create([.. CsvDialect.Delimiters, (byte)'\n', (byte)'\r', 0]);

    private bool _isFirst = true;

    /// <param name="isQuoted">Also if nothing in it needs quotes: a reader tells a text that looks like null from null by them.</param>
    public void Write(ReadOnlySpan<byte> field, bool isQuoted = false)
    {
        if (!_isFirst)
        {
            destination.Write([dialect.Delimiter]);
        }

        _isFirst = false;
        if (isQuoted || NeedsQuotes(field, dialect))
        {
            WriteQuoted(field);
        }
        else
        {
            destination.Write(field);
        }
    }

    public void EndRecord()
    {
        destination.Write("\n"u8);
        _isFirst = true;
    }

    /// <summary>Also for what a reader could detect as another delimiter or as a byte-order mark, and for space at either end, which some readers strip.</summary>
    internal static bool NeedsQuotes(ReadOnlySpan<byte> field, CsvDialect dialect) =>
        field.ContainsAny(Special) || field.ContainsAny(dialect.Delimiter, dialect.Quote, dialect.Escape) || field is [<= (byte)' ', ..] or [.., <= (byte)' '] or [0xEF, 0xBB, 0xBF, ..];

    private void WriteQuoted(ReadOnlySpan<byte> field)
    {
        destination.Write([dialect.Quote]);
        while (field.IndexOfAny(dialect.Quote, dialect.Escape) is var at and >= 0)
        {
            destination.Write(field[..at]);
            destination.Write([dialect.Escape]);
            destination.Write([field[at]]);
            field = field[(at + 1)..];
        }

        destination.Write(field);
        destination.Write([dialect.Quote]);
    }
}
