using Coterie.Cluster.Health;
using Coterie.Cluster.Transport;
using Coterie.Model.Threading;

namespace Coterie.Cluster.Membership;

/// <summary>
/// The state of one peer in <see cref="LivenessMonitor"/>, guarded by a lock; also receives its heartbeat replies. A heartbeat's slot is
/// its sequence number: the send time in milliseconds (which gives the round-trip time), or the previous number plus one.
/// </summary>
/// <remarks>
/// A probed peer is sent heartbeats, and its replies determine its state. In a large cluster most peers are not probed: they retain their
/// last state, or become alive when gossip first reports them.
/// </remarks>
internal sealed class Peer(LivenessMonitor owner, NodeId id, FailureDetectionOptions options, TimeSpan slowAfter) : IReplySink
{
    private readonly TrackedLock _lock = new();
    private readonly PeerOpinion _opinion = new(options);
    private readonly RoundTrips _roundTrips = new(slowAfter);
    private volatile bool _isAlive;
    private volatile bool _hasBadLink;
    private volatile Sickness _sickness;
    private volatile bool _isProbed;
    private TimeSpan _probeUntil;
    private TimeSpan? _deadSince;
    private TimeSpan? _roundTrip;
    private HealthReport? _report;
    private TimeSpan _reportAskedAt;
    private bool _heardOfOnce;
    private int _latestSlot;

    public NodeId Id => id;

    /// <summary>Read by every request; written under the lock.</summary>
    public bool IsAlive => _isAlive;

    /// <inheritdoc cref="ILiveness.IsHealthy"/>
    public bool IsHealthy => _isAlive && !_hasBadLink && !_sickness.DelaysRequests();

    /// <summary>The sickness that the peer reports about itself; none unless it is alive and being probed.</summary>
    public Sickness Sickness => _isAlive && _isProbed ? _sickness : Sickness.None;

    public TimeSpan SmoothedRoundTrip => _roundTrips.Smoothed;

    /// <summary>Whether the peer is in this node's data centre.</summary>
    public bool IsLocal { get; set; }

    /// <summary>False for a node that has no tokens yet, or none any more.</summary>
    public bool ServesClients { get; set; }

    /// <summary>Whether this node always probes the peer.</summary>
    public bool IsWatched { get; set; }

    /// <summary>The member's machine; null if it is this node's.</summary>
    public NodeId? OtherMachine { get; set; }

    /// <summary>Whether this node currently sends the peer heartbeats.</summary>
    public bool IsProbed => _isProbed;

    /// <summary>When the next heartbeat is due. Used only by the monitor's loop.</summary>
    public TimeSpan NextHeartbeat { get; set; }

    /// <summary>The byte count of large transfers, which delay heartbeats, at the last pass. Used only by the monitor's loop.</summary>
    public long LargeBytes { get; set; }

    /// <summary>True once the first heartbeat has been answered or has failed, or gossip has reported the peer.</summary>
    public bool HasInitialState
    {
        get
        {
            using (_lock.Enter())
            {
                return _heardOfOnce;
            }
        }
    }

    public int NextSlot(TimeSpan now)
    {
        using (_lock.Enter())
        {
            var millisecond = Millisecond(now);
            _latestSlot = unchecked(millisecond - _latestSlot) > 0 ? millisecond : unchecked(_latestSlot + 1);
            return _latestSlot;
        }
    }

    /// <summary>Starts probing the peer, so that heartbeats determine its state.</summary>
    /// <param name="silence">How long other nodes have had no reply. Applies only if the peer is considered alive.</param>
    /// <returns>False if the peer is already being probed.</returns>
    public bool StartProbing(TimeSpan now, TimeSpan silence)
    {
        using (_lock.Enter())
        {
            if (_isProbed)
            {
                return false;
            }

            // A dead peer is probed until it replies; a live one for as long as it is suspect.
            (_isProbed, _probeUntil, NextHeartbeat) = (true, _isAlive ? now + options.AskFor : now, default);
            if (_isAlive)
            {
                _opinion.AssumeAlive(now - silence);
            }

            return true;
        }
    }

    /// <summary>Stops probing a healthy peer that has been replying for a while, or a convicted peer that no node has heard from since.</summary>
    /// <param name="heard">When any node last had a reply from the peer.</param>
    public bool TryStopProbing(TimeSpan now, TimeSpan? heard)
    {
        using (_lock.Enter())
        {
            var isSettled = _isAlive
                ? IsHealthy && now >= _probeUntil && _opinion.Silence(now) < options.HeartbeatInterval * 1.5
                : _deadSince is not null && !IsBack(now, heard);
            if (IsWatched || !_isProbed || !isSettled)
            {
                return false;
            }

            _isProbed = false;
            return true;
        }
    }

    /// <summary>Processes gossip about a peer that this node does not probe.</summary>
    /// <param name="heard">When any node last had a reply from the peer.</param>
    public HearsayAdvice OnGossip(TimeSpan now, TimeSpan heard)
    {
        using (_lock.Enter())
        {
            var isOld = now - heard >= options.HearsayMax;
            if (_isProbed || (_isAlive && !isOld) || (_deadSince is not null && !IsBack(now, heard)))
            {
                return HearsayAdvice.None;
            }

            if (_isAlive || _deadSince is not null)
            {
                return HearsayAdvice.Ask;
            }

            _heardOfOnce = true;
            if (isOld)
            {
                _deadSince = heard;
                return HearsayAdvice.None;
            }

            _opinion.AssumeAlive(heard);
            (_isAlive, _hasBadLink) = (true, false);
            return HearsayAdvice.Believed;
        }
    }

