using System.Buffers.Binary;
using System.Collections.Concurrent;
using Coterie.Model;
using Coterie.Model.Consistency;
using Coterie.Protocol;

namespace Coterie.Clients.Cql;

/// <summary>
/// A connection with many requests in flight, each awaited separately, like a driver's connection to a node. Thread-safe. Once broken it
/// stays broken, and all requests in flight fail with an <see cref="IOException"/>.
/// </summary>
public sealed class PipelinedConnection : IAsyncDisposable
{
    /// <summary>The most requests in flight. A request that its caller abandoned counts until its response arrives.</summary>
    public const int InFlightMax = 4_096;

    private readonly Stream _stream;
    private readonly Lock _gate = new();
    private readonly TaskCompletionSource<CqlResult>?[] _awaited = new TaskCompletionSource<CqlResult>?[InFlightMax];
    private readonly Stack<short> _free = new(Enumerable.Range(0, InFlightMax).Reverse().Select(static stream => (short)stream));

    /// <summary>Frames not yet written to the socket.</summary>
    private readonly FrameWriter _unsent = new();
    private readonly ConcurrentDictionary<string, ReadOnlyMemory<byte>> _prepared = new(StringComparer.Ordinal);
    private readonly Task _receiving;
    private readonly bool _coalesces;
    private bool _isSending;
    private Exception? _broken;

    private PipelinedConnection(Stream stream, bool coalesces)
    {
        _stream = stream;
        _coalesces = coalesces;
        _receiving = ReceiveAsync();
    }

    /// <summary>Completes when the connection has broken or has been closed.</summary>
    public Task Closed => _receiving;

    public int InFlight
    {
        get
        {
            lock (_gate)
            {
                return InFlightMax - _free.Count;
            }
        }
    }

    /// <param name="coalesces">Whether to delay each request briefly to coalesce writes, trading latency for throughput.</param>
    /// <exception cref="IOException">The server is unreachable or does not speak CQL.</exception>
    public static async Task<PipelinedConnection> ConnectAsync(CqlServer server, CancellationToken cancellationToken, bool coalesces = false)
    {
        var connection = new PipelinedConnection(await server.OpenAsync(cancellationToken), coalesces);
        try
        {
            await connection.StartUpAsync(server.Credentials).WaitAsync(cancellationToken);
            return connection;
        }
        catch
        {
            await connection.DisposeAsync();
            throw;
        }
    }

    /// <summary>Executes a statement, preparing it on first use on this connection.</summary>
    /// <param name="timestamp">The client-side write timestamp, in microseconds.</param>
    /// <exception cref="CqlErrorException">The server rejected the statement or failed to execute it.</exception>
    /// <exception cref="IOException">The connection broke; the statement's outcome is unknown.</exception>
    public Task<CqlResult> ExecuteAsync(CqlStatement statement, ConsistencyLevel level, long timestamp) =>
        ExecuteAsync(statement.Text, id => Send((frame, stream) => RequestFrames.WriteExecute(frame, stream, id.Span, level, statement.Values, timestamp)));

    /// <summary>Executes a statement with serialized values: their count, then each [value], which may be null or unset.</summary>
    /// <exception cref="CqlErrorException">The server rejected the statement or failed to execute it.</exception>
    /// <exception cref="IOException">The connection broke; the statement's outcome is unknown.</exception>
    public Task<CqlResult> ExecuteAsync(string statement, ReadOnlyMemory<byte> values, ConsistencyLevel level, long timestamp) =>
        ExecuteAsync(statement, id => Send((frame, stream) => RequestFrames.WriteExecute(frame, stream, id.Span, level, values.Span, timestamp)));

    /// <summary>Executes the statements as one unlogged batch, which is not atomic across partitions.</summary>
    /// <param name="statements">Each statement with its serialized values: their count, then each [value].</param>
    /// <exception cref="CqlErrorException">The server rejected the batch or failed to execute it.</exception>
    /// <exception cref="IOException">The connection broke; the batch's outcome is unknown.</exception>
    public async Task<CqlResult> ExecuteBatchAsync(IReadOnlyList<(string Statement, ReadOnlyMemory<byte> Values)> statements, ConsistencyLevel level, long timestamp)
    {
        try
        {
            return await SendBatchAsync(statements, level, timestamp);
        }
        catch (CqlErrorException e) when (e.Code == CqlErrorException.Unprepared)
        {
            foreach (var (statement, _) in statements)
            {
                _prepared.TryRemove(statement, out _);
            }

            return await SendBatchAsync(statements, level, timestamp);
        }
    }

    public async ValueTask DisposeAsync()
    {
        await _stream.DisposeAsync();
        await _receiving;
    }

    private async Task StartUpAsync(CqlCredentials? credentials)
    {
        try
        {
            await Send(RequestFrames.WriteStartup);
        }
        catch (CredentialsNeededException) when (credentials is not null)
        {
            await Send(credentials.Write);
        }
    }

