namespace Coterie.Repair.Schedule;

/// <summary>
/// Delays the background comparisons with a peer in another data centre that has just returned, until the hints have been delivered.
/// Repair would otherwise send the same rows across the link again. Pure; times are monotonic.
/// </summary>
internal sealed class ReturnedPeers
{
    /// <summary>Replay has ended once no hint was exchanged for this long. It pauses for up to five seconds after a failure.</summary>
    private static readonly TimeSpan Quiet = TimeSpan.FromSeconds(6);

    /// <summary>A replica that keeps missing writes keeps getting hints, and must still be repaired.</summary>
    private static readonly TimeSpan DelayMax = TimeSpan.FromMinutes(10);

    private readonly Dictionary<NodeId, TimeSpan> _returnedAt = [];
    private long _hints;
    private TimeSpan _lastHint;

    /// <summary>A peer that returns again keeps its first time, so that a flapping link cannot prolong the delay.</summary>
    public void Returned(NodeId peer, TimeSpan now) => _returnedAt.TryAdd(peer, now);

    /// <param name="hints">The number of hints that this node has delivered or received so far.</param>
    public void Observe(long hints, TimeSpan now)
    {
        (_lastHint, _hints) = (hints == _hints ? _lastHint : now, hints);
        foreach (var (peer, since) in _returnedAt)
        {
            if (now - since >= DelayMax || (now - since >= Quiet && now - _lastHint >= Quiet))
            {
                _returnedAt.Remove(peer);
            }
        }
    }

    public bool Delays(TargetClass kind) => kind is { IsFar: true, IsAwaited: false } && _returnedAt.ContainsKey(kind.Peer);
}
