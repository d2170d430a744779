using System.Buffers.Binary;
using System.Collections.Immutable;
using System.Net;

namespace Coterie.Cli.Dev;

/// <summary>One node of a development cluster: where it listens and where its files are.</summary>
internal sealed record DevNode(int Index, string Datacenter, IPEndPoint Cql, IPEndPoint Peer, IPEndPoint Admin, string Directory)
{
    /// <summary>The number of nodes on this machine, including this one.</summary>
    public int NodesOnMachine { get; init; } = 1;

    /// <summary>The address of the node's DynamoDB API, or null if it is off.</summary>
    public IPEndPoint? Dynamo { get; init; }

    /// <summary>Whether clients are served on every interface, as a container's published ports require.</summary>
    public bool IsPublished { get; init; }

    public string Name => $"node{Index}";

    public string ConfigPath => Path.Combine(Directory, "coterie.json");

    public string LogPath => Path.Combine(Directory, "coterie.log");

    /// <summary>The file in which the node writes its process id.</summary>
    public string PidPath => Path.Combine(Directory, "coterie.pid");

    /// <summary>Returns where to listen for the clients of an address.</summary>
    public IPEndPoint Listening(IPEndPoint address) => IsPublished ? new IPEndPoint(IPAddress.Any, address.Port) : address;
}

/// <summary>
/// Assigns addresses and directories to the nodes of a development cluster. Each node gets its own address and the default ports, as on
/// separate machines. If they share one address, each gets its own ports, which drivers discover through <c>system.peers_v2</c>.
/// </summary>
internal static class DevPlan
{
    public const int CqlPort = 9042;
    public const int PeerPort = 7000;
    public const int AdminPort = 9180;

    /// <summary>The default port of DynamoDB Local.</summary>
    public const int DynamoPort = 8000;

    /// <param name="first">The first node's address. The other nodes get the following addresses.</param>
    /// <param name="name">The name of the only data centre, or null to use dc1, dc2 and so on.</param>
    public static ImmutableArray<DevNode> Create(
        int nodes, int datacenters, string? name, IPAddress first, bool oneAddress, string directory, int cqlPort = CqlPort)
    {
        var plan = ImmutableArray.CreateBuilder<DevNode>(nodes);
        for (var i = 0; i < nodes; i++)
        {
            var address = oneAddress ? first : Following(first, i);
            var shift = oneAddress ? i : 0;

            // Each data centre gets consecutive nodes: with six nodes in two data centres, the first has 127.0.0.1 to 127.0.0.3.
            var datacenter = i * datacenters / nodes;
            plan.Add(new DevNode(
                i + 1,
                name ?? $"dc{datacenter + 1}",
                new IPEndPoint(address, cqlPort + shift),
                new IPEndPoint(address, PeerPort + shift),
                new IPEndPoint(address, AdminPort + shift),
                Path.Combine(directory, $"node{i + 1}")) { NodesOnMachine = nodes });
        }

        return plan.MoveToImmutable();
    }

    /// <summary>Returns the same plan with the DynamoDB API enabled on every node.</summary>
    public static ImmutableArray<DevNode> WithDynamo(ImmutableArray<DevNode> plan) =>
        [.. plan.Select(static node => node with { Dynamo = new IPEndPoint(node.Cql.Address, DynamoPort + node.Peer.Port - PeerPort) })];

    /// <summary>Returns the IPv4 address that is <paramref name="count"/> addresses after <paramref name="first"/>.</summary>
    public static IPAddress Following(IPAddress first, int count)
    {
        Span<byte> bytes = stackalloc byte[4];
        first.TryWriteBytes(bytes, out _);
        BinaryPrimitives.WriteUInt32BigEndian(bytes, BinaryPrimitives.ReadUInt32BigEndian(bytes) + (uint)count);
        return new IPAddress(bytes);
    }
}
