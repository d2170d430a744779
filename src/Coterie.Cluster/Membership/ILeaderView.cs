namespace Coterie.Cluster.Membership;

/// <summary>This node's view of the leaders of the Raft groups that it belongs to.</summary>
public interface ILeaderView
{
    /// <summary>Returns null during an election, if this node has not learned the result, or if it is not a member.</summary>
    NodeId? LeaderOf(GroupId group);

    /// <summary>Whether this node is leaving the Raft group. If so, it may miss elections: Raft removes it before the cluster metadata does.</summary>
    bool IsLeaving(GroupId group) => false;
}
