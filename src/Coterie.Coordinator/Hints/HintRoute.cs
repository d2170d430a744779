using System.Collections.Immutable;
using Coterie.Cluster.Ring;

namespace Coterie.Coordinator.Hints;

/// <summary>Where a hint must go before it may be deleted, by one version of the ring. Pure.</summary>
/// <param name="HasMoved">Whether the target is no longer a replica of the row, so that the hint is not sent to it.</param>
/// <param name="Copies">The replicas for which a copy of the hint must be stored first.</param>
internal readonly record struct HintRoute(bool HasMoved, ImmutableArray<NodeId> Copies)
{
    /// <param name="map">The keyspace's map; null if it no longer exists.</param>
    public static HintRoute Of(ReplicaMap? map, NodeId target, Token token)
    {
        var replicas = map?.LookupForWrite(token) ?? ReplicaSet.Empty;
        if (!replicas.Contains(target))
        {
            return new(HasMoved: true, replicas.Nodes);
        }

        // The replicas that will replace the target need the hint too, as they may have finished copying from the target.
        var group = map!.IsMoving(token) ? map.GroupOf(token) : null;
        return new(HasMoved: false, group?.Leaving.Contains(target) == true ? group.Joining : []);
    }
}
