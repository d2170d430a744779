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
    /// <param name="absent">Gets the problem too if the machine lacks the address.</param>
    internal static void Run(string key, IPEndPoint address, List<string> problems, List<string> absent)
    {
        if (ErrorOf(address) is { } error)
        {
            problems.Add($"{key} {address}: {Describe(error)}");
            if (error.SocketErrorCode == SocketError.AddressNotAvailable)
            {
                absent.Add(problems[^1]);
            }
        }
    }

    /// <summary>Returns why the address cannot be listened on, or null if it can.</summary>
    public static string? ProblemWith(IPEndPoint address) => ErrorOf(address) is { } error ? Describe(error) : null;

    private static SocketException? ErrorOf(IPEndPoint address)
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
            return e;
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
