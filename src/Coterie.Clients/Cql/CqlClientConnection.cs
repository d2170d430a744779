using Coterie.Model;
using Coterie.Model.Consistency;
using Coterie.Protocol;

namespace Coterie.Clients.Cql;

/// <summary>
/// A small client of native protocol v4, for the shell and for checks: one request at a time. The load generator has a connection of its own
/// that keeps many in flight. Not for users, who have drivers.
/// </summary>
public sealed class CqlClientConnection : IAsyncDisposable
{
    private const short Stream = 0;
    private const byte RequestVersion = ProtocolVersions.V4;

    private readonly CqlServer _server;
    private readonly Stream _stream;
    private readonly ExactReader _reader;
    private readonly FrameWriter _frame = new();

    private CqlClientConnection(CqlServer server, Stream stream)
    {
        _server = server;
        _stream = stream;
        _reader = new ExactReader(stream);
    }

    /// <summary>Whether the server is asked to say where requests spend their time: <see cref="CqlResult.TraceId"/>.</summary>
    public bool IsTraced { get; set; }

    /// <summary>Which replicas agree on conditional writes, SERIAL or LOCAL_SERIAL; null: the server's default.</summary>
    public ConsistencyLevel? SerialLevel { get; set; }

    /// <exception cref="IOException">Nobody answers there, or what answers is not CQL.</exception>
    /// <exception cref="CqlErrorException">The server refused.</exception>
    public static async Task<CqlClientConnection> ConnectAsync(CqlServer server, CancellationToken cancellationToken)
    {
        var connection = new CqlClientConnection(server, await server.OpenAsync(cancellationToken));
        try
        {
            await connection.StartUpAsync(server.Credentials, cancellationToken);
            return connection;
        }
        catch
        {
            await connection.DisposeAsync();
            throw;
        }
    }

    /// <summary>One statement at QUORUM, on a connection of its own.</summary>
    /// <exception cref="CqlErrorException">The server refused the statement or could not do it.</exception>
    /// <exception cref="IOException">Nobody answers there, or the connection broke.</exception>
    public static async Task<CqlResult> ExecuteAsync(CqlServer server, string statement, CancellationToken cancellationToken)
    {
        await using var connection = await ConnectAsync(server, cancellationToken);
        return await connection.QueryAsync(statement, ConsistencyLevel.Quorum, cancellationToken);
    }

    public Task<CqlResult> QueryAsync(string statement, ConsistencyLevel level, CancellationToken cancellationToken) =>
        QueryAsync(statement, level, pageSize: 0, pagingState: null, cancellationToken);

    /// <exception cref="CqlErrorException">The server refused the statement or could not do it.</exception>
    /// <exception cref="IOException">The connection broke; whether the statement was done is unknown.</exception>
    public Task<CqlResult> QueryAsync(
        string statement, ConsistencyLevel level, int pageSize, ReadOnlyMemory<byte>? pagingState, CancellationToken cancellationToken) =>
        QueryAsync(statement, level, pageSize, pagingState, default, cancellationToken);

    /// <summary>The same, and asks for the vote of the replicas: <see cref="CqlResult.Vote"/>.</summary>
    /// <exception cref="CqlErrorException">The server refused the statement or could not do it.</exception>
    /// <exception cref="IOException">The connection broke, and whether the statement was done is unknown; or, around a <see cref="MalformedDataException"/>, the answer cannot be read.</exception>
    public Task<CqlResult> QueryWithVoteAsync(
        string statement, ConsistencyLevel level, int pageSize, ReadOnlyMemory<byte>? pagingState, CancellationToken cancellationToken) =>
        QueryAsync(statement, level, pageSize, pagingState, new PayloadRequest(0, WantsVote: true), cancellationToken);

    /// <summary>The same for any number of replicas, whole.</summary>
    /// <param name="required">How many replicas must answer; 0: as the level says.</param>
    /// <exception cref="CqlErrorException">The server refused the statement or could not do it.</exception>
    /// <exception cref="IOException">The connection broke; whether the statement was done is unknown.</exception>
    public Task<CqlResult> QueryWithVoteAsync(string statement, ConsistencyLevel level, int required, CancellationToken cancellationToken) =>
        QueryAsync(statement, level, pageSize: 0, pagingState: null, new PayloadRequest(required, WantsVote: true), cancellationToken);

    public async Task<ReadOnlyMemory<byte>> PrepareAsync(string statement, CancellationToken cancellationToken)
    {
        _frame.Clear();
        RequestFrames.WritePrepare(_frame, Stream, statement);
        var result = await ExchangeAsync(cancellationToken);
        return result.PreparedId ?? throw new IOException("The server did not prepare the statement");
    }

    /// <summary>What the markers of a statement take, by name and type.</summary>
    /// <exception cref="CqlErrorException">The server refused the statement.</exception>
    /// <exception cref="IOException">The connection broke.</exception>
    public async Task<IReadOnlyList<CqlColumn>> MarkersAsync(string statement, CancellationToken cancellationToken)
    {
        _frame.Clear();
        RequestFrames.WritePrepare(_frame, Stream, statement);
        return (await ExchangeAsync(cancellationToken)).Markers;
    }

    public ValueTask DisposeAsync() => _stream.DisposeAsync();

    private Task<CqlResult> QueryAsync(
        string statement, ConsistencyLevel level, int pageSize, ReadOnlyMemory<byte>? pagingState, PayloadRequest payload, CancellationToken cancellationToken)
    {
        _frame.Clear();
        RequestFrames.WriteQuery(_frame, Stream, statement, level, SerialLevel, pageSize, pagingState, payload);
        return ExchangeAsync(cancellationToken);
    }

    private async Task StartUpAsync(CqlCredentials? credentials, CancellationToken cancellationToken)
    {
        RequestFrames.WriteStartup(_frame, Stream);
        try
        {
            await ExchangeAsync(cancellationToken);
        }
        catch (CredentialsNeededException) when (credentials is not null)
        {
            _frame.Clear();
            credentials.Write(_frame, Stream);
            await ExchangeAsync(cancellationToken);
        }
    }

    private async Task<CqlResult> ExchangeAsync(CancellationToken cancellationToken)
    {
        try
        {
            var request = _frame.Written.ToArray();
            request[0] = RequestVersion;
            request[1] |= (byte)(IsTraced ? FrameFlags.Tracing : FrameFlags.None);
            await _stream.WriteAsync(request, cancellationToken);
            var headerBytes = new byte[FrameHeader.Size];
            await _reader.ReadAsync(headerBytes, cancellationToken);
            var header = FrameHeader.Read(headerBytes);
            if (!header.IsResponse || header.Length < 0 || header.Length > Limits.PeerFrameBytesMax)
            {
                throw new IOException($"The server at {_server} does not speak CQL's native protocol v4; a node's CQL port is 9042 by default");
            }

            var body = new byte[header.Length];
            await _reader.ReadAsync(body, cancellationToken);
            return ResponseFrames.Read(header, body);
        }
        catch (MalformedDataException e)
        {
            throw new IOException(e.Message, e);
        }
    }
}
