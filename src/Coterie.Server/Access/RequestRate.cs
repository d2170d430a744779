namespace Coterie.Server.Access;

/// <summary>A rate limiter that spaces requests evenly, with a burst of one second's worth. The caller passes the time.</summary>
/// <remarks>
/// Its only state is the time up to which slots are reserved. Because that is a time and not a count, a new rate applies from the next
/// request, whatever the previous rate was.
/// </remarks>
internal sealed class RequestRate
{
    private const long Second = 1_000_000_000;

    /// <summary>The end of the last reserved slot, in nanoseconds.</summary>
    private long _takenUntil = long.MinValue;

    /// <summary>Reserves the next slot.</summary>
    /// <param name="now">Monotonic time, from any origin.</param>
    /// <param name="waitMax">A slot that is further away than this is not reserved.</param>
    /// <returns>The delay until the slot, or null if it would be too long.</returns>
    public TimeSpan? TryTake(TimeSpan now, int perSecond, TimeSpan waitMax)
    {
        var present = now.Ticks * TimeSpan.NanosecondsPerTick;
        var taken = Math.Max(_takenUntil, present - Second) + (Second / perSecond);
        var wait = TimeSpan.FromTicks(Math.Max(0, taken - present) / TimeSpan.NanosecondsPerTick);
        if (wait > waitMax)
        {
            return null;
        }

        _takenUntil = taken;
        return wait;
    }
}
