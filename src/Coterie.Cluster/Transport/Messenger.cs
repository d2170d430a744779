using System.Net;
using Coterie.Cluster.Metadata.View;
using Coterie.Model.Threading;

namespace Coterie.Cluster.Transport;

/// <summary>
/// Sends requests to peers, delivers their replies, and listens for their requests. Usage: construct, register handlers, start, send.
/// Disposing completes all pending requests.
/// </summary>
/// <remarks>
/// Any thread may send: the link tables are copy-on-write, so a send reads them without a lock. Nothing is allocated per message: frames
/// are copied into a buffer, and pending requests are stored in a slab.
/// </remarks>
public sealed class Messenger : IMessenger, IPeerLinks, IAsyncDisposable
{
    private readonly TransportContext _context;
    private readonly VerbDispatcher _dispatcher;
    private readonly HeldRequests _held;
    private readonly LocalLink _local;
    private readonly LinkTable _links;
    private readonly RefusalMemory _refusals;
    private readonly ITimer _sweep;
    private readonly TrackedLock _lock = new();
    private IAsyncDisposable? _listener;
    private long _sweepAt = long.MaxValue;
    private int _incoming;
    private volatile bool _started;
    private bool _disposed;

    public Messenger(MessengerParts parts)
    {
        _context = new TransportContext(parts);
        _dispatcher = new VerbDispatcher(_context);
        _held = new HeldRequests(_context, _dispatcher, far: new HeldRequests(_context, _dispatcher));
        _local = new LocalLink(_context, _dispatcher);
        _links = new LinkTable(_context, _held, OnLost);
        _refusals = new RefusalMemory(parts.Logger, parts.Time);
        _sweep = parts.Time.CreateTimer(static state => ((Messenger)state!).Sweep(), this, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
    }

    public NodeId Self => _context.Self;

    public TransportCounters Counters => _context.Counters;

    /// <summary>Raised after a request connection has broken and its pending requests have failed. Handlers must be short.</summary>
    public event Action<NodeId>? LinkLost;

    /// <summary>Raised after an incoming handshake succeeds, which shows that the peer is up. Handlers must be short.</summary>
    public event Action<NodeId>? PeerGreeted;

    /// <summary>Raised with the address of a node refused for belonging to another cluster. Handlers must be short.</summary>
    public event Action<IPEndPoint>? OtherClusterRefused;

    /// <summary>Raised after a request to a peer timed out, or no connection could be made for it. Handlers must be short.</summary>
    public event Action<NodeId>? Unanswered;

    /// <summary>The metadata epoch that a peer last reported; null if it has reported none since this node started.</summary>
    public Epoch? EpochOf(NodeId peer) => _context.Epochs.Of(peer);

    /// <summary>The address that a peer last announced; null if it has announced none since this node started.</summary>
    public IPEndPoint? AnnouncedAddressOf(NodeId peer) => _context.Announced.Of(peer);

    /// <summary>
    /// If false, data reads and writes are refused, while metadata, heartbeat and hello messages are still handled. Used while this node
    /// may be a duplicate of a member that runs elsewhere.
    /// </summary>
    public bool AnswersMembers
    {
        get => _context.AnswersMembers;
        set => _context.AnswersMembers = value;
    }

    public StoreGate StoreGate => _context.StoreGate;

    public PeerTimelines PeerTimelines => _context.PeerTimelines;

    /// <summary>The highest metadata epoch that any peer has reported, and that peer.</summary>
    public (NodeId Peer, Epoch Epoch) LatestEpoch => _context.Epochs.Latest;

    /// <summary>Registers the handler for these verbs. Must be called before <see cref="StartAsync"/>.</summary>
    public void Register(IRequestHandler handler, params ReadOnlySpan<Verb> verbs)
    {
        Check.That(!_started);
        foreach (var verb in verbs)
        {
            _dispatcher.Register(verb, handler);
        }
    }

    /// <summary>Whether another node answers at this node's address. Must be called before <see cref="StartAsync"/>.</summary>
    public Task<bool> IsAddressTakenAsync() => ConnectionProbe.IsTakenAsync(_context);

    /// <inheritdoc cref="ConnectionProbe.TryAsync"/>
    public Task<ConnectFailure?> TryNewConnectionAsync(NodeId peer, IPEndPoint address, TimeSpan timeout) =>
        ConnectionProbe.TryAsync(_context, peer, address, timeout);

    /// <summary>Starts listening and enables sending.</summary>
    /// <exception cref="IOException">The address cannot be bound; the message names it.</exception>
    public async Task StartAsync(IEpochGate gate, IAddressBook addresses, CancellationToken cancellationToken)
    {
        Check.That(!_started);
        _context.Gate = gate;
        _context.Addresses = addresses;
        _started = true;
        _listener = await _context.Network.ListenAsync(_context.Address, AcceptAsync, cancellationToken);
    }

    /// <summary>Enables sending only, as a node without a cluster.</summary>
    internal void StartWithoutListening() => _started = true;

    public void Send(NodeId target, Verb verb, ReadOnlySpan<byte> body, TimeSpan timeout, IReplySink sink, int slot) =>
        Send(target, verb, body, timeout, sink, slot, _context.Gate.Current);

    public void Send(NodeId target, Verb verb, ReadOnlySpan<byte> body, TimeSpan timeout, IReplySink sink, int slot, Epoch placed)
    {
        LockOrder.CheckNoneHeld();
        var now = _context.Clock.Now;
        if (!_started || body.Length > PeerFrame.BodyBytesMax)
        {
            _context.AnswerHere(sink, slot, _started ? ReplyStatus.Overloaded : ReplyStatus.Unreachable);
        }
        else if (target == _context.Self)
        {
            _local.Send(verb, body, timeout, sink, slot, now, placed);
            SweepAt(_context.Clock.After(now, timeout));
        }
        else if (_context.StoreGate.MaySend(target, verb) && LinkFor(target, verb) is { } link)
        {
            link.Send(verb, body, timeout, sink, slot, now, placed);
            SweepAt(_context.Clock.After(now, timeout));
        }
        else
        {
            _context.AnswerHere(sink, slot, ReplyStatus.Unreachable);
        }
    }

    public void SendTo(IPEndPoint target, Verb verb, ReadOnlySpan<byte> body, TimeSpan timeout, IReplySink sink, int slot)
    {
        LockOrder.CheckNoneHeld();
        if (target.Equals(_context.Address))
        {
            Send(_context.Self, verb, body, timeout, sink, slot);
        }
        else if (!_started || body.Length > PeerFrame.BodyBytesMax || _links.Find(target, VerbTable.ConnectionOf(verb)) is not { } link)
        {
            _context.AnswerHere(sink, slot, _started ? ReplyStatus.Overloaded : ReplyStatus.Unreachable);
        }
        else
        {
            var now = _context.Clock.Now;
            link.Send(verb, body, timeout, sink, slot, now, _context.Gate.Current);
            SweepAt(_context.Clock.After(now, timeout));
        }
    }

    /// <summary>Closes the connections to the peer, so that all pending requests complete and the next request reconnects.</summary>
    public void Abort(NodeId peer)
    {
        foreach (var link in _links.All)
        {
            if (link.Expected == peer)
            {
                link.Session?.Abort();
            }
        }
    }

    /// <summary>Directs the links to a peer to its new address, without waiting for attempts at the old one to time out.</summary>
    public void Redirect(NodeId peer, IPEndPoint address)
    {
        foreach (var link in _links.All)
        {
            if (link.Expected == peer)
            {
                link.MoveTo(address);
            }
        }
    }

    public long LargeBytesTo(NodeId peer)
    {
        var bytes = 0L;
        foreach (var link in _links.All)
        {
            bytes += link.Expected == peer && link.Class == ConnectionClass.Requests ? link.Session?.LargeBytes ?? 0 : 0;
        }

        return bytes;
    }

    /// <summary>Lets the next request to the peer skip the reconnect backoff, because the peer seems to be back.</summary>
    public void ResetBackoff(NodeId peer)
    {
        foreach (var link in _links.All)
        {
            if (link.Expected == peer)
            {
                link.ResetBackoff();
            }
        }
    }

    public IReadOnlyList<PeerSnapshot> Peers()
    {
        var snapshots = new List<PeerSnapshot>();
        foreach (var link in _links.All)
        {
            var session = link.Session;
            var connected = session is { IsEstablished: true };
            snapshots.Add(new PeerSnapshot(
                link.Expected ?? (connected ? session!.Peer : null),
                link.Remote,
                link.Class,
                connected,
                connected ? session!.Skew : null,
                session?.InFlight ?? 0,
                session?.QueuedBytes ?? 0,
                link.Failures,
                connected ? session!.Theirs.Reads : null,
                connected && session!.Theirs.HoldsFormatLevel,
                link.Failure));
        }

        return snapshots;
    }

    /// <summary>The number of this node's requests that await a reply.</summary>
    public int InFlight
    {
        get
        {
            var count = _local.InFlight;
            foreach (var link in _links.All)
            {
                count += link.Session?.InFlight ?? 0;
            }

            return count;
        }
    }

    public async ValueTask DisposeAsync()
    {
        using (_lock.Enter())
        {
            if (_disposed)
            {
                return;
            }

            _disposed = true;
        }

        if (_listener is { } listener)
        {
            await listener.DisposeAsync();
        }

        await _links.StopAsync();
        var unanswered = new List<PendingReply>();
        _local.Close(unanswered);
        foreach (var reply in unanswered)
        {
            _context.Answer(reply, ReplyStatus.Lost, []);
        }

        await _held.StopAsync();
        await _sweep.DisposeAsync();
    }

    /// <summary>
    /// Returns the link to a member, or null. Metadata is also pulled from a node that is not known as one, since every member in old
    /// metadata may have left.
    /// </summary>
    private PeerLink? LinkFor(NodeId target, Verb verb)
    {
        var connection = VerbTable.ConnectionOf(verb);
        return _links.Find(target, connection) ?? (verb == Verb.MetadataPull ? _links.AddAnnounced(target, connection) : null);
    }

    private async Task AcceptAsync(INetworkConnection connection)
    {
        if (Interlocked.Increment(ref _incoming) > _context.Options.IncomingMax)
        {
            _context.Counters.Refusals.Increment();
            connection.Abort();
            await connection.DisposeAsync();
        }
        else
        {
            var incoming = new IncomingConnection(_context, connection, _dispatcher, _held, _refusals);
            incoming.Greeted += OnGreeted;
            await incoming.RunAsync();
            if (incoming.OtherCluster is { } address)
            {
                OtherClusterRefused?.Invoke(address);
            }
        }

        Interlocked.Decrement(ref _incoming);
    }

    private void OnGreeted(NodeId peer)
    {
        ResetBackoff(peer);
        LockOrder.CheckNoneHeld();
        PeerGreeted?.Invoke(peer);
    }

    private void OnLost(PeerLink link, PeerSession session)
    {
        LockOrder.CheckNoneHeld();
        if (Volatile.Read(ref _disposed))
        {
            return;
        }

        if (!session.IsEstablished && link.Expected is { } peer)
        {
            Unanswered?.Invoke(peer);
        }
        else if (session.IsEstablished && link.Class == ConnectionClass.Requests)
        {
            LinkLost?.Invoke(session.Peer);
        }
    }

    /// <summary>Sets the single timeout timer to the earliest deadline; for most requests this costs one comparison. Call it after registering the request, so
    /// that no deadline is missed: either this call sets the timer in time, or a timeout scan that is just starting sees the request.</summary>
    private void SweepAt(long deadline)
    {
        Interlocked.MemoryBarrier();
        if (deadline >= Volatile.Read(ref _sweepAt))
        {
            return;
        }

        using (_lock.Enter())
        {
            if (deadline < _sweepAt)
            {
                Volatile.Write(ref _sweepAt, deadline);

                // Round up: timers have millisecond resolution and would fire before the deadline.
                var left = TimeSpan.FromMilliseconds(Math.Ceiling(_context.Clock.Between(_context.Clock.Now, deadline).TotalMilliseconds));
                _sweep.Change(left > _context.Options.SweepInterval ? left : _context.Options.SweepInterval, Timeout.InfiniteTimeSpan);
            }
        }
    }

    private void Sweep()
    {
        Interlocked.Exchange(ref _sweepAt, long.MaxValue);
        var now = _context.Clock.Now;
        var expired = new List<PendingReply>();
        var next = _local.TakeExpired(now, expired);
        foreach (var link in _links.All)
        {
            var before = expired.Count;
            next = Math.Min(next, link.Session?.TakeExpired(now, expired) ?? long.MaxValue);
            if (expired.Count > before && link.Expected is { } peer)
            {
                Unanswered?.Invoke(peer);
            }
        }

        foreach (var reply in expired)
        {
            _context.Counters.Ended(ReplyStatus.Timeout);
            _context.Answer(reply, ReplyStatus.Timeout, []);
        }

        SweepAt(next);
    }
}
