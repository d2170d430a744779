using System.Buffers;
using System.Text;
using Coterie.Clients.Cql;
using Coterie.Model;
using Coterie.Model.Consistency;
using Coterie.Protocol;
using Coterie.Tools.Csv;

namespace Coterie.Tools.Copy;

/// <summary>Exports the rows of a table to a CSV file, from which <see cref="CsvImport"/> reads back the same values.</summary>
public sealed class CsvExport(CqlServer server, ConsistencyLevel level, CopyTable table, ExportOptions options)
{
    private const int FlushBytes = 256 * 1024;

    private readonly IReadOnlyList<TableColumn> _columns = options.Columns?.Select(table.Column).ToList() ?? table.Columns;
    private readonly CellCodec _codec = new(options.Values, options.Null, EmptyCell.ByQuotes);
    private long _written;
    private bool _hasRow;

    public long Written => Interlocked.Read(ref _written);

    /// <param name="withNextFile">Called for each file: opens it, passes it to the given function, and closes it.</param>
    /// <exception cref="FormatException">The file's encoding cannot represent a character.</exception>
    /// <exception cref="CqlErrorException">The server rejected a read or could not complete it.</exception>
    /// <exception cref="IOException">The file cannot be written, or the server does not respond.</exception>
    public Task RunAsync(Func<Func<Stream, Task>, Task> withNextFile, CancellationToken cancellationToken) => RunAsync(
        withNextFile, new TokenRangeScan(server, level, table, _columns, options).PagesAsync(cancellationToken), cancellationToken);

    internal async Task RunAsync(
        Func<Func<Stream, Task>, Task> withNextFile, IAsyncEnumerable<CqlResult> pages, CancellationToken cancellationToken)
    {
        await using var rows = pages.SelectMany(static page => page.Rows.Select(values => new Row(page.Columns!, values)))
            .GetAsyncEnumerator(cancellationToken);
        await AdvanceAsync(rows);
        do
        {
            await withNextFile(file => WriteFileAsync(file, rows, cancellationToken));
        }
        while (_hasRow);
    }

    private async ValueTask AdvanceAsync(IAsyncEnumerator<Row> rows) => _hasRow = _written < options.RowsMax && await rows.MoveNextAsync();

    private async Task WriteFileAsync(Stream file, IAsyncEnumerator<Row> rows, CancellationToken cancellationToken)
    {
        var (record, text) = (new ArrayBufferWriter<byte>(), new ArrayBufferWriter<byte>());
        var writer = new CsvWriter(record, options.Dialect);
        text.Write(options.Encoding is { } encoding ? encoding.Preamble : []);
        if (options.HasHeader)
        {
            foreach (var column in _columns)
            {
                writer.Write(Encoding.UTF8.GetBytes(column.Name));
            }

            writer.EndRecord();
            Move(record, text);
        }

        for (var inFile = 0L; _hasRow && inFile < options.FileRowsMax; inFile++)
        {
            var (columns, values) = rows.Current;
            Func<string, bool>? isName = inFile < HeaderDetection.RecordsMax ? table.IsKeyCalled : null;
            for (var i = 0; i < values.Length; i++)
            {
                _codec.Write(writer, columns[i].Type, values[i], isName);
            }

            writer.EndRecord();
            Move(record, text);
            Interlocked.Increment(ref _written);
            if (text.WrittenCount >= FlushBytes)
            {
                await FlushAsync(text, file, cancellationToken);
            }

            await AdvanceAsync(rows);
        }

        await FlushAsync(text, file, cancellationToken);
        await file.FlushAsync(cancellationToken);
    }

    /// <summary>Converts a CSV record from UTF-8 to the file's encoding.</summary>
    private void Move(ArrayBufferWriter<byte> record, ArrayBufferWriter<byte> text)
    {
        try
        {
            text.Write(options.Encoding is null or UTF8Encoding ? record.WrittenSpan : options.Encoding.GetBytes(Encoding.UTF8.GetString(record.WrittenSpan)));
            record.ResetWrittenCount();
        }
        catch (EncoderFallbackException e)
        {
            var row = ValueText.Escape(Quoted.Of(Encoding.UTF8.GetString(record.WrittenSpan).TrimEnd()));
            throw new FormatException($"row {_written + 1} has a character that {options.Encoding!.WebName} lacks: {row}. Spreadsheets also read ENCODING = 'utf-8-sig'", e);
        }
    }

    private static async Task FlushAsync(ArrayBufferWriter<byte> text, Stream destination, CancellationToken cancellationToken)
    {
        await destination.WriteAsync(text.WrittenMemory, cancellationToken);
        text.ResetWrittenCount();
    }

    private readonly record struct Row(IReadOnlyList<CqlColumn> Columns, ReadOnlyMemory<byte>?[] Values);
}
