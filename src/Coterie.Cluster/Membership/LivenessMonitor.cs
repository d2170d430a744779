using Coterie.Cluster.Metadata;
using Coterie.Cluster.Transport;
using Coterie.Model;
using Coterie.Model.Ids;
using Coterie.Model.Metadata;
using Coterie.Model.Threading;
using Coterie.Model.Time;
using Microsoft.Extensions.Logging;

namespace Coterie.Cluster.Membership;

/// <summary>
/// The shell around failure detection: sends heartbeats to the members that this node watches, looks at suspicion, tells who listens.
/// Also carries the hybrid clock between nodes: each heartbeat and each answer has its sender's.
/// </summary>
/// <remarks>
/// A pass sends heartbeats to all that are due about now, and as long as everybody answers the next pass is for the next heartbeats. While somebody is silent there are
/// passes several times a second, so that a conviction is no later for it: none is due before its silence has outlasted a heartbeat.
/// In a large cluster a node watches a few (<see cref="WatchPlan"/>) and hears of the others (<see cref="Gossip"/>). What it hears is a reason to ask, and no verdict: nobody is
/// held to be dead that this node has not asked itself.
/// The members follow the metadata. Changes are raised in the order in which they happened, one at a time, under no lock: a listener may ask
/// anything here. Register it for <see cref="Verb.Heartbeat"/>, and <see cref="Hearsay"/> for its own verb.
/// </remarks>
public sealed class LivenessMonitor : ILiveness, IRequestHandler, IAsyncDisposable
{
    private readonly LivenessParts _parts;
    private readonly long _start;
    private readonly TrackedLock _lock = new();
    private readonly Queue<(NodeId Node, bool Alive)> _pendingEvents = [];
    private readonly TaskCompletionSource _firstRound = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly ITimer _timer;
    private readonly Gossip _gossip;
    private Dictionary<NodeId, Peer> _peers = [];
    private Peer[] _asked = [];

    // Held to be dead, and not asked: until somebody has an answer.
    private Peer[] _gone = [];
    private volatile bool _watchesAll = true;
    private TimeSpan _nextExchange;
    private bool _raising;
    private TimeSpan _nextPass;
    private TimeSpan _lastPass;
    private bool _isPassing;
    private volatile bool _stopped;
    private readonly ClockOffset _clockOffset;
    private long _stampCeiling;

