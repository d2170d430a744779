using System.Net;
using Coterie.Cluster.Transport;

namespace Coterie.Host.Network;

/// <summary>The fault-injecting network between nodes, which a lab can disconnect. Client connections are unaffected.</summary>
/// <param name="peers">This node's peer listening address. All its outgoing connections also go to peers.</param>
public sealed class PeerCable(INetwork network, IPEndPoint peers) : Cable(network, peers);
