using System.Text;
using Coterie.Protocol;
using Coterie.Tools.Csv;

namespace Coterie.Tools.Copy;

/// <summary>Finds a CSV file's header, and distinguishes it from a data row with a value that equals a key column's name.</summary>
/// <param name="byPosition">The layout that applies if there is no header.</param>
internal sealed class HeaderDetection(IReadOnlyList<CsvRecord> records, FileLayout byPosition, CopyTable table, RecordFit fit, ImportOptions options)
{
    /// <summary>The number of leading records that are searched for a header.</summary>
    public const int RecordsMax = 20;

    /// <summary>The header's index among the records; -1 if there is none.</summary>
    /// <exception cref="FormatException">A record could be either a header or a row.</exception>
    public int Find() => options.HasHeader == false ? -1 : Enumerable.Range(0, Math.Min(records.Count, RecordsMax)).FirstOrDefault(IsHeader, -1);

    private bool IsHeader(int index)
    {
        var record = records[index];
        if (!byPosition.Columns.Where(static one => one.Column.IsKey).All(one => record.Filled.Any(one.Column.IsCalled)))
        {
            return false;
        }

        var isRow = fit.Of(record, byPosition) == 1;
        var hasOnlyNames = record.Filled.All(name => table.ColumnCalled(name) is not null || options.Skips(name));
        if (isRow && options.HasHeader is null && IsQuotedAsValue(record))
        {
            return false;
        }

        // A title line fills only one cell. An earlier record that fills more cells and fits the table is data, so do not skip it on a guess.
        if (records.Take(index).FirstOrDefault(above => fit.Of(above, byPosition) == 1 && above.Filled.Count() >= Math.Min(2, byPosition.FieldNames.Count)) is { } row)
        {
            return hasOnlyNames && record.Filled.Count() > 1
                && (options.HasHeader ?? throw new FormatException($"line {record.Line} looks like a header, but line {row.Line} above it looks like a row: set HEADER to true or false"));
        }

        if (hasOnlyNames || !isRow)
        {
            return true;
        }

        return !fit.CellsOf(record, byPosition, static type => type is not (WireTypeId.Varchar or WireTypeId.Ascii)).Any() && (options.HasHeader ?? throw Ambiguous(record));
    }

    /// <summary>Whether quoting shows that the record is data and not a header. COPY TO quotes a value that equals a key column's name, and quotes nothing else
    /// without need. A program that quotes its header would also quote other ordinary text.</summary>
    private bool IsQuotedAsValue(CsvRecord record) =>
        record.Cells.Any(cell => cell.IsQuoted && table.IsKeyCalled(cell.Text))
        && records.SelectMany(static one => one.Cells).All(cell =>
            !cell.IsQuoted || cell.Text.Length == 0 || table.IsKeyCalled(cell.Text) || CsvWriter.NeedsQuotes(Encoding.UTF8.GetBytes(cell.Text), byPosition.Dialect));

    private FormatException Ambiguous(CsvRecord record) => new(
        $"line {record.Line} may be a header or a row, because the table has no column "
            + $"'{Model.Quoted.Of(record.Filled.First(name => table.ColumnCalled(name) is null && !options.Skips(name)))}': "
            + "set HEADER to true or false");
}
