using System.Collections.Concurrent;

namespace Coterie.Model.Time;

/// <summary>Rate-limits log lines: admits the first event of each kind per period, up to a maximum number of kinds.</summary>
public sealed class OncePerPeriod<TKind>(TimeSpan length, int kindsMax, TimeProvider time)
    where TKind : notnull
{
    private Period _period = new(time.GetTimestamp());

    public bool IsFirst(TKind kind)
    {
        var period = Volatile.Read(ref _period);
        if (time.GetElapsedTime(period.Began) >= length)
        {
            Interlocked.CompareExchange(ref _period, new Period(time.GetTimestamp()), period);
            period = Volatile.Read(ref _period);
        }

        return !period.Seen.ContainsKey(kind) && Interlocked.Increment(ref period.Kinds) <= kindsMax && period.Seen.TryAdd(kind, true);
    }

    private sealed class Period(long began)
    {
        public long Kinds;

        public long Began => began;

        public ConcurrentDictionary<TKind, bool> Seen { get; } = new();
    }
}
