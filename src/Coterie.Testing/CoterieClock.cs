namespace Coterie.Testing;

/// <summary>
/// The clock by which the values of a <see cref="CoterieCluster"/> expire. It runs like the system's, and a test can move it forward. The code under test can use it as its own
/// <see cref="TimeProvider"/>; timers are not affected.
/// </summary>
/// <remarks>
/// Write timestamps and <c>now()</c> keep following the system's clock, as drivers' timestamps do. Otherwise a write that a node stamps after a jump would beat every later write of a driver.
/// </remarks>
public sealed class CoterieClock : TimeProvider
{
    /// <summary>The protocol counts a request's time in 32 bits of seconds.</summary>
    private static readonly DateTimeOffset Latest = DateTimeOffset.FromUnixTimeSeconds(int.MaxValue).AddDays(-1);

    private readonly Lock _gate = new();
    private long _aheadTicks;

    internal CoterieClock()
    {
    }

    /// <inheritdoc/>
    public override DateTimeOffset GetUtcNow() => System.GetUtcNow().AddTicks(Volatile.Read(ref _aheadTicks));

    /// <summary>Moves the clock forward on all nodes at once. Every later request sees the values whose TTL has run out as gone.</summary>
    /// <param name="span">How far.</param>
    /// <exception cref="ArgumentOutOfRangeException">The span is negative, or leads beyond 18 January 2038.</exception>
    public void Advance(TimeSpan span)
    {
        lock (_gate)
        {
            ArgumentOutOfRangeException.ThrowIfLessThan(span, TimeSpan.Zero);
            ArgumentOutOfRangeException.ThrowIfGreaterThan(span, Latest - GetUtcNow());
            Volatile.Write(ref _aheadTicks, _aheadTicks + span.Ticks);
        }
    }

    /// <summary>Moves the clock forward to a point in time, from which it runs on.</summary>
    /// <param name="now">The new time.</param>
    /// <exception cref="ArgumentOutOfRangeException">The time is in this clock's past, or beyond 18 January 2038.</exception>
    public void SetUtcNow(DateTimeOffset now)
    {
        lock (_gate)
        {
            var present = GetUtcNow();
            ArgumentOutOfRangeException.ThrowIfLessThan(now, present);
            ArgumentOutOfRangeException.ThrowIfGreaterThan(now, Latest);
            Advance(now - present);
        }
    }
}
