namespace Coterie.Cluster.Transport;

/// <summary>The connection events and controls that failure detection uses.</summary>
public interface IPeerLinks
{
    /// <summary>An established connection to the peer has broken.</summary>
    event Action<NodeId>? LinkLost;

    /// <summary>The peer has connected to this node: it is up.</summary>
    event Action<NodeId>? PeerGreeted;

    /// <summary>A request to the peer was not answered in time, or no connection could be made for it.</summary>
    event Action<NodeId>? Unanswered;

    /// <summary>The total bytes sent to and received from the peer in frames large enough to delay heartbeats. Rises during a transfer.</summary>
    long LargeBytesTo(NodeId peer);

    /// <summary>Closes the open connections to the peer, so that the next request reconnects.</summary>
    void Abort(NodeId peer);
}
