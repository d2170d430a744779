namespace Coterie.Model.Time;

/// <summary>
/// A hybrid logical clock for write timestamps: strictly increasing wall time in microseconds. It adopts other nodes' clocks up to 1 s
/// ahead. It never goes back after a restart, because it persists a ceiling ahead of itself and restarts above it. It never adopts a
/// client's timestamp: one USING TIMESTAMP in the year 9999 would poison the cluster. Based on Kulkarni et al., "Logical Physical Clocks"
/// (2014), with the logical part folded into the microseconds.
/// </summary>
/// <remarks>
/// Invariant: no issued timestamp exceeds the durable ceiling, so a restart begins above all of them. If the next one would (the ceiling
/// was not persisted in time, or the wall clock jumped), <see cref="TryNext"/> returns false and the request fails instead of waiting. A
/// new clock issues nothing until <see cref="RaiseCeiling"/> is called. Within <see cref="CeilingNeededIn"/>, the owner must persist
/// <see cref="NextCeiling"/> and raise the ceiling. On a clean stop it persists <see cref="Latest"/> instead, so that it restarts without a
/// lead over the wall clock. Thread-safe and lock-free.
/// </remarks>
public sealed class HybridClock
{
    private readonly TimeProvider _time;
    private long _latest;
    private long _ceiling;

    /// <param name="time">Wall clock.</param>
    /// <param name="persistedCeiling">The last durable ceiling, or 0 on the first start. Every timestamp issued is greater.</param>
    public HybridClock(TimeProvider time, long persistedCeiling)
    {
        _time = time;
        _latest = persistedCeiling;
        _ceiling = persistedCeiling;
    }

    public static TimeSpan MaximumAdoption => TimeSpan.FromSeconds(1);

    /// <summary>
    /// How far ahead of the clock the ceiling is persisted. This bounds how long timestamps can be issued while the disk stalls, and how
    /// far a node leads its wall clock after a crash.
    /// </summary>
    public static TimeSpan CeilingStep => TimeSpan.FromSeconds(3);

    /// <summary>The latest timestamp issued or adopted, which heartbeats carry.</summary>
    public WriteTimestamp Latest => new(Volatile.Read(ref _latest));

    /// <summary>
    /// How far this clock leads the wall clock; zero or less if it does not. Other nodes adopt at most <see cref="MaximumAdoption"/>, so
    /// with a larger lead this node's writes win over their later ones.
    /// </summary>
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
                stamp = new WriteTimestamp(next);
                return true;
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

    /// <summary>
    /// Adopts another node's timestamp, unless it leads this node's wall clock by more than <see cref="MaximumAdoption"/>; then returns
    /// false. Comparing with the latest timestamp instead would let nodes push each other ever further ahead.
    /// </summary>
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

    private static long Microseconds(TimeSpan span) => span.Ticks / TimeSpan.TicksPerMicrosecond;

    private long Ahead(TimeSpan span) => Math.Max(Volatile.Read(ref _latest), _time.Microseconds()) + Microseconds(span);
}
