using System.Text;

namespace Coterie.Tools.Csv;

internal readonly record struct CsvCell(string Text, bool IsQuoted);

/// <summary>A record from the start of a file, decoded for layout detection. It has no cells if its quotes are malformed.</summary>
internal sealed record CsvRecord(long Line, string Text, IReadOnlyList<CsvCell> Cells)
{
    public IEnumerable<string> Filled => Cells.Select(static cell => cell.Text.Trim()).Where(static text => text.Length > 0);

    public static List<CsvRecord> Read(ReadOnlyMemory<byte> sample, CsvDialect dialect, int countMax)
    {
        var records = new List<CsvRecord>();
        var reader = new CsvReader(new StringReader(Encoding.UTF8.GetString(sample.Span)), dialect);
        while (records.Count < countMax && reader.TryRead())
        {
            var cells = Enumerable.Range(0, reader.FieldCount).Select(field => new CsvCell(Encoding.UTF8.GetString(reader.Field(field, out var isQuoted)), isQuoted));
            records.Add(new CsvRecord(reader.Line, Encoding.UTF8.GetString(reader.Raw), [.. cells]));
        }

        return records;
    }
}
