using Coterie.Clients.Cql;
using Coterie.Model.Consistency;
using Coterie.Protocol;
using Coterie.Tools.Csv;

namespace Coterie.Tools.Copy;

/// <summary>The outcome of importing one file.</summary>
/// <param name="RefusedPath">The file with the rejected rows, or null if there were none.</param>
/// <param name="Failure">Why the import stopped before the end of the file, or null if it did not.</param>
/// <param name="Escape">The escape that was given or detected, or null if none was needed.</param>
public sealed record ImportResult(long Written, long Refused, string? RefusedPath, string? Failure, byte? Escape = null);

/// <summary>Imports CSV files into a table. Rejected rows go to a separate file with the reason, and the import continues.</summary>
/// <remarks>
/// A single loop reads and encodes rows. The rows in flight are bounded, so memory does not grow with the file. Timestamps increase from
/// row to row, so the later of two rows with the same key wins in any order of arrival, and importing a file again overwrites the earlier
/// import.
/// </remarks>
public sealed class CsvImport(CqlServer server, ConsistencyLevel level, CopyTable table, ImportOptions options)
{
    private Func<long> _written = static () => 0;
    private Func<long> _refused = static () => 0;

    /// <summary>The rows read from all files. It is negative while there are rows left to skip.</summary>
    private long _read = -options.SkippedRows;

    /// <summary>The number of rows written so far.</summary>
    public long Written => _written();

    /// <summary>The number of rows rejected so far.</summary>
    public long Refused => _refused();

    /// <summary>Imports one file. The counts, the skipped rows and the limits continue from earlier calls.</summary>
    /// <param name="file">Must be seekable, unless the options set the escape.</param>
    /// <param name="refusedPath">The file to write rejected rows to.</param>
    /// <exception cref="FormatException">The file does not match the table, or its backslashes are ambiguous.</exception>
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
        var source = ImportFile.Open(file, table, types, options, cancellationToken);
        var codec = new CellCodec(source.Layout.Values, options.Null, options.Empty);
        var encoder = new RowEncoder(table, source.Layout, codec, types, options.TimeToLive) { SkipsNulls = options.SkipsNulls };

        using var refused = new RefusedRows(refusedPath, source.Layout.Dialect, source.Layout.FieldNames);
        using var sender = new RowSender(writer, options, table, (row, reason) => refused.Add(row.Line, row.Raw.Span, reason), TimeProvider.System);
        var (writtenBefore, refusedBefore) = (Written, Refused);
        (_written, _refused) = (() => writtenBefore + sender.Written, () => refusedBefore + refused.Count);
        using var stopping = cancellationToken.Register(sender.Stop);
        var isWhole = await SendAllAsync(source, encoder, refused, sender, cancellationToken);
        source.ReviewEscapes();
        return new ImportResult(sender.Written, refused.Count, refused.Path, cancellationToken.IsCancellationRequested ? "interrupted"
            : sender.Failure ?? (isWhole ? null : $"more than {options.RefusedMax} rows were refused"), source.Escape);
    }

    /// <summary>Returns null if the record is rejected.</summary>
    private static OutgoingRow? Encode(CsvReader record, RowEncoder encoder, RefusedRows refused)
    {
        try
        {
            return encoder.Encode(record);
        }
        catch (FormatException e)
        {
            refused.Add(record.Line, record.Raw, e.Message);
            return null;
        }
    }

    /// <summary>Sends all rows and waits for the responses. Returns false if too many rows were rejected.</summary>
    private async Task<bool> SendAllAsync(
        ImportFile source, RowEncoder encoder, RefusedRows refused, RowSender sender, CancellationToken cancellationToken)
    {
        var sorter = new RowSorter(sender, ShouldContinue);
        var areTooMany = false;
        try
        {
            while (!areTooMany && ShouldContinue() && _read < options.RowsMax && source.TryRead(cancellationToken))
            {
                refused.Dialect = source.Layout.Dialect;
                var row = ++_read > 0 ? Encode(source.Record, encoder, refused) : null;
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
}
