using Coterie.Cluster.Metadata.View;
using Coterie.Model.Metadata;

namespace Coterie.Cluster.Ring;

/// <summary>
/// Finds the tiebreakers: members whose machine is the only one in its data centre, while another data centre has several. Such a node
/// exists to complete majorities and is far from most clients, so it leads Raft groups only if it must.
/// </summary>
public sealed class Tiebreakers(IMetadataView metadata)
{
    private volatile Known? _known;

    public bool Contains(NodeId node)
    {
        var current = metadata.Current;
        if (_known is not { } known || !ReferenceEquals(known.Metadata, current))
        {
            var datacenters = current.Nodes.Values.GroupBy(static member => member.Datacenter).ToList();
            var alone = datacenters.FindAll(static same => same.DistinctBy(static member => member.Machine).Count() == 1);
            var nodes = alone.SelectMany(static same => same).Select(static member => member.Id);
            _known = known = new Known(current, alone.Count == datacenters.Count ? [] : [.. nodes]);
        }

        return known.Nodes.Contains(node);
    }

    private sealed record Known(ClusterMetadata Metadata, HashSet<NodeId> Nodes);
}
