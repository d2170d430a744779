using System.Collections.Immutable;
using Coterie.Cluster.Ring;

namespace Coterie.Coordinator.Hints;

/// <summary>Where a hint must go before it may be deleted, by one version of the ring. Pure.</summary>
/// <param name="HasMoved">Whether the target is no longer a replica of the row, so that the hint is not sent to it.</param>
/// <param name="Copies">The replicas for which a copy of the hint must be stored first.</param>
/// <param name="Sources">If the target is joining, the row's current replicas. One of them must take the hint too.</param>
internal readonly record struct HintRoute(bool HasMoved, ImmutableArray<NodeId> Copies, ImmutableArray<NodeId> Sources)
{
    /// <param name="map">The keyspace's map; null if it no longer exists.</param>
    public static HintRoute Of(ReplicaMap? map, NodeId target, Token token)
    {
        var replicas = map?.LookupForWrite(token) ?? ReplicaSet.Empty;
        if (!replicas.Contains(target))
        {
            return new(HasMoved: true, replicas.Nodes, []);
        }

        var group = map!.IsMoving(token) ? map.GroupOf(token) : null;
        if (group?.Joining.Contains(target) == true)
        {
            // The target drops the row if the move is cancelled, and the hint may be the only copy of a write from when the target last
            // had the range. A stored copy for a leaving replica would be copied back without end, so the hint is sent to it directly.
            return new(HasMoved: false, [], group.Nodes.RemoveRange(group.Joining));
        }

        // The replicas that will replace the target need the hint too, as they may have finished copying from the target.
        return new(HasMoved: false, group?.Leaving.Contains(target) == true ? group.Joining : [], []);
    }
}
