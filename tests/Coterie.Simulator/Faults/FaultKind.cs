namespace Coterie.Simulator.Faults;

/// <summary>The faults of <see cref="FaultPlan"/>. Each is described at its weight in <see cref="FaultOptions"/>.</summary>
public enum FaultKind : byte
{
    Kill,
    Vanish,
    KillAll,
    Pause,
    Cut,
    CutOneWay,
    Reset,
    ClockStep,
    NoSpace,
    FailSync,
    SlowDisk,
    Damage,
    SlowLink,
    HalfOpen,
    FreezeClock,
    Away,
    LoseStore,
    CutDatacenter,
    Join,
    Leave,
    Keep,
    Remove,
    Alter,
    ChangeRack,
    ClockAhead,
    OldDisk,
    InterruptedLeave,
}
