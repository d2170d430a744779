using Coterie.Cluster.Ring;
using Coterie.Model.Metadata;
using Coterie.Model.Metadata.Ring;

namespace Coterie.Repair.Schedule;

/// <summary>Chooses the node that a new replica copies its rows from: the nearest one that has them. Other replicas are only compared.</summary>
/// <param name="nodes">All members.</param>
internal sealed class Neighbours(NodeId self, IReadOnlyDictionary<NodeId, NodeInfo> nodes)
{
    public const int OtherDatacenter = 2;

    /// <summary>The distance to a node: 0 in the same rack, 1 in the same data centre, otherwise 2.</summary>
    public int DistanceTo(NodeId node) =>
        nodes.GetValueOrDefault(self) is not { } mine || nodes.GetValueOrDefault(node) is not { } other
        || mine.Datacenter != other.Datacenter
        ? OtherDatacenter
        : mine.Rack == other.Rack ? 0 : 1;

    /// <summary>If a data centre has no copy of the rows yet, one of its new replicas, the relay, fetches them from another data centre, and the others copy
    /// from the relay. Returns the relay, or null if this node is the relay or needs none.</summary>
    public NodeId? RelayOf(ReplicaGroup group)
    {
        if (group.Step != RingStep.Filling || !group.Joining.Contains(self)
            || group.Nodes.Any(node => !group.Joining.Contains(node) && DistanceTo(node) < OtherDatacenter))
        {
            return null;
        }

        // Different replica groups pick different relays, to spread the load.
        var here = group.Joining.Where(node => DistanceTo(node) < OtherDatacenter).ToList();
        return here[(int)(group.Name % (uint)here.Count)] is var first && first != self ? first : null;
    }
}
