namespace Coterie.Model.Tests.Deletes.Search;

/// <summary>The safe-delete rules; a search can disable one to show it is needed. A cut is a time before which two replicas share all deletions.</summary>
public enum Rule
{
    /// <summary>No rule is disabled.</summary>
    None,

    /// <summary>A mutation created before the floor is refused.</summary>
    Floor,

    /// <summary>The floors are set before anything is compared.</summary>
    FloorFirst,

    /// <summary>A mutation that is too old by the receiver's clock is refused.</summary>
    Age,

    /// <summary>A pair's cut (the time before which both replicas have all deletions) is earlier than the floor by twice the clock skew, not once.</summary>
    SecondSkew,

    /// <summary>The horizon is the earliest cut of all pairs of replicas. A pair's cut is the time before which both have all deletions.</summary>
    AllPairs,

    /// <summary>A cut is valid only after both sides have received the data that they were missing.</summary>
    BothDirections,

    /// <summary>A row with a tombstone from before the cut is compared, however recently it was written.</summary>
    OldTombstones,

    /// <summary>A replica refuses a read repair whose data was read at a horizon earlier than that of the replica's last sweep.</summary>
    RepairHorizon,

    /// <summary>A replica refuses a row from an exchange if the row was read at a horizon earlier than that of the replica's last sweep.</summary>
    ExchangeHorizon,

    /// <summary>A read repair carries the lowest horizon of its sources.</summary>
    LeastOfSources,

    /// <summary>A replica records the horizon before it sweeps.</summary>
    NoteSweep,

    /// <summary>A partition or range tombstone is removed after the data that it shadows.</summary>
    OuterLast,

    /// <summary>Data that a deletion shadows is not sent.</summary>
    ShadowBeforeSending,

    /// <summary>Data that is purgeable at the horizon is neither compared nor sent.</summary>
    PurgeBeforeSending,

    /// <summary>When a replica loses its store, the cuts (the times before which two replicas share all deletions) become invalid.</summary>
    CutsOfLostStores,

    /// <summary>A replica that has lost writes counts as having swept at every horizon that it learns of.</summary>
    HearingIsSweeping,

    /// <summary>A replica that has lost writes accepts no read repair until it is complete.</summary>
    IncompleteTakesNoReadRepair,

    /// <summary>A row is refused if its exchange began before the receiver lost writes.</summary>
    Incarnation,

    /// <summary>A replica that has lost writes serves no reads until it is complete.</summary>
    IncompleteAnswersNoRead,

    /// <summary>A replica is complete only after an exchange with every other replica, not just one.</summary>
    AllOthers,

    /// <summary>
    /// An exchange does not make a replica complete if it begins while a coordinator may still be waiting on a write that the replica
    /// acknowledged and then lost.
    /// </summary>
    WaitForWrites,

    /// <summary>An exchange with a replica that has lost writes skips no row, however recently it was written.</summary>
    IncompleteComparesAll,

    /// <summary>A reset lowers a floor that is in the future.</summary>
    ResetLowersFloor,

    /// <summary>A reset lowers no floor below its own time.</summary>
    ResetKeepsPast,

    /// <summary>A reset voids the cuts.</summary>
    ResetVoidsCuts,

    /// <summary>A reset voids the horizon.</summary>
    ResetVoidsHorizon,

    /// <summary>A reset voids the horizon of the last sweep.</summary>
    ResetVoidsSwept,

    /// <summary>An exchange that began before the reset sets no cut after it.</summary>
    ResetEndsExchanges,

    /// <summary>A member that missed the reset applies it before it answers one that has applied it.</summary>
    ResetBeforeAnswering,

    /// <summary>A replica that has applied the reset answers no exchange from before it.</summary>
    ResetRefusesExchanges,

    /// <summary>A replica that has applied the reset refuses rows that were read before it.</summary>
    ResetRefusesRepairs,

    /// <summary>A replica applies a reset only once.</summary>
    ResetOnce,

    /// <summary>After a reset, a mutation that is dated in the future is refused.</summary>
    ResetRefusesFuture,

    /// <summary>A replica that has lost its store starts with the reset's floor.</summary>
    ResetFloorOfLostStore,

    /// <summary>No exchange is early while a member holds an old hint or logged batch.</summary>
    EarlyNeedsNoBacklog,

    /// <summary>An early exchange raises the floors as far as its cut needs.</summary>
    EarlyFloor,

    /// <summary>A mutation from before an early horizon is refused, whatever the floor.</summary>
    EarlyHorizonRefuses,

    /// <summary>An incomplete replica takes no mutation that an early horizon may have passed.</summary>
    EarlyIncompleteWaits,

    /// <summary>In a table that sweeps early, tombstones are postdated by the grace period.</summary>
    EarlyPostdates,

    /// <summary>A table with <c>max_ttl</c> refuses a value without a TTL.</summary>
    TimedNeedsTtl,

    /// <summary><c>max_ttl</c> never changes, so no part of the cluster accepts a value with a longer TTL.</summary>
    TimedNeverChanges,

    /// <summary>A timed horizon lags by the clock skews, as well as by <c>max_ttl</c>.</summary>
    TimedSkews,

    /// <summary>Only a confirmed time moves a horizon.</summary>
    TimedNeedsConfirmedTime,

    /// <summary>A pending proposal does not hold a timed floor back, so it is applied behind that floor once it has expired.</summary>
    TimedAppliesProposals,
}
