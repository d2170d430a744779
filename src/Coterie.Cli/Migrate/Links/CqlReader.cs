using System.Runtime.CompilerServices;
using Coterie.Clients.Cql;
using Coterie.Model.Consistency;
using Coterie.Protocol;

namespace Coterie.Cli.Migrate.Links;

/// <summary>Reads results page by page on its own connection. After a failure, it resumes from the last page received.</summary>
internal sealed class CqlReader(CqlServer server, Retries retries) : IAsyncDisposable
{
    /// <summary>The page size. It bounds memory to this many rows per cluster for each token range in progress.</summary>
    private const int PageRows = 500;

    private readonly NodeLink _link = new(server);
    private int _pageRows = PageRows;

    public async IAsyncEnumerable<CqlResult> PagesAsync(string statement, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        ReadOnlyMemory<byte>? state = null;
        do
        {
            var page = await retries.RunAsync((failures, end) => PageAsync(statement, state, failures, end), cancellationToken);
            yield return page;
            state = page.PagingState;
        }
        while (state is not null);
    }

    /// <summary>Runs a statement and returns all its pages as one result. For small tables and schema changes.</summary>
    public async Task<CqlResult> ExecuteAsync(string statement, CancellationToken cancellationToken)
    {
        var pages = new List<CqlResult>();
        await foreach (var page in PagesAsync(statement, cancellationToken))
        {
            pages.Add(page);
        }

        return pages[0] with { Rows = [.. pages.SelectMany(static page => page.Rows)] };
    }

    public ValueTask DisposeAsync() => _link.DisposeAsync();

    private async Task<CqlResult> PageAsync(string statement, ReadOnlyMemory<byte>? state, int failures, CancellationToken cancellationToken)
    {
        if (failures > 0)
        {
            // Reconnect, so that a late response is not mistaken for the next one. Also halve the page size, since small pages return sooner.
            await _link.CloseAsync();
            _pageRows = Math.Max(1, _pageRows / 2);
        }

        var connection = await _link.GetAsync(cancellationToken);
        return await connection.QueryAsync(statement, ConsistencyLevel.Quorum, _pageRows, state, cancellationToken);
    }
}
