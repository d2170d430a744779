using System.Buffers;
using System.IO.Pipelines;
using System.Net;
using Coterie.Cluster.Transport;
using Coterie.Model;
using Coterie.Protocol;
using Coterie.Server.Cql.Messages;

namespace Coterie.Server.Cql.Connections;

/// <summary>
/// One client's connection: takes frames out of the stream as they become complete, has each answered by itself, and puts the answers
/// together for the flusher.
/// </summary>
/// <remarks>
/// Invariants. Every frame is answered exactly once.
/// A stream is free again before its answer can be read. The connection ends only after its last request has: requests hold memory and
/// places that are the connection's to give back. State: OPTIONS or STARTUP first (<see cref="Session.IsReady"/>), then everything but
/// a second STARTUP; which message may come when is decided by the dispatcher, what may come at all here.
/// </remarks>
internal sealed class CqlConnection
{
    private readonly INetworkConnection _transport;
    private readonly ConnectionServices _services;
    private readonly CqlFrameDecoder _frames;
    private readonly RequestsInFlight _requests = new();
    private readonly FrameWriter _direct = new();
    private readonly ConnectionOutput _output;
    private PipeReader _input;
    private long _partialCharged;
    private long _partialSince;
    private long _requestCount;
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

    /// <summary>Broken off, and about to end.</summary>
    public bool IsDropped => Volatile.Read(ref _dropped);

    public IPEndPoint RemoteEndPoint => _transport.RemoteEndPoint;

    public bool IsEncrypted => _transport.IsEncrypted;

    /// <summary>Requests that have come, with those that are being answered.</summary>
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

    /// <summary>Runs until the client is gone, is refused, or <see cref="Stop"/> is called. Never throws for what the client does.</summary>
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
            await _requests.WaitForNoneAsync();
            _services.Pool.Budget.Return(_partialCharged);
            ReleaseInput();
            _output.Finish();
            await FlushRestAsync(flusher);
            await _transport.DisposeAsync();
        }
    }

    /// <summary>Stops reading: what is in flight is answered, then the connection closes.</summary>
    public void Stop()
    {
        _stopReading = true;
        _transport.Input.CancelPendingRead();
    }

    public void Abort() => _transport.Abort();

    /// <summary>Breaks it off for what its client does. It counts once, however long it then takes to end.</summary>
    public void Drop()
    {
        if (!Interlocked.Exchange(ref _dropped, true))
        {
            _services.Counters.ConnectionsDropped.Increment();
            Abort();
        }
    }

    /// <summary>Sends frames that answer nothing: events.</summary>
    public void Push(ReadOnlySpan<byte> frames) => Send(frames);

    /// <summary>The request's answer is written: it goes out, and the request goes back to its pool.</summary>
    public void Answered(ClientRequest request)
    {
        var elapsed = _services.Time.GetElapsedTime(request.ArrivedAt);
        _services.Counters.Answered(request.Kind, elapsed);
        _services.Slow?.Look(request, elapsed);
        _requests.FreeStream(request.Header.Stream);

        // Between these two the client may already use the stream again; the request still counts, so the connection cannot end.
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
            var result = await _input.ReadAsync();
            var buffer = result.Buffer;
            while (!TakeFrames(ref buffer))
            {
                // The time of a frame that is arriving begins anew: the wait is this node's fault, not the client's.
                ReturnPartial();
                Volatile.Write(ref _partialSince, 0);
                await WaitForRoomAsync();
            }

            if (Session.UsesSegments && !_readsSegments)
            {
                // What has come after STARTUP is looked at anew.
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

    /// <summary>Completes when there is room for another answer.</summary>
    private async ValueTask WaitForRoomAsync()
    {
        await _output.WaitForRoomAsync();
        await _requests.WaitForRoomAsync();
    }

    /// <summary>Takes the frames that have come. False: more may stand there, and there is no room for their answers.</summary>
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

        request.Start(_services.Dispatcher);
    }

    private void AnswerWith(ClientRequest request, Exception e)
    {
        request.Response.BeginFrame(FrameFlags.None);
        CqlErrors.Write(request.Response, e);
        request.Response.EndFrame(Opcode.Error, request.Header.Stream, request.Header.Version);
        Answered(request);
    }

    /// <summary>Takes the stream, a place in flight and the bytes; or answers why not.</summary>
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

        if (!_services.Pool.Budget.TryTake(charged))
        {
            _requests.Withdraw(header.Stream);
            _services.Counters.Overloaded.Increment();
            Refuse(header.Stream, ErrorCode.Overloaded, RequestBudget.Refusal, closes: false);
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
        }

        if (_output.Append(frames) == ConnectionOutput.AppendResult.OverLimit)
        {
            _services.Log.ClientDoesNotRead(RemoteEndPoint);
            Drop();
        }
    }

    /// <summary>
    /// Counts what has arrived of a frame that is not complete, so that many half-sent frames cannot fill the memory: over the budget the
    /// frame is refused and the rest of it skipped.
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

    /// <summary>A frame that has arrived up to here is not charged: it is no more than a socket's buffer.</summary>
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
