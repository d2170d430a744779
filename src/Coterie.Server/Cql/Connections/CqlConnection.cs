using System.Buffers;
using System.IO.Pipelines;
using System.Net;
using Coterie.Cluster.Transport;
using Coterie.Protocol;
using Coterie.Server.Cql.Messages;

namespace Coterie.Server.Cql.Connections;

/// <summary>A client connection: decodes frames, dispatches each request independently, and queues responses for flushing.</summary>
/// <remarks>
/// Invariants: every frame is answered exactly once. A stream id is freed before the client can read its response. The connection ends only
/// after its last request, because requests hold memory and in-flight slots that it must release. OPTIONS or STARTUP comes first
/// (<see cref="Session.IsReady"/>), then anything but a second STARTUP. The dispatcher checks the order of messages; this class checks the
/// frames.
/// </remarks>
internal sealed class CqlConnection
{
    /// <summary>
    /// Starting a request costs more than reading it. So after this many, the connection reads on: requests must wait here, where they are
    /// counted and timed, and not in the client's socket.
    /// </summary>
    internal const int StartsPerRead = 128;

    private readonly INetworkConnection _transport;
    private readonly ConnectionServices _services;
    private readonly CqlFrameDecoder _frames;
    private readonly RequestsInFlight _requests = new();
    private readonly Queue<ClientRequest> _unstarted = [];
    private readonly FrameWriter _direct = new();
    private readonly ConnectionOutput _output;
    private PipeReader _input;
    private long _partialCharged;
    private long _partialSince;
    private long _requestCount;
    private int _startsLeft;
    private bool _closing;
    private bool _readsSegments;
    private bool _dropped;
    private volatile bool _stopReading;

    public CqlConnection(INetworkConnection transport, ConnectionServices services)
    {
        _transport = transport;
        _services = services;
        _input = transport.Input;
        _frames = new CqlFrameDecoder(Session);
        _output = new ConnectionOutput(transport.Output, Session, services.Time, services.Counters);
        OpenedAt = services.Time.GetTimestamp();
    }

    public Session Session { get; } = new();

    public long OpenedAt { get; }

    /// <summary>Whether the connection was aborted and is about to end.</summary>
    public bool IsDropped => Volatile.Read(ref _dropped);

    public IPEndPoint RemoteEndPoint => _transport.RemoteEndPoint;

    public bool IsEncrypted => _transport.IsEncrypted;

    /// <summary>The number of requests received, including those in flight.</summary>
    public long RequestCount => Volatile.Read(ref _requestCount);

    public TimeSpan StalledFor => _output.StalledFor();

    /// <summary>How long a large frame has been arriving; zero if none is.</summary>
    public TimeSpan ArrivingFor
    {
        get
        {
            var since = Volatile.Read(ref _partialSince);
            return since == 0 ? TimeSpan.Zero : _services.Time.GetElapsedTime(since);
        }
    }

    /// <summary>Runs until the client disconnects or is refused, or <see cref="Stop"/> is called. Client errors never throw.</summary>
    public async Task RunAsync()
    {
        var flusher = _output.RunAsync();
        try
        {
            await ReadAsync();
        }
        catch (MalformedDataException e)
        {
            Refuse(0, ErrorCode.Protocol, e.Message, closes: true);
        }
        catch (Exception e) when (e is IOException or OperationCanceledException or InvalidOperationException)
        {
            _services.Log.ConnectionLost(RemoteEndPoint, e.Message);
        }
        finally
        {
            StartAll();
            await _requests.WaitForNoneAsync();
            _services.Pool.Budget.Return(_partialCharged);
            ReleaseInput();
            _output.Finish();
            await FlushRestAsync(flusher);
            await _transport.DisposeAsync();
        }
    }

    /// <summary>Stops reading. The requests in flight are answered, then the connection closes.</summary>
    public void Stop()
    {
        _stopReading = true;
        _transport.Input.CancelPendingRead();
    }

    public void Abort() => _transport.Abort();

    /// <summary>Aborts the connection because the client misbehaved. Repeated calls count as one drop.</summary>
    public void Drop()
    {
        if (!Interlocked.Exchange(ref _dropped, true))
        {
            _services.Counters.ConnectionsDropped.Increment();
            Abort();
        }
    }

    /// <summary>Sends event frames, which are not responses to a request.</summary>
    public void Push(ReadOnlySpan<byte> frames) => Send(frames);

