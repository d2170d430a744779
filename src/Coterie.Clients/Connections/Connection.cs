using System.Buffers.Binary;
using System.Net;
using Coterie.Clients.Cql;
using Coterie.Model;
using Coterie.Model.Pooling;
using Coterie.Protocol;

namespace Coterie.Clients.Connections;

/// <summary>
/// A connection of native protocol v4 with many requests in flight. Thread-safe. Once it breaks, its requests fail with an
/// <see cref="IOException"/>, and later ones with a <see cref="NotSentException"/>.
/// </summary>
internal sealed class Connection(Stream stream, IPEndPoint address) : IDisposable
{
    public const long NoDeadline = long.MaxValue;

    private const int ReadBytes = 16 * 1024;
    private const int WriteBytesMax = 256 * 1024;
    private const int CompressedBytesMin = 512;

    private readonly Lock _lock = new();

    /// <summary>The frames that wait for the write in progress to end.</summary>
    private byte[] _unsent = [];
    private int _unsentBytes;
    private bool _isSending;
    private bool _compresses;
    private volatile bool _hasProgressed;
    private int _answers;
    private volatile Exception? _failure;

    public Streams Streams { get; } = new();

    public int InFlight => Streams.InFlight;

    /// <summary>Completes when the connection has broken or has been closed. It never faults.</summary>
    public Task Closed { get; private set; } = Task.CompletedTask;

    /// <summary>Why the connection broke; null while it works.</summary>
    public Exception? Failure => _failure;

    /// <summary>Receives the type of each event, on the connection's read loop.</summary>
    public Action<string>? OnEvent { get; init; }

    /// <summary>Sends STARTUP and logs in. Closes the connection if that fails.</summary>
    /// <exception cref="IOException">The server does not speak CQL, or needs credentials.</exception>
    /// <exception cref="CqlErrorException">The server refused the connection.</exception>
    public async Task StartAsync(CqlCredentials? credentials, bool compresses, CancellationToken cancellationToken)
    {
        try
        {
            // Read only after the first request has its stream id: a server may send its refusal on that stream unasked.
            var startup = SendAsync(frame => RequestFrames.WriteStartup(frame, compresses), NoDeadline, cancellationToken);
            Closed = ReceiveAsync();
            var answer = OpcodeOf(await startup);
            if (answer == Opcode.Authenticate)
            {
                var login = credentials ?? throw new CredentialsNeededException();
                answer = OpcodeOf(await SendAsync(frame => RequestFrames.WriteLogin(frame, login), NoDeadline, cancellationToken));
            }

            _compresses = answer is Opcode.Ready or Opcode.AuthSuccess ? compresses : throw new IOException($"{address} answered {answer} to STARTUP");
        }
        catch (Exception e)
        {
            Dispose();
            if (e is MalformedDataException)
            {
                throw new IOException(e.Message, e);
            }

            throw;
        }
    }

    /// <summary>Disposes a response whose body is of no interest, and returns its opcode.</summary>
    /// <exception cref="CqlErrorException">The response is an ERROR.</exception>
    public static Opcode OpcodeOf(Response response)
    {
        using (response)
        {
            response.Open(out _);
            return response.Opcode;
        }
    }

    public ValueTask<Response> SendAsync(Action<FrameWriter> write, long deadline, CancellationToken cancellationToken)
    {
        using var scratch = new ScratchFrame();
        write(scratch.Frame);
        return SendAsync(scratch.Frame, deadline, cancellationToken);
    }

    /// <param name="frame">One complete request. It is copied before this method returns.</param>
    public ValueTask<Response> SendAsync(FrameWriter frame, long deadline, CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        if (_compresses && frame.WrittenCount >= CompressedBytesMin)
        {
            var opcode = FrameHeader.OpcodeOf(frame.Written);
            Lz4Body.Compress(frame);
            frame.EndRequest(opcode);
        }

        var response = Streams.Begin(deadline, out var id, cancellationToken);
        lock (_lock)
        {
            PooledArray.Reserve(ref _unsent, _unsentBytes, frame.WrittenCount);
            frame.Written.CopyTo(_unsent.AsSpan(_unsentBytes));
            BinaryPrimitives.WriteInt16BigEndian(_unsent.AsSpan(_unsentBytes + 2), id);
            _unsentBytes += frame.WrittenCount;
            if (_isSending)
            {
                return response;
            }

            _isSending = true;
        }

        _ = FlushAsync();
        return response;
    }

