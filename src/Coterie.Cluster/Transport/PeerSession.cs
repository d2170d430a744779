using System.Net;
using Coterie.Model.Time;

namespace Coterie.Cluster.Transport;

/// <summary>
/// One outgoing connection to a peer, from connect to close. Requests sent before it is established are buffered until the handshake
/// completes, or fail with it.
/// </summary>
/// <remarks>Invariant: when <see cref="RunAsync"/> ends, every request sent through the session has been completed.</remarks>
internal sealed class PeerSession(TransportContext context, PeerLink link, IPEndPoint remote, HeldRequests held) : IFrameReceiver
{
    /// <summary>How often a bulk connection's requests are checked for expiry while a reply is arriving.</summary>
    private static readonly TimeSpan ArrivalInterval = TimeSpan.FromMilliseconds(500);

    /// <summary>The longest that arriving replies delay a timeout. They may all be for other requests.</summary>
    private static readonly TimeSpan ArrivalMax = TransferTime.OnNarrowLink(Limits.MutationBytesMax);

    private readonly FrameSender _writer = new(context.Clock, context.Counters, context.Options.QueuedBytesMax);
    private readonly PendingRequests _pending = new(context.Options.InFlightMax);
    private FrameReader? _reader;
    private CancellationTokenSource? _connecting;
    private INetworkConnection? _connection;
    private volatile bool _aborted;
    private Epoch _lastEpoch;
    private Epoch _judgedAt;
    private Handshake _theirs;
    private volatile bool _hasAnswered;
    private long _silentSince;
    private long _largeBytesThen;

    public bool IsEstablished { get; private set; }

    /// <summary>The peer's id; set once the session is established.</summary>
    public NodeId Peer { get; private set; }

    /// <summary>The peer's handshake; set once the session is established.</summary>
    public Handshake Theirs => _theirs;

    /// <summary>How far the peer's wall clock was ahead at the handshake.</summary>
    public TimeSpan Skew { get; private set; }

    /// <summary>Why the session could not be established; null if it was, or is still connecting.</summary>
    public ConnectFailure? Failure { get; private set; }

    public IPEndPoint Remote => remote;

    public int InFlight => _pending.Count;

    public int QueuedBytes => _writer.QueuedBytes;

    /// <summary>The total bytes sent and received in frames large enough to delay heartbeats. Rises during a transfer.</summary>
    public long LargeBytes => _writer.LargeBytes + (Volatile.Read(ref _reader)?.LargeBytes ?? 0);

    public void Send(Verb verb, ReadOnlySpan<byte> body, TimeSpan timeout, IReplySink sink, int slot, long now, Epoch placed)
    {
        timeout += link.Class == ConnectionClass.Bulk ? TransferTime.OnNarrowLink((long)QueuedBytes + body.Length) : TimeSpan.Zero;
        var result = _pending.TryAdd(sink, slot, context.Clock.After(now, timeout), out var id);
        if (result == AppendResult.Appended)
        {
            var milliseconds = (uint)Math.Clamp(Math.Ceiling(timeout.TotalMilliseconds), 0, uint.MaxValue);
            var header = new PeerFrameHeader(PeerFrameKind.Request, (byte)verb, id, placed, 0, milliseconds);
            result = _writer.TryAppend(header, body, now);
            if (result == AppendResult.Appended || !_pending.TryTake(id, out _))
            {
                return;
            }
        }

        context.AnswerHere(sink, slot, result == AppendResult.Full ? ReplyStatus.Overloaded : ReplyStatus.Unreachable);
    }

    /// <summary>Removes the timed-out requests, and closes the connection if it has been silent too long. This is needed because a peer that lost power never
    /// closes its connections, and a newer connection to the same peer does not show that this connection works.</summary>
    public long TakeExpired(long now, List<PendingReply> into)
    {
        // A retry would only queue a second copy behind the reply that is arriving, so on a narrow link none would ever be in time.
        var waitsForReply = link.Class == ConnectionClass.Bulk
            && Volatile.Read(ref _reader) is { IsInsideFrame: true }
            && _pending.IsDue(now) && !_pending.IsDue(context.Clock.After(now, -ArrivalMax));
        var before = into.Count;
        var next = waitsForReply ? context.Clock.After(now, ArrivalInterval) : _pending.TakeExpired(now, into);
        if ((waitsForReply || into.Count > before) && IsEstablished && IsDead(now))
        {
            Abort();
        }

        return next;
    }

    /// <summary>Ends the session at once. Safe from any thread, any number of times.</summary>
    public void Abort()
    {
        _aborted = true;
        Volatile.Read(ref _connection)?.Abort();
        try
        {
            Volatile.Read(ref _connecting)?.Cancel();
        }
        catch (ObjectDisposedException)
        {
            // The connect phase has just ended, so there is nothing to cancel. The session checks the abort flag next.
        }
    }

    public async Task RunAsync()
    {
        var refusal = HandshakeRefusal.None;
        var reason = "closed by the other side";
        try
        {
            refusal = await ConnectAsync();
            if (refusal == HandshakeRefusal.None)
            {
                await ServeAsync(_connection!);
            }
        }
        catch (BrokenInvariantException exception)
        {
            context.Broken(exception);
        }
        catch (Exception exception)
        {
            // Any failure simply ends the connection.
            if (exception is MalformedDataException)
            {
                context.Counters.MalformedFrames.Increment();
                refusal = IsEstablished ? refusal : HandshakeRefusal.Malformed;
            }

            reason = exception.Message;
            if (!IsEstablished)
            {
                Failure ??= ConnectFailure.Of(exception, _connection, _aborted || _connecting is { IsCancellationRequested: true });
            }
        }

        await EndAsync(refusal, reason);
    }

