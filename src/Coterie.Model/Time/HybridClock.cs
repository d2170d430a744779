namespace Coterie.Model.Time;

/// <summary>A hybrid logical clock for write timestamps: strictly increasing wall time in microseconds. It advances to another node's time if that is at most 1
/// s ahead. It never adopts a client's timestamp: one USING TIMESTAMP in the year 9999 would poison the cluster. Based on Kulkarni et al., "Logical Physical
/// Clocks" (2014), with the logical part folded into the microseconds. Thread-safe and lock-free.</summary>
/// <remarks>The clock never goes back after a restart: it issues no timestamp above a ceiling that is stored on disk, and restarts above that ceiling. If the
/// next timestamp would exceed the ceiling (a new one was not persisted in time, or the wall clock jumped), <see cref="TryNext"/> returns false and the request
/// fails instead of waiting.
/// A new clock issues nothing until <see cref="RaiseCeiling"/> is called. Within <see cref="CeilingNeededIn"/>, the owner must persist
/// <see cref="NextCeiling"/> and raise the ceiling. On a clean stop the owner persists <see cref="Latest"/> instead, so that the clock does not restart ahead
/// of wall time.</remarks>
public sealed class HybridClock
{
    private readonly TimeProvider _time;
    private readonly long _start;
    private long _latest;
    private long _ceiling;

    /// <param name="time">Wall clock.</param>
    /// <param name="persistedCeiling">The last durable ceiling, or 0 on the first start. Every timestamp issued is greater.</param>
    public HybridClock(TimeProvider time, long persistedCeiling)
    {
        _time = time;
        _start = persistedCeiling;
        _latest = persistedCeiling;
        _ceiling = persistedCeiling;
    }

    public static TimeSpan MaximumAdoption => TimeSpan.FromSeconds(1);

    /// <summary>
    /// How far ahead of the clock the ceiling is persisted. This bounds how long timestamps can be issued while the disk stalls, and how
    /// far a node leads its wall clock after a crash.
    /// </summary>
    public static TimeSpan CeilingStep => TimeSpan.FromSeconds(3);

    /// <summary>The latest timestamp issued or adopted. At first it is the persisted ceiling.</summary>
    public WriteTimestamp Latest => new(Volatile.Read(ref _latest));

    /// <summary>
    /// The timestamp that heartbeats carry; 0 until one is issued or adopted. After a crash the persisted ceiling is in the future, and the
    /// timestamps of peers that adopted it would stop following real time.
    /// </summary>
    public WriteTimestamp Announced => Latest is var latest && latest.Microseconds != _start ? latest : new(0);

    /// <summary>How far this clock is ahead of the wall clock; zero or less if it is not. If the lead exceeds <see cref="MaximumAdoption"/>, other nodes do not
    /// adopt this node's time, so this node's writes win over writes that they make later.</summary>
    public TimeSpan Lead => TimeSpan.FromMicroseconds(Volatile.Read(ref _latest) - _time.Microseconds());

    /// <summary>
    /// Whether the clock is near its durable ceiling. The owner must then persist <see cref="NextCeiling"/> and call
    /// <see cref="RaiseCeiling"/>.
    /// </summary>
    public bool CeilingNeeded => CeilingNeededIn < TimeSpan.Zero;

    /// <summary>The time until a new ceiling is needed, if the clock advances in real time.</summary>
    public TimeSpan CeilingNeededIn => TimeSpan.FromMicroseconds(Volatile.Read(ref _ceiling) - Ahead(CeilingStep * 2 / 3));

    public long NextCeiling => Ahead(CeilingStep);

    /// <summary>Issues a timestamp greater than all earlier ones. Returns false if it would exceed the durable ceiling.</summary>
    public bool TryNext(out WriteTimestamp stamp)
    {
        var latest = Volatile.Read(ref _latest);
        while (true)
        {
            var next = Math.Max(_time.Microseconds(), latest + 1);
            if (next > Volatile.Read(ref _ceiling))
            {
                stamp = WriteTimestamp.None;
                return false;
            }

            var seen = Interlocked.CompareExchange(ref _latest, next, latest);
            if (seen == latest)
            {
                // Check again: either LowerCeiling has seen this timestamp, or this call sees the lower ceiling.
                stamp = new WriteTimestamp(next);
                return next <= Volatile.Read(ref _ceiling);
            }

            latest = seen;
        }
    }

    /// <summary>Like <see cref="TryNext"/>, but fails the request instead of returning false.</summary>
    /// <exception cref="BrokenRequestException">The timestamp would exceed the durable ceiling.</exception>
    public WriteTimestamp Next()
    {
        Check.Request(TryNext(out var stamp), "the clock has reached its durable ceiling");
        return stamp;
    }

    /// <summary>Advances the clock to another node's timestamp. Returns false instead if that timestamp is more than <see cref="MaximumAdoption"/> ahead of
    /// this node's wall clock. The limit is relative to the wall clock, not to the latest timestamp, so that nodes cannot push each other ever further
    /// ahead.</summary>
    public bool Observe(WriteTimestamp other)
    {
        if (other.Microseconds > _time.Microseconds() + Microseconds(MaximumAdoption))
        {
            return false;
        }

        Atomic.Raise(ref _latest, other.Microseconds);
        return true;
    }

    /// <summary>Records that a new ceiling is durable, so that <see cref="TryNext"/> may issue timestamps up to it.</summary>
    public void RaiseCeiling(long ceiling) => Atomic.Raise(ref _ceiling, ceiling);

    /// <summary>Gives up the unused part of the ceiling. The owner may then persist <see cref="NextCeiling"/> in its place.</summary>
    public void LowerCeiling() => Interlocked.Exchange(ref _ceiling, Math.Min(Volatile.Read(ref _ceiling), NextCeiling));

    /// <summary>Returns from a time that was wrong. This is the only way for timestamps to go back.</summary>
    public void RewindTo(long microseconds) => Interlocked.Exchange(ref _latest, microseconds);

    private static long Microseconds(TimeSpan span) => span.Ticks / TimeSpan.TicksPerMicrosecond;

    private long Ahead(TimeSpan span) => Math.Max(Volatile.Read(ref _latest), _time.Microseconds()) + Microseconds(span);
}
