using System.Net;
using System.Net.Sockets;
using Coterie.Host.Network;

namespace Coterie.Host.Start;

/// <summary>
/// Test-binds each address before anything is opened, so that a port in use is reported with all other problems. If another process takes
/// the port afterwards, listening fails with its own error.
/// </summary>
public static class PortCheck
{
    internal static void Run(string key, IPEndPoint? address, List<string> problems)
    {
        if (address is not null && ProblemWith(address) is { } problem)
        {
            problems.Add($"{key} {address}: {problem}");
        }
    }

    /// <summary>Returns why the address cannot be listened on, or null if it can.</summary>
    public static string? ProblemWith(IPEndPoint address)
    {
        try
        {
            using var socket = Wildcard.SocketFor(address);
            socket.Bind(address);
            socket.Listen(1);
            return null;
        }
        catch (SocketException e)
        {
            return Describe(e);
        }
    }

    private static string Describe(SocketException error) => error.SocketErrorCode switch
    {
        SocketError.AddressAlreadyInUse => "the port is taken by another process",
        SocketError.AddressNotAvailable => "this machine does not have that address",
        SocketError.AddressFamilyNotSupported => "this machine has no IPv6",
        SocketError.AccessDenied => "not permitted to use that port",
        _ => error.Message,
    };
}
