using Coterie.Model;
using Coterie.Protocol;
using Coterie.Tools.Csv;

namespace Coterie.Tools.Copy;

/// <summary>Detects the delimiter, header and decimal separator if the options do not set them. It parses the start of the file once per candidate delimiter,
/// and picks the result (a "reading") that best fits the table.</summary>
/// <param name="types">The types of all the table's columns, by name.</param>
internal sealed class LayoutDetection(CopyTable table, IReadOnlyDictionary<string, WireType> types, ImportOptions options)
{
    private const int FittedRecordsMax = 50;
    private const int NumberRecordsMax = 1_000;

    private readonly RecordFit _fit = new(types, options);
    private readonly List<TableColumn>? _named = options.Columns?.Select(table.Column).ToList();

    /// <summary>Detects the layout, and reports it to the user together with each line that will be skipped.</summary>
    /// <exception cref="FormatException">The file does not fit the table; the message says what to do.</exception>
    public FileLayout Find(ReadOnlyMemory<byte> sample)
    {
        var best = Best(sample, options.Report);
        var layout = (best.Error is null ? best.Layout : throw best.Error).Checked(table);
        layout = layout with { Values = FormatOf(CsvRecord.Read(sample, layout.Dialect, NumberRecordsMax).Skip(layout.RecordsBefore), layout) };
        var header = best.Records.Take(layout.RecordsBefore).LastOrDefault();
        options.Report(
            $"delimiter {(layout.Dialect.Delimiter == '\t' ? "tab" : $"'{(char)layout.Dialect.Delimiter}'")}, decimal separator '{layout.Values.DecimalSeparator}', "
            + $"{(header is null ? "no header" : $"header in line {header.Line}")}, columns {string.Join(", ", layout.Columns.Select(static one => one.Column.Name))}");
        foreach (var title in best.Records.Take(layout.RecordsBefore - 1))
        {
            options.Report($"skipped line {title.Line}, above the header: {ValueText.Escape(Quoted.Of(title.Text))}");
        }

        return layout;
    }

    /// <summary>Detects only the delimiter, and reports nothing.</summary>
    public (byte Delimiter, double Fit) FindDelimiter(ReadOnlyMemory<byte> sample)
    {
        var best = Best(sample, static _ => { });
        return (best.Layout.Dialect.Delimiter, best.Fit);
    }

    private Reading Best(ReadOnlyMemory<byte> sample, Action<string> report)
    {
        // Parse with each candidate delimiter. The first of equally good results wins, so the comma wins a tie.
        List<Reading> readings = [.. (options.Delimiter is { } given ? [given] : CsvDialect.Delimiters.ToArray())
            .Select(delimiter => Read(sample, delimiter))
            .Where(static (reading, place) => place == 0 || reading.Records.Exists(static record => record.Cells.Count > 1))];
        var best = readings.MaxBy(static reading =>
            (reading.Fit, reading.Fit > 0 ? 0 : reading.Records.Count(static record => record.Cells.Count > 1)))!;
        if (best == readings[0]
            && readings.Skip(1).FirstOrDefault(other => other.Fit == best.Fit && HasDecimalCommas(other)) is { } european)
        {
            report("warning: the file also fits the table with a comma as its delimiter. If that is meant, set DELIMITER = ','");
            best = european;
        }

        return best;
    }

    private Reading Read(ReadOnlyMemory<byte> sample, byte delimiter)
    {
        var dialect = options.DialectWith(delimiter);
        var records = CsvRecord.Read(sample, dialect, FittedRecordsMax);
        var layout = FileLayout.ByPosition(dialect, _named ?? table.Columns, options);
        try
        {
            var header = new HeaderDetection(records, layout, table, _fit, options).Find();
            if (header >= 0)
            {
                layout = FileLayout.ByHeader(dialect, [.. records[header].Cells.Select(static cell => cell.Text.Trim())], table, _named, options) with { RecordsBefore = header + 1 };
            }
            else if (options.HasHeader == true)
            {
                return _named is not null ? Fitted(layout with { RecordsBefore = 1 }, records, hasNames: false)
                    : new Reading(layout, records, 0, new FormatException("no header line names the table's key columns. List the file's columns: COPY table (a, b, c) FROM ..."));
            }

            return Fitted(layout, records, hasNames: header >= 0);
        }
        catch (FormatException e)
        {
            // This delimiter revealed a key column's name, so it is the right one: score it as a perfect fit, and keep the error to report.
            return new Reading(layout, records, 1, e);
        }
    }

