namespace Coterie.Cluster.Membership;

/// <summary>This node's local view of which peers are alive. It guides request routing and never removes a node from the cluster.</summary>
public interface ILiveness
{
    /// <summary>True for this node itself, and for a peer that the failure detector does not convict.</summary>
    bool IsAlive(NodeId node);

    /// <summary>Raised after a node's liveness changes, with the node and whether it is alive. Handlers must be short.</summary>
    event Action<NodeId, bool>? Changed;
}
