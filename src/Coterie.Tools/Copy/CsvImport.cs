using Coterie.Clients.Cql;
using Coterie.Model.Consistency;
using Coterie.Tools.Csv;

namespace Coterie.Tools.Copy;

/// <summary>What has come of it.</summary>
/// <param name="RefusedPath">The file with the rows that were refused; null: none was.</param>
/// <param name="Failure">Why it ended before the file did; null: it did not.</param>
public sealed record ImportResult(long Written, long Refused, string? RefusedPath, string? Failure);

/// <summary>Writes the rows of a file into a table. A row that cannot be written is put aside with the reason, and the others go on.</summary>
/// <remarks>
/// One loop reads and encodes; what it has sent and nobody has answered is bounded, so memory does not grow with the file. Timestamps rise from row to row: of two rows with one key the later one stands, in whatever order they arrive,
/// and a file that is read again writes over what it wrote.
/// </remarks>
public sealed class CsvImport(CqlServer server, ConsistencyLevel level, CopyTable table, ImportOptions options)
{
    private Func<long> _written = static () => 0;
    private Func<long> _refused = static () => 0;

    /// <summary>So far.</summary>
    public long Written => _written();

    /// <summary>So far.</summary>
    public long Refused => _refused();

    /// <param name="refusedPath">Where rows that are refused go.</param>
    /// <exception cref="FormatException">The file and the table do not go together; nothing was written.</exception>
    /// <exception cref="CqlErrorException">The server refuses such rows as a whole; nothing was written.</exception>
    /// <exception cref="IOException">The file cannot be read, or nobody answers.</exception>
    public async Task<ImportResult> RunAsync(Stream file, string refusedPath, CancellationToken cancellationToken)
    {
        await using var connections = new RowConnections(server, level);
        return await RunAsync(file, refusedPath, await TypesAsync(cancellationToken), connections, cancellationToken);
    }

    /// <param name="types">Of all the table's columns, by name.</param>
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

    /// <summary>Until all are answered. False: there were too many that were refused.</summary>
    private async Task<bool> SendAllAsync(Rows rows, RowSender sender, CancellationToken cancellationToken)
    {
        var sorter = new RowSorter(sender, GoesOn);
        var areTooMany = false;
        try
        {
            while (!areTooMany && GoesOn() && rows.Read < options.RowsMax && rows.TryRead(out var row))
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
            // What was read before the last bad row is written, also where the file cannot be read any further.
            await sorter.DrainAsync();
        }

        return !areTooMany && sender.Refused <= options.RefusedMax;

        bool GoesOn() => !cancellationToken.IsCancellationRequested && sender.Failure is null && sender.Refused <= options.RefusedMax;
    }

    private async Task<IReadOnlyDictionary<string, WireType>> TypesAsync(CancellationToken cancellationToken)
    {
        await using var connection = await CqlClientConnection.ConnectAsync(server, cancellationToken);
        var markers = await connection.MarkersAsync(RowEncoder.StatementOf(table, table.Columns, options.TimeToLive), cancellationToken);
        return table.Columns.Zip(markers).ToDictionary(static pair => pair.First.Name, static pair => pair.Second.Type);
    }

    /// <summary>The rows of the file, without what comes before them.</summary>
    private sealed class Rows(CsvReader reader, long recordsBefore, RowEncoder encoder, RefusedRows refused)
    {
        private long _recordsLeft = recordsBefore;

        public long Read { get; private set; }

        /// <param name="row">Null: it was refused.</param>
        /// <returns>False: there is no other one.</returns>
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
