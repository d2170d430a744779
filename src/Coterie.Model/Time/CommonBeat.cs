namespace Coterie.Model.Time;

/// <summary>Aligns periodic timers, so that an idle node wakes once for all of them instead of once for each.</summary>
public static class CommonBeat
{
    /// <summary>The time until the monotonic clock reaches the next multiple of the period that is at least half a period away.</summary>
    public static TimeSpan UntilNext(this TimeProvider time, TimeSpan period)
    {
        var units = period.TotalSeconds * time.TimestampFrequency;
        var left = 1 - (time.GetTimestamp() % units / units);

        // Timers have millisecond resolution. Round up so that they do not fire early.
        return TimeSpan.FromMilliseconds(Math.Ceiling((left < 0.5 ? left + 1 : left) * period.TotalMilliseconds));
    }
}
