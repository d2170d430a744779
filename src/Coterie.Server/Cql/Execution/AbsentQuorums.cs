using Coterie.Cluster;
using Coterie.Model.Consistency;
using Coterie.Model.Formats;
using Coterie.Model.Metadata;
using Coterie.Model.Metadata.Drops;
using Coterie.Model.Schema;

namespace Coterie.Server.Cql.Execution;

/// <summary>
/// Finds absent nodes that could acknowledge writes at LOCAL_QUORUM on their own. A region that is cut off goes on writing to a table that
/// the others have truncated or replaced, and all those writes are dropped when it returns.
/// </summary>
internal static class AbsentQuorums
{
    public const string Waiver = "If they are switched off, or those writes may be lost, end the statement with IGNORING ABSENT NODES";

    private static readonly FormatLevel Since = new(13);

    /// <summary>The keyspace in which the change gives a table's name to new storage; null if it does not.</summary>
    public static string? KeyspaceAtRisk(ClusterMetadata metadata, MetadataChange change) => change switch
    {
        // Until the upgrade has ended, some nodes would not understand the waiver.
        _ when metadata.FormatLevel < Since => null,
        TruncateTable truncate => truncate.Keyspace,
        CreateTable { Table: var table } when metadata.Table(table.Keyspace, table.Name) is null
            && DroppedThing.Find(metadata, $"{table.Keyspace}.{table.Name}") is not null => table.Keyspace,
        _ => null,
    };

    /// <summary>Names the absent nodes that make a quorum; null if none do. Within one region, they are taken to be down.</summary>
    public static string? Find(ClusterContext cluster, string keyspace, Func<NodeId, bool> isPresent)
    {
        var metadata = cluster.Metadata.Current;
        var countsLocally = metadata.Keyspaces.GetValueOrDefault(keyspace)
            is { IsLeaderBased: false, Replication: NetworkTopologyStrategy };
        var absent =
            from replicas in cluster.Maps.For(keyspace)?.Groups ?? []
            let nodes = replicas.Present.Select(metadata.Nodes.GetValueOrDefault).OfType<NodeInfo>().ToList()
            where nodes.Exists(node => node.Datacenter != nodes[0].Datacenter)
            from voters in nodes.GroupBy(node => countsLocally ? node.Datacenter : "")
            let missing = voters.Where(node => !isPresent(node.Id) && !metadata.Ring.Gone.Contains(node.Id)).ToList()
            where missing.Count >= ReplicaCounts.Majority(voters.Count())
            from node in missing
            select $"{node.Label} in {node.Datacenter}";
        return string.Join(", ", absent.Distinct().Order(StringComparer.Ordinal)) is { Length: > 0 } names ? names : null;
    }
}
