using Coterie.Host.Clocks;

namespace Coterie.Host.Admin;

/// <summary>A node's clock, with a wall time that a lab can step. As on a real machine, timers and timestamps are unaffected.</summary>
internal sealed class LabClock : ProcessClock
{
    private long _stepTicks;

    /// <summary>Sets how far the wall time is ahead of the system's. A negative step puts it behind.</summary>
    public void SetStep(TimeSpan step) => Volatile.Write(ref _stepTicks, step.Ticks);

    public override DateTimeOffset GetUtcNow() => base.GetUtcNow().AddTicks(Volatile.Read(ref _stepTicks));
}
