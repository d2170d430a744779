using Microsoft.Extensions.Logging;

namespace Coterie.Cluster.Membership;

/// <summary>Tracks and logs this node's wall-clock offset, measured by heartbeats. The offset is relative to the median of all clocks, including this node's,
/// so only the node with the wrong clock reports one. With two nodes, each reports half of the difference. Not thread-safe.</summary>
internal sealed class ClockOffset(ILogger logger)
{
    /// <summary>An offset above this is logged as a warning. Clocks synchronized by NTP differ by less.</summary>
    private static readonly TimeSpan Tolerance = TimeSpan.FromMilliseconds(500);

    /// <summary>Positive if this node's clock is ahead.</summary>
    public TimeSpan Value { get; private set; }

    public bool IsOff { get; private set; }

    /// <param name="others">How far each live peer's clock is ahead of this node's.</param>
    public void Update(IEnumerable<TimeSpan> others)
    {
        Value = -Median([.. others.Append(TimeSpan.Zero).Order()]);
        var isOff = Value.Duration() > Tolerance;
        if (isOff && !IsOff)
        {
            LivenessLog.ClockIsOff(logger, Value.Duration().TotalSeconds, Value > TimeSpan.Zero ? "ahead of" : "behind");
        }
        else if (IsOff && !isOff)
        {
            LivenessLog.ClockIsRight(logger);
        }

        IsOff = isOff;
    }

    private static TimeSpan Median(TimeSpan[] ordered) => (ordered[(ordered.Length - 1) / 2] + ordered[ordered.Length / 2]) / 2;
}
