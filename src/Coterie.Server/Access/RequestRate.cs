using Coterie.Model.Time;

namespace Coterie.Server.Access;

/// <summary>Spaces a role's requests evenly, with a burst of one second's worth. The caller passes the time.</summary>
internal sealed class RequestRate
{
    private const long Second = 1_000_000_000;

    // A tick is too coarse for the slots of high rates.
    private readonly RateLimiter _nanoseconds = new(burst: Second);

    /// <summary>Reserves the next slot.</summary>
    /// <param name="now">Monotonic time, from any origin.</param>
    /// <param name="waitMax">A slot that is further away than this is not reserved.</param>
    /// <returns>The delay until the slot, or null if it would be too long.</returns>
    public TimeSpan? TryTake(TimeSpan now, int perSecond, TimeSpan waitMax)
    {
        // A request waits until its slot ends.
        var length = Second / perSecond;
        return _nanoseconds.TryReserve(NanosecondsOf(now), length, NanosecondsOf(waitMax) - length, out var delay)
            ? TimeSpan.FromTicks(Math.Max(0, delay + length) / TimeSpan.NanosecondsPerTick)
            : null;
    }

    private static long NanosecondsOf(TimeSpan time) => time.Ticks * TimeSpan.NanosecondsPerTick;
}
