using Coterie.Clients.Cql;
using Coterie.Model.Consistency;
using Coterie.Protocol;

namespace Coterie.Cli.Migrate.Links;

/// <summary>Sends writes over one connection that all token ranges share, with a limit on statements in flight. Reopens a broken connection.</summary>
internal sealed class CqlWriter(CqlServer server, Retries retries) : IAsyncDisposable
{
    private const int InFlightMax = 512;

    private readonly SemaphoreSlim _places = new(InFlightMax);
    private readonly SemaphoreSlim _connecting = new(1);
    private NodeClient? _connection;

    /// <exception cref="CqlErrorException">The server rejected the statement with an error that is not retried.</exception>
    public async Task<CqlResult> ExecuteAsync(WireStatement statement, long timestamp, CancellationToken cancellationToken)
    {
        await _places.WaitAsync(cancellationToken);
        try
        {
            return await retries.RunAsync(
                async (_, end) => await (await ConnectionAsync(end)).ExecuteAsync(statement, ConsistencyLevel.Quorum, timestamp).WaitAsync(end), cancellationToken);
        }
        finally
        {
            _places.Release();
        }
    }

    public async ValueTask DisposeAsync()
    {
        if (_connection is { } connection)
        {
            await connection.DisposeAsync();
        }

        _places.Dispose();
        _connecting.Dispose();
    }

    private async ValueTask<NodeClient> ConnectionAsync(CancellationToken cancellationToken)
    {
        if (_connection is { Closed.IsCompleted: false } current)
        {
            return current;
        }

        await _connecting.WaitAsync(cancellationToken);
        try
        {
            if (_connection is not { Closed.IsCompleted: false })
            {
                _connection = await NodeClient.ConnectAsync(server, cancellationToken);
            }

            return _connection;
        }
        finally
        {
            _connecting.Release();
        }
    }
}
