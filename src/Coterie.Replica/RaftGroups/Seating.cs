using System.Numerics;
using Coterie.Model.Ids;
using Coterie.Raft;

namespace Coterie.Replica.RaftGroups;

/// <summary>
/// Brings the members that a group's log has to those that the metadata want: one change at a time, each an entry of the log (Ongaro's thesis, chapter 4). Who comes learns first, and nobody goes before all who come
/// have everything. Guarded by the member's lock.
/// </summary>
internal sealed class Seating(MemberContext member, StampKeeper stamps)
{
    private (Epoch Epoch, long Term) _divided;
    private long _handedOverInTerm;

    /// <summary>Groups have a part of this one's ranges as of this epoch, and have not begun: they do where the log says so. Null: there are none.</summary>
    public Epoch? DividedAt { get; set; }

    /// <summary>This member leads, and others are to be in the group, or have a part of its ranges.</summary>
    public bool HasWork => member.Core.Role == RaftRole.Leader && (DividedAt is not null || Next() is not null);

    /// <inheritdoc cref="GroupMember.Arrived"/>
    public ulong? Arrived => member.Core is { Role: RaftRole.Leader, Log.IsMembershipCommitted: true } && member.Group.Seats is { IsAtRest: false } seats && Next() is null ? seats.Wanted : null;

    public void Tick()
    {
        if (member.Core.Role == RaftRole.Leader && DividedAt is { } epoch && _divided != (epoch, member.Core.Term))
        {
            // Whatever is proposed from now on is of the ranges that are left.
            if (stamps.TryPropose(stamp => GroupCommand.Division(stamp, epoch)))
            {
                _divided = (epoch, member.Core.Term);
                GroupLog.Divided(member.Parts.Logger, member.Store.Group);
            }
        }

        if (member.Core.Role == RaftRole.Leader && Next() is { } change && !(change.Seat == member.Seat && TryHandOver()))
        {
            // Busy: the change before it is under way, or who learns has not caught up. It is tried again.
            member.Core.ChangeMember(change.Seat, change.Role, out _);
        }
    }

    /// <summary>
    /// A leader that is to go hands over first, and its successor removes it: a transfer waits until the successor has the whole log, so that it wins at once. Tried once in a term;
    /// if it comes to nothing, the leader removes itself, and writes may wait for an election.
    /// </summary>
    private bool TryHandOver()
    {
        var core = member.Core;
        if (_handedOverInTerm == core.Term || core.Log.Membership.Voters.FirstOrDefault(seat => seat != member.Seat && core.IsCaughtUp(seat), -1) is not (>= 0 and var successor))
        {
            return false;
        }

        _handedOverInTerm = core.Term;
        core.TransferLeadership(successor);
        return true;
    }

    private (int Seat, MemberRole Role)? Next()
    {
        var now = member.Core.Log.Membership;
        var wanted = member.Group.Seats.Wanted;
        for (var seats = wanted; seats != 0; seats &= seats - 1)
        {
            var seat = BitOperations.TrailingZeroCount(seats);
            if (now.RoleOf(seat) is not MemberRole.Voter and var role)
            {
                return (seat, role == MemberRole.None ? MemberRole.Learner : MemberRole.Voter);
            }
        }

        // The leader goes last.
        return (from seat in now.Everyone where (wanted >> seat & 1) == 0 orderby seat == member.Seat select ((int, MemberRole)?)(seat, MemberRole.None)).FirstOrDefault();
    }
}
