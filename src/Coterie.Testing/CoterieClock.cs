namespace Coterie.Testing;

/// <summary>
/// The clock that expires values in a <see cref="CoterieCluster"/>. It runs with the system clock, and a test can move it forward. The code
/// under test can use it as its own <see cref="TimeProvider"/>; timers are not affected.
/// </summary>
/// <remarks>
/// Write timestamps and <c>now()</c> keep following the system clock, as drivers' timestamps do. Otherwise a write timestamped by a node
/// after a jump would win over every later write from a driver.
/// </remarks>
public sealed class CoterieClock : TimeProvider
{
    /// <summary>The latest allowed time, because the protocol encodes a request's time as 32-bit seconds.</summary>
    private static readonly DateTimeOffset Latest = DateTimeOffset.FromUnixTimeSeconds(int.MaxValue).AddDays(-1);

    private readonly Lock _gate = new();
    private long _aheadTicks;

    internal CoterieClock()
    {
    }

    /// <inheritdoc/>
    public override DateTimeOffset GetUtcNow() => System.GetUtcNow().AddTicks(Volatile.Read(ref _aheadTicks));

    /// <summary>Moves the clock forward on all nodes at once. Later requests do not see values whose TTL has run out.</summary>
    /// <param name="span">How far to move the clock.</param>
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

    /// <summary>Moves the clock forward to the given time, from which it keeps running.</summary>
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
