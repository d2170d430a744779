namespace Coterie.Cluster.Health;

/// <summary>
/// Judges the link to one peer by the round trips of its heartbeats. TCP turns packet loss into stalls of 200 ms and more, so a link is bad
/// if it stalls repeatedly. One pause, however long, is one stall. Pure.
/// </summary>
/// <remarks>
/// Under heavy loss, each stall lasts so long that counting several would take too much time. So a link is also bad if no reply
/// has been prompt for a long time.
/// </remarks>
/// <param name="slowAfter">The delay, beyond the link's usual round trip, from which a reply counts as a stall.</param>
internal sealed class RoundTrips(TimeSpan slowAfter)
{
    private const int StallsOfBadLink = 3;

    /// <summary>A stall is long if no reply has been prompt for this multiple of the threshold.</summary>
    private const int LongStall = 5;

    /// <summary>
    /// How long a stall is remembered. Stalls that are further apart are unrelated, and a link that has had no
    /// stall for this long is good again.
    /// </summary>
    private static readonly TimeSpan Memory = TimeSpan.FromSeconds(4);

    /// <summary>How long a link still counts as stalling if no reply arrives, as when TCP backs off after repeated losses.</summary>
    private static readonly TimeSpan SilenceMax = TimeSpan.FromSeconds(20);

    /// <summary>The longest round trip that distance explains. A longer one is due to overload or a fault.</summary>
    public static readonly TimeSpan DistanceMax = TimeSpan.FromMilliseconds(400);

    // The round trip without delays. It rises by a millisecond a second, so that a longer route becomes the norm within minutes.
    private TimeSpan _shortest = DistanceMax;
    private TimeSpan? _lastLate;
    private TimeSpan? _lastStall;
    private TimeSpan _lastReply;
    private TimeSpan _lastPrompt;
    private bool _peerSeesStalls;
    private int _stalls;

    /// <summary>The moving average; zero before the first reply.</summary>
    public TimeSpan Smoothed { get; private set; }

    private bool IsInLongStall => _lastReply - _lastPrompt > slowAfter * LongStall;

    /// <param name="isBusy">Whether the traffic of either node explains a delay.</param>
    /// <param name="peerSeesStalls">Whether the peer reports that its own heartbeats on this link stall.</param>
    public void Record(TimeSpan now, TimeSpan roundTrip, bool isBusy, bool peerSeesStalls)
    {
        Smoothed = Smoothed == TimeSpan.Zero ? roundTrip : Smoothed + ((roundTrip - Smoothed) / 4);
        _shortest = new[] { roundTrip, _shortest + ((now - _lastReply) / 1_000), DistanceMax }.Min();

        // The margin lets a delay of just the threshold count in spite of jitter.
        var isLate = roundTrip - _shortest > slowAfter * 0.9;

        // A heartbeat that was sent during a stall does not count either way. If it is late, that is the same stall. If it is prompt, that
        // does not show that the link has recovered.
        var wasSentInStall = now - roundTrip < _lastStall;
        var isNewStall = isLate && !isBusy && !wasSentInStall;
        _lastLate = isLate ? now : _lastLate;
        _lastPrompt = isBusy || !(isLate || wasSentInStall) ? now : _lastPrompt;
        var endsBackoff = SeesStalls(now) && now - _lastReply > Memory / 2;
        if (isNewStall || endsBackoff)
        {
            _stalls = HasStalledLately(now) ? Math.Min(_stalls + 1, StallsOfBadLink) : 1;
            _lastStall = now;
        }

        (_lastReply, _peerSeesStalls) = (now, peerSeesStalls && !isBusy);
    }

    /// <summary>Whether a recent reply was late, even if traffic explains that.</summary>
    public bool WasLate(TimeSpan now) => now - _lastLate < Memory;

    public bool HasStalledLately(TimeSpan now) => _lastReply - _lastStall < Memory && now - _lastReply < SilenceMax;

    public bool SeesStalls(TimeSpan now) => _stalls == StallsOfBadLink && HasStalledLately(now);

    /// <summary>Whether either end sees repeated stalls, or a long one has not ended.</summary>
    public bool IsStalling(TimeSpan now) => SeesStalls(now) || ((_peerSeesStalls || IsInLongStall) && now - _lastReply < SilenceMax);
}