    /// <param name="hasNames">Whether the file has a header with the columns' names. The header is scored as one perfectly fitting record.</param>
    private Reading Fitted(FileLayout layout, List<CsvRecord> records, bool hasNames) =>
        new(layout, records, records.Skip(layout.RecordsBefore).Select(record => _fit.Of(record, layout)).Concat(hasNames ? [1] : []).DefaultIfEmpty().Average(), null);

    /// <summary>Whether this parse finds commas in numeric cells, and no unquoted cell with a comma before a quote, which signals a wrong delimiter.</summary>
    private bool HasDecimalCommas(Reading reading) =>
        reading.Records.Any(record => _fit.CellsOf(record, reading.Layout, IsNumber).Any(static text => text.Contains(',', StringComparison.Ordinal)))
        && !reading.Records.SelectMany(static record => record.Cells).Any(cell => !cell.IsQuoted && cell.Text.Contains($",{(char)options.Quote}", StringComparison.Ordinal));

    /// <summary>Detects the decimal separator. <c>1,250</c> and <c>1.250</c> are not evidence, since their separator may mark thousands. A value that
    /// contradicts the detected separator is later rejected, never read as a different number.</summary>
    private ValueFormat FormatOf(IEnumerable<CsvRecord> rows, FileLayout layout)
    {
        if ((options.DecimalSeparator ?? options.Values.ThousandsSeparator switch { null => null, '.' => ',', _ => '.' }) is { } given)
        {
            return options.Values with { DecimalSeparator = given };
        }

        var numbers = rows.SelectMany(row => _fit.CellsOf(row, layout, IsNumber)).ToList();
        var (hasComma, hasPoint) = (numbers.Exists(static text => IsDecimal(text, ',', '.')), numbers.Exists(static text => IsDecimal(text, '.', ',')));
        var isCommaDelimited = layout.Dialect.Delimiter == ',';
        var hasGroupedIntegers = !isCommaDelimited && rows.Any(row => _fit.CellsOf(row, layout, IsInteger).Any(NumberText.MayBeThousands));
        return options.Values with
        {
            DecimalSeparator = hasComma && !hasPoint && !isCommaDelimited ? ',' : '.',
            IsPointAmbiguous = hasComma || (!hasPoint && (layout.Dialect.Delimiter == ';' || hasGroupedIntegers)),
        };
    }

    /// <summary>Whether the separator must be the number's decimal separator: it occurs once, after any other separator, and cannot mark thousands.</summary>
    private static bool IsDecimal(string text, char separator, char other) =>
        text.IndexOf(separator) is var at and >= 0 && at == text.LastIndexOf(separator) && text.LastIndexOf(other) < at && !NumberText.MayBeThousands(text);

    private static bool IsNumber(WireTypeId type) => IsInteger(type) || type is WireTypeId.Double or WireTypeId.Float or WireTypeId.Decimal;

    private static bool IsInteger(WireTypeId type) => type is WireTypeId.Tinyint or WireTypeId.Smallint or WireTypeId.Int or WireTypeId.Bigint or WireTypeId.Varint;

    /// <param name="Fit">The mean <see cref="RecordFit"/> score of the rows.</param>
    /// <param name="Error">Why the file is refused if this parse turns out to fit best. Null if there is no error.</param>
    private sealed record Reading(FileLayout Layout, List<CsvRecord> Records, double Fit, FormatException? Error);
}
