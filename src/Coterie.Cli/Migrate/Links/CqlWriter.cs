using Coterie.Clients.Cql;
using Coterie.Model.Consistency;
using Coterie.Protocol;

namespace Coterie.Cli.Migrate.Links;

/// <summary>Sends writes over one connection that all token ranges share, with a limit on statements in flight. Reopens a broken connection.</summary>
internal sealed class CqlWriter(CqlServer server, Retries retries) : IAsyncDisposable
{
    private const int InFlightMax = 512;

    private readonly SemaphoreSlim _places = new(InFlightMax);
    private readonly NodeLink _link = new(server);

    /// <exception cref="CqlErrorException">The server rejected the statement with an error that is not retried.</exception>
    public async Task<CqlResult> ExecuteAsync(WireStatement statement, long timestamp, CancellationToken cancellationToken)
    {
        await _places.WaitAsync(cancellationToken);
        try
        {
            return await retries.RunAsync(
                async (_, end) => await (await _link.GetAsync(end))
                    .ExecuteAsync(statement, ConsistencyLevel.Quorum, timestamp).WaitAsync(end),
                cancellationToken);
        }
        finally
        {
            _places.Release();
        }
    }

    public async ValueTask DisposeAsync()
    {
        await _link.DisposeAsync();
        _places.Dispose();
    }
}
