using System.Net;
using System.Net.Sockets;

namespace Coterie.Host.Network;

/// <summary>Tells this machine's own addresses from others.</summary>
internal static class LocalAddress
{
    /// <summary>Whether this machine has the address, so that a socket can be bound to it. The port is ignored.</summary>
    public static bool IsOnMachine(IPEndPoint address)
    {
        try
        {
            using var socket = Wildcard.SocketFor(address);
            socket.Bind(new IPEndPoint(address.Address, 0));
            return true;
        }
        catch (SocketException)
        {
            return false;
        }
    }
}
