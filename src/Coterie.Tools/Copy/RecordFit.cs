using System.Buffers;
using System.Text;
using Coterie.Protocol;
using Coterie.Tools.Csv;

namespace Coterie.Tools.Copy;

/// <summary>Scores how well a record fits a table's columns. Numbers may use either decimal separator, since the separator is detected later.</summary>
internal sealed class RecordFit(IReadOnlyDictionary<string, WireType> types, ImportOptions options)
{
    private readonly CellCodec[] _codecs = [.. ".,".Select(point => new CellCodec(options.Values with { DecimalSeparator = point }, options.Null, options.Empty))];

    /// <summary>Scores a record: 0 if its field count is wrong, otherwise 0.5 to 1 by its share of valid cells.</summary>
    public double Of(CsvRecord record, FileLayout layout)
    {
        var count = layout.FieldNames.Count;
        return record.Cells.Count < count || record.Cells.Skip(count).Any(static cell => cell.Text.Length > 0) ? 0
            : (1 + layout.Columns.Select(one => IsValue(record.Cells[one.Field], types[one.Column.Name]) ? 1.0 : 0).DefaultIfEmpty().Average()) / 2;
    }

    /// <summary>Returns the non-empty cells of a record whose columns have a wanted type.</summary>
    public IEnumerable<string> CellsOf(CsvRecord record, FileLayout layout, Func<WireTypeId, bool> isWanted) => layout.Columns
        .Where(one => one.Field < record.Cells.Count && isWanted(types[one.Column.Name].Id))
        .Select(one => record.Cells[one.Field].Text.Trim())
        .Where(static text => text.Length > 0);

    private bool IsValue(CsvCell cell, WireType type) => _codecs.Any(codec =>
    {
        try
        {
            codec.Encode(type, Encoding.UTF8.GetBytes(cell.Text), cell.IsQuoted, new ArrayBufferWriter<byte>());
            return true;
        }
        catch (FormatException)
        {
            return false;
        }
    });
}
