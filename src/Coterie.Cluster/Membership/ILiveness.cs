using Coterie.Cluster.Health;

namespace Coterie.Cluster.Membership;

/// <summary>This node's local view of which peers are alive and healthy. It guides request routing and never removes a member.</summary>
public interface ILiveness
{
    /// <summary>True for this node itself, and for a peer that the failure detector does not convict.</summary>
    bool IsAlive(NodeId node);

    /// <summary>
    /// Whether the node is alive and can be expected to answer in time: it reports no sickness that delays requests, and the link to it is
    /// good. Ask this to choose a node, and <see cref="IsAlive"/> to count replicas.
    /// </summary>
    bool IsHealthy(NodeId node) => IsAlive(node);

    /// <summary>The sickness that a live node reports about itself.</summary>
    Sickness SicknessOf(NodeId node) => Sickness.None;

    /// <summary>The smoothed round trip of heartbeats to the node; zero if unknown.</summary>
    TimeSpan RoundTripTo(NodeId node) => TimeSpan.Zero;

    /// <summary>The nodes to choose from, in the given order: the healthy ones or, if there are too few of those, the live ones.</summary>
    List<NodeId> Preferred(IEnumerable<NodeId> nodes, int needed = 1)
    {
        List<NodeId> alive = [.. nodes.Where(IsAlive)];
        var healthy = alive.FindAll(IsHealthy);
        return healthy.Count >= needed ? healthy : alive;
    }

    /// <summary>Raised after a node's liveness changes, with the node and whether it is alive. Handlers must be short.</summary>
    event Action<NodeId, bool>? Changed;
}
