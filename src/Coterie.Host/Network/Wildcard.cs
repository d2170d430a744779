using System.Net;
using System.Net.Sockets;

namespace Coterie.Host.Network;

/// <summary>The addresses that stand for every interface: 0.0.0.0 for IPv4, and :: for both IPv6 and IPv4.</summary>
internal static class Wildcard
{
    public static bool IsWildcard(this IPEndPoint address) => address.Address.Equals(IPAddress.Any) || IsDualStack(address);

    /// <summary>Whether a listener at this address receives the connections that are made to <paramref name="other"/>.</summary>
    public static bool Covers(this IPEndPoint address, IPEndPoint other) => address.Equals(other)
        || (address.Port == other.Port && address.IsWildcard() && (IsDualStack(address) || address.AddressFamily == other.AddressFamily));

    /// <summary>Returns 0.0.0.0 in place of :: on a machine without IPv6, so that one configuration fits every machine.</summary>
    public static IPEndPoint Supported(this IPEndPoint address) =>
        IsDualStack(address) && !Socket.OSSupportsIPv6 ? new IPEndPoint(IPAddress.Any, address.Port) : address;

    /// <summary>Returns an IPv4 client's own address, which a dual-stack socket reports as ::ffff:a.b.c.d.</summary>
    public static IPAddress Unmapped(this IPAddress address) => address.IsIPv4MappedToIPv6 ? address.MapToIPv4() : address;

    /// <summary>Creates the socket that will listen at an address.</summary>
    public static Socket SocketFor(IPEndPoint address)
    {
        var socket = new Socket(address.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
        if (IsDualStack(address))
        {
            socket.DualMode = true;
        }

        return socket;
    }

    /// <summary>
    /// Binds one of two sockets with the same port: one at a wildcard, and one at a single address. The kernel gives each connection to
    /// the more specific socket.
    /// </summary>
    public static Socket BindSharingPort(EndPoint address)
    {
        var socket = SocketFor((IPEndPoint)address);
        try
        {
            // Windows allows the pair without this option, which there would let other programs take the port.
            socket.SetSocketOption(SocketOptionLevel.Socket, SocketOptionName.ReuseAddress, !OperatingSystem.IsWindows());
            socket.Bind(address);
            TcpKeepAlive.Enable(socket);
            return socket;
        }
        catch (SocketException)
        {
            socket.Dispose();
            throw;
        }
    }

    private static bool IsDualStack(IPEndPoint address) => address.Address.Equals(IPAddress.IPv6Any);
}
