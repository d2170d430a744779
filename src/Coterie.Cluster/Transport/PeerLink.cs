using System.Net;
using Coterie.Model.Metadata;
using Coterie.Model.Threading;

namespace Coterie.Cluster.Transport;

/// <summary>
/// The long-lived link to one peer for one connection class. It connects on demand, has at most one session at a time, and backs off after
/// failed attempts.
/// </summary>
internal sealed class PeerLink(TransportContext context, ConnectionClass connectionClass, NodeId? expected, IPEndPoint remote, HeldRequests held)
{
    /// <summary>How long a failure is reported. It exceeds the time that attempts at all of a peer's addresses take.</summary>
    private static readonly TimeSpan FailureLifetime = TimeSpan.FromSeconds(20);

    private readonly TrackedLock _lock = new();
    private PeerSession? _session;
    private PeerSession? _outdated;
    private Task _running = Task.CompletedTask;
    private IPEndPoint _remote = remote;
    private int _failures;
    private long _notBefore = long.MinValue;
    private HandshakeRefusal _lastRefusal;
    private FailedAttempt? _failed;
    private bool _stopped;

    public ConnectionClass Class => connectionClass;

    /// <summary>The id that the peer must have; null to accept any node at the address.</summary>
    public NodeId? Expected => expected;

    /// <summary>The expected peer's name, if it has one.</summary>
    public MemberName? Name => expected is { } node ? context.Addresses.MemberOf(node)?.Name : null;

    public PeerSession? Session => Volatile.Read(ref _session);

    public IPEndPoint Remote => Volatile.Read(ref _remote);

    public int Failures => Volatile.Read(ref _failures);

    /// <summary>Why recent attempts to connect have failed; null if the last one succeeded, or none was made lately.</summary>
    public ConnectFailure? Failure => RecentFailure?.Failure switch
    {
        { Kind: ConnectFailureKind.NoAnswer } when Name is { } name && context.Addresses.IsUnresolved(name) =>
            new ConnectFailure(ConnectFailureKind.NameLookup, $"its name {name.Host} does not resolve"),
        var failure => failure,
    };

    private FailedAttempt? RecentFailure =>
        Volatile.Read(ref _failed) is { } failed && context.Clock.Between(failed.At, context.Clock.Now) < FailureLifetime ? failed : null;

    /// <summary>Raised after a connection was lost or could not be made, once its pending requests have been completed.</summary>
    public event Action<PeerLink, PeerSession>? Lost;

    public void Send(Verb verb, ReadOnlySpan<byte> body, TimeSpan timeout, IReplySink sink, int slot, long now, Epoch placed)
    {
        var session = Volatile.Read(ref _session) ?? Start(now);
        if (session is null)
        {
            context.AnswerHere(sink, slot, ReplyStatus.Unreachable);
            return;
        }

        session.Send(verb, body, timeout, sink, slot, now, placed);
    }

    /// <summary>Switches to the peer's new address and closes any session to the old one.</summary>
    public void MoveTo(IPEndPoint address)
    {
        if (Remote.Equals(address))
        {
            return;
        }

        PeerSession? outdated;
        using (_lock.Enter())
        {
            Volatile.Write(ref _remote, address);
            outdated = _outdated = _session;
        }

        ResetBackoff();
        outdated?.Abort();
    }

    /// <summary>Lets the next request skip the reconnect backoff, because the peer seems to be back.</summary>
    public void ResetBackoff()
    {
        using (_lock.Enter())
        {
            _notBefore = long.MinValue;
            _failures = 0;
        }
    }

    /// <summary>Stops the link if it has no session, and returns whether it did.</summary>
    public bool StopIfIdle()
    {
        using (_lock.Enter())
        {
            return _stopped |= _session is null;
        }
    }

    public async Task StopAsync()
    {
        Task running;
        using (_lock.Enter())
        {
            _stopped = true;
            running = _running;
        }

        Session?.Abort();
        await running;
    }

