using Coterie.Cluster.Ring;
using Coterie.Model.Ids;
using Coterie.Model.Metadata;
using Coterie.Model.Metadata.Ring;

namespace Coterie.Repair.Schedule;

/// <summary>From whom a new replica copies first: from the nearest that has its rows. With the others it then only compares.</summary>
/// <param name="nodes">All members.</param>
internal sealed class Neighbours(NodeId self, IReadOnlyDictionary<NodeId, NodeInfo> nodes)
{
    /// <summary>0: in the same rack; 1: in the same data centre; 2: in another.</summary>
    public int DistanceTo(NodeId node) => nodes.GetValueOrDefault(self) is not { } mine || nodes.GetValueOrDefault(node) is not { } other || mine.Datacenter != other.Datacenter ? 2 : mine.Rack == other.Rack ? 0 : 1;

    /// <summary>
    /// Where a data centre has no copy yet, one of those that are to come there fetches the rows from afar, and the others copy them from it. Null: this node has nobody to wait for.
    /// </summary>
    public NodeId? Forerunner(ReplicaGroup group)
    {
        if (group.Step != RingStep.Filling || !group.Joining.Contains(self) || group.Nodes.Any(node => !group.Joining.Contains(node) && DistanceTo(node) < 2))
        {
            return null;
        }

        // Not the same one for all groups.
        var here = group.Joining.Where(node => DistanceTo(node) < 2).ToList();
        return here[(int)(group.Name % (uint)here.Count)] is var first && first != self ? first : null;
    }
}
