using System.Collections.Immutable;
using System.Net;
using Coterie.Model.Formats;

namespace Coterie.Model.Metadata.Ring;

/// <summary>A metadata change to the cluster's members or to their token ranges.</summary>
public abstract record MembershipChange : MetadataChange
{
    /// <summary>The format level that introduced membership changes. Older nodes cannot read them.</summary>
    public static FormatLevel Since { get; } = new(7);

    public override FormatLevel LeastLevel => Since;
}

/// <summary>Adds a member. It has no tokens, and so no data, until a <see cref="BeginRingChange"/> assigns some.</summary>
/// <param name="Replaces">The permanently dead member that it replaces; null if it is an additional node.</param>
public sealed record AddNode(NodeInfo Node, NodeId? Replaces = null) : MembershipChange
{
    public override FormatLevel LeastLevel => Node.JoinedBeside ? NodeInfo.MachinesSince : Node.Name is null ? Since : MemberName.Since;
}

/// <summary>Begins a member's removal: its data moves to other nodes. A live member ends it with <see cref="FinishLeaving"/>.</summary>
/// <param name="IsGone">Whether the node is permanently dead, so that the cluster does not wait for data that only it may have.</param>
public sealed record RemoveNode(NodeId Node, bool IsGone) : MembershipChange;

/// <summary>Removes a member of <see cref="RingState.Departing"/>. It proposes this once others hold its hints and batches.</summary>
public sealed record FinishLeaving(NodeId Node) : MembershipChange
{
    /// <summary>The format level from which a live node is removed only by this change.</summary>
    public static FormatLevel Level { get; } = new(11);

    public override FormatLevel LeastLevel => Level;
}

/// <summary>Adds a member to the voters, or removes one. Only a vacancy is filled, and only one of five voters is removed.</summary>
public sealed record SetVoter(NodeId Node, bool IsVoter) : MembershipChange
{
    /// <summary>The format level from which voters are spread over data centres.</summary>
    public static FormatLevel Level { get; } = new(11);

    public override FormatLevel LeastLevel => Level;
}

/// <summary>Cancels a member's removal. Refused if it has already left or was declared permanently dead.</summary>
public sealed record KeepNode(NodeId Node) : MembershipChange;

/// <summary>Starts moving ranges. Refused if the ring or the membership has changed since the tokens were computed.</summary>
/// <param name="Ring">The ring epoch for which the tokens were computed.</param>
/// <param name="Tokens">The tokens after the move, by member. Lists every current token owner that is not leaving, and every new node that is
/// available.</param>
public sealed record BeginRingChange(Epoch Ring, ImmutableSortedDictionary<NodeId, ImmutableArray<Token>> Tokens) : MembershipChange;

/// <summary>Advances a ring change by one step. Refused if another step was taken first.</summary>
/// <param name="Ring">The ring epoch of the previous step.</param>
public sealed record StepRingChange(Epoch Ring, RingMove Move) : MembershipChange;

/// <summary>Defers the ranges that need unreachable members to a later ring change, so that the current ring change can continue. Refused if another step was
/// taken first.</summary>
/// <param name="Ring">The ring epoch of the previous step.</param>
/// <param name="Absent">The unreachable members. New nodes among them get no ranges.</param>
public sealed record HoldRangesBack(Epoch Ring, ImmutableSortedSet<NodeId> Absent) : MembershipChange;

/// <summary>Records that a member has started in another rack. Placement uses the old rack until the data has moved.</summary>
public sealed record ChangeRack(NodeId Node, string Rack) : MembershipChange;

/// <summary>Replaces, adds or removes members of Raft groups. Refused as a whole if any move is invalid.</summary>
public sealed record MoveRaftMembers(ImmutableArray<MemberMove> Moves) : MembershipChange;

/// <param name="From">The node to remove, or null.</param>
/// <param name="To">The node to add, or null.</param>
public readonly record struct MemberMove(GroupId Group, NodeId? From, NodeId? To);

/// <summary>Records that Raft groups have started or reached their target membership, so former members can discard their data.</summary>
/// <param name="MemberIds">The bit mask of each group's members.</param>
public sealed record ConfirmRaftMembers(ImmutableSortedDictionary<GroupId, ulong> MemberIds) : MembershipChange;

/// <summary>Splits a Raft group's ranges into parts. The group keeps the first part. Each other part gets a new group with the same members, which can then
/// move to other nodes.</summary>
/// <param name="Ends">The last token of each part except the final one, in order.</param>
/// <param name="Keyspace">Null to split all of the group's keyspaces by token. Otherwise no tokens are given, and this keyspace's ranges go to a new
/// group.</param>
public sealed record DivideGroup(GroupId Group, ImmutableArray<Token> Ends, string? Keyspace = null) : MembershipChange;

/// <summary>Records that a member lost its store, and so its Paxos state. The member may vote again on log entries after this one.</summary>
/// <param name="PeerAddress">Where the member listens. Unless it is the recorded address, this sets <see cref="NodeInfo.ReplacedAt"/>.</param>
public sealed record LoseVotes(NodeId Node, IPEndPoint? PeerAddress = null) : MembershipChange
{
    public override FormatLevel LeastLevel => PeerAddress is null ? Since : MemberName.Since;
}

/// <summary>The transitions of a ring change.</summary>
public enum RingMove : byte
{
    /// <summary>To <see cref="RingStep.Joint"/>: the pending replicas have caught up with the current ones.</summary>
    Join = 1,

    /// <summary>Back to <see cref="RingStep.Filling"/>: a pending replica is unreachable, and requests must not wait for it.</summary>
    GoBack = 2,

    /// <summary>Makes the pending ring the current one.</summary>
    Finish = 3,

    /// <summary>Abandons the change and keeps the current ring.</summary>
    Cancel = 4,
}
