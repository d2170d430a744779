using Coterie.Model;
using Coterie.Model.Consistency;
using Coterie.Protocol;

namespace Coterie.Clients.Cql;

/// <summary>
/// A small native protocol v4 client for the shell and for checks. It sends one request at a time; the load generator has its own
/// connection with many in flight. Applications should use a driver instead.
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

    /// <summary>Whether requests ask the server for a trace; see <see cref="CqlResult.TraceId"/>.</summary>
    public bool IsTraced { get; set; }

    /// <summary>The serial consistency of conditional writes, SERIAL or LOCAL_SERIAL. Null for the server's default.</summary>
    public ConsistencyLevel? SerialLevel { get; set; }

    /// <exception cref="IOException">The server is unreachable or does not speak CQL.</exception>
    /// <exception cref="CqlErrorException">The server refused the connection.</exception>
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

    /// <summary>Opens a connection, executes one statement at QUORUM and closes the connection.</summary>
    /// <exception cref="CqlErrorException">The server rejected the statement or failed to execute it.</exception>
    /// <exception cref="IOException">The server is unreachable, or the connection broke.</exception>
    public static async Task<CqlResult> ExecuteAsync(CqlServer server, string statement, CancellationToken cancellationToken)
    {
        await using var connection = await ConnectAsync(server, cancellationToken);
        return await connection.QueryAsync(statement, ConsistencyLevel.Quorum, cancellationToken);
    }

    public Task<CqlResult> QueryAsync(string statement, ConsistencyLevel level, CancellationToken cancellationToken) =>
        QueryAsync(statement, level, pageSize: 0, pagingState: null, cancellationToken);

    /// <exception cref="CqlErrorException">The server rejected the statement or failed to execute it.</exception>
    /// <exception cref="IOException">The connection broke; the statement's outcome is unknown.</exception>
    public Task<CqlResult> QueryAsync(
        string statement, ConsistencyLevel level, int pageSize, ReadOnlyMemory<byte>? pagingState, CancellationToken cancellationToken) =>
        QueryAsync(statement, level, pageSize, pagingState, default, cancellationToken);

    /// <summary>Executes a statement and requests a replica report (<see cref="CqlResult.Vote"/>).</summary>
    /// <exception cref="CqlErrorException">The server rejected the statement or failed to execute it.</exception>
    /// <exception cref="IOException">The connection broke (outcome unknown), or the response is malformed.</exception>
    public Task<CqlResult> QueryWithReportAsync(
        string statement, ConsistencyLevel level, int pageSize, ReadOnlyMemory<byte>? pagingState, CancellationToken cancellationToken) =>
        QueryAsync(statement, level, pageSize, pagingState, new PayloadRequest(0, WantsReport: true), cancellationToken);

    /// <summary>Executes a statement, without paging, on a given number of replicas and requests a replica report.</summary>
    /// <param name="required">How many replicas must reply; 0 to use the consistency level.</param>
    /// <exception cref="CqlErrorException">The server rejected the statement or failed to execute it.</exception>
    /// <exception cref="IOException">The connection broke; the statement's outcome is unknown.</exception>
    public Task<CqlResult> QueryWithReportAsync(string statement, ConsistencyLevel level, int required, CancellationToken cancellationToken) =>
        QueryAsync(statement, level, pageSize: 0, pagingState: null, new PayloadRequest(required, WantsReport: true), cancellationToken);

    public async Task<ReadOnlyMemory<byte>> PrepareAsync(string statement, CancellationToken cancellationToken)
    {
        _frame.Clear();
        RequestFrames.WritePrepare(_frame, Stream, statement);
        var result = await ExchangeAsync(cancellationToken);
        return result.PreparedId ?? throw new IOException("The server did not prepare the statement");
    }

    /// <summary>Prepares the statement and returns the names and types of its bind markers.</summary>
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
