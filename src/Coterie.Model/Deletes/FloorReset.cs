using Coterie.Model.Time;

namespace Coterie.Model.Deletes;

/// <summary>
/// The cluster's last reset of floors that a wrong clock had moved into the future; the default value if there was none.
/// See docs/decisions/0003-safe-deletes.md.
/// </summary>
/// <param name="Epoch">The reset's entry in the metadata log. Horizons, cuts and repairs from earlier epochs are void.</param>
/// <param name="Floor">The time of the reset. Any tombstone from before it may have been swept, so floors go no lower.</param>
public readonly record struct FloorReset(Epoch Epoch, CreationTime Floor)
{
    /// <summary>The cause and the remedy, for a client whose write was refused.</summary>
    public const string Advice = "Replicas refuse writes to this table because a wrong clock has moved its floor into the future. "
        + "Correct all clocks, then run: coterie reset-floors";

    /// <summary>
    /// Returns a replica's floor after the reset: a later floor is lowered to the time of the reset. A replica that has lost writes always
    /// gets that time, because it may have lost a floor that was in the future.
    /// </summary>
    public CreationTime FloorAfter(CreationTime before, bool hasLostWrites) =>
        hasLostWrites || before.CompareTo(Floor) > 0 ? Floor : before;
}
