using Coterie.Model;
using Coterie.Model.Schema;
using Coterie.Tools.Csv;

namespace Coterie.Tools.Copy;

/// <summary>How a CSV file's fields map to columns, and how its values are formatted. Found by <see cref="LayoutDetection"/>.</summary>
/// <param name="RecordsBefore">The number of records before the data: title lines and the header.</param>
/// <param name="FieldNames">The name of each field: that of its column, or else the text in the header.</param>
/// <param name="Columns">The fields to import, each with its column.</param>
internal sealed record FileLayout(CsvDialect Dialect, int RecordsBefore, IReadOnlyList<string> FieldNames, IReadOnlyList<(int Field, TableColumn Column)> Columns)
{
    /// <summary>The column that holds the reason in a file of rejected rows. Imports skip it, so a corrected file can be loaded.</summary>
    public const string ReasonColumn = "refused";

    public ValueFormat Values { get; init; } = new();

    /// <param name="named">The columns that the statement lists; null if it lists none.</param>
    /// <exception cref="FormatException">The header names a column that the table does not have.</exception>
    internal static FileLayout ByHeader(CsvDialect dialect, IReadOnlyList<string> header, CopyTable table, IReadOnlyList<TableColumn>? named, ImportOptions options)
    {
        var columns = header.Select(table.ColumnCalled).ToList();
        if (header.Where((name, field) => columns[field] is null && name.Length > 0 && !options.Skips(name)).FirstOrDefault() is { } unknown)
        {
            var lacking = $"the file has a column '{Quoted.Of(unknown)}' that the table lacks";
            if (named is null)
            {
                throw new FormatException($"{lacking}. To skip it: SKIPCOLS='{Quoted.Of(unknown)}', or name the columns to import: COPY table (a, b, c) FROM ...");
            }

            // As in cqlsh, the statement's column list takes precedence, unless the header contradicts that list.
            if (named.Except(columns).FirstOrDefault() is { } missing)
            {
                return options.HasHeader == true && named.Count == columns.Count && named.Zip(columns).All(static pair => pair.Second is null || pair.Second == pair.First)
                    ? ByPosition(dialect, named, options)
                    : throw new FormatException($"{lacking}, and none named {CqlText.Name(missing.Name)}. Rename it, or read by position: HEADER = false AND SKIPROWS = 1");
            }
        }

        return new FileLayout(
            dialect,
            RecordsBefore: 1,
            [.. header.Select((name, field) => columns[field]?.Name ?? name)],
            [.. columns.Index()
                .Where(one => one.Item is { } column && named?.Contains(column) != false && !options.SkippedColumns.Contains(column.Name))
                .Select(static one => (one.Index, one.Item!))]);
    }

    internal static FileLayout ByPosition(CsvDialect dialect, IReadOnlyList<TableColumn> columns, ImportOptions options) =>
        new(dialect, RecordsBefore: 0, [.. columns.Select(static column => column.Name)], [.. columns.Index().Where(one => !options.SkippedColumns.Contains(one.Item.Name))]);

    /// <exception cref="FormatException">A column appears twice, or a partition key column is missing.</exception>
    internal FileLayout Checked(CopyTable table)
    {
        if (Columns.GroupBy(static one => one.Column).FirstOrDefault(static group => group.Count() > 1) is { } twice)
        {
            throw new FormatException($"the file has two columns named '{Quoted.Of(twice.Key.Name)}'");
        }

        var missing = table.Columns.FirstOrDefault(column => column.Kind == ColumnKind.PartitionKey && Columns.All(one => one.Column != column));
        return missing is null ? this : throw new FormatException($"the key column {CqlText.Name(missing.Name)} is missing from the file");
    }
}
