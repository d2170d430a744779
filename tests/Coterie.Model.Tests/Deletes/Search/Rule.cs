namespace Coterie.Model.Tests.Deletes.Search;

/// <summary>The rules that keep deletes safe. A search can disable one to show that it is needed.</summary>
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

    /// <summary>A cut lies two clock skews behind the floor, not one.</summary>
    SecondSkew,

    /// <summary>The horizon is the least cut of all pairs.</summary>
    AllPairs,

    /// <summary>A cut is valid only after both sides have received the data that they were missing.</summary>
    BothDirections,

    /// <summary>A row with a tombstone from before the cut is compared, however recently it was written.</summary>
    OldTombstones,

    /// <summary>A replica refuses a read repair that was read at an earlier horizon than the replica has swept at.</summary>
    RepairHorizon,

    /// <summary>A replica refuses a row from an exchange that was read at an earlier horizon than the replica has swept at.</summary>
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

    /// <summary>A replica's cuts are void once it has lost its store.</summary>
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
}
