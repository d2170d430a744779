using System.Collections.Immutable;
using System.Numerics;

namespace Coterie.Model.Metadata.Ring;

/// <summary>The parent group from which a Raft group was split.</summary>
/// <param name="Since">The epoch of the metadata entry that split the parent.</param>
/// <param name="Begun">The epoch of the entry that records the child group's first leader. While this is null, the child's rows also belong to the parent
/// group.</param>
public readonly record struct GroupPart(GroupId Group, Epoch Since, Epoch? Begun = null);

/// <summary>
/// The membership of a Raft group. The log knows each node by a member id, and a replacement node gets a different id, so that one node's
/// messages are never mistaken for its successor's.
/// </summary>
/// <param name="Nodes">The node for each member id, current or former.</param>
/// <param name="Founders">The number of founding members, which have the lowest member ids.</param>
/// <param name="Present">A bit mask of the current members, which store the group's rows and serve requests.</param>
/// <param name="ToCome">A bit mask of the target membership; 0 if no change is under way.</param>
public sealed record RaftRoster(ImmutableArray<NodeId> Nodes, int Founders, ulong Present, ulong ToCome)
{
    public const int Max = 64;

    /// <summary>The Raft group that this group was split from, whose log determines this group's initial rows. Null if it started empty.</summary>
    public GroupPart? Parent { get; init; }

    /// <summary>A bit mask of members that an abandoned change was adding. They stay in the group while its Raft log may still list them.</summary>
    public ulong Past { get; init; }

    /// <summary>Set from a takeover of the group until it has its target membership. Needs format level 10.</summary>
    public GroupRestart? Restart { get; init; }

    /// <summary>A bit mask of the members once any pending change has finished.</summary>
    public ulong Wanted => ToCome == 0 ? Present : ToCome;

    public bool IsMoving => ToCome != 0;

    /// <summary>Whether the group has started and has no membership change under way.</summary>
    public bool IsAtRest => ToCome == 0 && HasBegun;

    public bool HasBegun => Parent is null or { Begun: not null };

    /// <summary>Creates the membership of a new group from its founders, in any order.</summary>
    public static RaftRoster Of(IEnumerable<NodeId> nodes)
    {
        ImmutableArray<NodeId> founders = [.. nodes.Order()];
        return new RaftRoster(founders, founders.Length, ulong.MaxValue >> (Max - founders.Length), 0);
    }

    /// <summary>The nodes of a member bit mask, in member id order.</summary>
    public IEnumerable<NodeId> In(ulong memberIds)
    {
        for (; memberIds != 0; memberIds &= memberIds - 1)
        {
            yield return Nodes[BitOperations.TrailingZeroCount(memberIds)];
        }
    }

    /// <summary>The node's current or pending member id; -1 if it has none.</summary>
    public int MemberIdOf(NodeId node)
    {
        for (var roster = Present | ToCome | Past; roster != 0; roster &= roster - 1)
        {
            var memberId = BitOperations.TrailingZeroCount(roster);
            if (Nodes[memberId] == node)
            {
                return memberId;
            }
        }

        return -1;
    }

    public bool Has(NodeId node) => MemberIdOf(node) >= 0;

    public bool IsFounder(int memberId) => memberId >= 0 && memberId < Founders;

    /// <summary>Returns the roster once the pending change is complete: the given members are the current ones, and the group has started.</summary>
    /// <param name="epoch">The epoch of the metadata entry that records the completion.</param>
    internal RaftRoster Settled(ulong taken, Epoch epoch) => this with
    {
        Present = taken,
        ToCome = 0,
        Past = 0,
        Restart = null,
        Parent = Parent is { } part ? part with { Begun = part.Begun ?? epoch } : null,
    };

    /// <summary>
    /// Makes the source the only current member. The others join under new member ids, and so discard their logs and rows, as does a
    /// source without a copy. Null if the source has a copy but is no member, or no member id is free.
    /// </summary>
    internal RaftRoster? RestartedFrom(GroupSource source, IEnumerable<NodeId> others, Epoch epoch)
    {
        var seated = source.HasCopy ? this : Settled(0, epoch).Replace(null, source.Node);
        if (seated?.MemberIdOf(source.Node) is not (>= 0 and int memberId))
        {
            return null;
        }

        var alone = 1UL << memberId;
        var roster = seated.Settled(alone, epoch) with { ToCome = alone, Restart = new(memberId, source.Incarnation, source.Term) };
        return others.Aggregate<NodeId, RaftRoster?>(roster, static (grown, node) => grown?.Replace(null, node));
    }

    /// <summary>
    /// Starts replacing one node with another. Null if the old node is not a member, the new one already is, no member id is free, or no
    /// member would remain.
    /// </summary>
    /// <param name="from">The node to remove, or null.</param>
    /// <param name="to">The node to add, or null.</param>
    public RaftRoster? Replace(NodeId? from, NodeId? to)
    {
        var wanted = Wanted;
        if (from is { } leaving)
        {
            if (MemberIdOf(leaving) is not (>= 0 and var left) || (wanted >> left & 1) == 0)
            {
                return null;
            }

            wanted &= ~(1UL << left);
        }

        return to is { } coming ? Take(coming, wanted) : wanted == 0 ? null : Towards(wanted);
    }

    public bool Equals(RaftRoster? other) =>
        other is not null && Founders == other.Founders && Present == other.Present && ToCome == other.ToCome && Past == other.Past
        && Parent == other.Parent && Restart == other.Restart && Nodes.SequenceEqual(other.Nodes);

    public override int GetHashCode() => HashCode.Combine(Founders, Present, ToCome, Nodes.Length);

    private RaftRoster? Take(NodeId node, ulong others)
    {
        var memberId = MemberIdOf(node);
        if ((memberId >= 0 && (Wanted >> memberId & 1) != 0) || (memberId < 0 && (memberId = NextMemberId(node)) < 0))
        {
            return null;
        }

        var roster = memberId == Nodes.Length ? this with { Nodes = Nodes.Add(node) }
            : Nodes[memberId] != node ? this with { Nodes = Nodes.SetItem(memberId, node) }
            : this;
        return roster.Towards(others | (1UL << memberId));
    }

    private RaftRoster Towards(ulong wanted)
    {
        var past = (Past | ToCome) & ~(wanted | Present);
        return this with { ToCome = wanted == Present && past == 0 ? 0 : wanted, Past = past };
    }

    /// <summary>Picks a never-used member id, or else a free one that last belonged to another node; -1 if there is none.</summary>
    private int NextMemberId(NodeId node)
    {
        if (Nodes.Length < Max)
        {
            return Nodes.Length;
        }

        for (var memberId = Founders; memberId < Max; memberId++)
        {
            if (((Present | ToCome | Past) >> memberId & 1) == 0 && Nodes[memberId] != node)
            {
                return memberId;
            }
        }

        return -1;
    }
}
