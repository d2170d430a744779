using Coterie.Cluster.Ring;
using Coterie.Model.Metadata;
using Coterie.Model.Schema;

namespace Coterie.Repair.Schedule;

/// <summary>A unit of repair: one table's rows in a replica group's ranges, compared with one other replica.</summary>
internal sealed record RepairTarget(TableSchema Table, ReplicaGroup Group, NodeId Peer)
{
    /// <summary>How far away the peer is (<see cref="Neighbours.DistanceTo"/>).</summary>
    public int Distance { get; init; }

    /// <summary>Whether the peer is also a new replica, and fetches the rows for both nodes.</summary>
    public bool IsRelay { get; init; }

    /// <summary>Whether this node is the group's only replica.</summary>
    public bool IsAlone => Group.Nodes.Length == 1;

    /// <summary>Identifies the target across epochs. Each step of a range move changes the key, so the target then counts as new and due.</summary>
    public string Key { get; } = $"{Table.StorageId.Value} {Peer} {Group.Name:x32} {Group.Ranges[0].Start}";

    /// <summary>Identifies the rows, which this node may compare with several peers.</summary>
    public (StorageId Table, UInt128 Group) TableRanges => (Table.StorageId, Group.Name);

    /// <summary>
    /// Lists the comparisons that this node drives, in name order. The replica with the lower id drives a pair, so that it is compared
    /// once, but a new replica drives its own fill. Two new replicas are not paired unless one fetches the rows for both. A sole replica is
    /// paired with itself, so that its tombstones can be purged.
    /// </summary>
    public static List<RepairTarget> DrivenBy(NodeId self, ClusterMetadata metadata, ReplicaMaps maps)
    {
        var targets = new List<RepairTarget>();
        var neighbours = new Neighbours(self, metadata.Nodes);
        foreach (var keyspace in metadata.Stored.Values)
        {
            // The replicas of a leader-based keyspace are compared by GroupComparisons.
            if (keyspace.IsLeaderBased || maps.For(keyspace.Name) is not { } map)
            {
                continue;
            }

            foreach (var table in keyspace.Tables.Values)
            {
                targets.AddRange(
                    from @group in map.Groups
                    where @group.Contains(self)
                    let relay = neighbours.RelayOf(@group)
                    from peer in @group.Nodes
                    where @group.Nodes.Length == 1 || Drives(@group, self, peer) || peer == relay
                    select new RepairTarget(table, @group, peer) { Distance = neighbours.DistanceTo(peer), IsRelay = peer == relay });
            }
        }

        return targets;
    }

    /// <summary>Lists this node's comparisons with all other current replicas, whoever drives them otherwise.</summary>
    public static List<RepairTarget> AllOf(NodeId self, ClusterMetadata metadata, ReplicaMaps maps) =>
    [
        .. from keyspace in metadata.Stored.Values
           where !keyspace.IsLeaderBased
           from table in keyspace.Tables.Values
           from one in maps.For(keyspace.Name)?.Groups ?? []
           where one.Present.Contains(self)
           from peer in one.Present.Except([self, .. one.Gone])
           select new RepairTarget(table, one, peer),
    ];

    private static bool Drives(ReplicaGroup group, NodeId self, NodeId peer) =>
        (group.Joining.Contains(self), group.Joining.Contains(peer)) switch
        {
            (false, false) => self.CompareTo(peer) < 0,
            var (isNew, isPeerNew) => isNew && !isPeerNew,
        };
}
