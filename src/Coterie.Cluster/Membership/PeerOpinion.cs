namespace Coterie.Cluster.Membership;

/// <summary>What to do about a peer that could not be reached.</summary>
internal enum UnreachableAdvice
{
    /// <summary>No action: the peer's state has not changed.</summary>
    None,

    /// <summary>The connection may only have been reset: try once more, now.</summary>
    TryAgain,

    /// <summary>The peer is considered dead.</summary>
    Convicted,
}

/// <summary>
/// This node's liveness verdict on one peer, computed without I/O from the outcomes of its heartbeats. Only <em>replies</em> count as
/// evidence of life. The peer's own messages do not: they still arrive in a one-way partition, and a node that cannot be reached is useless
/// to a coordinator. So a cut in either direction convicts, on both sides.
/// </summary>
/// <remarks>
/// A peer is convicted by silence (phi), or by two connection failures in a row, which detects a killed process in milliseconds. A new peer
/// becomes alive after one reply, a convicted one after several in a row. A peer that has never replied is not alive, so that writes do not
/// wait for it.
/// </remarks>
internal sealed class PeerOpinion(FailureDetectionOptions options)
{
    private readonly PhiAccrualDetector _detector = new(options);
    private int _answersInARow;
    private int _unreachableInARow;
    private int _triedAgainAfter;
    private TimeSpan _lastAbort;

    public bool IsAlive { get; private set; }

    public double Phi(TimeSpan now) => _detector.Phi(now);

    public TimeSpan Silence(TimeSpan now) => _detector.Silence(now);

    /// <summary>Records a heartbeat reply. Returns true if it makes the peer alive.</summary>
    public bool RecordReply(TimeSpan now)
    {
        var needed = _detector.HasHeard ? options.AnswersToRevive : 1;
        _detector.Heartbeat(now);
        _unreachableInARow = 0;
        _answersInARow++;
        if (IsAlive || _answersInARow < needed)
        {
            return false;
        }

        IsAlive = true;
        return true;
    }

    /// <summary>Marks the peer alive until a probe shows otherwise, because it replied to another node at the given time.</summary>
    public void AssumeAlive(TimeSpan heard)
    {
        IsAlive = true;
        _unreachableInARow = 0;
        _detector.ResetTo(heard);
    }

    /// <summary>Records a heartbeat timeout. This only resets the count of consecutive replies; phi decides on conviction.</summary>
    public void Missed() => _answersInARow = 0;

    /// <summary>Records that no connection could be made, or that the connection broke during the heartbeat. Heartbeats are numbered in send order, modulo
    /// 2^32. One broken connection fails all heartbeats in flight, so only a heartbeat sent after the first failure counts as a second failure.</summary>
    public UnreachableAdvice Unreachable(int heartbeat, int latest)
    {
        _answersInARow = 0;
        if (!IsAlive || (_unreachableInARow > 0 && unchecked(heartbeat - _triedAgainAfter) <= 0))
        {
            return UnreachableAdvice.None;
        }

        _unreachableInARow++;
        if (_unreachableInARow == 1)
        {
            _triedAgainAfter = latest;
            return UnreachableAdvice.TryAgain;
        }

        IsAlive = false;
        _unreachableInARow = 0;
        return UnreachableAdvice.Convicted;
    }

    /// <summary>Evaluates phi. Returns true if this call convicts the peer for being silent too long.</summary>
    public bool Convicts(TimeSpan now)
    {
        if (!IsAlive || _detector.Phi(now) < options.PhiThreshold)
        {
            return false;
        }

        IsAlive = false;
        _answersInARow = 0;
        return true;
    }

    /// <summary>Returns true periodically while a known peer is silent, since its connections may be half open.</summary>
    public bool WantsNewConnection(TimeSpan now)
    {
        if (IsAlive || _detector.Silence(now) < options.AbortAfter || now - _lastAbort < options.AbortAfter)
        {
            return false;
        }

        _lastAbort = now;
        return true;
    }

    public void DiscountPause(TimeSpan pause) => _detector.DiscountPause(pause);
}
