namespace Coterie.Coordinator.Tests;

public enum Trouble
{
    None,

    /// <summary>Known to be down.</summary>
    Dead,

    /// <summary>Considered up; handles the request, but its reply is held back until the test releases it.</summary>
    Slow,

    /// <summary>Considered up; never replies.</summary>
    Silent,
    Failing,
    Overloaded,
    Unreachable,

    /// <summary>Rejects requests as stale, as a replica rejects a repair with rows from before its last sweep.</summary>
    Stale,
}
