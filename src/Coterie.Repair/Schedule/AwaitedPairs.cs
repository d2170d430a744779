using System.Collections.Immutable;

namespace Coterie.Repair.Schedule;

/// <summary>Tracks the comparisons that moving ranges need before they can take their next step. Does no I/O.</summary>
/// <remarks>A replica group gets a new name at each step, so earlier comparisons do not count.</remarks>
internal sealed class AwaitedPairs(NodeId self)
{
    private readonly Dictionary<(StorageId Table, UInt128 Group), ImmutableArray<NodeId>> _exchanged = [];
    private readonly Dictionary<(StorageId Table, UInt128 Group), NodeId> _forerunners = [];

    public bool IsAwaited(RepairTarget target)
    {
        var group = target.Group;
        return group.IsMoving && _exchanged.GetValueOrDefault(KeyOf(target), []) is var exchanged && !exchanged.Contains(target.Peer)
            && (group.Receiving.Contains(target.Peer) || (group.Receiving.Contains(self) && group.Missing(self, exchanged, hasLost: false).Contains(target.Peer)));
    }

    /// <summary>The comparison's priority; lowest goes first. A new replica's first comparison copies all rows, so it uses the nearest peer. Then come the
    /// leaving replicas, which are always needed, and then enough other replicas for a majority.</summary>
    /// <returns>Null if no move is waiting for this comparison.</returns>
    public int? RankOf(RepairTarget target) =>
        IsAwaited(target) ? (IsFirst(target) ? 2 * target.Distance : 0) + (target.Group.Leaving.Contains(target.Peer) ? 0 : 1) : null;

    /// <summary>Whether the target may be compared now. If another new replica relays the rows, it is compared first, and never again.</summary>
    public bool IsTurnOf(RepairTarget target, Func<NodeId, bool> isAlive) =>
        target.IsRelay == (IsFirst(target) && _forerunners.TryGetValue(KeyOf(target), out var forerunner) && isAlive(forerunner));

    /// <summary>Records a completed exchange with the peer that counts towards the move.</summary>
    public void Exchanged(RepairTarget target)
    {
        if (target.Group.IsMoving)
        {
            _exchanged[KeyOf(target)] = _exchanged.GetValueOrDefault(KeyOf(target), []).Add(target.Peer);
        }
    }

    /// <summary>Gives up on the relay, the new replica that was to fetch the rows and pass them to this node, because it is alive but cannot deliver. This node
    /// then fetches the rows itself.</summary>
    public void AbandonRelay(RepairTarget forerunner) => _forerunners.Remove(KeyOf(forerunner));

    /// <summary>Discards the state of all targets except these.</summary>
    public void Keep(IReadOnlyList<RepairTarget> targets)
    {
        var known = targets.Select(KeyOf).ToHashSet();
        foreach (var gone in _exchanged.Keys.Where(key => !known.Contains(key)).ToList())
        {
            _exchanged.Remove(gone);
        }

        _forerunners.Clear();
        foreach (var target in targets.Where(static target => target.IsRelay))
        {
            _forerunners[KeyOf(target)] = target.Peer;
        }
    }

    /// <summary>Whether this node is a new replica of the target's ranges and has copied nothing yet.</summary>
    private bool IsFirst(RepairTarget target) => target.Group.Joining.Contains(self) && !_exchanged.ContainsKey(KeyOf(target));

    private static (StorageId, UInt128) KeyOf(RepairTarget target) => (target.Table.StorageId, target.Group.Name);
}