    private async Task<CqlResult> ExecuteAsync(string text, Func<ReadOnlyMemory<byte>, Task<CqlResult>> execute)
    {
        try
        {
            return await execute(await PreparedAsync(text));
        }
        catch (CqlErrorException e) when (e.Code == CqlErrorException.Unprepared)
        {
            // The server evicted the statement from its cache. Prepare it again.
            _prepared.TryRemove(text, out _);
            return await execute(await PreparedAsync(text));
        }
    }

    private async Task<CqlResult> SendBatchAsync(IReadOnlyList<(string Statement, ReadOnlyMemory<byte> Values)> statements, ConsistencyLevel level, long timestamp)
    {
        var prepared = new (ReadOnlyMemory<byte> Id, ReadOnlyMemory<byte> Values)[statements.Count];
        for (var i = 0; i < prepared.Length; i++)
        {
            prepared[i] = (await PreparedAsync(statements[i].Statement), statements[i].Values);
        }

        return await Send((frame, stream) => RequestFrames.WriteBatch(frame, stream, prepared, level, timestamp));
    }

    private async ValueTask<ReadOnlyMemory<byte>> PreparedAsync(string text)
    {
        if (_prepared.TryGetValue(text, out var known))
        {
            return known;
        }

        var result = await Send((frame, stream) => RequestFrames.WritePrepare(frame, stream, text));
        var id = result.PreparedId ?? throw new IOException("The server did not prepare the statement");
        _prepared[text] = id;
        return id;
    }

    private Task<CqlResult> Send(Action<FrameWriter, short> write)
    {
        var answer = new TaskCompletionSource<CqlResult>(TaskCreationOptions.RunContinuationsAsynchronously);
        lock (_gate)
        {
            if (_broken is { } broken)
            {
                return Task.FromException<CqlResult>(new IOException(broken.Message, broken));
            }

            if (!_free.TryPop(out var stream))
            {
                return Task.FromException<CqlResult>(new IOException($"{InFlightMax} requests are already in flight"));
            }

            var start = _unsent.WrittenCount;
            try
            {
                write(_unsent, stream);
            }
            catch
            {
                _unsent.AbandonFrame();
                _free.Push(stream);
                throw;
            }

            _awaited[stream] = answer;

            // The codec marks every frame as a response. Clear that bit.
            _unsent.PatchInt(start, BinaryPrimitives.ReadInt32BigEndian(_unsent.Written[start..]) & int.MaxValue);
            if (_isSending)
            {
                return answer.Task;
            }

            _isSending = true;
        }

        // Not awaited: a failed send breaks the connection, which fails the returned task.
        _ = SendUnsentAsync();
        return answer.Task;
    }

    private async Task SendUnsentAsync()
    {
        try
        {
            while (true)
            {
                if (_coalesces)
                {
                    await Task.Yield();
                }

                ReadOnlyMemory<byte> bytes;
                lock (_gate)
                {
                    if (_unsent.WrittenCount == 0)
                    {
                        _isSending = false;
                        return;
                    }

                    bytes = _unsent.Written.ToArray();
                    _unsent.Clear();
                }

                await _stream.WriteAsync(bytes);
            }
        }
        catch (Exception e) when (e is IOException or ObjectDisposedException)
        {
            Break(e);
        }
    }

    private async Task ReceiveAsync()
    {
        try
        {
            var reader = new ExactReader(_stream);
            var headerBytes = new byte[FrameHeader.Size];
            while (true)
            {
                await reader.ReadAsync(headerBytes, CancellationToken.None);
                var header = FrameHeader.Read(headerBytes);
                if (!header.IsResponse || header.Length < 0 || header.Length > Limits.PeerFrameBytesMax)
                {
                    throw new IOException("The server does not speak CQL's native protocol v4");
                }

                var body = new byte[header.Length];
                await reader.ReadAsync(body, CancellationToken.None);
                Answer(header, body);
            }
        }
        catch (Exception e) when (e is ObjectDisposedException or IOException or MalformedDataException)
        {
            Break(e);
        }
    }

    private void Answer(FrameHeader header, byte[] body)
    {
        TaskCompletionSource<CqlResult>? answer = null;
        lock (_gate)
        {
            if (header.Stream is >= 0 and < InFlightMax)
            {
                (answer, _awaited[header.Stream]) = (_awaited[header.Stream], null);
            }

            if (answer is null)
            {
                throw new IOException($"The server sent an unexpected response on stream {header.Stream}");
            }

            _free.Push(header.Stream);
        }

        try
        {
            answer.SetResult(ResponseFrames.Read(header, body));
        }
        catch (Exception e) when (e is CqlErrorException or CredentialsNeededException)
        {
            answer.SetException(e);
        }
        catch (Exception e)
        {
            answer.SetException(new IOException(e.Message, e));
            throw;
        }
    }

    private void Break(Exception reason)
    {
        List<TaskCompletionSource<CqlResult>> unanswered;
        lock (_gate)
        {
            _broken ??= reason;
            unanswered = [.. _awaited.OfType<TaskCompletionSource<CqlResult>>()];
            Array.Clear(_awaited);
        }

        foreach (var answer in unanswered)
        {
            answer.TrySetException(new IOException(reason.Message, reason));
        }

        _stream.Dispose();
    }
}