    public void Established(PeerSession session)
    {
        using (_lock.Enter())
        {
            _failures = 0;
            _notBefore = long.MinValue;
            _lastRefusal = HandshakeRefusal.None;
            _failed = null;
            _outdated = null;
            Volatile.Write(ref _remote, session.Remote);
        }

        var place = Describe(session.Remote);
        TransportLog.Connected(context.Logger, session.Peer, place, connectionClass, session.Skew);
    }

    /// <summary>Counts a refused handshake, and logs it only if the reason differs from the last one.</summary>
    public void Refused(HandshakeRefusal refusal, string side, in Handshake ours, in Handshake theirs)
    {
        context.Counters.Refusals.Increment();
        using (_lock.Enter())
        {
            if (_lastRefusal == refusal)
            {
                return;
            }

            _lastRefusal = refusal;
        }

        TransportLog.Refused(context.Logger, Remote, refusal, side, ours, theirs);
    }

    public void Ended(PeerSession session, HandshakeRefusal refusal, string reason)
    {
        bool first;
        using (_lock.Enter())
        {
            _session = null;
            first = _failures == 0;

            // An attempt that a move aborted is no failure of the new address.
            if (!session.IsEstablished && session != _outdated)
            {
                _failures++;
                _notBefore = context.Clock.After(context.Clock.Now, context.ReconnectPause(_failures));
                Remember(session);
            }
        }

        var place = Describe(session.Remote);
        if (session.IsEstablished)
        {
            context.Counters.ConnectionsLost.Increment();
            TransportLog.ConnectionEnded(context.Logger, connectionClass, place, reason);
        }
        else if (refusal is HandshakeRefusal.None or HandshakeRefusal.Malformed)
        {
            context.Counters.ConnectFailures.Increment();
            if (first)
            {
                TransportLog.ConnectFailed(context.Logger, connectionClass, place, reason);
            }
        }
    }

    public void EndedAndAnswered(PeerSession session) => Lost?.Invoke(this, session);

    private PeerSession? Start(long now)
    {
        PeerSession session;
        using (_lock.Enter())
        {
            if (_session is not null || _stopped || now < _notBefore)
            {
                return _session;
            }

            session = new PeerSession(context, this, NextAddress(), held);
            _session = session;
        }

        // Run outside the lock: an attempt that fails at once ends synchronously and takes the lock itself.
        var running = session.RunAsync();
        using (_lock.Enter())
        {
            if (!running.IsCompleted)
            {
                _running = running;
            }
        }

        return session;
    }

    /// <summary>
    /// The address to connect to. After failures, it rotates among the metadata's, the one that the peer's name resolves to, and the one
    /// that the peer announced. Hold the lock.
    /// </summary>
    private IPEndPoint NextAddress()
    {
        if (expected is not { } node)
        {
            return _remote;
        }

        IPEndPoint?[] known = [_remote, Name is { } name ? context.Addresses.Resolve(name) : null, context.Announced.Of(node)];
        var candidates = known.OfType<IPEndPoint>().Distinct().ToList();
        return candidates[_failures % candidates.Count];
    }

    /// <summary>
    /// Keeps the reason why an attempt failed. Attempts rotate among addresses, and an old address that is silent or reused must not hide
    /// what the peer answered at its new one. Hold the lock.
    /// </summary>
    private void Remember(PeerSession session)
    {
        var wouldHidePeer = RecentFailure is { Failure.IsFromPeer: true } known && !known.Address.Equals(session.Remote);
        if (session.Failure is { } failure && (failure.IsFromPeer || !wouldHidePeer))
        {
            _failed = new FailedAttempt(failure, session.Remote, context.Clock.Now);
        }
    }

    private string Describe(IPEndPoint address) => Name is { } name ? $"{name} ({address})" : address.ToString();

    private sealed record FailedAttempt(ConnectFailure Failure, IPEndPoint Address, long At);
}
