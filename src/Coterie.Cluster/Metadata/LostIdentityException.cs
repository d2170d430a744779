namespace Coterie.Cluster.Metadata;

/// <summary>The cluster lists another id at this node's peer address: the node has lost its store and its id.</summary>
public sealed class LostIdentityException(NodeId member) : Exception($"This node is {member}, and has lost its store.")
{
    public NodeId Member { get; } = member;
}
