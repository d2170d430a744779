using System.Net;
using System.Net.Sockets;
using Coterie.Cluster.Transport;

namespace Coterie.Host.Network;

/// <summary>
/// Binds sockets to a listening address in place of the advertised one, which is all that the node knows and which the machine may lack.
/// </summary>
internal sealed class BoundNetwork(INetwork network, IPEndPoint listening) : INetwork
{
    public ValueTask<INetworkConnection> ConnectAsync(IPEndPoint local, IPEndPoint remote, CancellationToken cancellationToken)
    {
        // The kernel chooses the source, because the route to another advertised address need not start at the listening address.
        var any = remote.AddressFamily == AddressFamily.InterNetworkV6 ? IPAddress.IPv6Any : IPAddress.Any;
        return network.ConnectAsync(new IPEndPoint(any, 0), remote, cancellationToken);
    }

    public ValueTask<IAsyncDisposable> ListenAsync(
        IPEndPoint local, Func<INetworkConnection, Task> handler, CancellationToken cancellationToken) =>
        network.ListenAsync(listening, handler, cancellationToken);
}