    public void OnReply(int slot, ReplyStatus status, ReadOnlySpan<byte> body)
    {
        var now = owner.Now;
        var answered = status is ReplyStatus.Ok && body.Length >= HeartbeatBody.LeastBytes;
        var heard = answered ? HeartbeatBody.Read(body) : default;
        var roundTrip = TimeSpan.FromMilliseconds(Math.Max(0, unchecked(Millisecond(now) - slot)));
        if (heard.Clocks is { } clocks)
        {
            owner.RecordClocks(id, clocks, roundTrip);
        }

        if (answered)
        {
            owner.Observe(heard);
            owner.RecordReply(id, now);
        }

        bool revived = false, again = false, convicted = false, isSicknessNew = false;
        var sickness = heard.Health?.Sickness ?? Sickness.None;
        using (_lock.Enter())
        {
            _heardOfOnce = true;
            if (answered)
            {
                revived = _opinion.RecordReply(now);
                _roundTrips.Record(now, roundTrip, owner.Traffic.IsBusy || heard.IsOverloaded, heard.SeesStalls);
                isSicknessNew = sickness != _sickness;
                (_roundTrip, _report, _sickness) = (roundTrip, heard.Health, sickness);
                _reportAskedAt = now - roundTrip;
                again = !_opinion.IsAlive;
            }
            else if (status is ReplyStatus.Unreachable or ReplyStatus.Lost)
            {
                var advice = _opinion.Unreachable(slot, _latestSlot);
                again = advice == UnreachableAdvice.TryAgain;
                convicted = advice == UnreachableAdvice.Convicted;
            }
            else
            {
                _opinion.Missed();
            }

            Follow(now);
        }

        if (isSicknessNew)
        {
            owner.OnSicknessReported(this, sickness);
        }

        owner.OnHeartbeatOutcome(this, revived, convicted, again);
    }

    /// <summary>Returns true if this check convicts the peer for its silence.</summary>
    public bool Check(TimeSpan now, out bool abort)
    {
        using (_lock.Enter())
        {
            var convicted = _opinion.Convicts(now);
            abort = _opinion.WantsNewConnection(now);
            Follow(now);
            return convicted;
        }
    }

    /// <summary>Whether the peer is considered alive but has not replied for longer than a heartbeat interval.</summary>
    public bool IsSilent(TimeSpan now)
    {
        using (_lock.Enter())
        {
            return _opinion.IsAlive && _opinion.Silence(now) > options.HeartbeatInterval * 1.5;
        }
    }

    public bool HasStalledLately(TimeSpan now)
    {
        using (_lock.Enter())
        {
            return IsWatched && _opinion.IsAlive && _roundTrips.HasStalledLately(now);
        }
    }

    public bool IsPrompt(TimeSpan now)
    {
        using (_lock.Enter())
        {
            return _opinion.IsAlive && !_roundTrips.WasLate(now);
        }
    }

    public bool SeesStalls(TimeSpan now)
    {
        using (_lock.Enter())
        {
            return _roundTrips.SeesStalls(now);
        }
    }

    public PeerSigns Signs(TimeSpan now)
    {
        using (_lock.Enter())
        {
            var link = LinkAt(now);
            var report = link == LinkState.Cut ? null : _report;
            return new PeerSigns(link, report, IsLocal, now - _reportAskedAt, ServesClients);
        }
    }

    public void DiscountPause(TimeSpan pause)
    {
        using (_lock.Enter())
        {
            _opinion.DiscountPause(pause);
        }
    }

    /// <param name="heard">For a peer that this node does not probe, when other nodes last had a reply from it.</param>
    public PeerHealth Snapshot(TimeSpan now, TimeSpan? heard)
    {
        using (_lock.Enter())
        {
            return _isProbed
                ? new PeerHealth(id, _opinion.IsAlive, _opinion.Phi(now), _opinion.Silence(now), _roundTrip)
                : new PeerHealth(id, _isAlive, 0, heard is { } last && now > last ? now - last : TimeSpan.Zero, _roundTrip);
        }
    }

    /// <summary>Publishes the detector's verdict. The caller must hold the lock.</summary>
    private void Follow(TimeSpan now)
    {
        if (_isAlive && !_opinion.IsAlive)
        {
            _deadSince = now;
        }

        _hasBadLink = LinkAt(now) != LinkState.Good;
        _isAlive = _opinion.IsAlive;
    }

    /// <summary>A link counts as cut after two missing replies, well before the peer is convicted. The caller must hold the lock.</summary>
    private LinkState LinkAt(TimeSpan now) => _roundTrips.IsStalling(now) ? LinkState.Stalling
        : _opinion.IsAlive && _opinion.Silence(now) - (options.HeartbeatInterval * 2) < slowAfter ? LinkState.Good
        : LinkState.Cut;

    /// <summary>Whether gossip shows a recent reply from the peer that is clearly later than its conviction by this node.</summary>
    private bool IsBack(TimeSpan now, TimeSpan? heard) => heard > _deadSince + options.HeartbeatInterval && now - heard < options.HearsayMax;

    /// <summary>The time in milliseconds, modulo 2^32.</summary>
    private static int Millisecond(TimeSpan now) => unchecked((int)(long)now.TotalMilliseconds);
}

/// <summary>The action to take after gossip about a peer.</summary>
internal enum HearsayAdvice
{
    /// <summary>No action: the gossip contains nothing new.</summary>
    None,

    /// <summary>The peer was unknown here and is considered alive from this report.</summary>
    Believed,

    /// <summary>The gossip contradicts this node's view, so it must probe the peer.</summary>
    Ask,
}
