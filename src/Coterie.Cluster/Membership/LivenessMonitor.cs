using Coterie.Cluster.Clocks;
using Coterie.Cluster.Health;
using Coterie.Cluster.Transport;
using Coterie.Model.Metadata;
using Coterie.Model.Threading;
using Coterie.Model.Time;

namespace Coterie.Cluster.Membership;

/// <summary>
/// Runs failure detection: sends heartbeats to the watched members, evaluates suspicion and notifies listeners. Every heartbeat and reply
/// also carries its sender's clocks and health.
/// </summary>
/// <remarks>
/// Each timer pass sends the heartbeats that are due or nearly due. While all peers reply, passes run only for heartbeats. Once a peer has
/// been silent for longer than a heartbeat, they run several times a second, so that its conviction is not delayed.
/// In a large cluster a node watches a few members (<see cref="WatchPlan"/>) and learns of the rest by <see cref="Gossip"/>. Gossip only
/// triggers a probe: this node never convicts a member that it has not probed itself.
/// The member list follows the metadata. Events are raised in order, one at a time and under no lock, so listeners may call back. Register
/// this object for <see cref="Verb.Heartbeat"/>, and <see cref="Hearsay"/> for its own verb.
/// </remarks>
public sealed class LivenessMonitor : ILiveness, IRequestHandler, IAsyncDisposable
{
    private readonly LivenessParts _parts;
    private readonly long _start;
    private readonly TrackedLock _lock = new();
    private readonly LivenessEvents _events;
    private readonly TaskCompletionSource _firstRound = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly ITimer _timer;
    private readonly Gossip _gossip;
    private Dictionary<NodeId, Peer> _peers = [];
    private Peer[] _probed = [];

    // Peers considered dead, which are not probed until gossip reports a reply from them.
    private Peer[] _gone = [];
    private volatile bool _watchesAll = true;
    private volatile HashSet<NodeId> _watched = [];
    private TimeSpan _nextExchange;
    private TimeSpan _nextPass;
    private TimeSpan _lastPass;
    private bool _isPassing;
    private volatile bool _stopped;
    private long _stampCeiling;

