using Coterie.Model.Deletes;
using Coterie.Model.Time;

namespace Coterie.Replica.Deletes;

/// <summary>The state that limits writes to one token of a table on this replica, at one moment.</summary>
/// <param name="LeastPlaced">The oldest epoch by which a request may be routed.</param>
/// <param name="Reset">The cluster's last reset of floors.</param>
/// <param name="Rules">The table's time bounds; null for a leader-based or an unknown table, which has no floor.</param>
/// <param name="State">The state of the token's replica group; null without rules, or before the cluster is formed.</param>
/// <param name="HoldsRange">False if this node is no replica of the token, or has yet to delete the rows of an earlier tenure.</param>
internal readonly record struct WriteBounds(
    NodeId Self, Epoch LeastPlaced, FloorReset Reset, DeletionRules? Rules, CreationTime Floor, GroupState? State, bool HoldsRange)
{
    /// <summary>Whether all copies of the token's range are lost.</summary>
    public bool IsLost { get; init; }

    /// <summary>The horizons of the token's replica group.</summary>
    public GroupDeletes? Group => State?.Deletes;
}
