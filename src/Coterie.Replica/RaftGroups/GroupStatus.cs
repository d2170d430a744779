using Coterie.Cluster.Ring;
using Coterie.Raft;

namespace Coterie.Replica.RaftGroups;

/// <summary>The current status of this node's member of a Raft group.</summary>
/// <param name="Committed">Index of the last entry known to be committed.</param>
/// <param name="Applied">Index of the last entry that is in the tables.</param>
/// <param name="LogBytes">The size of the retained log entries.</param>
/// <param name="LeaderChanges">The number of leader changes seen since the node started, including the first leader.</param>
/// <param name="IsPassive">True if the member lost its disk, and does not count toward a quorum until it has recovered.</param>
/// <param name="IsClosed">True if rows are missing here, so that reads are refused.</param>
public readonly record struct GroupStatus(
    ReplicaGroup Group, RaftRole Role, long Term, NodeId? Leader, long Committed, long Applied, long LogBytes, long LeaderChanges, bool IsPassive, bool IsClosed)
{
    /// <inheritdoc cref="Restore.MemberRestore.Loss"/>
    public GroupLoss Loss { get; init; }

    /// <summary>The member's id in the group's log.</summary>
    public int MemberId { get; init; }
}