    public LivenessMonitor(LivenessParts parts)
    {
        _parts = parts;
        _start = parts.Time.GetTimestamp();
        _events = new LivenessEvents((node, isAlive) => Changed?.Invoke(node, isAlive), parts.Logger);
        Traffic = new TrafficMeter(parts.Traffic);
        Health = new NodeHealth(parts.SlowAfter, parts.DiskDelay, parts.Logger);
        _gossip = new Gossip(this, parts);
        _timer = parts.Time.CreateTimer(static state => ((LivenessMonitor)state!).OnTimer(), this, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
    }

    public event Action<NodeId, bool>? Changed;

    public ProgressMark Progress { get; } = new("the failure detector");

    /// <summary>The highest bound on acknowledged timestamps that any peer has reported; see <see cref="HeartbeatBody"/>.</summary>
    public WriteTimestamp StampCeiling => new(Volatile.Read(ref _stampCeiling));

    public NodeHealth Health { get; }

    /// <summary>The members to which this node always sends heartbeats.</summary>
    public IReadOnlySet<NodeId> Watched => _watched;

    /// <summary>The handler for <see cref="Verb.Hearsay"/>.</summary>
    public IRequestHandler Hearsay => _gossip;

    internal WriteTimestamp KnownStampCeiling => new(Math.Max(StampCeiling.Microseconds, _parts.StampCeiling().Microseconds));

    internal TimeSpan Now => _parts.Time.GetElapsedTime(_start);

    internal TrafficMeter Traffic { get; }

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

    public bool IsHealthy(NodeId node) => node == _parts.Self ? !Health.Sickness.DelaysRequests() : Find(node) is { IsHealthy: true };

    public Sickness SicknessOf(NodeId node) => node == _parts.Self ? Health.Sickness : Find(node)?.Sickness ?? Sickness.None;

    public TimeSpan RoundTripTo(NodeId node) => Find(node)?.SmoothedRoundTrip ?? TimeSpan.Zero;

    /// <summary>Waits while the time is <see cref="ClusterClock.IsInDoubt"/>, which is a second at most.</summary>
    public async ValueTask SettleTimeAsync()
    {
        var pause = _parts.Options.CheckInterval / 4;
        for (var waited = TimeSpan.Zero; _parts.Time.IsInDoubt && waited < ClusterClock.DoubtMax; waited += pause)
        {
            SchedulePassSoon(exchange: false);
            await Task.Delay(pause, _parts.Time);
        }
    }

    /// <summary>Completes when every member's first heartbeat has succeeded or failed. Liveness is valid only after that.</summary>
    public async Task FirstRoundAsync(CancellationToken cancellationToken)
    {
        // Await directly instead of using WaitAsync: with asynchronous continuations, combinators run on the thread pool.
        using var cancelled = cancellationToken.Register(() => _firstRound.TrySetCanceled(cancellationToken));
        await _firstRound.Task;
    }

    public IReadOnlyList<PeerHealth> Snapshot()
    {
        var now = Now;
        return [.. Volatile.Read(ref _peers).Values.Select(peer => peer.Snapshot(now, peer.IsProbed ? null : _gossip.State.LastAnswerOf(peer.Id)))];
    }

    /// <summary>Replies to a peer's heartbeat with this node's clock. An incoming heartbeat does not mark the peer as alive.</summary>
    public void Handle(in Request request)
    {
        var heard = HeartbeatBody.Read(request.Body);
        Observe(heard);
        _parts.StoreHeard(request.From, heard.Store);
        Span<byte> body = stackalloc byte[HeartbeatBody.Bytes];
        (OwnBody() with { SeesStalls = Find(request.From)?.SeesStalls(Now) ?? false }).Write(body);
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

    /// <summary>The member's metadata epoch according to gossip; null if unknown, or if this node watches all members directly.</summary>
    public Epoch? EpochOf(NodeId member) => _watchesAll ? null : _gossip.State.EpochOf(member);

    internal void RecordReply(NodeId peer, TimeSpan now)
    {
        if (!_watchesAll)
        {
            _gossip.State.RecordReply(peer, now);
        }
    }

    /// <summary>Handles another node's report that the member does not reply.</summary>
    internal void OnSilenceReported(NodeId member)
    {
        if (Find(member) is { IsAlive: true } peer)
        {
            StartProbing(peer, _parts.Options.SilenceShared);
        }
    }

    /// <summary>Called after another node's gossip table has been merged.</summary>
    internal void OnHearsay(WriteTimestamp stampCeiling, bool isNews)
    {
        Atomic.Raise(ref _stampCeiling, stampCeiling.Microseconds);
        if (isNews)
        {
            ProcessGossip(Now);
            EndFirstRound();
            SchedulePassSoon(exchange: true);
        }
    }

    /// <param name="roundTrip">The heartbeat's round trip, in whole milliseconds.</param>
    internal void RecordClocks(NodeId peer, in ClockReading clocks, TimeSpan roundTrip) =>
        _parts.Time.Record(peer, clocks, _parts.Time.GetTimestamp() - _parts.Time.UnitsOf(roundTrip + TimeSpan.FromMilliseconds(1)));

    /// <summary>Logs a change in what a peer reports about itself. In a large cluster, makes the other members probe a sick peer too.</summary>
    internal void OnSicknessReported(Peer peer, Sickness sickness)
    {
        var address = _parts.Metadata.Current.Nodes.GetValueOrDefault(peer.Id)?.Label;
        if (sickness == Sickness.None)
        {
            LivenessLog.Healthy(_parts.Logger, peer.Id, address);
            return;
        }

        var causes = sickness.Describe();
        LivenessLog.Sick(_parts.Logger, peer.Id, address, causes);
        if (!_watchesAll && sickness.DelaysRequests())
        {
            _gossip.ReportSilent(peer.Id, Volatile.Read(ref _probed));
        }
    }

    /// <summary>Acts on a heartbeat's outcome. The outcome was decided under the peer's lock; this method runs outside that lock.</summary>
    internal void OnHeartbeatOutcome(Peer peer, bool revived, bool convicted, bool again)
    {
        if (revived)
        {
            var node = Describe(peer);
            LivenessLog.Alive(_parts.Logger, node);
            _events.Raise(peer.Id, true);
            if (!_watchesAll)
            {
                // Gossip soon: either node may have missed updates.
                SchedulePassSoon(exchange: true);
            }
        }
        else if (convicted)
        {
            LivenessLog.Dead(_parts.Logger, Describe(peer), "it cannot be reached");
            Convicted(peer);

            // The peer's process is gone. An idle connection would not notice, and its pending requests would wait for nothing.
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
        if (!_firstRound.Task.IsCompleted && Volatile.Read(ref _peers).Values.All(static peer => peer.HasInitialState))
        {
            _firstRound.TrySetResult();
        }
    }

    /// <summary>Runs one pass and then schedules the next, so passes never overlap.</summary>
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
            SchedulePass(Pause(now));
        }
    }

    /// <summary>Schedules the next pass. The caller must hold the lock.</summary>
    private void SchedulePass(TimeSpan pause)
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
        foreach (var peer in _probed)
        {
            if (peer.IsSilent(now) || peer.HasStalledLately(now))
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
        var peers = Volatile.Read(ref _probed);
        if (late > _parts.Options.OwnPauseMin)
        {
            LivenessLog.OwnPause(_parts.Logger, late);
            Array.ForEach(peers, peer => peer.DiscountPause(late));
            _gossip.State.DiscountPause(late);
        }

        _parts.Time.Update();

        // Both ends of a stalling link count as sick. Only their other links can show which of them is the cause.
        var suspectsAllLinks = (Health.Sickness & (Sickness.BadNetwork | Sickness.Starved)) != Sickness.None
            || Array.Exists(peers, peer => peer.HasStalledLately(now));
        var isTimeInDoubt = _parts.Time.IsInDoubt;
        foreach (var peer in peers)
        {
            DiscountLarge(peer, now);
            if (peer.Check(now, out var abort))
            {
                LivenessLog.Dead(_parts.Logger, Describe(peer), "it does not answer");
                Convicted(peer);
            }

            if (abort)
            {
                _parts.Links.Abort(peer.Id);
            }

            // Send a nearly due heartbeat at once, to save a separate pass. A suspect link or clock needs more samples.
            var needsSamples = (suspectsAllLinks && peer.IsAlive) || isTimeInDoubt;
            if (now >= peer.NextHeartbeat - _parts.Options.CheckInterval || needsSamples)
            {
                peer.NextHeartbeat = now + _parts.Time.UntilNext(_parts.Options.HeartbeatInterval);
                SendHeartbeat(peer);
            }
        }

        if (!_watchesAll && now >= _nextExchange - _parts.Options.CheckInterval)
        {
            _nextExchange = now + _parts.Time.UntilNext(_parts.Options.HeartbeatInterval);
            ProcessGossip(now);
            _gossip.Exchange(peers);
        }

        _lastPass = now;

        // Nodes on this machine share its disk and its network, so only other machines can show that it is sick.
        var others = Array.FindAll(peers, static peer => peer.OtherMachine is not null);
        Traffic.Update(now, _peers.Count, hasPromptPeer: Array.Exists(others, peer => peer.IsPrompt(now)));
        List<PeerSigns> signs =
        [
            .. from peer in others
               where peer.IsWatched
               group peer.Signs(now) by peer.OtherMachine into machine
               select PeerSigns.Best(machine),
        ];
        Health.Update(now, _parts.Time.WallClockError, new TimerSample(late, Traffic.IsBusy), signs, _watchesAll);
    }

    /// <summary>Keeps a heartbeat reply that is delayed behind a large transfer from counting as silence. A dead or unreachable peer is still detected, because
    /// the transfer stalls once the buffers are full.</summary>
    private void DiscountLarge(Peer peer, TimeSpan now)
    {
        var bytes = _parts.Links.LargeBytesTo(peer.Id);
        if (bytes > peer.LargeBytes && peer.IsSilent(now))
        {
            peer.DiscountPause(now - _lastPass);
        }

        peer.LargeBytes = bytes;
    }

    private HeartbeatBody OwnBody() =>
        new(_parts.Clock.Announced, _parts.Time.Read(), _parts.StampCeiling(), Health.Report)
        {
            IsOverloaded = Traffic.IsOverloaded,
            Store = _parts.OwnStore(),
        };

    private void SendHeartbeat(Peer peer)
    {
        Span<byte> body = stackalloc byte[HeartbeatBody.Bytes];
        OwnBody().Write(body);
        _parts.Messenger.Send(peer.Id, Verb.Heartbeat, body, _parts.Options.HeartbeatTimeout, peer, peer.NextSlot(Now));
    }

    /// <summary>Probes the peer as soon as its connection is lost, without waiting for the next heartbeat.</summary>
    private void OnLinkLost(NodeId node)
    {
        if (Find(node) is { } peer && !_stopped && (peer.IsProbed || !StartProbing(peer, TimeSpan.Zero)))
        {
            SendHeartbeat(peer);
        }
    }

    /// <summary>Probes a peer as soon as it connects, unless it is already considered alive and is not being probed.</summary>
    private void OnGreeted(NodeId node)
    {
        if (Find(node) is { } peer && !_stopped && (peer.IsProbed || (!peer.IsAlive && !StartProbing(peer, TimeSpan.Zero))))
        {
            SendHeartbeat(peer);
        }
    }

    private void OnUnanswered(NodeId node)
    {
        if (!_watchesAll && Find(node) is { IsAlive: true } peer)
        {
            StartProbing(peer, TimeSpan.Zero);
        }
    }

    /// <summary>Starts probing a peer directly, because its known state is suspect.</summary>
    /// <returns>False if the peer is already being probed.</returns>
    private bool StartProbing(Peer peer, TimeSpan silence)
    {
        using (_lock.Enter())
        {
            if (_stopped || !peer.StartProbing(Now, silence))
            {
                return false;
            }

            peer.NextHeartbeat = Now + _parts.Options.HeartbeatInterval;
            Volatile.Write(ref _probed, [.. _probed, peer]);
            Volatile.Write(ref _gone, Array.FindAll(_gone, static other => !other.IsProbed));
        }

        SendHeartbeat(peer);
        SchedulePassSoon(exchange: false);
        return true;
    }

    /// <summary>Applies gossip to the members that are not being probed, and ends the probes that are no longer needed.</summary>
    private void ProcessGossip(TimeSpan now)
    {
        foreach (var member in _gossip.State.Changed(now, _parts.Options.HearsayMax))
        {
            if (Find(member) is { } peer)
            {
                Consider(peer, now);
            }
        }

        Array.ForEach(Volatile.Read(ref _gone), peer => Consider(peer, now));
        using (_lock.Enter())
        {
            var rested = Array.FindAll(_probed, peer => !peer.IsWatched && peer.TryStopProbing(now, _gossip.State.LastAnswerOf(peer.Id)));
            if (rested.Length > 0 || Array.Exists(_gone, static peer => peer.IsAlive))
            {
                Volatile.Write(ref _probed, Array.FindAll(_probed, static peer => peer.IsProbed));
                Volatile.Write(ref _gone, [.. _gone.Concat(rested).Where(static peer => !peer.IsAlive)]);
            }
        }
    }

    private void Consider(Peer peer, TimeSpan now)
    {
        switch (_gossip.State.LastAnswerOf(peer.Id) is { } heard ? peer.OnGossip(now, heard) : HearsayAdvice.None)
        {
            case HearsayAdvice.Believed:
                _events.Raise(peer.Id, true);
                break;
            case HearsayAdvice.Ask:
                StartProbing(peer, _parts.Options.SilenceShared);
                break;
        }
    }

    private string Describe(Peer peer) =>
        _parts.Metadata.Current.Nodes.GetValueOrDefault(peer.Id)?.Name is { } name ? $"{name} ({peer.Id})" : peer.Id.ToString();

    private void Convicted(Peer peer)
    {
        _events.Raise(peer.Id, false);
        if (!_watchesAll)
        {
            _gossip.ReportSilent(peer.Id, Volatile.Read(ref _probed));
        }
    }

    /// <summary>Brings the next pass forward. A pass that is already running picks up the work when it ends.</summary>
    private void SchedulePassSoon(bool exchange)
    {
        using (_lock.Enter())
        {
            var soon = Now + _parts.Options.CheckInterval;
            _nextExchange = exchange && soon < _nextExchange ? soon : _nextExchange;
            if (!_isPassing && soon < _nextPass)
            {
                SchedulePass(_parts.Options.CheckInterval);
            }
        }
    }

    private void OnMetadata(ClusterMetadata before, ClusterMetadata after)
    {
        if (!ReferenceEquals(before.Nodes, after.Nodes) || before.FormatLevel != after.FormatLevel || before.Ring.Gone != after.Ring.Gone)
        {
            Follow(after);
        }

        if (!ReferenceEquals(before.Keyspaces, after.Keyspaces))
        {
            AnnounceEpoch();
        }
    }

    /// <summary>Sends extra heartbeats at once to announce this node's epoch, because after a schema change, drivers wait until all nodes are known to have it.
    /// The replies bypass the failure detector, which would otherwise learn a burst of them as the normal heartbeat rate.</summary>
    private void AnnounceEpoch()
    {
        Span<byte> body = stackalloc byte[HeartbeatBody.Bytes];
        OwnBody().Write(body);
        foreach (var peer in Volatile.Read(ref _probed))
        {
            if (peer.IsAlive)
            {
                _parts.Messenger.Send(peer.Id, Verb.Heartbeat, body, _parts.Options.HeartbeatTimeout, new ReplyQueue(1), 0);
            }
        }

        if (!_watchesAll)
        {
            SchedulePassSoon(exchange: true);
        }
    }

    private void Follow(ClusterMetadata metadata)
    {
        using (_lock.Enter())
        {
            var now = Now;
            _watchesAll = WatchPlan.IsFullMesh(metadata);
            _gossip.State.Follow(metadata);
            var watched = _watched = WatchPlan.Of(metadata, _parts.Self);
            var peers = new Dictionary<NodeId, Peer>(metadata.Nodes.Count);
            var own = metadata.Nodes.GetValueOrDefault(_parts.Self);
            var hasNew = false;
            foreach (var node in metadata.Nodes.Keys)
            {
                if (node != _parts.Self)
                {
                    var peer = Find(node) ?? new Peer(this, node, _parts.Options, _parts.SlowAfter);
                    peer.IsLocal = metadata.Nodes[node].Datacenter == own?.Datacenter;
                    peer.OtherMachine = metadata.Nodes[node].Machine == own?.Machine ? null : metadata.Nodes[node].Machine;
                    peer.ServesClients = !metadata.Nodes[node].Tokens.IsEmpty;
                    peer.IsWatched = watched.Contains(node);
                    hasNew |= peer.IsWatched && peer.StartProbing(now, TimeSpan.Zero);
                    peers.Add(node, peer);
                }
            }

            Volatile.Write(ref _peers, peers);
            Volatile.Write(ref _probed, [.. peers.Values.Where(static peer => peer.IsProbed)]);
            Volatile.Write(ref _gone, [.. peers.Values.Where(static peer => !peer.IsProbed && !peer.IsAlive)]);
            if (hasNew && !_isPassing)
            {
                // New peers should not wait for the next heartbeat round. A running pass picks them up when it ends.
                SchedulePass(_parts.Options.CheckInterval);
            }

            if (metadata.IsBootstrapped)
            {
                var voting = watched.Except(metadata.Ring.Gone).Select(node => metadata.Nodes[node]);
                _parts.Time.Follow(own?.Datacenter ?? "", [.. voting.Where(node => node.Machine != own?.Machine)]);
            }

            if (metadata.IsBootstrapped && peers.Count == 0)
            {
                _firstRound.TrySetResult();
            }
        }
    }

    private Peer? Find(NodeId node) => Volatile.Read(ref _peers).GetValueOrDefault(node);
}
