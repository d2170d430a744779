using System.Buffers.Binary;
using System.Collections.Immutable;
using System.Net;

namespace Coterie.Cli.Dev;

/// <summary>One node of a development cluster: where it listens and where its files are.</summary>
internal sealed record DevNode(int Index, string Datacenter, IPEndPoint Cql, IPEndPoint Peer, IPEndPoint Admin, string Directory)
{
    /// <summary>How many nodes share the machine with it, and itself.</summary>
    public int NodesOnMachine { get; init; } = 1;

    /// <summary>Where it serves DynamoDB's API; null: nowhere.</summary>
    public IPEndPoint? Dynamo { get; init; }

    public string Name => $"node{Index}";

    public string ConfigPath => Path.Combine(Directory, "coterie.json");

    public string LogPath => Path.Combine(Directory, "coterie.log");

    /// <summary>Where the node says which process it is.</summary>
    public string PidPath => Path.Combine(Directory, "coterie.pid");
}

/// <summary>
/// Where the nodes of a development cluster go. Each has an address of its own and the usual ports, as on separate machines; on one address
/// they have ports of their own, which drivers follow through <c>system.peers_v2</c>.
/// </summary>
internal static class DevPlan
{
    public const int CqlPort = 9042;
    public const int PeerPort = 7000;
    public const int AdminPort = 9180;

    /// <summary>That of DynamoDB Local.</summary>
    public const int DynamoPort = 8000;

    /// <param name="first">The first node's address; the others' follow it.</param>
    /// <param name="name">Of the only data centre; null: they are dc1, dc2 and so on.</param>
    public static ImmutableArray<DevNode> Create(int nodes, int datacenters, string? name, IPAddress first, bool oneAddress, string directory)
    {
        var plan = ImmutableArray.CreateBuilder<DevNode>(nodes);
        for (var i = 0; i < nodes; i++)
        {
            var address = oneAddress ? first : Following(first, i);
            var shift = oneAddress ? i : 0;

            // The first half, rounded up, is the first data centre: 127.0.0.1 to .3 of six nodes.
            var datacenter = i * datacenters / nodes;
            plan.Add(new DevNode(
                i + 1,
                name ?? $"dc{datacenter + 1}",
                new IPEndPoint(address, CqlPort + shift),
                new IPEndPoint(address, PeerPort + shift),
                new IPEndPoint(address, AdminPort + shift),
                Path.Combine(directory, $"node{i + 1}")) { NodesOnMachine = nodes });
        }

        return plan.MoveToImmutable();
    }

    /// <summary>The same nodes, serving DynamoDB's API too.</summary>
    public static ImmutableArray<DevNode> WithDynamo(ImmutableArray<DevNode> plan) =>
        [.. plan.Select(static node => node with { Dynamo = new IPEndPoint(node.Cql.Address, DynamoPort + node.Cql.Port - CqlPort) })];

    /// <summary>The IPv4 address that comes so many after another one.</summary>
    public static IPAddress Following(IPAddress first, int count)
    {
        Span<byte> bytes = stackalloc byte[4];
        first.TryWriteBytes(bytes, out _);
        BinaryPrimitives.WriteUInt32BigEndian(bytes, BinaryPrimitives.ReadUInt32BigEndian(bytes) + (uint)count);
        return new IPAddress(bytes);
    }
}
