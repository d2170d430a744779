using Coterie.Model.Reads;
using Coterie.Model.Time;

namespace Coterie.Model.Counters;

/// <summary>Chooses the timestamp of a replica's new sum for one counter. See docs/decisions/0019-counters.md.</summary>
/// <remarks>
/// A sum includes the one before it, so it must lose to every deletion that the one before loses to. The replica has not seen a deletion
/// that is still in flight. So sums are stamped earlier than the clock, by the longest time that an acknowledged deletion can take.
/// </remarks>
public static class SumTimestamp
{
    public const long LagMicroseconds = 2_000_000;

    /// <summary>How much slower than the clock the timestamps rise just after a deletion.</summary>
    private const long Slowdown = 1_000;

    /// <param name="deletion">The newest known deletion of the counter.</param>
    /// <param name="previous">The timestamp of the replica's previous sum.</param>
    /// <param name="clock">The replica's clock before it read the counter.</param>
    public static WriteTimestamp Of(WriteTimestamp deletion, WriteTimestamp previous, WriteTimestamp clock)
    {
        var floor = NewestTimestamp.Later(deletion, previous);
        if (floor.CompareTo(clock) >= 0)
        {
            return clock.MovedAbove(floor);
        }

        // The result rises with the clock, so that it also beats a sum which reached only other replicas before a crash.
        var lagging = clock.Microseconds - LagMicroseconds;
        var since = Math.Max(deletion.Microseconds, lagging - LagMicroseconds);
        var rising = Math.Max(lagging, since + ((clock.Microseconds - since) / Slowdown));
        return NewestTimestamp.Later(floor.Next(), new WriteTimestamp(rising));
    }
}
