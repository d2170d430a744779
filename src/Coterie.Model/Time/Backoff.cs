namespace Coterie.Model.Time;

/// <summary>Exponential backoff: a pause that doubles with each retry, up to a limit.</summary>
/// <remarks>It has no state and no randomness. A caller counts its retries, and adds jitter from its own random source.</remarks>
/// <param name="First">The pause before the first retry.</param>
/// <param name="Longest">No pause is longer, not even the first.</param>
public readonly record struct Backoff(TimeSpan First, TimeSpan Longest)
{
    private const int ShiftMax = 63;

    /// <summary>
    /// Returns the first pause doubled the given number of times, but at most the longest pause. It works in any unit, and never overflows.
    /// </summary>
    public static long Doubled(long first, int times, long longest)
    {
        var shift = Math.Clamp(times, 0, ShiftMax);
        return first <= longest >> shift ? first << shift : longest;
    }

    /// <summary>Returns the next pause after the given number of earlier pauses. For zero, it is <see cref="First"/>.</summary>
    public TimeSpan After(int pauses) => TimeSpan.FromTicks(Doubled(First.Ticks, pauses, Longest.Ticks));
}
