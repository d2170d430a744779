namespace Coterie.Cluster.Clocks;

/// <summary>A node's clocks as it reports them, in microseconds since the Unix epoch.</summary>
/// <param name="Time">The time by which the node works (<see cref="ClusterClock"/>).</param>
/// <param name="WallClock">The wall clock of its machine.</param>
/// <param name="WasConfirmed">Whether its time continues from one that a majority has confirmed.</param>
internal readonly record struct ClockReading(long Time, long WallClock, bool WasConfirmed);

/// <summary>A reading that was taken between two moments of this node's monotonic clock, in microseconds.</summary>
/// <remarks>An offset is a time minus the monotonic clock. It stays constant while that time runs steadily.</remarks>
internal readonly record struct ClockSample(ClockReading Reading, long AskedAt, long AnsweredAt)
{
    public long WallOffsetMin => Reading.WallClock - AnsweredAt;

    public long WallOffsetMax => Reading.WallClock - AskedAt;

    /// <summary>
    /// Returns the offset of the sampled node's time that is nearest to the given offset. The reading was taken at an unknown moment of the
    /// round trip, so a range of offsets is possible.
    /// </summary>
    public long TimeOffsetNearest(long offset) => Math.Clamp(offset, Reading.Time - AnsweredAt, Reading.Time - AskedAt);
}
