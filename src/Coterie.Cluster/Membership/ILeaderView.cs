using Coterie.Model.Ids;

namespace Coterie.Cluster.Membership;

/// <summary>Who leads the groups that this node is a member of, as far as it has heard.</summary>
public interface ILeaderView
{
    /// <summary>Null: there is an election, this node has not heard of its end, or it is no member.</summary>
    NodeId? LeaderOf(GroupId group);

    /// <summary>This node is a member that gives up its seat. The group's log drops it before the metadata do, and from then on it hears of no election.</summary>
    bool IsLeaving(GroupId group) => false;
}