    /// <summary>Sends a request's finished response and returns the request to its pool.</summary>
    public void Answered(ClientRequest request)
    {
        var elapsed = _services.Time.GetElapsedTime(request.ArrivedAt);
        _services.Counters.Answered(request.Kind, request.Table, elapsed);
        _services.Shedder.Answered(elapsed);
        _services.OnAnswered?.Invoke(request, elapsed);
        _requests.FreeStream(request.Header.Stream);

        // The client may reuse the stream id from here on. The request counts as in flight until End, so the connection stays open.
        var answer = request.Response.Written;
        var bytes = answer.Length;
        Send(answer);
        request.Release();
        _requests.End(bytes);
    }

    private async Task ReadAsync()
    {
        while (!_closing && !_stopReading)
        {
            await WaitForRoomAsync();
            var reading = _input.ReadAsync();
            while (!reading.IsCompleted && _unstarted.TryDequeue(out var request))
            {
                request.Start(_services.Dispatcher);
            }

            var result = await reading;
            _startsLeft = StartsPerRead;
            StartSome();
            var buffer = result.Buffer;
            while (!TakeFrames(ref buffer))
            {
                // Reset the partial frame's deadline: this node causes the wait, not the client.
                ReturnPartial();
                Volatile.Write(ref _partialSince, 0);
                await WaitForRoomAsync();
            }

            if (Session.UsesSegments && !_readsSegments)
            {
                // Read the bytes that followed STARTUP again, as segments.
                _input.AdvanceTo(buffer.Start);
                _input = new SegmentReader(_input, Session.Compresses);
                _readsSegments = true;
                continue;
            }

            ChargePartial(ref buffer);
            _input.AdvanceTo(buffer.Start, buffer.End);
            if (result.IsCompleted)
            {
                return;
            }
        }
    }

    /// <summary>Completes when there is room for another response.</summary>
    private async ValueTask WaitForRoomAsync()
    {
        await StartAllBefore(_output.WaitForRoomAsync());
        await StartAllBefore(_requests.WaitForRoomAsync());

        // Requests that have not started take room too, and would never free it.
        ValueTask StartAllBefore(ValueTask room)
        {
            if (!room.IsCompleted)
            {
                StartAll();
            }

            return room;
        }
    }

    /// <summary>Handles the complete frames in the buffer. Returns false if it stopped because there is no room for responses.</summary>
    private bool TakeFrames(ref ReadOnlySequence<byte> buffer)
    {
        while (!_closing && !_stopReading)
        {
            if (!_requests.HasRoom || !_output.HasRoom)
            {
                return false;
            }

            if (!_frames.TryTake(ref buffer, out var frame))
            {
                return true;
            }

            if (frame.Refusal is { } refusal)
            {
                if (refusal.IsTls)
                {
                    _services.Refusals.Refused(_transport, "it speaks TLS, which is off here (Cql:Tls)");
                }

                Refuse(refusal.Stream, refusal.Code, refusal.Message, refusal.Closes);
            }
            else
            {
                TakeRequest(frame.Header, frame.Body);
                if (Session.UsesSegments != _readsSegments)
                {
                    return true;
                }
            }
        }

        return true;
    }

    private void TakeRequest(in FrameHeader header, in ReadOnlySequence<byte> body)
    {
        ReturnPartial();
        Volatile.Write(ref _partialSince, 0);
        var isCompressed = (header.Flags & FrameFlags.Compressed) != 0 && header.Version == ProtocolVersions.V4;
        if (!TryBegin(header, out var charged))
        {
            return;
        }

        var request = _services.Pool.Rent();
        request.Load(this, header, body, charged, _services.Time.GetTimestamp());
        _services.Counters.Requests.Increment();
        _services.Shedder.Began();
        Volatile.Write(ref _requestCount, _requestCount + 1);
        try
        {
            if (isCompressed)
            {
                if (!Session.Compresses)
                {
                    throw new MalformedDataException("A frame is compressed, and no compression was agreed on at STARTUP");
                }

                request.Decompress();
            }
        }
        catch (Exception e) when (e is MalformedDataException or ClientErrorException)
        {
            _services.Counters.Overloaded.Add(e is ClientErrorException ? 1 : 0);
            AnswerWith(request, e);
            return;
        }

        _unstarted.Enqueue(request);
        StartSome();
    }

    /// <remarks>The handshake never waits, because it changes how the next bytes are read.</remarks>
    private void StartSome()
    {
        for (; (_startsLeft > 0 || !Session.IsReady) && _unstarted.TryDequeue(out var request); _startsLeft--)
        {
            request.Start(_services.Dispatcher);
        }
    }

    private void StartAll()
    {
        _startsLeft = _unstarted.Count;
        StartSome();
    }

