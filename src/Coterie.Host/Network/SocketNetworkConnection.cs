using System.IO.Pipelines;
using System.Net;
using System.Net.Sockets;
using Coterie.Cluster.Transport;
using Microsoft.AspNetCore.Connections;

namespace Coterie.Host.Network;

/// <summary>One TCP connection.</summary>
/// <param name="ended">Called when the connection is disposed.</param>
/// <remarks><see cref="Abort"/> shuts the socket down rather than calling Kestrel's <c>Abort</c>, which fails pending reads with an
/// <see cref="OperationCanceledException"/>. The interface requires pending reads to reach the end of the stream or throw <see cref="IOException"/>.</remarks>
internal sealed class SocketNetworkConnection(ConnectionContext context, Socket socket, Action<SocketNetworkConnection> ended) : INetworkConnection
{
    public IPEndPoint LocalEndPoint { get; } = (IPEndPoint)context.LocalEndPoint!;

    public IPEndPoint RemoteEndPoint { get; } = (IPEndPoint)context.RemoteEndPoint!;

    public PipeReader Input { get; } = context.Transport.Input;

    public PipeWriter Output { get; } = context.Transport.Output;

    public void Abort()
    {
        try
        {
            // Reset instead of closing gracefully, so that data still in the kernel's buffers is dropped.
            socket.LingerState = new LingerOption(true, 0);
            socket.Shutdown(SocketShutdown.Both);
        }
        catch (Exception e) when (e is SocketException or ObjectDisposedException)
        {
            // The socket is already closed, which is the goal.
        }
    }

    public ValueTask DisposeAsync()
    {
        ended(this);
        return context.DisposeAsync();
    }
}
