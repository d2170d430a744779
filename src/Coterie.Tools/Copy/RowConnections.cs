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

    private readonly NodeLink[] _links = [.. Enumerable.Range(0, Connections).Select(_ => new NodeLink(server))];
    private long _rows;

    public async Task WriteAsync(IReadOnlyList<OutgoingRow> rows, long timestamp)
    {
        var sent = Interlocked.Add(ref _rows, rows.Count) - rows.Count;
        var connection = await _links[sent / RowsBeforeSwitch % Connections].GetAsync(CancellationToken.None);
        await connection.ExecuteAsync([.. rows.Select(static row => (row.Statement, row.Values))], level, timestamp);
    }

    public ValueTask DisposeAsync() => new(Task.WhenAll(_links.Select(static link => link.CloseAsync())));
}
