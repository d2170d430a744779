using Coterie.Cluster.Transport;
using Coterie.Model.Ids;
using Coterie.Model.Threading;

namespace Coterie.Cluster.Membership;

/// <summary>
/// One peer of <see cref="LivenessMonitor"/>: its opinion behind a lock, and the place where answers to its heartbeats arrive. The slot of a
/// heartbeat is its number: the millisecond in which it was sent, for the round trip, or the next after the one before it.
/// </summary>
/// <remarks>
/// A peer that is asked gets heartbeats, and the opinion follows from their answers. In a large cluster most are not: such a peer is what it was when it was asked last, or
/// alive as soon as others have heard of it.
/// </remarks>
internal sealed class Peer(LivenessMonitor owner, NodeId id, FailureDetectionOptions options) : IReplySink
{
    private readonly TrackedLock _lock = new();
    private readonly PeerOpinion _opinion = new(options);
    private volatile bool _isAlive;
    private volatile bool _isAsked;
    private TimeSpan _askedUntil;
    private TimeSpan? _deadSince;
    private TimeSpan? _roundTrip;
    private TimeSpan? _clockIsAheadBy;
    private bool _heardOfOnce;
    private int _latestSlot;

    public NodeId Id => id;

    /// <summary>Read by every request; written under the lock.</summary>
    public bool IsAlive => _isAlive;

    /// <summary>It is one of those that this node always asks.</summary>
    public bool IsWatched { get; set; }

    /// <summary>This node sends it heartbeats now.</summary>
    public bool IsAsked => _isAsked;

    /// <summary>Used by the loop alone.</summary>
    public TimeSpan NextHeartbeat { get; set; }

    /// <summary>What has been moved behind which heartbeats wait, at the last pass. Used by the loop alone.</summary>
    public long LargeBytes { get; set; }

    /// <summary>True once the first heartbeat has been answered or has failed, or others have told of it.</summary>
    public bool HeardOfOnce
    {
        get
        {
            using (_lock.Enter())
            {
                return _heardOfOnce;
            }
        }
    }

    /// <summary>Its wall clock, of this node's, at the last answer; null: it is not alive, or does not say.</summary>
    public TimeSpan? ClockIsAheadBy
    {
        get
        {
            using (_lock.Enter())
            {
                return _opinion.IsAlive ? _clockIsAheadBy : null;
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

    /// <summary>From now on the opinion follows from heartbeats.</summary>
    /// <param name="silence">For how long others have had no answer, if it is alive for all that this node knows.</param>
    /// <returns>False: it is asked already.</returns>
    public bool Ask(TimeSpan now, TimeSpan silence)
    {
        using (_lock.Enter())
        {
            if (_isAsked)
            {
                return false;
            }

            // One that was dead is asked until it answers; one that was alive, for as long as there may be something wrong with it.
            (_isAsked, _askedUntil, NextHeartbeat) = (true, _isAlive ? now + options.AskFor : now, default);
            if (_isAlive)
            {
                _opinion.Believe(now - silence);
            }

            return true;
        }
    }

    /// <summary>Ends the asking, if there is no doubt left: it has answered for a while, or nobody has had an answer since this node had none.</summary>
    /// <param name="heard">When somebody last had one.</param>
    public bool TryRest(TimeSpan now, TimeSpan? heard)
    {
        using (_lock.Enter())
        {
            var isSettled = _isAlive
                ? now >= _askedUntil && _opinion.Silence(now) < options.HeartbeatInterval * 1.5
                : _deadSince is not null && !IsBack(now, heard);
            if (IsWatched || !_isAsked || !isSettled)
            {
                return false;
            }

            _isAsked = false;
            return true;
        }
    }

    /// <summary>What others say of a peer that this node does not ask.</summary>
    /// <param name="heard">When somebody last had an answer.</param>
    public HearsayAdvice Told(TimeSpan now, TimeSpan heard)
    {
        using (_lock.Enter())
        {
            var isOld = now - heard >= options.HearsayMax;
            if (_isAsked || (_isAlive && !isOld) || (_deadSince is not null && !IsBack(now, heard)))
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

            _opinion.Believe(heard);
            _isAlive = true;
            return HearsayAdvice.Believed;
        }
    }

    public void OnReply(int slot, ReplyStatus status, ReadOnlySpan<byte> body)
    {
        var now = owner.Now;
        var answered = status is ReplyStatus.Ok && body.Length >= HeartbeatBody.LeastBytes;
        var heard = answered ? HeartbeatBody.Read(body) : default;
        if (answered)
        {
            owner.Observe(heard);
            owner.Answered(id, now);
        }

        bool revived = false, again = false, convicted = false;
        using (_lock.Enter())
        {
            _heardOfOnce = true;
            if (answered)
            {
                revived = _opinion.Answered(now);
                _roundTrip = TimeSpan.FromMilliseconds(Math.Max(0, unchecked(Millisecond(now) - slot)));
                _clockIsAheadBy = heard.WallClock is { } wallClock ? owner.AheadOfThis(wallClock, _roundTrip.Value) : null;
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

        owner.After(this, revived, convicted, again);
    }

    /// <summary>True: convicted for its silence.</summary>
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

    /// <summary>It is held to be alive, and has left more than a heartbeat without an answer.</summary>
    public bool IsSilent(TimeSpan now)
    {
        using (_lock.Enter())
        {
            return _opinion.IsAlive && _opinion.Silence(now) > options.HeartbeatInterval * 1.5;
        }
    }

    public void DiscountPause(TimeSpan pause)
    {
        using (_lock.Enter())
        {
            _opinion.DiscountPause(pause);
        }
    }

    /// <param name="heard">When others last had an answer, of a peer that this node does not ask.</param>
    public PeerHealth Snapshot(TimeSpan now, TimeSpan? heard)
    {
        using (_lock.Enter())
        {
            return _isAsked
                ? new PeerHealth(id, _opinion.IsAlive, _opinion.Phi(now), _opinion.Silence(now), _roundTrip)
                : new PeerHealth(id, _isAlive, 0, heard is { } last && now > last ? now - last : TimeSpan.Zero, _roundTrip);
        }
    }

    /// <summary>Under the lock.</summary>
    private void Follow(TimeSpan now)
    {
        if (_isAlive && !_opinion.IsAlive)
        {
            _deadSince = now;
        }

        _isAlive = _opinion.IsAlive;
    }

    /// <summary>Somebody has had an answer after this node had none, by more than what is told may be wrong.</summary>
    private bool IsBack(TimeSpan now, TimeSpan? heard) => heard > _deadSince + options.HeartbeatInterval && now - heard < options.HearsayMax;

    /// <summary>Modulo 2^32.</summary>
    private static int Millisecond(TimeSpan now) => unchecked((int)(long)now.TotalMilliseconds);
}

/// <summary>What to do about a peer of which others tell.</summary>
internal enum HearsayAdvice
{
    /// <summary>Nothing: it is no news.</summary>
    None,

    /// <summary>It was never heard of here, and is now held to be alive.</summary>
    Believed,

    /// <summary>What others say is not what this node thinks: it is to find out by itself.</summary>
    Ask,
}
