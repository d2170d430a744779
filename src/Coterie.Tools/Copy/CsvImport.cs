using Coterie.Clients.Cql;
using Coterie.Model.Consistency;
using Coterie.Protocol;
using Coterie.Tools.Csv;

namespace Coterie.Tools.Copy;

/// <summary>The outcome of a CSV import.</summary>
/// <param name="RefusedPath">The file with the rejected rows, or null if there were none.</param>
/// <param name="Failure">Why the import stopped before the end of the file, or null if it did not.</param>
public sealed record ImportResult(long Written, long Refused, string? RefusedPath, string? Failure);

/// <summary>Imports a CSV file into a table. Rejected rows go to a separate file with the reason, and the import continues.</summary>
/// <remarks>
/// A single loop reads and encodes rows. The rows in flight are bounded, so memory does not grow with the file. Timestamps increase from
/// row to row, so the later of two rows with the same key wins in any order of arrival, and importing a file again overwrites the earlier
/// import.
/// </remarks>
public sealed class CsvImport(CqlServer server, ConsistencyLevel level, CopyTable table, ImportOptions options)
{
    private Func<long> _written = static () => 0;
    private Func<long> _refused = static () => 0;

    /// <summary>The number of rows written so far.</summary>
    public long Written => _written();

    /// <summary>The number of rows rejected so far.</summary>
    public long Refused => _refused();

    /// <param name="refusedPath">The file to write rejected rows to.</param>
    /// <exception cref="FormatException">The file does not match the table; nothing was written.</exception>
    /// <exception cref="CqlErrorException">The server rejects the INSERT statement itself; nothing was written.</exception>
    /// <exception cref="IOException">The file cannot be read, or the server does not respond.</exception>
    public async Task<ImportResult> RunAsync(Stream file, string refusedPath, CancellationToken cancellationToken)
    {
        await using var connections = new RowConnections(server, level);
        return await RunAsync(file, refusedPath, await TypesAsync(cancellationToken), connections, cancellationToken);
    }

    /// <param name="types">The types of all the table's columns, by name.</param>
    internal async Task<ImportResult> RunAsync(Stream file, string refusedPath, IReadOnlyDictionary<string, WireType> types, IRowWriter writer, CancellationToken cancellationToken)
    {
        var reader = new CsvReader(await CsvEncoding.AsUtf8Async(file, options.Encoding, cancellationToken), new CsvDialect(options.Delimiter ?? (byte)',', options.Quote, options.Escape));
        var layout = new LayoutDetection(table, types, options).Find(reader.Peek());
        var encoder = new RowEncoder(table, layout, new CellCodec(layout.Values, options.Null, options.Empty), types, options.TimeToLive);
        reader.Use(layout.Dialect);

        using var refused = new RefusedRows(refusedPath, layout.Dialect, layout.FieldNames);
        using var sender = new RowSender(writer, options, table, (row, reason) => refused.Add(row.Line, row.Raw.Span, reason), TimeProvider.System);
        (_written, _refused) = (() => sender.Written, () => refused.Count);
        using var stopping = cancellationToken.Register(sender.Stop);
        var isWhole = await SendAllAsync(new Rows(reader, layout.RecordsBefore + options.SkippedRows, encoder, refused), sender, cancellationToken);
        return new ImportResult(Written, Refused, refused.Path, cancellationToken.IsCancellationRequested ? "interrupted"
            : sender.Failure ?? (isWhole ? null : $"more than {options.RefusedMax} rows were refused"));
    }

    /// <summary>Sends all rows and waits for the responses. Returns false if too many rows were rejected.</summary>
    private async Task<bool> SendAllAsync(Rows rows, RowSender sender, CancellationToken cancellationToken)
    {
        var sorter = new RowSorter(sender, ShouldContinue);
        var areTooMany = false;
        try
        {
            while (!areTooMany && ShouldContinue() && rows.Read < options.RowsMax && rows.TryRead(out var row))
            {
                areTooMany = Refused > options.RefusedMax;
                if (row is not null && !areTooMany)
                {
                    await sorter.AddAsync(row);
                }
            }
        }
        finally
        {
            // Write the rows that were already read, even after too many bad rows or an error in reading the file.
            await sorter.DrainAsync();
        }

        return !areTooMany && sender.Refused <= options.RefusedMax;

        bool ShouldContinue() => !cancellationToken.IsCancellationRequested && sender.Failure is null && sender.Refused <= options.RefusedMax;
    }

    private async Task<IReadOnlyDictionary<string, WireType>> TypesAsync(CancellationToken cancellationToken)
    {
        await using var connection = await NodeClient.ConnectAsync(server, cancellationToken);
        var markers = await connection.MarkersAsync(RowEncoder.StatementOf(table, table.Columns, options.TimeToLive), cancellationToken);
        return table.Columns.Zip(markers).ToDictionary(static pair => pair.First.Name, static pair => pair.Second.Type);
    }

    /// <summary>Reads and encodes the data rows of the file, after skipping titles, the header and SKIPROWS.</summary>
    private sealed class Rows(CsvReader reader, long recordsBefore, RowEncoder encoder, RefusedRows refused)
    {
        private long _recordsLeft = recordsBefore;

        public long Read { get; private set; }

        /// <param name="row">The encoded row, or null if it was rejected.</param>
        /// <returns>False at the end of the file.</returns>
        public bool TryRead(out OutgoingRow? row)
        {
            row = null;
            for (; _recordsLeft > 0; _recordsLeft--)
            {
                if (!reader.TryRead())
                {
                    return false;
                }
            }

            if (!reader.TryRead())
            {
                return false;
            }

            Read++;
            try
            {
                row = encoder.Encode(reader);
            }
            catch (FormatException e)
            {
                refused.Add(reader.Line, reader.Raw, e.Message);
            }

            return true;
        }
    }
}
