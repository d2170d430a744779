using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using Coterie.Cluster.Transport;
using Coterie.Host.Network.Epoll;
using Microsoft.Extensions.Logging;

namespace Coterie.Host.Network;

/// <summary>Implements <see cref="INetwork"/> over real sockets, for both CQL and peer traffic.</summary>
/// <remarks>On Linux, event loops share the sockets (<see cref="SocketPoller"/>). Elsewhere, sockets complete on the thread pool.</remarks>
public sealed class SocketNetwork : INetwork, IDisposable
{
    private const int IpProtocolLevel = 0;
    private const int BindAddressNoPort = 24;
    private const int LoopsMax = 32;

    private readonly ILogger _logger;
    private readonly TimeProvider _time;
    private readonly SocketPoller[] _pollers;
    private readonly AcceptBudget _budget;
    private readonly ConcurrentDictionary<SocketNetworkConnection, bool> _open = new();
    private volatile bool _isBroken;
    private uint _opened;

    /// <param name="acceptedMax">The maximum number of open accepted sockets, across all listeners.</param>
    public SocketNetwork(ILoggerFactory loggers, TimeProvider time, int acceptedMax = int.MaxValue)
        : this(loggers, time, acceptedMax, loops: 1)
    {
    }

    /// <param name="loops">The number of event loops; 0 to use the thread pool on Linux too.</param>
    internal SocketNetwork(ILoggerFactory loggers, TimeProvider time, int acceptedMax, int loops)
    {
        _budget = new AcceptBudget(acceptedMax);
        _logger = loggers.CreateLogger<SocketNetwork>();
        _time = time;
        var count = OperatingSystem.IsLinux() ? Math.Min(loops, LoopsMax) : 0;
        _pollers = [.. Enumerable.Range(0, count).Select(static _ => new SocketPoller())];
    }

    public async ValueTask<INetworkConnection> ConnectAsync(IPEndPoint local, IPEndPoint remote, CancellationToken cancellationToken)
    {
        var socket = new Socket(remote.AddressFamily, SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        try
        {
            // Bind to this node's own address, so that a firewall rule or blackhole route between two addresses also blocks this connection.
            BindOutgoing(socket, local);
            if (NextPoller() is { } poller)
            {
                return Open(socket, await PolledSocket.ConnectAsync(socket, remote, poller, cancellationToken), remote);
            }

            await socket.ConnectAsync(remote, cancellationToken);
            return Open(socket, new NetworkStream(socket, ownsSocket: true), remote);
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
        var socket = Wildcard.SocketFor(local);
        try
        {
            socket.Bind(local);
            TcpKeepAlive.Enable(socket);
            socket.Listen(1024);
        }
        catch (SocketException e)
        {
            socket.Dispose();
            throw new IOException($"Cannot listen on {local}: {e.Message}", e);
        }

        return ValueTask.FromResult<IAsyncDisposable>(new SocketListener(socket, OpenAccepted, _budget, handler, _time, _logger));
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

    public void Dispose() => Array.ForEach(_pollers, static poller => poller.Dispose());

    /// <summary>The file descriptors that so many loops take.</summary>
    internal static int DescriptorsOf(int loops) => 2 * Math.Min(loops, LoopsMax);

    private SocketPoller? NextPoller() => _pollers.Length == 0 ? null : _pollers[Interlocked.Increment(ref _opened) % _pollers.Length];

    private SocketNetworkConnection OpenAccepted(Socket socket)
    {
        var reported = (IPEndPoint)socket.RemoteEndPoint!;
        var remote = new IPEndPoint(reported.Address.Unmapped(), reported.Port);
        return Open(socket, NextPoller() is { } poller ? new PolledSocket(socket, poller) : new NetworkStream(socket, ownsSocket: true), remote);
    }

    private SocketNetworkConnection Open(Socket socket, Stream stream, IPEndPoint remote)
    {
        var connection = new SocketNetworkConnection(socket, stream, remote, ended => _open.TryRemove(ended, out _));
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
            try
            {
                // Defer choosing the local port until connect, when only the four-tuple must be unique, not the port itself.
                socket.SetRawSocketOption(IpProtocolLevel, BindAddressNoPort, [1, 0, 0, 0]);
            }
            catch (SocketException e) when (e.SocketErrorCode == SocketError.ProtocolOption)
            {
                // qemu-user lacks the option, so Bind chooses the port.
            }
        }

        socket.Bind(new IPEndPoint(local.Address, 0));
    }
}
