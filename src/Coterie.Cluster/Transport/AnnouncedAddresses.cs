using System.Collections.Concurrent;
using System.Net;

namespace Coterie.Cluster.Transport;

/// <summary>
/// The peer address that each node last announced in a handshake. Needed because a member at a new address must be reached before the
/// metadata can record it, and a long-absent node has old metadata. Only a hint: the handshake verifies the node's id.
/// </summary>
internal sealed class AnnouncedAddresses
{
    private readonly ConcurrentDictionary<NodeId, IPEndPoint> _addresses = new();

    public void Record(NodeId peer, IPEndPoint address) => _addresses[peer] = address;

    /// <summary>The node's announced address; null if it has announced none since this node started.</summary>
    public IPEndPoint? Of(NodeId peer) => _addresses.GetValueOrDefault(peer);
}
