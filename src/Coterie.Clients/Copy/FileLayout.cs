using System.Text;
using Coterie.Clients.Csv;
using Coterie.Model;
using Coterie.Model.Schema;

namespace Coterie.Clients.Copy;

/// <summary>What stands where in a file: found out from its first records, where it was not said.</summary>
/// <param name="RecordsBefore">Titles and the header.</param>
/// <param name="FieldNames">Of every field: the column's name, or what the header has.</param>
/// <param name="Columns">Which fields are taken, and for which columns.</param>
public sealed record FileLayout(CsvDialect Dialect, int RecordsBefore, IReadOnlyList<string> FieldNames, IReadOnlyList<(int Field, TableColumn Column)> Columns)
{
    /// <summary>The column in which a file of refused rows says why: passed over, so that such a file can be read when its rows have been corrected.</summary>
    public const string ReasonColumn = "refused";

    private const int HeaderRecordsMax = 20;

    /// <exception cref="FormatException">The file and the table do not go together; the message says what to do.</exception>
    public static FileLayout Find(ReadOnlyMemory<byte> sample, CopyTable table, ImportOptions options)
    {
        var named = options.Columns?.Select(table.Column).ToList();
        var dialect = new CsvDialect(options.Delimiter ?? (byte)',', options.Quote, options.Escape);
        dialect = options.Delimiter is null ? dialect with { Delimiter = DelimiterDetection.Find(sample, dialect, (named ?? table.Columns).Count) } : dialect;
        var records = FirstRecords(sample, dialect);
        var header = options.HasHeader == false ? -1 : records.FindIndex(record => IsHeader(record, named ?? table.Columns));
        if (header < 0 && options.HasHeader == true && named is null)
        {
            throw new FormatException("no header line names the table's key columns. List the file's columns: COPY table (a, b, c) FROM ...");
        }

        return header >= 0
            ? ByHeader(dialect, header + 1, records[header], table, named, options).Checked(table)
            : ByPosition(dialect, options.HasHeader == true ? 1 : 0, named ?? table.Columns, options).Checked(table);
    }

    private static List<string[]> FirstRecords(ReadOnlyMemory<byte> sample, CsvDialect dialect)
    {
        var records = new List<string[]>();
        var reader = new CsvReader(new MemoryStream(sample.ToArray(), writable: false), dialect);
        while (records.Count < HeaderRecordsMax && reader.TryRead())
        {
            records.Add([.. Enumerable.Range(0, reader.FieldCount).Select(field => Encoding.UTF8.GetString(reader.Field(field, out _)).Trim())]);
        }

        return records;
    }

    private static bool IsHeader(string[] record, IReadOnlyList<TableColumn> columns) =>
        columns.Where(static column => column.IsKey).All(column => record.Any(name => IsNameOf(name, column)));

    private static bool IsNameOf(string name, TableColumn column) => column.Name.Equals(name.Replace(' ', '_'), StringComparison.OrdinalIgnoreCase) || column.Name == name;

    private static FileLayout ByHeader(CsvDialect dialect, int recordsBefore, string[] header, CopyTable table, List<TableColumn>? named, ImportOptions options)
    {
        var columns = new List<(int, TableColumn)>();
        var names = new List<string>();
        for (var i = 0; i < header.Length; i++)
        {
            var name = header[i];

            // Two columns may differ in the case of their letters alone.
            var column = table.Columns.FirstOrDefault(column => column.Name == name) ?? table.Columns.FirstOrDefault(column => IsNameOf(name, column));
            names.Add(column?.Name ?? name);
            if (column is null && named is null && name.Length > 0 && name != ReasonColumn && !options.SkippedColumns.Contains(name))
            {
                throw new FormatException($"the file has a column '{Quoted.Of(name)}' that the table lacks. To skip it: SKIPCOLS='{Quoted.Of(name)}', or name the columns to import: COPY table (a, b, c) FROM ...");
            }

            if (column is not null && named?.Contains(column) != false && !options.SkippedColumns.Contains(column.Name))
            {
                columns.Add((i, column));
            }
        }

        return new FileLayout(dialect, recordsBefore, names, columns);
    }

    private static FileLayout ByPosition(CsvDialect dialect, int recordsBefore, IReadOnlyList<TableColumn> columns, ImportOptions options) => new(
        dialect, recordsBefore, [.. columns.Select(static column => column.Name)], [.. columns.Select(static (column, i) => (i, column)).Where(one => !options.SkippedColumns.Contains(one.column.Name))]);

    private FileLayout Checked(CopyTable table)
    {
        if (Columns.GroupBy(static one => one.Column).FirstOrDefault(static group => group.Count() > 1) is { } twice)
        {
            throw new FormatException($"the file has two columns named '{Quoted.Of(twice.Key.Name)}'");
        }

        var missing = table.Columns.FirstOrDefault(column => column.Kind == ColumnKind.PartitionKey && Columns.All(one => one.Column != column));
        return missing is null ? this : throw new FormatException($"the key column {CqlText.Name(missing.Name)} is missing from the file");
    }
}