    public void OnFrame(in PeerFrameHeader header, ReadOnlySpan<byte> body)
    {
        if (header.Kind != PeerFrameKind.Reply)
        {
            throw new MalformedDataException("A request came on a connection that carries answers.");
        }

        context.CheckLevel(_theirs, header.Epoch);
        context.Timelines.Recheck(_theirs, ref _judgedAt);
        if (header.Epoch != _lastEpoch)
        {
            RecordEpoch(header.Epoch);
        }

        if (header.Epoch > context.Gate.Current)
        {
            held.Seen(Peer, header.Epoch);
        }

        if (!_hasAnswered)
        {
            _hasAnswered = true;
        }

        if (_pending.TryTake(header.RequestId, out var reply))
        {
            context.Answer(reply, (ReplyStatus)header.Code, body);
        }
        else
        {
            context.Counters.LateReplies.Increment();
        }
    }

    private bool IsDead(long now)
    {
        var largeBytes = LargeBytes;
        if (_hasAnswered || largeBytes != _largeBytesThen || _silentSince == 0)
        {
            (_hasAnswered, _largeBytesThen, _silentSince) = (false, largeBytes, now);
            return false;
        }

        return context.Clock.Between(_silentSince, now) >= context.Options.SilenceMax;
    }

    private void RecordEpoch(Epoch epoch)
    {
        _lastEpoch = epoch;
        context.Epochs.Record(Peer, epoch);
    }

    private async Task<HandshakeRefusal> ConnectAsync()
    {
        if (remote.Address.Equals(IPAddress.Any))
        {
            throw new IOException("another member has its address now");
        }

        using var deadline = new CancellationTokenSource(context.Options.ConnectTimeout, context.Time);
        var cancellation = deadline.Token;
        Volatile.Write(ref _connecting, deadline);
        ThrowIfAborted();
        var connection = await context.Network.ConnectAsync(new IPEndPoint(context.Address.Address, 0), remote, cancellation);
        Volatile.Write(ref _connection, connection);
        using var abort = cancellation.Register(static state => ((INetworkConnection)state!).Abort(), connection);
        ThrowIfAborted();

        var askedAt = context.Time.GetTimestamp();
        var ours = context.OwnHandshake(link.Class, HandshakeRefusal.None);
        await context.AsSent(ours).SendAsync(connection.Output, cancellation);
        var theirs = await Handshake.ReceiveAsync(connection.Input, cancellation);
        ours = context.OwnHandshake(link.Class, HandshakeRefusal.None);
        var refusal = Handshake.JudgeReply(ours, theirs, link.Expected, context.Options.ClockSkewMax);
        refusal = context.Timelines.Judge(ours, theirs, refusal, isReply: true);
        Peer = theirs.NodeId;
        _theirs = theirs;
        Skew = Handshake.Skew(ours, theirs);
        if (refusal == HandshakeRefusal.ClockSkew)
        {
            context.RecordTime(theirs, askedAt);
        }

        if (refusal != HandshakeRefusal.None)
        {
            Failure = ConnectFailure.Of(refusal, ours, theirs, link.Expected);
            link.Refused(refusal, theirs.Refusal == HandshakeRefusal.None ? "this node" : "the other", ours, theirs);
            if (refusal != HandshakeRefusal.OtherTimeline)
            {
                context.CheckReadable(ours, theirs);
            }

            return refusal;
        }

        cancellation.ThrowIfCancellationRequested();
        ThrowIfAborted();
        IsEstablished = true;
        _lastEpoch = theirs.Epoch;
        context.RecordHandshake(theirs);
        context.Counters.ConnectionsOpened.Increment();
        link.Established(this);
        return HandshakeRefusal.None;
    }

    private void ThrowIfAborted()
    {
        if (_aborted)
        {
            throw new IOException("ended by this node");
        }
    }

    private async Task ServeAsync(INetworkConnection connection)
    {
        var flusher = FlushAsync(connection);
        try
        {
            var reader = new FrameReader(connection.Input, this, context.Counters);
            Volatile.Write(ref _reader, reader);
            await reader.RunAsync();
        }
        finally
        {
            _writer.Close();
            connection.Abort();
            await flusher;
        }
    }

    private async Task FlushAsync(INetworkConnection connection)
    {
        try
        {
            await _writer.RunAsync(connection.Output, new PeerRoute(context, Theirs));
        }
        catch (Exception exception) when (exception is not BrokenInvariantException)
        {
            // No need to report the failure here: the read loop also sees the connection end, and reports it.
            _writer.Close();
        }

        connection.Abort();
    }

    /// <summary>Ends the session. It is detached from the link before its requests are completed, so that a retry cannot use it.</summary>
    private async Task EndAsync(HandshakeRefusal refusal, string reason)
    {
        link.Ended(this, refusal, reason);
        _writer.Close();
        var unanswered = new List<PendingReply>();
        _pending.Close(unanswered);

        // If the connection was never established, no request was sent, so none can have been applied.
        var status = IsEstablished ? ReplyStatus.Lost : ReplyStatus.Unreachable;
        foreach (var reply in unanswered)
        {
            context.Counters.Ended(status);
            context.Answer(reply, status, []);
        }

        link.EndedAndAnswered(this);
        if (_connection is { } connection)
        {
            connection.Abort();
            await connection.DisposeAsync();
        }
    }
}
