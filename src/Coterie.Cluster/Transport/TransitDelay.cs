namespace Coterie.Cluster.Transport;

/// <summary>
/// Estimates how long a frame waited in buffers, using two clocks that share only their rate. Frames carry the sender's clock; the smallest
/// difference seen counts as no delay, and any excess as waiting time. So a process paused for 20 s sees that the requests in its socket
/// are 20 s old, and drops them unread.
/// </summary>
/// <remarks>The baseline may rise by 0.1 % of the elapsed time, to allow for clock drift.</remarks>
internal sealed class TransitDelay
{
    private const int DriftDivisor = 1_000;

    private bool _known;
    private uint _least;
    private uint _leastAt;

    /// <summary>
    /// The milliseconds waited by a frame sent at <paramref name="sentAt"/> (sender's clock) and seen at <paramref name="now"/> (local
    /// clock).
    /// </summary>
    public uint Waited(uint sentAt, uint now)
    {
        var difference = unchecked(now - sentAt);
        if (!_known)
        {
            _known = true;
            _least = difference;
            _leastAt = now;
            return 0;
        }

        var elapsed = unchecked(now - _leastAt);
        var allowance = elapsed / DriftDivisor;
        var above = unchecked((int)(difference - (_least + allowance)));
        if (above > 0)
        {
            return (uint)above;
        }

        _least = difference;
        _leastAt = now;
        return 0;
    }
}
