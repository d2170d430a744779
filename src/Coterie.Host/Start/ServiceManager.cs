using System.Net.Sockets;

namespace Coterie.Host.Start;

/// <summary>Reports this process's state to systemd (sd_notify(3)), if requested.</summary>
internal static class ServiceManager
{
    public const string SocketVariable = "NOTIFY_SOCKET";

    /// <summary>Postpones the timeout at which systemd would stop a service that has not started yet.</summary>
    public const string StillStarting = "EXTEND_TIMEOUT_USEC=90000000";

    /// <summary>Whether a service manager has asked for reports.</summary>
    public static bool IsListening => Environment.GetEnvironmentVariable(SocketVariable) is { Length: > 0 };

    public static void Status(string status) => Notify(StatusField(status));

    /// <summary>Reports that the process ends. systemd then ignores a later start, and kills the process at its timeout.</summary>
    public static void Stopping() => Notify("STOPPING=1\nSTATUS=finishing requests in flight");

    public static string StatusField(string status) => $"STATUS={status.ReplaceLineEndings(" ")}";

    public static void Notify(string state)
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
