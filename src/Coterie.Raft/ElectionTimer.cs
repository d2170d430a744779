namespace Coterie.Raft;

/// <summary>
/// The election timeout: counts ticks since the last message from a leader. It is randomized, so that few members campaign at once (Raft
/// §5.2).
/// </summary>
internal sealed class ElectionTimer(RaftOptions options, Random random)
{
    private int _ticks;
    private int _timeout;

    /// <summary>True if the minimum election timeout has not yet passed, so the last leader is presumed alive.</summary>
    public bool IsFresh => _ticks < options.ElectionTicks;

    public void Restart()
    {
        _ticks = 0;
        _timeout = options.ElectionTicks + random.Next(options.ElectionTicks);
    }

    /// <summary>Advances the timer. Returns true if the election timeout has passed.</summary>
    public bool Tick(bool isLate) => ++_ticks >= _timeout + (isLate ? 2 * options.ElectionTicks : 0);

    /// <summary>Shortens the timeout to a few ticks, because the leader is believed to be gone.</summary>
    public void ExpireSoon()
    {
        _ticks = Math.Max(_ticks, options.ElectionTicks);
        _timeout = _ticks + 1 + random.Next(options.SuspicionTicks);
    }
}
