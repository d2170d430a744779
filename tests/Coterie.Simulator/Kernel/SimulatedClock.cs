namespace Coterie.Simulator.Kernel;

/// <summary>
/// A machine's wall clock, which has an adjustable offset from true time, drifts, and can freeze. It outlives the machine's processes. The
/// monotonic clock is separate and only drifts.
/// </summary>
public sealed class SimulatedClock
{
    private long? _frozenAt;

    /// <summary>How far the wall clock is from true time.</summary>
    public TimeSpan Offset { get; set; }

    /// <summary>The rate by which the clock runs fast, in parts per million.</summary>
    public double DriftPpm { get; init; }

    /// <summary>Stops the wall clock, as if its time source hung. Changes to the offset still move it.</summary>
    /// <param name="trueTicks">The current true time.</param>
    public void Freeze(long trueTicks) => _frozenAt ??= trueTicks;

    /// <summary>Unfreezes the wall clock, which jumps to the time that it would have reached.</summary>
    public void Thaw() => _frozenAt = null;

    internal long LocalTicks(long trueTicks) => trueTicks + (long)(trueTicks * (DriftPpm / 1_000_000));

    internal long WallTicks(long trueTicks) => LocalTicks(_frozenAt ?? trueTicks) + Offset.Ticks;

    // Round up so that no timer fires early. Otherwise code that waits for the remainder would loop for ever on zero-length waits.
    internal long TrueSpan(long localSpan) => (long)Math.Ceiling(localSpan / (1 + (DriftPpm / 1_000_000)));
}
