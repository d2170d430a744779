using Coterie.Model.Ids;
using Coterie.Raft;

namespace Coterie.Replica.RaftGroups.Restore;

/// <summary>What a member tells others that lack rows, or have lost their disks.</summary>
internal sealed class RestoreSource(MemberContext member, GroupStateMachine state)
{
    private readonly bool[] _heardPassive = new bool[Membership.MembersMax];

    /// <summary>Under the lock: a reply to what the leader has sent, which says whether who sent it counts.</summary>
    public void Heard(RaftMessage message) => _heardPassive[message.From] = message.IsPassive;

    /// <summary>To one that has lost its disk.</summary>
    public TermReply TermFor(NodeId asker)
    {
        using (member.Gate.Enter())
        {
            var core = member.Core;
            var index = member.Group.Seats.SeatOf(asker);
            if (index >= 0)
            {
                core.Forget(index);
            }

            // Only who has heard that the asker counts for nothing commits without its acknowledgements, even if some that are older come late.
            var leads = index >= 0 && _heardPassive[index] && core is { Role: RaftRole.Leader, KnowsCommitted: true };
            return new TermReply(core.Term, leads ? core.Log.Committed : TermReply.NotLeading);
        }
    }

    /// <summary>The greatest stamp of what is here, if all rows up to the index are; else null.</summary>
    public long? StampIfApplied(long index)
    {
        using (member.Gate.Enter())
        {
            return state.Applied >= index && !member.IsClosed ? member.Stamps.Greatest : null;
        }
    }
}