    public LivenessMonitor(LivenessParts parts)
    {
        _parts = parts;
        _start = parts.Time.GetTimestamp();
        _clockOffset = new ClockOffset(parts.Logger);
        _gossip = new Gossip(this, parts);
        _timer = parts.Time.CreateTimer(static state => ((LivenessMonitor)state!).OnTimer(), this, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
    }

    public event Action<NodeId, bool>? Changed;

    public ProgressMark Progress { get; } = new("the failure detector");

    /// <summary>The greatest that peers have said of the stamps that they acknowledged; see <see cref="HeartbeatBody"/>.</summary>
    public WriteTimestamp StampCeiling => new(Volatile.Read(ref _stampCeiling));

    /// <summary>How far this node's wall clock is ahead of those of the others; negative: behind.</summary>
    public TimeSpan ClockOffset => _clockOffset.Value;

    /// <summary>It is so far off that the log says so.</summary>
    public bool ClockIsOff => _clockOffset.IsOff;

    /// <summary>Answers <see cref="Verb.Hearsay"/>.</summary>
    public IRequestHandler Hearsay => _gossip;

    internal WriteTimestamp KnownStampCeiling => new(Math.Max(StampCeiling.Microseconds, _parts.StampCeiling().Microseconds));

    internal TimeSpan Now => _parts.Time.GetElapsedTime(_start);

    public void Start()
    {
        _parts.Metadata.Changed += OnMetadata;
        _parts.Links.LinkLost += OnLinkLost;
        _parts.Links.PeerGreeted += OnGreeted;
        _parts.Links.Unanswered += OnUnanswered;
        _nextPass = Now;
        _isPassing = true;
        Follow(_parts.Metadata.Current);
        OnTimer();
    }

    public bool IsAlive(NodeId node)
    {
        if (node == _parts.Self)
        {
            return true;
        }

        return Find(node) is { IsAlive: true };
    }

    /// <summary>Completes when the first heartbeat to every member has been answered or has failed: opinions are worth something from then on.</summary>
    public async Task FirstRoundAsync(CancellationToken cancellationToken)
    {
        // Awaited, not given to WaitAsync: a source that continues asynchronously hands combinators to the thread pool.
        using var cancelled = cancellationToken.Register(() => _firstRound.TrySetCanceled(cancellationToken));
        await _firstRound.Task;
    }

    public IReadOnlyList<PeerHealth> Snapshot()
    {
        var now = Now;
        return [.. Volatile.Read(ref _peers).Values.Select(peer => peer.Snapshot(now, peer.IsAsked ? null : _gossip.Heard.LastAnswerOf(peer.Id)))];
    }

    /// <summary>A peer's heartbeat: answered with this node's clock. It does not make the peer alive, but is a reason to ask it.</summary>
    public void Handle(in Request request)
    {
        Observe(HeartbeatBody.Read(request.Body));
        Span<byte> body = stackalloc byte[HeartbeatBody.Bytes];
        OwnBody().Write(body);
        request.Reply.Send(ReplyStatus.Ok, body);
    }

    public async ValueTask DisposeAsync()
    {
        _parts.Metadata.Changed -= OnMetadata;
        _parts.Links.LinkLost -= OnLinkLost;
        _parts.Links.PeerGreeted -= OnGreeted;
        _parts.Links.Unanswered -= OnUnanswered;
        _stopped = true;
        await _timer.DisposeAsync();
        Progress.Rest();
        _firstRound.TrySetResult();
    }

    internal void Observe(in HeartbeatBody heard)
    {
        _parts.Clock.Observe(heard.Latest);
        Atomic.Raise(ref _stampCeiling, heard.StampCeiling.Microseconds);
    }

    /// <summary>How far the member has the metadata, as others say; null: nobody has, or this node hears from all members themselves.</summary>
    public Epoch? EpochOf(NodeId member) => _watchesAll ? null : _gossip.Heard.EpochOf(member);

    internal void Answered(NodeId peer, TimeSpan now)
    {
        if (!_watchesAll)
        {
            _gossip.Heard.Answered(peer, now);
        }
    }

    /// <summary>Another has found that the member does not answer.</summary>
    internal void OnToldSilent(NodeId member)
    {
        if (Find(member) is { IsAlive: true } peer)
        {
            Ask(peer, _parts.Options.SilenceShared);
        }
    }

    /// <summary>Another has told all that it knows.</summary>
    internal void OnHearsay(WriteTimestamp stampCeiling, bool isNews)
    {
        Atomic.Raise(ref _stampCeiling, stampCeiling.Microseconds);
        if (isNews)
        {
            LookAtHearsay(Now);
            EndFirstRound();
            Hurry(exchange: true);
        }
    }

    /// <summary>How far a peer's wall clock is ahead of this one.</summary>
    /// <param name="wallClock">As it was answered.</param>
    internal TimeSpan AheadOfThis(long wallClock, TimeSpan roundTrip) => TimeSpan.FromMicroseconds(wallClock - _parts.Time.Microseconds()) + (roundTrip / 2);

    /// <summary>What follows from an answer, decided under the peer's lock and done outside it.</summary>
    internal void After(Peer peer, bool revived, bool convicted, bool again)
    {
        if (revived)
        {
            LivenessLog.Alive(_parts.Logger, peer.Id);
            RaiseChanged(peer.Id, true);
            if (!_watchesAll)
            {
                // It may know what this node, or it itself, has missed.
                Hurry(exchange: true);
            }
        }
        else if (convicted)
        {
            LivenessLog.Dead(_parts.Logger, peer.Id, "it cannot be reached");
            Convicted(peer);

            // Its process is gone. A connection that has nothing to send would not notice, and what waits for an answer on it would wait in vain.
            _parts.Links.Abort(peer.Id);
        }

        EndFirstRound();

        if (again && !_stopped)
        {
            SendHeartbeat(peer);
        }
    }

    private void EndFirstRound()
    {
        if (!_firstRound.Task.IsCompleted && Volatile.Read(ref _peers).Values.All(static peer => peer.HeardOfOnce))
        {
            _firstRound.TrySetResult();
        }
    }

    /// <summary>One pass; the next is set at its end, so passes never overlap.</summary>
    private void OnTimer()
    {
        Progress.Step();
        TimeSpan now, late;
        using (_lock.Enter())
        {
            _isPassing = true;
            now = Now;
            late = now - _nextPass;
        }

        Pass(now, late);
        using (_lock.Enter())
        {
            _isPassing = false;
            PassAfter(Pause(now));
        }
    }

    /// <summary>Under the lock.</summary>
    private void PassAfter(TimeSpan pause)
    {
        _nextPass = Now + pause;
        if (!_stopped)
        {
            _timer.Change(pause, Timeout.InfiniteTimeSpan);
        }
    }

    private TimeSpan Pause(TimeSpan now)
    {
        var options = _parts.Options;
        var next = options.HeartbeatInterval;
        foreach (var peer in _asked)
        {
            if (peer.IsSilent(now))
            {
                return options.CheckInterval;
            }

            next = peer.NextHeartbeat - now < next ? peer.NextHeartbeat - now : next;
        }

        next = !_watchesAll && _nextExchange - now < next ? _nextExchange - now : next;
        return next > options.CheckInterval ? next : options.CheckInterval;
    }

    private void Pass(TimeSpan now, TimeSpan late)
    {
        var peers = Volatile.Read(ref _asked);
        if (late > _parts.Options.OwnPauseMin)
        {
            LivenessLog.OwnPause(_parts.Logger, late);
            Array.ForEach(peers, peer => peer.DiscountPause(late));
            _gossip.Heard.DiscountPause(late);
        }

        foreach (var peer in peers)
        {
            DiscountLarge(peer, now);
            if (peer.Check(now, out var abort))
            {
                LivenessLog.Dead(_parts.Logger, peer.Id, "it does not answer");
                Convicted(peer);
            }

            if (abort)
            {
                _parts.Links.Abort(peer.Id);
            }

            // One that is almost due goes now: it saves a pass of its own.
            if (now >= peer.NextHeartbeat - _parts.Options.CheckInterval)
            {
                peer.NextHeartbeat = now + _parts.Time.UntilNext(_parts.Options.HeartbeatInterval);
                SendHeartbeat(peer);
            }
        }

        if (!_watchesAll && now >= _nextExchange - _parts.Options.CheckInterval)
        {
            _nextExchange = now + _parts.Time.UntilNext(_parts.Options.HeartbeatInterval);
            LookAtHearsay(now);
            _gossip.Exchange(peers);
        }

        _lastPass = now;
        _clockOffset.Update(peers.Select(static peer => peer.ClockIsAheadBy).OfType<TimeSpan>());
    }

    /// <summary>While megabytes move between the two, an answer that waits behind them is no silence. Of a peer that is gone, or that does not hear this node, they move no further than buffers reach.</summary>
    private void DiscountLarge(Peer peer, TimeSpan now)
    {
        var bytes = _parts.Links.LargeBytesTo(peer.Id);
        if (bytes > peer.LargeBytes && peer.IsSilent(now))
        {
            peer.DiscountPause(now - _lastPass);
        }

        peer.LargeBytes = bytes;
    }

    private HeartbeatBody OwnBody() => new(_parts.Clock.Latest, _parts.Time.Microseconds(), _parts.StampCeiling());

    private void SendHeartbeat(Peer peer)
    {
        Span<byte> body = stackalloc byte[HeartbeatBody.Bytes];
        OwnBody().Write(body);
        _parts.Messenger.Send(peer.Id, Verb.Heartbeat, body, _parts.Options.HeartbeatTimeout, peer, peer.NextSlot(Now));
    }

    /// <summary>A connection was lost: find out now rather than at the next heartbeat.</summary>
    private void OnLinkLost(NodeId node)
    {
        if (Find(node) is { } peer && !_stopped && (peer.IsAsked || !Ask(peer, TimeSpan.Zero)))
        {
            SendHeartbeat(peer);
        }
    }

    /// <summary>A connection has come: the same. Whoever is alive and not asked has no need to be.</summary>
    private void OnGreeted(NodeId node)
    {
        if (Find(node) is { } peer && !_stopped && (peer.IsAsked || (!peer.IsAlive && !Ask(peer, TimeSpan.Zero))))
        {
            SendHeartbeat(peer);
        }
    }

    private void OnUnanswered(NodeId node)
    {
        if (!_watchesAll && Find(node) is { IsAlive: true } peer)
        {
            Ask(peer, TimeSpan.Zero);
        }
    }

    /// <summary>There is a reason to doubt what this node has heard of the peer: it finds out by itself.</summary>
    /// <returns>False: it is at it.</returns>
    private bool Ask(Peer peer, TimeSpan silence)
    {
        using (_lock.Enter())
        {
            if (_stopped || !peer.Ask(Now, silence))
            {
                return false;
            }

            peer.NextHeartbeat = Now + _parts.Options.HeartbeatInterval;
            Volatile.Write(ref _asked, [.. _asked, peer]);
            Volatile.Write(ref _gone, Array.FindAll(_gone, static other => !other.IsAsked));
        }

        SendHeartbeat(peer);
        Hurry(exchange: false);
        return true;
    }

    /// <summary>What was heard of the members that are not asked, and whether there is still a reason to ask those that are.</summary>
    private void LookAtHearsay(TimeSpan now)
    {
        foreach (var member in _gossip.Heard.Changed(now, _parts.Options.HearsayMax))
        {
            if (Find(member) is { } peer)
            {
                Consider(peer, now);
            }
        }

        Array.ForEach(Volatile.Read(ref _gone), peer => Consider(peer, now));
        using (_lock.Enter())
        {
            var rested = Array.FindAll(_asked, peer => !peer.IsWatched && peer.TryRest(now, _gossip.Heard.LastAnswerOf(peer.Id)));
            if (rested.Length > 0 || Array.Exists(_gone, static peer => peer.IsAlive))
            {
                Volatile.Write(ref _asked, Array.FindAll(_asked, static peer => peer.IsAsked));
                Volatile.Write(ref _gone, [.. _gone.Concat(rested).Where(static peer => !peer.IsAlive)]);
            }
        }
    }

    private void Consider(Peer peer, TimeSpan now)
    {
        switch (_gossip.Heard.LastAnswerOf(peer.Id) is { } heard ? peer.Told(now, heard) : HearsayAdvice.None)
        {
            case HearsayAdvice.Believed:
                RaiseChanged(peer.Id, true);
                break;
            case HearsayAdvice.Ask:
                Ask(peer, _parts.Options.SilenceShared);
                break;
        }
    }

    private void Convicted(Peer peer)
    {
        RaiseChanged(peer.Id, false);
        if (!_watchesAll)
        {
            _gossip.TellSilent(peer.Id, Volatile.Read(ref _asked));
        }
    }

    /// <summary>The next pass is not to wait for the next heartbeats. One that is under way sees at its end what there is to do.</summary>
    private void Hurry(bool exchange)
    {
        using (_lock.Enter())
        {
            var soon = Now + _parts.Options.CheckInterval;
            _nextExchange = exchange && soon < _nextExchange ? soon : _nextExchange;
            if (!_isPassing && soon < _nextPass)
            {
                PassAfter(_parts.Options.CheckInterval);
            }
        }
    }

    private void OnMetadata(ClusterMetadata before, ClusterMetadata after)
    {
        if (!ReferenceEquals(before.Nodes, after.Nodes) || before.FormatLevel != after.FormatLevel)
        {
            Follow(after);
        }

        if (!ReferenceEquals(before.Keyspaces, after.Keyspaces))
        {
            TellAll();
        }
    }

    /// <summary>
    /// Drivers wait after each change of the schema until all nodes are known to have it. So each says so at once, by the epoch that every message has. That is no
    /// heartbeat as others are: after many changes in a row the detector would expect them as often for ever.
    /// </summary>
    private void TellAll()
    {
        Span<byte> body = stackalloc byte[HeartbeatBody.Bytes];
        OwnBody().Write(body);
        foreach (var peer in Volatile.Read(ref _asked))
        {
            if (peer.IsAlive)
            {
                _parts.Messenger.Send(peer.Id, Verb.Heartbeat, body, _parts.Options.HeartbeatTimeout, new ReplyQueue(1), 0);
            }
        }

        if (!_watchesAll)
        {
            Hurry(exchange: true);
        }
    }

    private void Follow(ClusterMetadata metadata)
    {
        using (_lock.Enter())
        {
            var now = Now;
            _watchesAll = WatchPlan.IsOfEverybody(metadata);
            _gossip.Heard.Follow(metadata);
            var watched = WatchPlan.Of(metadata, _parts.Self);
            var peers = new Dictionary<NodeId, Peer>(metadata.Nodes.Count);
            var hasNew = false;
            foreach (var node in metadata.Nodes.Keys)
            {
                if (node != _parts.Self)
                {
                    var peer = Find(node) ?? new Peer(this, node, _parts.Options);
                    peer.IsWatched = watched.Contains(node);
                    hasNew |= peer.IsWatched && peer.Ask(now, TimeSpan.Zero);
                    peers.Add(node, peer);
                }
            }

            Volatile.Write(ref _peers, peers);
            Volatile.Write(ref _asked, [.. peers.Values.Where(static peer => peer.IsAsked)]);
            Volatile.Write(ref _gone, [.. peers.Values.Where(static peer => !peer.IsAsked && !peer.IsAlive)]);
            if (hasNew && !_isPassing)
            {
                // They are not to wait for the others' next heartbeats. A pass that is under way sees them at its end.
                PassAfter(_parts.Options.CheckInterval);
            }

            if (metadata.IsFormed && peers.Count == 0)
            {
                _firstRound.TrySetResult();
            }
        }
    }

    private Peer? Find(NodeId node) => Volatile.Read(ref _peers).GetValueOrDefault(node);

    /// <summary>
    /// Queues the change. Unless another caller is raising events already, this one raises all that are queued: listeners hear them in order, and no lock is
    /// held while they run.
    /// </summary>
    private void RaiseChanged(NodeId node, bool alive)
    {
        using (_lock.Enter())
        {
            _pendingEvents.Enqueue((node, alive));
            if (_raising)
            {
                return;
            }

            _raising = true;
        }

        while (TryNextEvent(out var change))
        {
            try
            {
                LockOrder.CheckNoneHeld();
                Changed?.Invoke(change.Node, change.Alive);
            }
            catch (Exception exception) when (exception is not BrokenInvariantException)
            {
                LivenessLog.ListenerFailed(_parts.Logger, exception);
            }
        }
    }

    private bool TryNextEvent(out (NodeId Node, bool Alive) change)
    {
        using (_lock.Enter())
        {
            _raising = _pendingEvents.TryDequeue(out change);
            return _raising;
        }
    }
}

/// <summary>What <see cref="LivenessMonitor"/> is made of.</summary>
public sealed record LivenessParts
{
    public required NodeId Self { get; init; }

    public required IMessenger Messenger { get; init; }

    public required IPeerLinks Links { get; init; }

    public required IMetadataView Metadata { get; init; }

    public required HybridClock Clock { get; init; }

    /// <summary>Above all stamps of nodes' clocks that this node has acknowledged.</summary>
    public Func<WriteTimestamp> StampCeiling { get; init; } = static () => default;

    public required TimeProvider Time { get; init; }

    public required ILogger Logger { get; init; }

    public FailureDetectionOptions Options { get; init; } = new();
}

/// <summary>What this node knows of one peer now, for <c>status</c> and metrics.</summary>
/// <param name="Phi">Suspicion; convicted from the threshold on.</param>
/// <param name="RoundTrip">Of the last answered heartbeat; null: none was answered yet.</param>
public sealed record PeerHealth(NodeId Node, bool IsAlive, double Phi, TimeSpan Silence, TimeSpan? RoundTrip);
