using System.Collections.Concurrent;
using Coterie.Clients.Connections;
using Coterie.Model;
using Coterie.Model.Consistency;
using Coterie.Protocol;

namespace Coterie.Clients.Cql;

/// <summary>
/// The client's mode for one node, for Coterie's own tools: one connection, without discovery or retries, and values in wire format. Thread-safe.
/// A server's error is a <see cref="CqlErrorException"/>. After an <see cref="IOException"/> the outcome is unknown, and the connection stays broken.
/// </summary>
internal sealed class NodeClient(Connection connection) : IAsyncDisposable
{
    private readonly ConcurrentDictionary<string, ReadOnlyMemory<byte>> _prepared = new(StringComparer.Ordinal);

    /// <summary>Whether queries ask the server for a trace; see <see cref="CqlResult.TraceId"/>.</summary>
    public bool IsTraced { get; set; }

    /// <summary>The serial consistency of conditional writes, SERIAL or LOCAL_SERIAL. Null for the server's default.</summary>
    public ConsistencyLevel? SerialLevel { get; set; }

    /// <inheritdoc cref="RequestOptions.MaxStaleness"/>
    public TimeSpan? MaxStaleness { get; set; }

    /// <summary>Completes when the connection has broken or has been closed.</summary>
    public Task Closed => connection.Closed;

    public int InFlight => connection.InFlight;

    public static async Task<NodeClient> ConnectAsync(CqlServer server, CancellationToken cancellationToken)
    {
        var connection = new Connection(await server.OpenAsync(cancellationToken), server.Address);
        await connection.StartAsync(server.Credentials, compresses: false, cancellationToken);
        return new NodeClient(connection);
    }

    /// <summary>Opens a connection, executes one statement at QUORUM and closes the connection.</summary>
    public static async Task<CqlResult> ExecuteAsync(CqlServer server, string statement, CancellationToken cancellationToken)
    {
        await using var client = await ConnectAsync(server, cancellationToken);
        return await client.QueryAsync(statement, ConsistencyLevel.Quorum, cancellationToken);
    }

    public Task<CqlResult> QueryAsync(string statement, ConsistencyLevel level, CancellationToken cancellationToken) =>
        QueryAsync(statement, new RequestParameters(level), cancellationToken);

    public Task<CqlResult> QueryAsync(
        string statement, ConsistencyLevel level, int pageSize, ReadOnlyMemory<byte>? pagingState, CancellationToken cancellationToken) =>
        QueryAsync(statement, new RequestParameters(level) { PageSize = pageSize, PagingState = pagingState }, cancellationToken);

    public Task<CqlResult> QueryAsync(string statement, RequestParameters parameters, CancellationToken cancellationToken) =>
        AskAsync(
            frame => (parameters with
            {
                IsTraced = IsTraced,
                SerialLevel = SerialLevel,
                Payload = parameters.Payload with { MaxStaleness = MaxStaleness ?? parameters.Payload.MaxStaleness },
            }).WriteQuery(frame, statement),
            cancellationToken);

    public async Task<ReadOnlyMemory<byte>> PrepareAsync(string statement, CancellationToken cancellationToken) =>
        (await AskAsync(frame => RequestFrames.WritePrepare(frame, statement), cancellationToken)).PreparedId
        ?? throw new IOException("The server did not prepare the statement");

    /// <summary>Prepares the statement and returns the names and types of its bind markers.</summary>
    public async Task<IReadOnlyList<CqlColumn>> MarkersAsync(string statement, CancellationToken cancellationToken) =>
        (await AskAsync(frame => RequestFrames.WritePrepare(frame, statement), cancellationToken)).Markers;

    /// <summary>Executes a statement, and prepares it first if the node does not know it.</summary>
    /// <param name="timestamp">The write timestamp, in microseconds. The node does not compare it, or the statement's, with its time.</param>
    public Task<CqlResult> ExecuteAsync(WireStatement statement, ConsistencyLevel level, long timestamp)
    {
        var values = new FrameWriter();
        values.WriteShort(statement.Values.Count);
        foreach (var value in statement.Values)
        {
            values.WriteBytes(value.Span);
        }

        var bytes = values.Written.ToArray();
        values.Release();
        return ExecuteAsync([(statement.Text, bytes)], level, timestamp, new PayloadRequest { HasAnyTimestamp = true });
    }

    /// <summary>Executes one statement, or several as an unlogged batch, which is not atomic across partitions.</summary>
    /// <param name="statements">Each statement with its serialized values: their count, then each [value], which may be null or unset.</param>
    public async Task<CqlResult> ExecuteAsync(
        IReadOnlyList<(string Text, ReadOnlyMemory<byte> Values)> statements, ConsistencyLevel level, long timestamp,
        PayloadRequest payload = default)
    {
        var parameters = new RequestParameters(level) { Timestamp = timestamp, SkipsMetadata = true, Payload = payload };
        for (var isRetry = false; ; isRetry = true)
        {
            foreach (var text in statements.Select(static statement => statement.Text).Distinct().Where(text => isRetry || !_prepared.ContainsKey(text)))
            {
                _prepared[text] = await PrepareAsync(text, CancellationToken.None);
            }

            try
            {
                return await AskAsync(statements.Count == 1 ? WriteExecute : WriteBatch, CancellationToken.None);
            }
            catch (CqlErrorException e) when (e.Code == CqlErrorException.Unprepared && !isRetry)
            {
                // The node has evicted a statement from its cache.
            }
        }

        void WriteExecute(FrameWriter frame)
        {
            parameters.BeginExecute(frame, _prepared[statements[0].Text].Span);
            frame.Write(statements[0].Values.Span);
            parameters.EndExecute(frame);
        }

        void WriteBatch(FrameWriter frame)
        {
            parameters.BeginBatch(frame, RequestParameters.UnloggedBatch, statements.Count);
            foreach (var (text, values) in statements)
            {
                frame.WriteByte(1);
                frame.WriteShortBytes(_prepared[text].Span);
                frame.Write(values.Span);
            }

            parameters.EndBatch(frame);
        }
    }

    public async ValueTask DisposeAsync()
    {
        connection.Dispose();
        await Closed;
    }

    private async Task<CqlResult> AskAsync(Action<FrameWriter> write, CancellationToken cancellationToken)
    {
        try
        {
            using var response = await connection.SendAsync(write, Connection.NoDeadline, cancellationToken);
            return response.ToResult();
        }
        catch (Exception e) when (e is MalformedDataException or NotSentException)
        {
            throw new IOException(e.Message, e);
        }
    }
}
