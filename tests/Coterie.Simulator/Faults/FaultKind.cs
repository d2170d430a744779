namespace Coterie.Simulator.Faults;

/// <summary>The faults of <see cref="FaultPlan"/>. Each is described at its weight in <see cref="FaultOptions"/>.</summary>
public enum FaultKind : byte
{
    Kill,
    Vanish,
    Tear,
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
    Throttle,
    SmallDisk,
    SickNode,
    WrongClock,
    AlterDatacenters,
    Upgrade,
    BadBlock,

    /// <summary>Has no weight. The swarm injects it once, after the others are healed: see <see cref="Swarm.UnmountedVolume"/>.</summary>
    Unmount,

    /// <summary>Has no weight. The swarm injects it once, after the others are healed: see <see cref="Swarm.LostMajority"/>.</summary>
    TakeOver,
}
