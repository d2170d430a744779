using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using Coterie.Cluster.Transport;
using Microsoft.AspNetCore.Server.Kestrel.Transport.Sockets;
using Microsoft.Extensions.Logging;

namespace Coterie.Host.Network;

/// <summary>
/// Implements <see cref="INetwork"/> over real sockets, for both CQL and peer traffic. Kestrel's socket transport moves the bytes between
/// the kernel and pipes; only this folder uses that transport.
/// </summary>
/// <remarks>
/// Kestrel's own listener is not used, because it retries accept in a busy loop when file descriptors run out. <see cref="SocketListener"/>
/// pauses instead. Accepted and outgoing sockets share one connection factory.
/// </remarks>
public sealed class SocketNetwork : INetwork, IDisposable
{
    private const int IpProtocolLevel = 0;
    private const int BindAddressNoPort = 24;

    private readonly ILogger _logger;
    private readonly TimeProvider _time;
    private readonly SocketConnectionContextFactory _connections;
    private readonly AcceptBudget _budget;
    private readonly ConcurrentDictionary<SocketNetworkConnection, bool> _open = new();
    private volatile bool _isBroken;

    /// <param name="acceptedMax">The maximum number of open accepted sockets, across all listeners.</param>
    public SocketNetwork(ILoggerFactory loggers, TimeProvider time, int acceptedMax = int.MaxValue)
    {
        _budget = new AcceptBudget(acceptedMax);
        _logger = loggers.CreateLogger<SocketNetwork>();
        _time = time;
        _connections = new SocketConnectionContextFactory(
            new SocketConnectionFactoryOptions
            {
                // Saves one of two receive system calls per wake-up, at the cost of a 4 KiB buffer for each idle connection.
                WaitForDataBeforeAllocatingBuffer = false,
                MaxReadBufferSize = 1024 * 1024,
                MaxWriteBufferSize = 256 * 1024,
            },
            loggers.CreateLogger("Coterie.Host.Network.Transport"));
    }

    public async ValueTask<INetworkConnection> ConnectAsync(IPEndPoint local, IPEndPoint remote, CancellationToken cancellationToken)
    {
        var socket = new Socket(remote.AddressFamily, SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        try
        {
            // Bind to this node's own address, so that a firewall rule or blackhole route between two addresses also blocks this connection.
            BindOutgoing(socket, local);
            await socket.ConnectAsync(remote, cancellationToken);
            return Open(socket);
        }
        catch (SocketException e)
        {
            socket.Dispose();
            throw new IOException($"Cannot connect from {local.Address} to {remote}: {e.Message}", e);
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }

    public ValueTask<IAsyncDisposable> ListenAsync(IPEndPoint local, Func<INetworkConnection, Task> handler, CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        var socket = new Socket(local.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
        try
        {
            socket.Bind(local);
            socket.Listen(1024);
        }
        catch (SocketException e)
        {
            socket.Dispose();
            throw new IOException($"Cannot listen on {local}: {e.Message}", e);
        }

        return ValueTask.FromResult<IAsyncDisposable>(new SocketListener(socket, Open, _budget, handler, _time, _logger));
    }

    /// <summary>Aborts all current and future connections, so that other nodes see what they would if the process died.</summary>
    public void Break()
    {
        _isBroken = true;
        foreach (var (connection, _) in _open)
        {
            connection.Abort();
        }
    }

    public void Dispose() => _connections.Dispose();

    private SocketNetworkConnection Open(Socket socket)
    {
        var connection = new SocketNetworkConnection(_connections.Create(socket), socket, ended => _open.TryRemove(ended, out _));
        _open[connection] = true;
        if (_isBroken)
        {
            connection.Abort();
        }

        return connection;
    }

    private static void BindOutgoing(Socket socket, IPEndPoint local)
    {
        if (OperatingSystem.IsLinux())
        {
            // Defer choosing the local port until connect, when only the four-tuple must be unique, not the port itself.
            socket.SetRawSocketOption(IpProtocolLevel, BindAddressNoPort, [1, 0, 0, 0]);
        }

        socket.Bind(new IPEndPoint(local.Address, 0));
    }
}
