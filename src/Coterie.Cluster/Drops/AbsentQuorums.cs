using Coterie.Cluster.Ring;
using Coterie.Model.Consistency;
using Coterie.Model.Formats;
using Coterie.Model.Metadata;
using Coterie.Model.Metadata.Access;
using Coterie.Model.Metadata.Drops;
using Coterie.Model.Schema;

namespace Coterie.Cluster.Drops;

/// <summary>
/// Finds absent nodes that could acknowledge writes at LOCAL_QUORUM on their own. If they are only cut off, they go on writing to a table
/// or column that the others have truncated or replaced, and all those writes are dropped when they return.
/// </summary>
internal static class AbsentQuorums
{
    private static readonly FormatLevel Since = new(13);

    /// <summary>Names the absent quorums of the tables and columns whose names the change reuses; null if there are none.</summary>
    public static string? Against(ClusterMetadata metadata, MetadataChange change, Func<NodeId, bool> isPresent) =>

        // Until the upgrade has ended, some nodes would not understand the waiver.
        metadata.FormatLevel < Since || change.IgnoresAbsentNodes ? null : In(metadata, KeyspacesAtRisk(metadata, change), isPresent);

    /// <summary>Names the absent nodes that make a quorum; null if none do.</summary>
    /// <remarks>One or two copies within one region are left out, so that a single dead node blocks nothing.</remarks>
    /// <param name="keyspaces">The names of keyspaces, which may be dropped ones.</param>
    public static string? In(ClusterMetadata metadata, IEnumerable<string> keyspaces, Func<NodeId, bool> isPresent)
    {
        var absent =
            from name in keyspaces.Distinct()
            let keyspace = metadata.Stored[name]
            let countsLocally = keyspace is { IsLeaderBased: false, Replication: NetworkTopologyStrategy }
            from replicas in ReplicaMap.Create(metadata, keyspace, localDatacenter: "").Groups
            let nodes = replicas.Present.Select(metadata.Nodes.GetValueOrDefault).OfType<NodeInfo>().ToList()
            where nodes.Count > 2 || nodes.Exists(node => node.Datacenter != nodes[0].Datacenter)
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

    private static IEnumerable<string> KeyspacesAtRisk(ClusterMetadata metadata, MetadataChange change) => change switch
    {
        MadeBy owned => KeyspacesAtRisk(metadata, owned.Change),
        AlterTable { Alteration: AddColumns added } alter when metadata.Table(alter.Keyspace, alter.Name) is { } table
            && added.Columns.Any(column => table.Dropped.ContainsKey(column.Name) && table.Column(column.Name) is null) => [alter.Keyspace],
        CreateTable or DropChange => Reused(metadata, MetadataTransition.Apply(metadata, change).Metadata),
        DroppingChange when MetadataTransition.Apply(metadata, change).Metadata is var after =>
            Reused(metadata, after).Concat(Displaced(metadata, after)),
        _ => [],
    };

    private static IEnumerable<string> Reused(ClusterMetadata before, ClusterMetadata after) =>
        from keyspace in after.Keyspaces.Values
        from table in keyspace.Tables.Values
        let last = LastNamed(before, keyspace.Name, table.Name)
        where last is not null && last.Value.Storage != table.StorageId
        select last.Value.Keyspace;

    /// <summary>Only so many drops are kept. The name of one that has to go would be free without a check.</summary>
    private static IEnumerable<string> Displaced(ClusterMetadata before, ClusterMetadata after) => DroppedThing.AllOf(before)
        .Where(static thing => !thing.IsTruncated)
        .ExceptBy(after.StoredTables.Select(static table => table.StorageId), static thing => thing.Tables[0].StorageId)
        .Select(static thing => thing.Name.Keyspace);

    /// <summary>The table that has the name, or else the last one that was dropped under it.</summary>
    private static (string Keyspace, StorageId Storage)? LastNamed(ClusterMetadata metadata, string keyspace, string table) =>
        metadata.Table(keyspace, table) is { } present ? (keyspace, present.StorageId)
        : DroppedThing.Find(metadata, $"{keyspace}.{table}") is { } dropped ? (dropped.Name.Keyspace, dropped.Tables[0].StorageId)
        : null;
}
