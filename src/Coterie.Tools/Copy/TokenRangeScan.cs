using System.Runtime.CompilerServices;
using System.Threading.Channels;
using Coterie.Clients.Cql;
using Coterie.Model.Consistency;
using Coterie.Model.Schema;
using Coterie.Protocol;

namespace Coterie.Tools.Copy;

/// <summary>
/// Reads a table in token order. For speed it prefetches a few token ranges, each on its own connection and with at most two pages
/// buffered. The pages come out in the same order as from a single scan.
/// </summary>
internal sealed class TokenRangeScan(CqlServer server, ConsistencyLevel level, CopyTable table, IReadOnlyList<TableColumn> columns, ExportOptions options)
{
    private const int Ranges = 32;
    private const int RangesAhead = 3;

    private static readonly TimeSpan FirstPause = TimeSpan.FromMilliseconds(100);

    /// <exception cref="CqlErrorException">The server rejected a read, or failed it in every attempt.</exception>
    /// <exception cref="IOException">The server does not respond.</exception>
    public async IAsyncEnumerable<CqlResult> PagesAsync([EnumeratorCancellation] CancellationToken cancellationToken)
    {
        using var stopping = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var ahead = new Queue<(Channel<CqlResult> Pages, Task Reading)>();
        try
        {
            var next = 0;
            while (next < Ranges || ahead.Count > 0)
            {
                while (next < Ranges && ahead.Count < RangesAhead)
                {
                    var pages = Channel.CreateBounded<CqlResult>(1);
                    ahead.Enqueue((pages, ReadAsync(Bound(next), Bound(++next), pages.Writer, stopping.Token)));
                }

                await foreach (var page in ahead.Peek().Pages.Reader.ReadAllAsync(cancellationToken))
                {
                    yield return page;
                }

                ahead.Dequeue();
            }
        }
        finally
        {
            await stopping.CancelAsync();
            await Task.WhenAll(ahead.Select(static one => one.Reading));
        }
    }

    private long Bound(int range) => (long)(options.FirstToken + (((Int128)options.LastToken - options.FirstToken) * range / Ranges));

    /// <summary>Reads one token range into the channel, then completes the channel, with the exception if the read failed.</summary>
    private async Task ReadAsync(long after, long last, ChannelWriter<CqlResult> pages, CancellationToken cancellationToken)
    {
        try
        {
            await ReadRangeAsync(after, last, pages, cancellationToken);
            pages.Complete();
        }
        catch (Exception e) when (e is CqlErrorException or IOException or OperationCanceledException)
        {
            pages.Complete(e);
        }
    }

    private async Task ReadRangeAsync(long after, long last, ChannelWriter<CqlResult> pages, CancellationToken cancellationToken)
    {
        var token = $"token({string.Join(", ", table.Columns.Where(static column => column.Kind == ColumnKind.PartitionKey).Select(static column => CqlText.QuotedName(column.Name)))})";
        var statement = $"SELECT {string.Join(", ", columns.Select(static column => CqlText.QuotedName(column.Name)))} FROM {table.QuotedName} WHERE {token} > {after} AND {token} <= {last}";
        ReadOnlyMemory<byte>? state = null;
        await using var link = new NodeLink(server);
        for (var attempt = 1; ;)
        {
            try
            {
                var connection = await link.GetAsync(cancellationToken);
                var page = await connection.QueryAsync(statement, level, options.PageRowsAllowed, state, cancellationToken);
                await pages.WriteAsync(page, cancellationToken);
                attempt = 1;
                state = page.PagingState;
                if (state is null)
                {
                    return;
                }
            }
            catch (Exception e) when (attempt < options.AttemptsMax
                && (e is IOException || (e is CqlErrorException error && IsTransient(error))))
            {
                await link.CloseAsync();
                await Task.Delay(FirstPause * attempt++, cancellationToken);
            }
        }
    }

    private static bool IsTransient(CqlErrorException e) => e.CodeName is "Overloaded" or "Unavailable" or "IsBootstrapping" or "ReadTimeout" or "ReadFailure" or "ServerError";
}
