using Coterie.Clients.Cql;
using Coterie.Model.Consistency;

namespace Coterie.Tools.Copy;

/// <summary>Sends encoded rows to the cluster.</summary>
internal interface IRowWriter
{
    /// <param name="rows">The rows, which all have different keys.</param>
    /// <param name="timestamp">The write timestamp of all the rows, in microseconds.</param>
    /// <exception cref="CqlErrorException">The server rejected the rows or could not write them.</exception>
    /// <exception cref="IOException">The connection broke. Later calls use a new one.</exception>
    Task WriteAsync(IReadOnlyList<OutgoingRow> rows, long timestamp);
}

/// <summary>A small pool of connections to one node. A broken connection is reopened on its next use.</summary>
internal sealed class RowConnections(CqlServer server, ConsistencyLevel level) : IRowWriter, IAsyncDisposable
{
    private const int Connections = 4;

    /// <summary>How many rows go to one connection before moving on to the next, so that they are flushed together.</summary>
    private const int RowsBeforeSwitch = 64;

    private readonly Lock _gate = new();
    private readonly Task<NodeClient>?[] _connections = new Task<NodeClient>?[Connections];
    private long _rows;

    public async Task WriteAsync(IReadOnlyList<OutgoingRow> rows, long timestamp)
    {
        var connection = await NextAsync(rows.Count);
        await connection.ExecuteAsync([.. rows.Select(static row => (row.Statement, row.Values))], level, timestamp);
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var connection in _connections)
        {
            if (connection is { IsCompletedSuccessfully: true })
            {
                await connection.Result.DisposeAsync();
            }
        }
    }

    private Task<NodeClient> NextAsync(int rows)
    {
        lock (_gate)
        {
            ref var connection = ref _connections[_rows / RowsBeforeSwitch % Connections];
            _rows += rows;
            if (connection is null || connection.IsFaulted || (connection.IsCompletedSuccessfully && connection.Result.Closed.IsCompleted))
            {
                connection = NodeClient.ConnectAsync(server, CancellationToken.None);
            }

            return connection;
        }
    }
}
