using Coterie.Cluster.Transport;

namespace Coterie.Cluster.Health;

/// <summary>
/// Measures this node's traffic, to distinguish overload from a bad network. Heartbeats are late in both cases, but only an overloaded node
/// sends and receives many messages meanwhile.
/// </summary>
internal sealed class TrafficMeter(TransportCounters counters)
{
    private const int FramesPerSecond = 2_000;
    private const int HeartbeatsPerMemberAndSecond = 4;
    private const int BytesPerSecond = 4 * 1024 * 1024;

    private static readonly TimeSpan Window = TimeSpan.FromMilliseconds(400);

    private (TimeSpan At, long Frames, long Bytes) _before;
    private volatile bool _isBusy;
    private volatile bool _hasPromptPeer;

    public bool IsBusy => _isBusy;

    /// <summary>
    /// Whether this node is busy, and the replies of all its peers are late. The peers then do not count this node's
    /// late replies as stalls either.
    /// </summary>
    public bool IsOverloaded => _isBusy && !_hasPromptPeer;

    /// <summary>Measures the traffic since the last measurement, at most once per window. Calls must not overlap.</summary>
    public void Update(TimeSpan now, int members, bool hasPromptPeer)
    {
        _hasPromptPeer = hasPromptPeer;
        if (now - _before.At < Window)
        {
            return;
        }

        var (frames, bytes) = (counters.FramesReceived.Value, counters.BytesReceived.Value + counters.BytesSent.Value);
        var seconds = (now - _before.At).TotalSeconds;
        _isBusy = (frames - _before.Frames) / seconds > FramesPerSecond + (members * HeartbeatsPerMemberAndSecond)
            || (bytes - _before.Bytes) / seconds > BytesPerSecond;
        _before = (now, frames, bytes);
    }
}
