namespace Coterie.Model.Time;

/// <summary>
/// Limits a rate by giving each piece of work a slot of time that begins where the previous slot ends. The slot's length is the amount of
/// work divided by the rate. Thread-safe.
/// </summary>
/// <remarks>
/// The caller passes monotonic times and lengths, all in one unit of its choice. The only state is a time and not a count, so a new rate
/// applies from the next slot, whatever the previous rate was.
/// </remarks>
/// <param name="burst">How much idle time may be made up for: a slot may begin this far in the past.</param>
public sealed class RateLimiter(long burst = 0)
{
    private long _freeAt = long.MinValue;

    /// <summary>The end of the last reserved slot, or <see cref="long.MinValue"/> if there is none.</summary>
    public long FreeAt => Volatile.Read(ref _freeAt);

    /// <summary>Reserves the next slot.</summary>
    /// <returns>The delay until the slot begins. It is negative within a burst.</returns>
    public long Reserve(long now, long length)
    {
        TryReserve(now, length, long.MaxValue, out var delay);
        return delay;
    }

    /// <summary>Reserves the next slot, unless the delay until it begins exceeds <paramref name="delayMax"/>.</summary>
    /// <param name="delay">The delay until the slot begins. It is negative within a burst.</param>
    public bool TryReserve(long now, long length, long delayMax, out long delay)
    {
        while (true)
        {
            var freeAt = FreeAt;
            var begin = Math.Max(freeAt, now - burst);
            delay = begin - now;
            if (delay > delayMax)
            {
                return false;
            }

            if (Interlocked.CompareExchange(ref _freeAt, begin + length, freeAt) == freeAt)
            {
                return true;
            }
        }
    }
}
