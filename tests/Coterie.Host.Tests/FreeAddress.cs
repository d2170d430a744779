using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;

namespace Coterie.Host.Tests;

/// <summary>Finds a loopback address with a port that was free a moment ago, and that no earlier call has returned.</summary>
internal static class FreeAddress
{
    private static readonly ConcurrentDictionary<IPEndPoint, bool> Taken = [];

    public static IPEndPoint Take()
    {
        while (true)
        {
            using var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
            socket.Bind(new IPEndPoint(IPAddress.Loopback, 0));
            if (socket.LocalEndPoint is IPEndPoint address && Taken.TryAdd(address, true))
            {
                return address;
            }
        }
    }
}