    /// <summary>Returns whether bytes have arrived since the last call, or a large request has made progress.</summary>
    public bool TakeProgress() => Interlocked.Exchange(ref _hasProgressed, false);

    /// <summary>Returns the number of frames that have arrived since the last call.</summary>
    public int TakeAnswers() => Interlocked.Exchange(ref _answers, 0);

    public void Break(Exception reason)
    {
        _failure ??= reason;
        Streams.Fail(reason);
        stream.Dispose();
    }

    public void Dispose() => Break(new IOException("The connection was closed"));

    private async Task FlushAsync()
    {
        try
        {
            await Scheduling.LeaveContext();
            while (true)
            {
                if (InFlight > 1)
                {
                    // Let the callers that are ready add their requests, so that one system call sends them all.
                    await Task.Yield();
                }

                byte[] bytes;
                int count;
                lock (_lock)
                {
                    (bytes, count, _unsent, _unsentBytes) = (_unsent, _unsentBytes, [], 0);
                }

                for (var at = 0; at < count; at += WriteBytesMax)
                {
                    await stream.WriteAsync(bytes.AsMemory(at, Math.Min(count - at, WriteBytesMax)));
                    if (count - at > WriteBytesMax)
                    {
                        _hasProgressed = true;
                    }
                }

                PooledArray.Return(bytes);
                lock (_lock)
                {
                    if (!(_isSending = _unsentBytes > 0))
                    {
                        return;
                    }
                }
            }
        }
        catch (Exception e)
        {
            Break(e);
        }
    }

    private async Task ReceiveAsync()
    {
        try
        {
            await Scheduling.LeaveContext();
            var (buffer, filled) = (new byte[ReadBytes], 0);
            var (header, body, bodyBytes) = (default(FrameHeader?), Array.Empty<byte>(), 0);
            while (await stream.ReadAsync(buffer.AsMemory(filled)) is > 0 and var received)
            {
                _hasProgressed = true;
                var rest = buffer.AsSpan(0, filled + received);
                while (header is not null || rest.Length >= FrameHeader.Size)
                {
                    if (header is null)
                    {
                        header = Checked(FrameHeader.Read(rest));
                        rest = rest[FrameHeader.Size..];
                    }

                    // The body grows as its bytes arrive, so a header alone cannot claim memory.
                    var count = Math.Min(rest.Length, header.Value.Length - bodyBytes);
                    PooledArray.Reserve(ref body, bodyBytes, count);
                    rest[..count].CopyTo(body.AsSpan(bodyBytes));
                    rest = rest[count..];
                    if ((bodyBytes += count) < header.Value.Length)
                    {
                        break;
                    }

                    Interlocked.Increment(ref _answers);
                    Deliver(header.Value.Stream, new Response(header.Value, body).Decompressed());
                    (header, body, bodyBytes) = (null, [], 0);
                }

                rest.CopyTo(buffer);
                filled = rest.Length;
            }

            Break(new IOException("The server closed the connection"));
        }
        catch (Exception e)
        {
            Break(e);
        }
    }

    private FrameHeader Checked(FrameHeader header) =>
        !header.IsResponse || !Enum.IsDefined(header.Opcode) || header.Length < 0
            ? throw new IOException($"The server at {address} does not speak CQL's native protocol v4; a node's CQL port is 9042 by default")
        : header.Length > Limits.CqlResponseBytesMax
            ? throw new IOException($"{address} sent a frame of {header.Length} bytes; the limit is {Limits.CqlResponseBytesMax}")
        : header;

    private void Deliver(short id, Response response)
    {
        if (Streams.TryComplete(id, response))
        {
            return;
        }

        using (response)
        {
            var reader = response.Open(out _);
            var type = response.Opcode == Opcode.Event ? reader.ReadString() : throw new IOException($"{address} sent an unexpected response on stream {id}");
            OnEvent?.Invoke(type);
        }
    }
}