    private void AnswerWith(ClientRequest request, Exception e)
    {
        request.Response.BeginFrame(FrameFlags.None);
        CqlErrors.Write(request.Response, e);
        request.Response.EndFrame(Opcode.Error, request.Header.Stream, request.Header.Version);
        Answered(request);
    }

    /// <summary>Reserves the stream id, an in-flight slot and memory. On failure, sends an error and returns false.</summary>
    private bool TryBegin(in FrameHeader header, out long charged)
    {
        charged = FrameHeader.Size + header.Length;
        if (_transport.Refusal is { } reason)
        {
            Refuse(header.Stream, ErrorCode.BadCredentials, reason, closes: true);
            return false;
        }

        var begun = _requests.Begin(header.Stream);
        if (begun == RequestsInFlight.BeginResult.StreamInUse)
        {
            Refuse(header.Stream, ErrorCode.Protocol, $"Stream {header.Stream} is in use: a request on it has not been answered", closes: true);
            return false;
        }

        if (begun == RequestsInFlight.BeginResult.TooMany)
        {
            _services.Counters.Overloaded.Increment();
            Refuse(header.Stream, ErrorCode.Overloaded, $"More than {Limits.CqlRequestsPerConnectionMax} requests are in flight on this connection", closes: false);
            return false;
        }

        // Heartbeats, logins and the statements with which a driver opens a connection are never shed: it would take the node for dead.
        var isShed = !_services.Shedder.HasRoom && _requestCount >= LoadShedder.OpeningRequests && header.Opcode is Opcode.Query or Opcode.Execute or Opcode.Batch;
        if (isShed || !_services.Pool.Budget.TryTake(charged))
        {
            _requests.Withdraw(header.Stream);
            _services.Counters.Overloaded.Increment();
            Refuse(header.Stream, ErrorCode.Overloaded, isShed ? LoadShedder.Refusal : RequestBudget.Refusal, closes: false);
            return false;
        }

        return true;
    }

    private void Refuse(short stream, ErrorCode code, string message, bool closes)
    {
        _direct.BeginFrame(FrameFlags.None);
        CqlErrors.Write(_direct, code, message);
        _direct.EndFrame(Opcode.Error, stream, Session.Version == 0 ? ProtocolVersions.Maximum : Session.Version);
        Send(_direct.Written);
        _direct.Clear();
        _closing |= closes;
    }

    private void Send(ReadOnlySpan<byte> frames)
    {
        _services.Counters.Responses.Increment();
        if (FrameHeader.OpcodeOf(frames) == Opcode.Error)
        {
            _services.Counters.Errors.Increment();
            if (CqlErrors.FailureOf(frames) is { } reason)
            {
                _services.Counters.Failures(reason).Increment();
            }
        }

        if (_output.Append(frames) == ConnectionOutput.AppendResult.OverLimit)
        {
            _services.Log.ClientDoesNotRead(RemoteEndPoint);
            Drop();
        }
    }

    /// <summary>
    /// Charges an incomplete frame to the memory budget, so that many half-sent frames cannot exhaust memory. If the budget is exceeded,
    /// the frame is rejected and the rest of it is skipped.
    /// </summary>
    private void ChargePartial(ref ReadOnlySequence<byte> buffer)
    {
        ReturnPartial();
        if (buffer.Length <= PartialBytesFree || _closing)
        {
            Volatile.Write(ref _partialSince, 0);
            return;
        }

        if (_partialSince == 0)
        {
            Volatile.Write(ref _partialSince, Math.Max(1, _services.Time.GetTimestamp()));
        }

        if (_services.Pool.Budget.TryTake(buffer.Length))
        {
            _partialCharged = buffer.Length;
            return;
        }

        _services.Counters.Overloaded.Increment();
        Refuse(_frames.Skip(ref buffer), ErrorCode.Overloaded, RequestBudget.Refusal, closes: false);
    }

    /// <summary>Incomplete frames up to this size are not charged, because a socket buffer holds as much.</summary>
    private const int PartialBytesFree = 64 * 1024;

    private void ReleaseInput()
    {
        if (_readsSegments)
        {
            _input.Complete();
        }
    }

    private void ReturnPartial()
    {
        _services.Pool.Budget.Return(_partialCharged);
        _partialCharged = 0;
    }

    private async Task FlushRestAsync(Task flusher)
    {
        try
        {
            await flusher;
        }
        catch (Exception e) when (e is IOException or OperationCanceledException or InvalidOperationException)
        {
            _services.Log.ConnectionLost(RemoteEndPoint, e.Message);
        }
    }
}
