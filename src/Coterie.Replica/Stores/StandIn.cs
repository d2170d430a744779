using Coterie.Replica.Local;

namespace Coterie.Replica.Stores;

/// <summary>
/// The role of a store that began empty in the place of a lost one, until it has all its ranges or their loss is accepted. Meanwhile the
/// lost store may be put back with all its rows. See docs/decisions/0056-lost-ranges.md.
/// </summary>
/// <remarks>
/// Invariant: while a witness that is up remembers this role, no exchange of this node raises a cut. So no deletion that the lost store
/// lacks is swept.
/// </remarks>
public sealed class StandIn(LocalState state)
{
    private volatile bool _isActive;
    private volatile bool _isEnding;

    public bool IsActive => _isActive;

    /// <summary>Whether requests to the witnesses name this role.</summary>
    internal bool IsAnnounced => _isActive && !_isEnding;

    /// <summary>Whether a store may return by what its witnesses remember: it is the very one that a stand-in has replaced.</summary>
    /// <param name="count">The count of the store's current start.</param>
    internal static bool Awaits(StoreHistory history, long count, IReadOnlyCollection<PositionAnswer> answers) =>
        answers.Any(answer => answer.Awaited is { } awaited && history.Lists(awaited.Progress.Start))
        && answers.All(answer => !history.IsBehind(answer.Awaited ?? answer.Remembered, witnessHasRunSince: true, count));

    internal void Load() => _isActive = state.IsStandIn();

    /// <exception cref="IOException">The change could not be made durable.</exception>
    public Task BeginAsync() => SetAsync(isActive: true);

    /// <summary>Tells the witnesses, and then ends the role. Returns false if one that is up has not answered.</summary>
    /// <exception cref="IOException">The change could not be made durable.</exception>
    internal async Task<bool> TryEndAsync(StoreWatchParts parts, CancellationToken cancellationToken)
    {
        _isEnding = true;
        var witnesses = parts.Watched().Where(parts.Cluster.Liveness.IsAlive).Order().ToList();
        var answers = await new PositionRequest(parts.Store.Position, 0, default).AskAsync(parts, witnesses, cancellationToken);
        if (answers.Count < witnesses.Count)
        {
            return false;
        }

        await SetAsync(isActive: false);
        return true;
    }

    internal async Task SetAsync(bool isActive)
    {
        await state.SetStandInAsync(isActive);
        (_isActive, _isEnding) = (isActive, false);
    }
}
