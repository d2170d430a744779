using System.Net.Sockets;

namespace Coterie.Host.Start;

/// <summary>
/// Tells systemd how far this process is (sd_notify(3)), if it has asked. It is ready when its configuration holds and its admin address answers, and not only when it serves clients: a new cluster does so when its
/// last node is started, and whoever starts them one after the other would wait for ever for the first.
/// </summary>
internal static class ServiceManager
{
    private const string SocketVariable = "NOTIFY_SOCKET";

    public static void Ready() => Say("READY=1\nSTATUS=waiting for the other nodes");

    public static void Serving() => Say("STATUS=serving clients");

    public static void Stopping() => Say("STOPPING=1\nSTATUS=finishing requests in flight");

    private static void Say(string state)
    {
        if (Environment.GetEnvironmentVariable(SocketVariable) is not { Length: > 0 } path)
        {
            return;
        }

        try
        {
            using var socket = new Socket(AddressFamily.Unix, SocketType.Dgram, ProtocolType.Unspecified);

            // The first character of a name that is in no directory.
            socket.SendTo(System.Text.Encoding.UTF8.GetBytes(state), new UnixDomainSocketEndPoint(path[0] == '@' ? $"\0{path[1..]}" : path));
        }
        catch (SocketException)
        {
            // Whoever has asked does not listen any more: a node runs without.
        }
    }
}
