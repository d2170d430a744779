using System.Net.Sockets;

namespace Coterie.Host.Start;

/// <summary>
/// Reports this process's state to systemd (sd_notify(3)), if requested. The process is ready once its configuration is valid and its admin
/// address responds. It cannot wait until clients are served: a new cluster serves only when its last node is up, so starting nodes one at
/// a time would block forever on the first.
/// </summary>
internal static class ServiceManager
{
    public const string SocketVariable = "NOTIFY_SOCKET";

    /// <summary>Whether a service manager has asked for reports.</summary>
    public static bool IsListening => Environment.GetEnvironmentVariable(SocketVariable) is { Length: > 0 };

    public static void Ready() => Notify("READY=1");

    /// <summary>Shows what the start waits for, and postpones the timeout at which systemd would stop all of the service's processes.</summary>
    public static void StillStarting(string status) => Notify($"EXTEND_TIMEOUT_USEC=90000000\nSTATUS={status}");

    public static void Status(string status) => Notify($"STATUS={status.ReplaceLineEndings(" ")}");

    public static void Stopping() => Notify("STOPPING=1\nSTATUS=finishing requests in flight");

    private static void Notify(string state)
    {
        if (Environment.GetEnvironmentVariable(SocketVariable) is not { Length: > 0 } path)
        {
            return;
        }

        try
        {
            using var socket = new Socket(AddressFamily.Unix, SocketType.Dgram, ProtocolType.Unspecified);

            // A leading '@' denotes a socket in the abstract namespace.
            socket.SendTo(System.Text.Encoding.UTF8.GetBytes(state), new UnixDomainSocketEndPoint(path[0] == '@' ? $"\0{path[1..]}" : path));
        }
        catch (SocketException)
        {
            // The service manager has stopped listening, which does not affect the node.
        }
    }
}
