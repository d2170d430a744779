using System.Collections.Immutable;
using System.Numerics;
using Coterie.Model.Ids;

namespace Coterie.Model.Metadata.Ring;

/// <summary>Whose ranges a group has a part of.</summary>
/// <param name="Since">Of the entry that divided them.</param>
/// <param name="Begun">Of the entry that says that it has a leader; null: until then its rows are also that group's.</param>
public readonly record struct GroupPart(GroupId Group, Epoch Since, Epoch? Begun = null);

/// <summary>
/// Who sits in a group of replicas that agree by Raft. Each node has a seat, by whose number the group's log knows it; another node gets another seat, so that nothing that was said from one is ever taken for
/// something that was said from the next.
/// </summary>
/// <param name="Roster">The node of each seat: of those that are taken now, and of those that were.</param>
/// <param name="Founders">So many seats, from the first on, were taken when the group began.</param>
/// <param name="Present">The seats whose nodes keep the group's rows and answer: a bit for each.</param>
/// <param name="ToCome">The seats that are to be taken instead; 0: the present ones stay.</param>
public sealed record GroupSeats(ImmutableArray<NodeId> Roster, int Founders, ulong Present, ulong ToCome)
{
    public const int Max = 64;

    /// <summary>The group whose ranges were divided, of which this one has a part: it begins, at each founder, where that one's log says so. Null: it began with nothing.</summary>
    public GroupPart? Parent { get; init; }

    /// <summary>The seats that were to be taken and are not any more: the group's log may still count on their nodes, so these take part until it does not.</summary>
    public ulong Past { get; init; }

    /// <summary>Where the group is to be, sooner or later.</summary>
    public ulong Wanted => ToCome == 0 ? Present : ToCome;

    public bool IsMoving => ToCome != 0;

    /// <summary>Its members are those that they should be, and it has begun.</summary>
    public bool IsAtRest => ToCome == 0 && HasBegun;

    public bool HasBegun => Parent is null or { Begun: not null };

    /// <summary>A group that begins with these nodes, in whatever order.</summary>
    public static GroupSeats Of(IEnumerable<NodeId> nodes)
    {
        ImmutableArray<NodeId> founders = [.. nodes.Order()];
        return new GroupSeats(founders, founders.Length, ulong.MaxValue >> (Max - founders.Length), 0);
    }

    /// <summary>In order of the seats.</summary>
    public IEnumerable<NodeId> In(ulong seats)
    {
        for (; seats != 0; seats &= seats - 1)
        {
            yield return Roster[BitOperations.TrailingZeroCount(seats)];
        }
    }

    /// <summary>The seat that the node has, or is to have; -1: none.</summary>
    public int SeatOf(NodeId node)
    {
        for (var seats = Present | ToCome | Past; seats != 0; seats &= seats - 1)
        {
            var seat = BitOperations.TrailingZeroCount(seats);
            if (Roster[seat] == node)
            {
                return seat;
            }
        }

        return -1;
    }

    public bool Has(NodeId node) => SeatOf(node) >= 0;

    public bool IsFounder(int seat) => seat >= 0 && seat < Founders;

    /// <summary>The same when these seats are taken, and the group has a leader.</summary>
    /// <param name="epoch">Of the entry that says so.</param>
    internal GroupSeats Settled(ulong taken, Epoch epoch) => this with { Present = taken, ToCome = 0, Past = 0, Parent = Parent is { } part ? part with { Begun = part.Begun ?? epoch } : null };

    /// <summary>The same, with one node on its way to the place of another. Null: one is not there, the other is, or there is no seat left, or nobody.</summary>
    /// <param name="from">Null: nobody goes.</param>
    /// <param name="to">Null: nobody comes.</param>
    public GroupSeats? Replace(NodeId? from, NodeId? to)
    {
        var wanted = Wanted;
        if (from is { } leaving)
        {
            if (SeatOf(leaving) is not (>= 0 and var left) || (wanted >> left & 1) == 0)
            {
                return null;
            }

            wanted &= ~(1UL << left);
        }

        return to is { } coming ? Take(coming, wanted) : wanted == 0 ? null : Towards(wanted);
    }

    public bool Equals(GroupSeats? other) =>
        other is not null && Founders == other.Founders && Present == other.Present && ToCome == other.ToCome && Past == other.Past && Parent == other.Parent && Roster.SequenceEqual(other.Roster);

    public override int GetHashCode() => HashCode.Combine(Founders, Present, ToCome, Roster.Length);

    private GroupSeats? Take(NodeId node, ulong others)
    {
        var seat = SeatOf(node);
        if ((seat >= 0 && (Wanted >> seat & 1) != 0) || (seat < 0 && (seat = NextSeat(node)) < 0))
        {
            return null;
        }

        var seats = seat == Roster.Length ? this with { Roster = Roster.Add(node) }
            : Roster[seat] != node ? this with { Roster = Roster.SetItem(seat, node) }
            : this;
        return seats.Towards(others | (1UL << seat));
    }

    private GroupSeats Towards(ulong wanted)
    {
        var past = (Past | ToCome) & ~(wanted | Present);
        return this with { ToCome = wanted == Present && past == 0 ? 0 : wanted, Past = past };
    }

    /// <summary>One that was never taken, as long as there are any; then one that has been free, and that another node had.</summary>
    private int NextSeat(NodeId node)
    {
        if (Roster.Length < Max)
        {
            return Roster.Length;
        }

        for (var seat = Founders; seat < Max; seat++)
        {
            if (((Present | ToCome | Past) >> seat & 1) == 0 && Roster[seat] != node)
            {
                return seat;
            }
        }

        return -1;
    }
}
