using System.Net;
using Coterie.Cli.Cql;
using Coterie.Cli.Dev;
using Coterie.Clients.Cql;
using Coterie.Model.Consistency;

namespace Coterie.Cli.Bench;

/// <summary>The cluster under load: its nodes and the benchmark keyspace.</summary>
internal sealed record BenchTarget(IReadOnlyList<IPEndPoint> Servers, CqlCredentials? Credentials, string Keyspace)
{
    private const int Replicas = 3;

    /// <exception cref="IOException">The contact node does not respond.</exception>
    /// <exception cref="CqlErrorException">The cluster rejected the login or a statement.</exception>
    public static async Task<BenchTarget> FindAsync(BenchSettings settings, CancellationToken cancellationToken)
    {
        var contact = await Contact.ResolveAsync(settings.Contact, DevPlan.CqlPort, cancellationToken);
        await using var client = await NodeClient.ConnectAsync(new CqlServer(contact) { Credentials = settings.Credentials }, cancellationToken);
        var servers = await ServersAsync(client, contact, settings.Credentials, cancellationToken);
        var keyspace = settings.LeaderBased ? "coterie_bench_leader_based" : "coterie_bench";
        await client.QueryAsync(
            $"CREATE KEYSPACE IF NOT EXISTS {keyspace} WITH replication = {{'class': 'SimpleStrategy', 'replication_factor': {Math.Min(Replicas, servers.Count)}}}"
                + (settings.LeaderBased ? " AND consistency = 'global'" : ""),
            ConsistencyLevel.Quorum,
            cancellationToken);
        return new BenchTarget(servers, settings.Credentials, keyspace);
    }

    public Task<NodeClient> ConnectAsync(IPEndPoint server, CancellationToken cancellationToken) =>
        NodeClient.ConnectAsync(new CqlServer(server) { Credentials = Credentials }, cancellationToken);

    /// <summary>Runs one unprepared statement, such as DDL, at QUORUM on a new connection.</summary>
    public async Task ExecuteAsync(string statement, CancellationToken cancellationToken)
    {
        await using var client = await ConnectAsync(Servers[0], cancellationToken);
        await client.QueryAsync(statement, ConsistencyLevel.Quorum, cancellationToken);
    }

    /// <summary>Returns the contact node and those of its peers that accept a connection.</summary>
    private static async Task<List<IPEndPoint>> ServersAsync(NodeClient client, IPEndPoint contact, CqlCredentials? credentials, CancellationToken cancellationToken)
    {
        var servers = new List<IPEndPoint> { contact };
        var peers = await client.QueryAsync("SELECT native_address, native_port FROM system.peers_v2", ConsistencyLevel.One, cancellationToken);
        foreach (var row in peers.Rows)
        {
            if (row is [{ } address, { } port])
            {
                var server = new IPEndPoint(new IPAddress(address.Span), System.Buffers.Binary.BinaryPrimitives.ReadInt32BigEndian(port.Span));
                if (await AnswersAsync(new CqlServer(server) { Credentials = credentials }, cancellationToken))
                {
                    servers.Add(server);
                }
            }
        }

        return servers;
    }

    private static async Task<bool> AnswersAsync(CqlServer server, CancellationToken cancellationToken)
    {
        try
        {
            await using var connection = await NodeClient.ConnectAsync(server, cancellationToken);
            return true;
        }
        catch (IOException)
        {
            return false;
        }
    }
}
