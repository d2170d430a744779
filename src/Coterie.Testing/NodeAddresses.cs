using System.Collections.Immutable;
using System.Net;
using System.Net.Sockets;

namespace Coterie.Testing;

/// <summary>The addresses on which one node listens.</summary>
internal sealed record NodeAddresses(IPEndPoint Cql, IPEndPoint Peer, IPEndPoint Admin)
{
    private const int CqlPort = 9042;
    private const int PeerPort = 7000;
    private const int AdminPort = 9180;

    // The largest offset added to the default ports. It keeps them below the ephemeral range that the system uses for outgoing connections.
    private const int ShiftMax = 20_000;
    private const int AttemptsMax = 100;

    /// <summary>
    /// Finds free addresses. Each node gets its own IP address in 127.0.0.0/8 with the drivers' default ports, so that clusters do not
    /// collide. If another program holds those ports on all addresses, other ports are used. If the system has only 127.0.0.1 (macOS), each
    /// node gets its own ports.
    /// </summary>
    /// <exception cref="IOException">No free addresses were found.</exception>
    public static ImmutableArray<NodeAddresses> Free(int nodes)
    {
        var areSeparate = IsFree(new IPEndPoint(new IPAddress([127, 0, 0, 2]), 0));
        for (var attempt = 0; attempt < AttemptsMax; attempt++)
        {
            var shift = areSeparate && attempt == 0 ? 0 : Random.Shared.Next(1, ShiftMax);
            ImmutableArray<NodeAddresses> all = [.. areSeparate ? Separate(nodes, shift) : Together(nodes, shift)];
            if (all.All(static one => IsFree(one.Cql) && IsFree(one.Peer) && IsFree(one.Admin)))
            {
                return all;
            }
        }

        throw new IOException($"No free loopback addresses for {nodes} nodes were found");
    }

    private static IEnumerable<NodeAddresses> Separate(int nodes, int shift)
    {
        byte second = (byte)Random.Shared.Next(1, 255), third = (byte)Random.Shared.Next(256);
        var first = Random.Shared.Next(1, 255 - nodes);
        return Enumerable.Range(first, nodes).Select(last => At(new IPAddress([127, second, third, (byte)last]), shift));
    }

    private static IEnumerable<NodeAddresses> Together(int nodes, int shift) => Enumerable.Range(shift, nodes).Select(own => At(IPAddress.Loopback, own));

    private static NodeAddresses At(IPAddress address, int shift) =>
        new(new IPEndPoint(address, CqlPort + shift), new IPEndPoint(address, PeerPort + shift), new IPEndPoint(address, AdminPort + shift));

    private static bool IsFree(IPEndPoint address)
    {
        using var socket = new Socket(address.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
        try
        {
            socket.Bind(address);
            return true;
        }
        catch (SocketException)
        {
            return false;
        }
    }
}
