using System.Numerics;
using Coterie.Raft;
using Coterie.Replica.RaftGroups.Parts;
using Coterie.Replica.RaftGroups.StateMachine;
using Coterie.Replica.RaftGroups.Store;

namespace Coterie.Replica.RaftGroups;

/// <summary>
/// Changes a Raft group's membership to the one in the metadata, one log entry at a time (Ongaro's thesis, chapter 4). New members start as
/// learners, and no member is removed before all new ones have caught up. Guarded by the member's lock.
/// </summary>
internal sealed class MemberChanges(MemberContext member, TimestampProposer stamps)
{
    private (Epoch Epoch, long Term) _divided;
    private long _handedOverInTerm;

    /// <summary>The entry that shows which members answer, and the situation in which it was proposed.</summary>
    private (long Index, (long Term, Membership Members, ulong Wanted) For)? _probe;

    /// <summary>The epoch of a pending split, whose new groups start at its log entry; null if there is none.</summary>
    public Epoch? DividedAt { get; set; }

    /// <summary>True if this member leads and a membership change or a split is pending.</summary>
    public bool HasWork => member.Core.Role == RaftRole.Leader && (DividedAt is not null || Next() is not null);

    /// <inheritdoc cref="GroupMember.Arrived"/>
    public ulong? Arrived => member.Core is { Role: RaftRole.Leader, Log.IsMembershipCommitted: true } && member.Group.Roster is { IsAtRest: false } roster && Next() is null ? roster.Wanted : null;

    public void Tick()
    {
        if (member.Core.Role == RaftRole.Leader && DividedAt is { } epoch && _divided != (epoch, member.Core.Term))
        {
            // After the split entry, this group proposes writes only for the ranges that it keeps.
            if (stamps.TryPropose(stamp => GroupCommand.Division(stamp, epoch), out _))
            {
                _divided = (epoch, member.Core.Term);
                GroupLog.Divided(member.Parts.Logger, member.Store.Group);
            }
        }

        if (member.Core.Role == RaftRole.Leader && Next() is { } change && !(change.MemberId == member.MemberId && TryHandOver())
            && (change.Role != MemberRole.None || MayRemove(change.MemberId)))
        {
            // If the previous change is uncommitted or the learner has not caught up, the next tick retries.
            member.Core.ChangeMember(change.MemberId, change.Role, out _);
        }
    }

    /// <summary>
    /// Whether a majority would remain without the member. A removal takes effect at once, so it would otherwise stop the group: for good,
    /// if one of the others has lost its disk. Replies to earlier entries prove nothing, so an entry is proposed to find out.
    /// </summary>
    private bool MayRemove(int memberId)
    {
        var now = (member.Core.Term, member.Core.Log.Membership, member.Group.Roster.Wanted);
        if (_probe is not { } earlier || !earlier.For.Equals(now))
        {
            _probe = stamps.TryProposeStamp(out var position) ? (position.Index, now) : null;
        }

        return _probe is { } probe && member.Core.IsOnMajorityWithout(memberId, probe.Index);
    }

    /// <summary>
    /// Transfers leadership before the leader is removed. The successor first gets the whole log, so it wins at once, and then removes the
    /// old leader. Tried once per term: if it fails, the leader removes itself, and writes may have to wait for an election.
    /// </summary>
    private bool TryHandOver()
    {
        var core = member.Core;
        if (_handedOverInTerm == core.Term || core.Log.Membership.Voters.FirstOrDefault(memberId => memberId != member.MemberId && core.IsCaughtUp(memberId), -1) is not (>= 0 and var successor))
        {
            return false;
        }

        _handedOverInTerm = core.Term;
        core.TransferLeadership(successor);
        return true;
    }

    private (int MemberId, MemberRole Role)? Next()
    {
        var now = member.Core.Log.Membership;
        var wanted = member.Group.Roster.Wanted;
        for (var roster = wanted; roster != 0; roster &= roster - 1)
        {
            var memberId = BitOperations.TrailingZeroCount(roster);
            if (now.RoleOf(memberId) is not MemberRole.Voter and var role)
            {
                return (memberId, role == MemberRole.None ? MemberRole.Learner : MemberRole.Voter);
            }
        }

        // The leader is removed last.
        return (from memberId in now.Everyone where (wanted >> memberId & 1) == 0 orderby memberId == member.MemberId select ((int, MemberRole)?)(memberId, MemberRole.None)).FirstOrDefault();
    }
}
