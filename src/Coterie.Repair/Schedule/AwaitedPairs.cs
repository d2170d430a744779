using System.Collections.Immutable;
using Coterie.Model.Metadata.Ring;

namespace Coterie.Repair.Schedule;

/// <summary>Tracks the comparisons that moving ranges need before they can take their next step. Does no I/O.</summary>
/// <remarks>A replica group gets a new name at each step, so earlier comparisons do not count.</remarks>
internal sealed class AwaitedPairs(NodeId self)
{
    private readonly Dictionary<(StorageId Table, UInt128 Group), ImmutableArray<NodeId>> _exchanged = [];
    private readonly Dictionary<(StorageId Table, UInt128 Group), NodeId> _relays = [];
    private HashSet<(StorageId Table, UInt128 Group)> _withNearSource = [];

    public TargetClass ClassOf(RepairTarget target) => new(
        target.Peer,
        RankOf(target),
        target.IsRelay,
        IsFirst(target) && _relays.TryGetValue(target.TableRanges, out var relay) ? relay : null)
    {
        IsFar = target.Distance == Neighbours.OtherDatacenter,
        IsCopy = IsFirst(target) && target.Group.Step == RingStep.Filling,
        HasNearSource = _withNearSource.Contains(target.TableRanges),
    };

    /// <summary>Records a completed exchange with the peer that counts towards the move.</summary>
    public void Exchanged(RepairTarget target)
    {
        if (target.Group.IsMoving)
        {
            _exchanged[target.TableRanges] = _exchanged.GetValueOrDefault(target.TableRanges, []).Add(target.Peer);
        }
    }

    /// <summary>Gives up on the relay, the new replica that was to fetch the rows and pass them to this node, because it is alive but cannot deliver. This node
    /// then fetches the rows itself.</summary>
    public void AbandonRelay(RepairTarget relay) => _relays.Remove(relay.TableRanges);

    /// <summary>Discards the state of all targets except these.</summary>
    public void Keep(IReadOnlyList<RepairTarget> targets)
    {
        var known = targets.Select(static target => target.TableRanges).ToHashSet();
        foreach (var gone in _exchanged.Keys.Where(key => !known.Contains(key)).ToList())
        {
            _exchanged.Remove(gone);
        }

        var near = targets.Where(static target => target is { Distance: < Neighbours.OtherDatacenter, IsRelay: false });
        _withNearSource = [.. near.Select(static target => target.TableRanges)];
        _relays.Clear();
        foreach (var target in targets.Where(static target => target.IsRelay))
        {
            _relays[target.TableRanges] = target.Peer;
        }
    }

    private bool IsAwaited(RepairTarget target)
    {
        var group = target.Group;
        return group.IsMoving && _exchanged.GetValueOrDefault(target.TableRanges, []) is var exchanged && !exchanged.Contains(target.Peer)
            && (group.Receiving.Contains(target.Peer)
                || (group.Receiving.Contains(self) && group.Missing(self, exchanged, hasLost: false).Contains(target.Peer)));
    }

    /// <summary>
    /// A new replica's first comparison copies all rows, so it uses the nearest peer. Then come the leaving replicas, which are always
    /// needed, and then enough other replicas for a majority.
    /// </summary>
    private int? RankOf(RepairTarget target) =>
        IsAwaited(target) ? (IsFirst(target) ? 2 * target.Distance : 0) + (target.Group.Leaving.Contains(target.Peer) ? 0 : 1) : null;

    /// <summary>Whether this node is a new replica of the target's ranges and has copied nothing yet.</summary>
    private bool IsFirst(RepairTarget target) => target.Group.Joining.Contains(self) && !_exchanged.ContainsKey(target.TableRanges);
}
