using System.Net;

namespace Coterie.Cluster.Transport;

/// <summary>A connection opened by a peer, which carries its requests and this node's replies.</summary>
internal sealed class IncomingConnection(
    TransportContext context,
    INetworkConnection connection,
    VerbDispatcher dispatcher,
    HeldRequests held,
    RefusalMemory refusals) : IReplyChannel, IFrameReceiver
{
    private readonly FrameSender _writer = new(context.Clock, context.Counters, context.Options.QueuedBytesMax);
    private readonly TransitDelay _transit = new();

    private Handshake _theirs;
    private Epoch _lastEpoch;
    private Epoch _judgedAt;

    public NodeId Peer { get; private set; }

    /// <summary>The peer's address, if it was refused because it belongs to another cluster.</summary>
    public IPEndPoint? OtherCluster { get; private set; }

    /// <summary>Raised after a successful handshake, which shows that the peer is up.</summary>
    public event Action<NodeId>? Greeted;

    public async Task RunAsync()
    {
        var isRefused = false;
        try
        {
            isRefused = !await ShakeHandsAsync();
            if (!isRefused)
            {
                Greeted?.Invoke(Peer);
                await ServeAsync();
            }
        }
        catch (BrokenInvariantException exception)
        {
            context.Broken(exception);
        }
        catch (MalformedDataException exception)
        {
            context.Counters.MalformedFrames.Increment();
            refusals.Malformed(connection.RemoteEndPoint, exception.Message);
        }
        catch (Exception)
        {
            // Nothing to report: the connection has ended, and the peer detects that itself.
        }
        finally
        {
            _writer.Close();

            // A reset could discard the refusal, from which a peer with a wrong clock learns the time.
            if (!isRefused)
            {
                connection.Abort();
            }

            await connection.DisposeAsync();
        }
    }

    public void Abort() => connection.Abort();

    public void Reply(ulong requestId, ReplyStatus status, ReadOnlySpan<byte> body)
    {
        if (body.Length > PeerFrame.BodyBytesMax)
        {
            // Send a failure instead of throwing: the caller may be on a thread that must not throw.
            context.Counters.FailedRequests.Increment();
            status = ReplyStatus.Failed;
            body = [];
        }

        var result = Append(requestId, status, body);
        if (result == AppendResult.Full && body.Length > 0)
        {
            // The send buffer is full, as when large replies are produced faster than they are sent. Fail only this request, not the connection.
            context.Counters.Ended(ReplyStatus.Overloaded);
            result = Append(requestId, ReplyStatus.Overloaded, []);
        }

        if (result == AppendResult.Full)
        {
            // The peer is not reading its replies. Close the connection instead of buffering or silently dropping them.
            context.Counters.Ended(ReplyStatus.Overloaded);
            connection.Abort();
        }
    }

    public void OnFrame(in PeerFrameHeader header, ReadOnlySpan<byte> body)
    {
        if (header.Kind != PeerFrameKind.Request)
        {
            throw new MalformedDataException("An answer came on a connection that carries requests.");
        }

        context.CheckLevel(_theirs, header.Epoch);
        context.Timelines.Recheck(_theirs, ref _judgedAt);
        if (header.Epoch != _lastEpoch)
        {
            RecordEpoch(header.Epoch);
        }

        var now = context.Clock.Now;
        var waited = _transit.Waited(header.SentAt, context.Clock.WireTime(now));
        if (waited >= header.TimeoutMilliseconds)
        {
            context.Counters.Expired.Increment();
            return;
        }

        var deadline = context.Clock.After(now, TimeSpan.FromMilliseconds(header.TimeoutMilliseconds - waited));
        var request = new Request(Peer, (Verb)header.Code, body, deadline, new ReplyTo(this, header.RequestId), header.Epoch);
        if (!context.AnswersMembers && !VerbTable.PassesEpochGate(request.Verb))
        {
            // The coordinator will use another replica.
            context.Counters.FailedRequests.Increment();
            request.Reply.Send(ReplyStatus.Overloaded, []);
            return;
        }

        if (header.Epoch > context.Gate.Current)
        {
            HandleNewerEpoch(request, header.Epoch);
            return;
        }

        dispatcher.Dispatch(request);
    }

    private void RecordEpoch(Epoch epoch)
    {
        _lastEpoch = epoch;
        context.Epochs.Record(Peer, epoch);
    }

    private AppendResult Append(ulong requestId, ReplyStatus status, ReadOnlySpan<byte> body) => _writer.TryAppend(
        new PeerFrameHeader(PeerFrameKind.Reply, (byte)status, requestId, context.Gate.Current, 0, 0), body, context.Clock.Now);

    private void HandleNewerEpoch(in Request request, Epoch epoch)
    {
        if (VerbTable.PassesEpochGate(request.Verb))
        {
            dispatcher.Dispatch(request);
            if (epoch > context.Gate.Current)
            {
                held.Seen(Peer, epoch);
            }
        }
        else if (!held.TryHold(request, epoch))
        {
            context.Counters.Ended(ReplyStatus.Overloaded);
            request.Reply.Send(ReplyStatus.Overloaded, []);
        }
    }

    private async Task<bool> ShakeHandsAsync()
    {
        using var deadline = new CancellationTokenSource(context.Options.HandshakeTimeout, context.Time);
        using var abort = deadline.Token.Register(static state => ((INetworkConnection)state!).Abort(), connection);
        var theirs = await Handshake.ReceiveAsync(connection.Input, deadline.Token);
        var ours = context.OwnHandshake(theirs.Class, HandshakeRefusal.None);
        var refusal = context.Timelines.Judge(ours, theirs, Handshake.Judge(ours, theirs, null, context.Options.ClockSkewMax), isReply: false);
        Peer = theirs.NodeId;
        _theirs = theirs;
        OtherCluster = refusal == HandshakeRefusal.WrongCluster ? theirs.ListensAt : null;
        _transit.Waited(theirs.SentAt, ours.SentAt);
        if (refusal != HandshakeRefusal.None)
        {
            // Record the refusal before sending it, so that it is already visible when the peer learns of it.
            context.Counters.Refusals.Increment();
            refusals.Refused(connection.RemoteEndPoint, refusal, ours, theirs);
        }

        await (context.AsSent(ours) with { Refusal = refusal }).SendAsync(connection.Output, deadline.Token);
        if (refusal != HandshakeRefusal.None)
        {
            await connection.Output.CompleteAsync();
        }
        else
        {
            _lastEpoch = theirs.Epoch;
            context.RecordHandshake(theirs);
        }

        return refusal == HandshakeRefusal.None;
    }

    private async Task ServeAsync()
    {
        var flusher = FlushAsync();
        try
        {
            await new FrameReader(connection.Input, this, context.Counters).RunAsync();
        }
        finally
        {
            _writer.Close();
            connection.Abort();
            await flusher;
        }
    }

    private async Task FlushAsync()
    {
        try
        {
            await _writer.RunAsync(connection.Output, new PeerRoute(context, _theirs));
        }
        catch (Exception exception) when (exception is not BrokenInvariantException)
        {
            // No need to report the failure here: the read loop gets the same error.
            _writer.Close();
        }

        connection.Abort();
    }
}
