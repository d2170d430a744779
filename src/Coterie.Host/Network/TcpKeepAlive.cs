using System.Net;
using System.Net.Sockets;
using Microsoft.AspNetCore.Server.Kestrel.Transport.Sockets;

namespace Coterie.Host.Network;

/// <summary>Makes the kernel close a connection two minutes after its other end has vanished without closing it.</summary>
public static class TcpKeepAlive
{
    private const int IdleSeconds = 60;
    private const int BetweenProbesSeconds = 10;
    private const int Probes = 6;

    /// <summary>Creates a listening socket for Kestrel, whose connections have keep-alive.</summary>
    public static Socket Bind(EndPoint address)
    {
        var listening = SocketTransportOptions.CreateDefaultBoundListenSocket(address);
        Enable(listening);
        return listening;
    }

    /// <summary>Accepted connections inherit these options from their listening socket.</summary>
    internal static void Enable(Socket listening)
    {
        listening.SetSocketOption(SocketOptionLevel.Socket, SocketOptionName.KeepAlive, true);
        try
        {
            listening.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveTime, IdleSeconds);
            listening.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveInterval, BetweenProbesSeconds);
            listening.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveRetryCount, Probes);
        }
        catch (SocketException e) when (e.SocketErrorCode == SocketError.ProtocolOption)
        {
            // Wine lacks these options. The system's default intervals apply.
        }
    }
}
