using Coterie.Clients.Cql;
using Coterie.Model.Consistency;

namespace Coterie.Tools.Copy;

/// <summary>Writes rows.</summary>
internal interface IRowWriter
{
    /// <param name="rows">No two of them have one key.</param>
    /// <param name="timestamp">Microseconds, of all.</param>
    /// <exception cref="CqlErrorException">The server refused the rows, or did not manage.</exception>
    /// <exception cref="IOException">The connection broke, and the next rows have another one.</exception>
    Task WriteAsync(IReadOnlyList<OutgoingRow> rows, long timestamp);
}

/// <summary>Some connections to one node, each made again for the next rows if it has broken.</summary>
internal sealed class RowConnections(CqlServer server, ConsistencyLevel level) : IRowWriter, IAsyncDisposable
{
    private const int Connections = 4;

    /// <summary>So many go over one connection before the next has its turn: they go out together.</summary>
    private const int RowsInTurn = 64;

    private readonly Lock _gate = new();
    private readonly Task<PipelinedConnection>?[] _connections = new Task<PipelinedConnection>?[Connections];
    private long _rows;

    public async Task WriteAsync(IReadOnlyList<OutgoingRow> rows, long timestamp)
    {
        var connection = await NextAsync(rows.Count);
        await (rows.Count == 1
            ? connection.ExecuteAsync(rows[0].Statement, rows[0].Values, level, timestamp)
            : connection.ExecuteBatchAsync([.. rows.Select(static row => (row.Statement, row.Values))], level, timestamp));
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

    private Task<PipelinedConnection> NextAsync(int rows)
    {
        lock (_gate)
        {
            ref var connection = ref _connections[_rows / RowsInTurn % Connections];
            _rows += rows;
            if (connection is null || connection.IsFaulted || (connection.IsCompletedSuccessfully && connection.Result.Closed.IsCompleted))
            {
                connection = PipelinedConnection.ConnectAsync(server, CancellationToken.None, gathers: true);
            }

            return connection;
        }
    }
}
