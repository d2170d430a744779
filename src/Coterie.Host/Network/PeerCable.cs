using System.Net;
using Coterie.Cluster.Transport;

namespace Coterie.Host.Network;

/// <summary>The cable to the other nodes, which a lab can pull out. Clients are not cut off by it.</summary>
/// <param name="network">What carries the bytes.</param>
/// <param name="peers">Where this node listens for the others. Whatever it connects to is another node, too.</param>
public sealed class PeerCable(INetwork network, IPEndPoint peers) : Cable(network, peers);
