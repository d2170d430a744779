using System.Diagnostics.CodeAnalysis;
using System.Net;
using Coterie.Clients.Connections;
using Coterie.Clients.Cql;
using Coterie.Clients.Mapping;
using Coterie.Model.Consistency;
using Coterie.Protocol;

namespace Coterie.Clients.Nodes;

/// <summary>A node as a row of system.local, system.peers or system.peers_v2 describes it.</summary>
internal sealed record NodeRow(
    string? DataCenter, string? Rack, string[] Tokens, Guid? SchemaVersion, Guid? HostId = null,
    IPAddress? Peer = null, IPAddress? NativeAddress = null, IPAddress? RpcAddress = null, int? NativePort = null, string? Partitioner = null);

/// <summary>Which node of which cluster answers on a connection, from system.local.</summary>
internal sealed record IdentityRow(string? ClusterName, Guid? HostId);

/// <summary>A row of system.member_names.</summary>
internal sealed record NameRow(Guid HostId, string Host);

/// <summary>A row of system_schema.keyspaces.</summary>
/// <param name="Consistency"><c>global</c> for a leader-based keyspace. Null on Cassandra, which has no such column.</param>
internal sealed record KeyspaceRow(string KeyspaceName, Dictionary<string, string> Replication, string? Consistency = null)
{
    public bool IsLeaderBased => Consistency == "global";
}

/// <summary>Reads a node's system tables.</summary>
internal static class SystemTables
{
    public static async Task<T[]> SelectAsync<[DynamicallyAccessedMembers(TypeShape.Members)] T>(
        this Connection connection, string query, CancellationToken cancellationToken)
    {
        using var response = await connection.SendAsync(
            frame => new RequestParameters(ConsistencyLevel.One).WriteQuery(frame, query), Connection.NoDeadline, cancellationToken);
        return ResultReader<T>.Rows(response, new ResultLayouts()).Rows;
    }

    /// <exception cref="NotAppliedException">The keyspace is dropped, or the node does not have its schema yet.</exception>
    public static async Task<bool> IsLeaderBasedAsync(this CoterieClient db, string keyspace, CancellationToken cancellationToken)
    {
        CqlStatement select = $"SELECT * FROM system_schema.keyspaces WHERE keyspace_name = {keyspace}";
        var row = await db.QueryFirstOrDefaultAsync<KeyspaceRow>(select, RequestOptions.LocalOne, cancellationToken);

        // A node that is cut off may not know the keyspace. At SERIAL it refuses, and another node answers.
        row ??= await db.QueryFirstOrDefaultAsync<KeyspaceRow>(select, new() { Consistency = Consistency.Serial }, cancellationToken);
        return row?.IsLeaderBased ?? throw new NotAppliedException($"The node does not know the keyspace {keyspace}");
    }

    /// <summary>Returns the cluster's format level; 0 from a node before 0.12.0, which does not tell it.</summary>
    public static async Task<int> FormatLevelAsync(this CoterieClient db, CancellationToken cancellationToken)
    {
        try
        {
            CqlStatement select = $"SELECT level FROM system.format_level";
            return await db.QueryFirstOrDefaultAsync<int>(select, RequestOptions.LocalOne, cancellationToken);
        }
        catch (InvalidRequestException)
        {
            return 0;
        }
    }

    /// <summary>Returns the members' host names. Cassandra has none, nor has Coterie before 0.11.0.</summary>
    public static async Task<NameRow[]> ReadNamesAsync(this Connection connection, CancellationToken cancellationToken)
    {
        // Ask the schema first: a node may wait for its peers before it refuses an unknown table.
        const string Exists = "SELECT table_name FROM system_schema.tables WHERE keyspace_name = 'system' AND table_name = 'member_names'";
        return await connection.SelectAsync<string>(Exists, cancellationToken) is []
            ? []
            : await connection.SelectAsync<NameRow>("SELECT host_id, host FROM system.member_names", cancellationToken);
    }

    /// <summary>Returns all nodes of the cluster, beginning with the connected one.</summary>
    public static async Task<List<(IPEndPoint Address, NodeRow Row)>> ReadNodesAsync(this Connection connection, IPEndPoint address, CancellationToken cancellationToken)
    {
        var local = await connection.SelectAsync<NodeRow>("SELECT * FROM system.local", cancellationToken);
        NodeRow[] peers;
        try
        {
            peers = await connection.SelectAsync<NodeRow>("SELECT * FROM system.peers_v2", cancellationToken);
        }
        catch (CqlErrorException e) when (e.Code == CqlErrorException.Invalid)
        {
            // Cassandra 3 has only the older table, without ports.
            peers = await connection.SelectAsync<NodeRow>("SELECT * FROM system.peers", cancellationToken);
        }

        return
        [
            (address, local is [{ DataCenter: not null } own] ? own : throw new IOException($"{address} does not describe itself in system.local")),
            .. from peer in peers
               let listed = peer.NativeAddress ?? peer.RpcAddress
               let reachable = listed is null || listed.Equals(IPAddress.Any) || listed.Equals(IPAddress.IPv6Any) ? peer.Peer : listed
               where reachable is not null && peer.DataCenter is not null
               select (new IPEndPoint(reachable, peer.NativePort ?? address.Port), peer),
        ];
    }
}
