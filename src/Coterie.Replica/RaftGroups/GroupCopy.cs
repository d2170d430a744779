using Coterie.Raft;

namespace Coterie.Replica.RaftGroups;

/// <summary>The state of one member's replica of a Raft group.</summary>
/// <param name="Last">The end of its log.</param>
/// <param name="Membership">The latest membership in its log.</param>
/// <param name="NeedsRows">True if it was fetching the group's rows, so that any of them may be missing.</param>
public sealed record GroupCopy(GroupId Group, long Term, LogPosition Last, Membership Membership, bool IsPassive, bool NeedsRows);
