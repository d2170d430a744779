using System.Net;
using Coterie.Model.Keys;
using Coterie.Model.Metadata;
using Coterie.Server.Cql.Messages;

namespace Coterie.Server.Cql.SystemTables;

/// <summary>
/// The rows of <c>system.local</c>, <c>system.peers</c> and <c>system.peers_v2</c>, from which drivers discover nodes and tokens. Columns
/// that drivers require are never null, because they would silently ignore the peer (see docs/compatibility.md).
/// </summary>
internal static class NodeRows
{
    public static IEnumerable<SystemRow> Local(SystemSource source)
    {
        Check.Request(source.Metadata.Nodes.TryGetValue(source.Self, out var self), "this node is a member of the cluster");
        var row = Described(source, self);
        row["key"] = SystemValue.Text("local");
        row["bootstrapped"] = SystemValue.Text("COMPLETED");
        row["broadcast_address"] = SystemValue.Inet(self.PeerAddress.Address);
        row["broadcast_port"] = SystemValue.Int(self.PeerAddress.Port);
        row["cluster_name"] = SystemValue.Text(source.Metadata.ClusterName);
        row["cql_version"] = SystemValue.Text(SupportedMessage.CqlVersion);
        row["gossip_generation"] = SystemValue.Int((int)source.StartedAtSeconds);
        row["listen_address"] = SystemValue.Inet(self.PeerAddress.Address);
        row["listen_port"] = SystemValue.Int(self.PeerAddress.Port);
        row["native_protocol_version"] = SystemValue.Text(SystemSource.NativeProtocolVersion);
        row["partitioner"] = SystemValue.Text(Partitioner.CassandraName);
        row["rpc_address"] = SystemValue.Inet(self.CqlAddress.Address);
        row["rpc_port"] = SystemValue.Int(self.CqlAddress.Port);
        yield return row;
    }

    /// <summary>
    /// The rows of <c>system.peers</c>. It has no port columns, so it cannot distinguish nodes that share an address: it lists one node per
    /// address, and none for this node's own address.
    /// </summary>
    public static IEnumerable<SystemRow> Peers(SystemSource source)
    {
        Check.Request(source.Metadata.Nodes.TryGetValue(source.Self, out var self), "this node is a member of the cluster");
        var seen = new HashSet<IPAddress> { self.PeerAddress.Address };
        foreach (var peer in Others(source).Where(p => seen.Add(p.PeerAddress.Address)))
        {
            var row = Described(source, peer);
            row["peer"] = SystemValue.Inet(peer.PeerAddress.Address);
            row["preferred_ip"] = SystemValue.Inet(peer.PeerAddress.Address);
            row["rpc_address"] = SystemValue.Inet(peer.CqlAddress.Address);
            yield return row;
        }
    }

    /// <summary>The rows of <c>system.member_names</c>, against which the .NET client checks certificates.</summary>
    public static IEnumerable<SystemRow> Names(SystemSource source) =>
        from node in source.Metadata.Nodes.Values
        where node.Name is not null
        select new SystemRow { ["host_id"] = SystemValue.Uuid(node.Id.Value), ["host"] = SystemValue.Text(node.Name!.Host) };

    /// <summary>The row of <c>system.format_level</c>, by which a client knows what a feed guarantees.</summary>
    public static IEnumerable<SystemRow> Format(SystemSource source) =>
        [new SystemRow { ["level"] = SystemValue.Int(source.Metadata.FormatLevel.Number) }];

    public static IEnumerable<SystemRow> PeersV2(SystemSource source)
    {
        foreach (var peer in Others(source))
        {
            var row = Described(source, peer);
            row["peer"] = SystemValue.Inet(peer.PeerAddress.Address);
            row["peer_port"] = SystemValue.Int(peer.PeerAddress.Port);
            row["preferred_ip"] = SystemValue.Inet(peer.PeerAddress.Address);
            row["preferred_port"] = SystemValue.Int(peer.PeerAddress.Port);
            row["native_address"] = SystemValue.Inet(peer.CqlAddress.Address);
            row["native_port"] = SystemValue.Int(peer.CqlAddress.Port);
            yield return row;
        }
    }

    /// <summary>The peers to list. Excludes nodes without an address, and joining nodes that have no tokens or are unannounced.</summary>
    private static IEnumerable<NodeInfo> Others(SystemSource source) => source.Metadata.Nodes.Values
        .Where(node => node.Id != source.Self && node.HasAddress && !node.Tokens.IsEmpty && source.IsAnnounced(node.Id));

    private static SystemRow Described(SystemSource source, NodeInfo node) => new()
    {
        ["data_center"] = SystemValue.Text(node.Datacenter),
        ["host_id"] = SystemValue.Uuid(node.Id.Value),
        ["rack"] = SystemValue.Text(node.Rack),
        ["release_version"] = SystemValue.Text(SystemSource.ReleaseVersion),
        ["schema_version"] = SystemValue.Uuid(node.Id == source.Self ? source.Metadata.SchemaVersion : source.Schemas.VersionOf(node.Id, source.Metadata)),
        ["tokens"] = SystemValue.Set(node.Tokens.Select(t => t.ToString())),
    };
}
