using System.Collections.Immutable;
using Coterie.Model.Formats;
using Coterie.Model.Ids;

namespace Coterie.Model.Metadata.Ring;

/// <summary>A change of who the members are, or of which ranges they keep.</summary>
public abstract record MembershipChange : MetadataChange
{
    /// <summary>The format level that brought them. Members of an older program cannot read them.</summary>
    public static FormatLevel Since { get; } = new(7);

    public override FormatLevel LeastLevel => Since;
}

/// <summary>A new member. It has no tokens, and so keeps nothing, until a <see cref="BeginRingChange"/> gives it some.</summary>
/// <param name="Replaces">A member that is gone for good, whose place it takes; null: it comes in addition.</param>
public sealed record AddNode(NodeInfo Node, NodeId? Replaces = null) : MembershipChange;

/// <summary>A member is to go: when others have what it keeps, or at once if it keeps nothing.</summary>
/// <param name="IsGone">It will not come back: nobody waits for what only it may have.</param>
public sealed record RemoveNode(NodeId Node, bool IsGone) : MembershipChange;

/// <summary>A member that was to go stays after all. Refused if it has gone, or will not come back.</summary>
public sealed record KeepNode(NodeId Node) : MembershipChange;

/// <summary>Ranges begin to move. Refused if the ring, or who is a member, has changed since the tokens were worked out.</summary>
/// <param name="Ring">The epoch of the ring that they are for.</param>
/// <param name="Tokens">Of each member that will have some: all that have tokens and stay, and those new ones that are there.</param>
public sealed record BeginRingChange(Epoch Ring, ImmutableSortedDictionary<NodeId, ImmutableArray<Token>> Tokens) : MembershipChange;

/// <summary>The next step of a change of the ring. Refused if another has been taken first.</summary>
/// <param name="Ring">The epoch of the step before.</param>
public sealed record StepRingChange(Epoch Ring, RingMove Move) : MembershipChange;

/// <summary>
/// Some members do not answer: the ranges that need them wait for a later change of the ring, and this one goes on without them. Refused if it has taken another step first.
/// </summary>
/// <param name="Ring">The epoch of the step before.</param>
/// <param name="Absent">Those of them that were to get their first ranges get none.</param>
public sealed record HoldRangesBack(Epoch Ring, ImmutableSortedSet<NodeId> Absent) : MembershipChange;

/// <summary>A member was started in another rack. It counts as being where it was until rows have moved for it.</summary>
public sealed record ChangeRack(NodeId Node, string Rack) : MembershipChange;

/// <summary>Nodes are to take the places of others in groups of leader-based keyspaces, or to come in addition, or to go. Refused as a whole if one of them cannot.</summary>
public sealed record MoveSeats(ImmutableArray<SeatMove> Moves) : MembershipChange;

/// <param name="From">Null: nobody goes.</param>
/// <param name="To">Null: nobody comes.</param>
public readonly record struct SeatMove(GroupId Group, NodeId? From, NodeId? To);

/// <summary>The groups have begun, or have the members that they were to have: those before need not keep anything of them any more.</summary>
/// <param name="Seats">Of each group, those that are taken.</param>
public sealed record TakeSeats(ImmutableSortedDictionary<GroupId, ulong> Seats) : MembershipChange;

/// <summary>A group of a leader-based keyspace is divided: its members go on with the first part of its ranges, and as further groups with the others, which can then go to other nodes.</summary>
/// <param name="Ends">The last token of each part but the last, in order.</param>
/// <param name="Keyspace">Null: it keeps the first part of the ranges of all its keyspaces. Else it is divided by no token, and another group gets what it keeps of this one.</param>
public sealed record DivideGroup(GroupId Group, ImmutableArray<Token> Ends, string? Keyspace = null) : MembershipChange;

/// <summary>A member has lost its store, and with it what it promised and accepted as a voter. It votes again on what comes after this entry.</summary>
public sealed record LoseVotes(NodeId Node) : MembershipChange;

/// <summary>Where a change of the ring goes next.</summary>
public enum RingMove : byte
{
    /// <summary>To <see cref="RingStep.Joint"/>: the replicas to come have what the present ones had.</summary>
    Join = 1,

    /// <summary>Back to <see cref="RingStep.Filling"/>: a replica to come does not answer, and requests must not wait for it.</summary>
    GoBack = 2,

    /// <summary>The ring to come is the present one.</summary>
    Finish = 3,

    /// <summary>The present ring stays.</summary>
    Cancel = 4,
}
