using System.Net;
using Coterie.Cluster.Transport;

namespace Coterie.Host.Network;

/// <summary>The fault-injecting link from this node to the other data centres, which a lab can delay and cut.</summary>
/// <remarks>It covers the connections that this node opens, in both directions. So a lab sets it on every node.</remarks>
/// <param name="isFar">Whether a peer address belongs to a member in another data centre.</param>
internal sealed class FarLink(INetwork network, IPEndPoint peers, Func<IPEndPoint, bool> isFar) : INetwork
{
    /// <summary>Its delay applies to the replies, and so is the whole round trip.</summary>
    public Cable Cable { get; } = new(network, peers);

    public ValueTask<INetworkConnection> ConnectAsync(IPEndPoint local, IPEndPoint remote, CancellationToken cancellationToken) =>
        (isFar(remote) ? Cable : network).ConnectAsync(local, remote, cancellationToken);

    public ValueTask<IAsyncDisposable> ListenAsync(
        IPEndPoint local, Func<INetworkConnection, Task> handler, CancellationToken cancellationToken) =>
        network.ListenAsync(local, handler, cancellationToken);
}
