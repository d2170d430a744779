using Coterie.Cluster.Ring;
using Coterie.Model.Consistency;
using Coterie.Model.Formats;
using Coterie.Model.Metadata;
using Coterie.Model.Metadata.Access;
using Coterie.Model.Metadata.Drops;
using Coterie.Model.Schema;

namespace Coterie.Cluster.Drops;

/// <summary>
/// Finds absent nodes that could acknowledge writes at LOCAL_QUORUM on their own. A region that is cut off goes on writing to a table that
/// the others have truncated or replaced, and all those writes are dropped when it returns.
/// </summary>
internal static class AbsentQuorums
{
    private static readonly FormatLevel Since = new(13);

    /// <summary>Names the absent quorums of the tables whose names the change gives to other storage; null if there are none.</summary>
    public static string? Against(ClusterMetadata metadata, MetadataChange change, Func<NodeId, bool> isPresent)
    {
        // Until the upgrade has ended, some nodes would not understand the waiver.
        if (metadata.FormatLevel < Since || change.IgnoresAbsentNodes
            || (change is MadeBy owned ? owned.Change : change) is not (CreateTable or DroppingChange or DropChange))
        {
            return null;
        }

        var keyspaces =
            from keyspace in MetadataTransition.Apply(metadata, change).Metadata.Keyspaces.Values
            from table in keyspace.Tables.Values
            let last = LastNamed(metadata, keyspace.Name, table.Name)
            where last is not null && last.Value.Storage != table.StorageId
            select last.Value.Keyspace;
        return In(metadata, keyspaces, isPresent);
    }

    /// <summary>Names the absent nodes that make a quorum; null if none do. Within one region, they are taken to be down.</summary>
    /// <param name="keyspaces">The names of keyspaces, which may be dropped ones.</param>
    public static string? In(ClusterMetadata metadata, IEnumerable<string> keyspaces, Func<NodeId, bool> isPresent)
    {
        var absent =
            from name in keyspaces.Distinct()
            let keyspace = metadata.Stored[name]
            let countsLocally = keyspace is { IsLeaderBased: false, Replication: NetworkTopologyStrategy }
            from replicas in ReplicaMap.Create(metadata, keyspace, localDatacenter: "").Groups
            let nodes = replicas.Present.Select(metadata.Nodes.GetValueOrDefault).OfType<NodeInfo>().ToList()
            where nodes.Exists(node => node.Datacenter != nodes[0].Datacenter)
            from voters in nodes.GroupBy(node => countsLocally ? node.Datacenter : "")
            let missing = voters.Where(node => !isPresent(node.Id) && !metadata.Ring.Gone.Contains(node.Id)).ToList()
            where missing.Count >= ReplicaCounts.Majority(voters.Count())
            from node in missing
            select $"{node.Label} in {node.Datacenter}";
        return string.Join(", ", absent.Distinct().Order(StringComparer.Ordinal)) is { Length: > 0 } names ? names : null;
    }

    public static string Refusal(string absent) =>
        $"These nodes cannot be reached, and may still acknowledge writes to the old table, which would be lost: {absent}. "
        + "If they are switched off, or those writes may be lost, end the statement with IGNORING ABSENT NODES. "
        + "Outside CQL, drop the old table and delete it with coterie undrop --forget";

    public static string TooLate(string absent) =>
        $"The change is made, but these nodes may still acknowledge writes to the old table, which would be lost: {absent}. "
        + "Do not write to the table until they are back or switched off";

    /// <summary>The table that has the name, or else the last one that was dropped under it.</summary>
    private static (string Keyspace, StorageId Storage)? LastNamed(ClusterMetadata metadata, string keyspace, string table) =>
        metadata.Table(keyspace, table) is { } present ? (keyspace, present.StorageId)
        : DroppedThing.Find(metadata, $"{keyspace}.{table}") is { } dropped ? (dropped.Name.Keyspace, dropped.Tables[0].StorageId)
        : null;
}
