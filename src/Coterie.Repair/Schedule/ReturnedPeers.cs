namespace Coterie.Repair.Schedule;

/// <summary>
/// Delays the background comparisons with a peer in another data centre that has just returned, until the hints have been delivered.
/// Repair would otherwise send the same rows across the link again. Pure; times are monotonic.
/// </summary>
/// <remarks>
/// A refill must not wait, because its replica serves no reads and causes hints until it ends. Only an exchange tells whether a peer needs
/// one. So a delayed comparison is begun when it is due, and postponed if both replicas are complete.
/// </remarks>
internal sealed class ReturnedPeers
{
    /// <summary>
    /// The time without any hint delivered or received after which the replay counts as ended. It is longer than the five seconds for which
    /// a replay may pause after a failure.
    /// </summary>
    private static readonly TimeSpan Quiet = TimeSpan.FromSeconds(6);

    /// <summary>The longest delay. A replica that keeps missing writes keeps getting hints, and must still be repaired.</summary>
    private static readonly TimeSpan DelayMax = TimeSpan.FromMinutes(10);

    private readonly Dictionary<NodeId, TimeSpan> _returnedAt = [];
    private long _hints;
    private TimeSpan _lastHint;

    /// <summary>
    /// Records that a peer is reachable again. If the peer is already being delayed, its first time is kept, so that a flapping
    /// link cannot prolong the delay.
    /// </summary>
    public void Returned(NodeId peer, TimeSpan now) => _returnedAt.TryAdd(peer, now);

    /// <summary>Ends the delay for each peer once the hints have stopped, or once it has lasted too long.</summary>
    /// <param name="hints">The number of hints that this node has delivered or received so far.</param>
    /// <returns>Whether a delay has ended.</returns>
    public bool Observe(long hints, TimeSpan now)
    {
        var delayed = _returnedAt.Count;
        (_lastHint, _hints) = (hints == _hints ? _lastHint : now, hints);
        foreach (var (peer, since) in _returnedAt)
        {
            if (now - since >= DelayMax || (now - since >= Quiet && now - _lastHint >= Quiet))
            {
                _returnedAt.Remove(peer);
            }
        }

        return _returnedAt.Count < delayed;
    }

    public bool Delays(TargetClass kind) => kind is { IsFar: true, IsAwaited: false } && _returnedAt.ContainsKey(kind.Peer);
}
