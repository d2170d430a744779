namespace Coterie.Cluster.Metadata;

/// <summary>The cluster lists a different node id at this node's peer address, which means that this node lost its store and its id.</summary>
public sealed class LostIdentityException(NodeId member) : Exception($"This node is {member}, and has lost its store.")
{
    public NodeId Member { get; } = member;
}
