using Coterie.Model.Metadata;

namespace Coterie.Host.Admin;

/// <summary>The membership states shown in reports: member, joining or leaving.</summary>
public static class Membership
{
    /// <summary>The node owns its share of the ranges and is not leaving.</summary>
    public const string Member = "member";

    /// <summary>The node owns no ranges yet.</summary>
    public const string Joining = "joining";

    /// <summary>The node's data is being handed over to other nodes or, if it is dead, re-replicated by them.</summary>
    public const string Leaving = "leaving";

    internal static string Of(NodeInfo node, ClusterMetadata metadata) =>
        metadata.Ring.Leaving.Contains(node.Id) ? Leaving : node.Tokens.IsEmpty ? Joining : Member;

    /// <summary>Whether members are being replaced in any Raft group of the leader-based keyspaces.</summary>
    internal static bool AreRaftMembersMoving(ClusterMetadata metadata) => metadata.Ring.Leaders?.Groups.Values.Any(static roster => roster.IsMoving) == true;

    /// <summary>
    /// Whether ranges are moving or due to move: nodes are joining, leaving or changing rack, a keyspace's replication is changing, or a
    /// node was unreachable during an earlier move.
    /// </summary>
    internal static bool IsChanging(ClusterMetadata metadata) =>
        metadata.Ring.IsMoving || !metadata.Ring.Racks.IsEmpty || AreRaftMembersMoving(metadata)
            || metadata.Nodes.Values.Any(node => Of(node, metadata) != Member)
            || metadata.Stored.Values.Any(static keyspace => keyspace.PendingReplication is not null);
}
