namespace Coterie.Coordinator.Hints;

/// <summary>
/// A range of one replica's hints that have gone to the copies and sources of their <see cref="HintRoute"/>. A chunk that is repeated does
/// not pass them on again, or an overloaded node would store hints faster than it deletes them.
/// </summary>
/// <param name="Epoch">The epoch of the routes. In any other, the hints may have to go elsewhere.</param>
/// <param name="From">The first sequence number.</param>
/// <param name="Before">The sequence number after the last.</param>
internal readonly record struct PassedHints(Epoch Epoch, ulong From, ulong Before)
{
    public bool Contains(Epoch epoch, ulong sequence) => epoch == Epoch && sequence >= From && sequence < Before;

    /// <summary>Joins two ranges of one epoch that have no gap between them. Otherwise only the newer one is kept.</summary>
    public PassedHints With(PassedHints newer) => newer.Epoch == Epoch && newer.From <= Before && From <= newer.Before
        ? new(Epoch, Math.Min(From, newer.From), Math.Max(Before, newer.Before))
        : newer;
}
