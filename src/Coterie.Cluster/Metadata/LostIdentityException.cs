using Coterie.Cluster.Transport;

namespace Coterie.Cluster.Metadata;

/// <summary>The cluster knows this node by another id, which means that this node lost its store and its id.</summary>
/// <param name="timeline">The cluster's timeline; null if its members run an earlier version.</param>
public sealed class LostIdentityException(NodeId member, Timeline? timeline = null)
    : Exception($"This node is {member}, and has lost its store.")
{
    public NodeId Member { get; } = member;

    public Timeline? Timeline { get; } = timeline;
}
