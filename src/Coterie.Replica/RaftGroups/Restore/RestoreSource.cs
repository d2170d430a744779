using Coterie.Raft;
using Coterie.Replica.RaftGroups.StateMachine;

namespace Coterie.Replica.RaftGroups.Restore;

/// <summary>Provides this member's term and progress to members that are missing rows or have lost their disks.</summary>
internal sealed class RestoreSource(MemberContext member, GroupStateMachine state)
{
    private readonly bool[] _heardPassive = new bool[Membership.MembersMax];

    /// <summary>Records from a follower's reply whether it is passive. The caller must hold the lock.</summary>
    public void OnReply(RaftMessage message) => _heardPassive[message.From] = message.IsPassive;

    /// <summary>Builds the reply to a member that has lost its disk, and discards that member's acknowledgements.</summary>
    public TermReply TermFor(NodeId asker)
    {
        var loss = member.Parts.GroupTables.LossOf(member.Group, member.Parts.WasEmptied);
        using (member.Gate.Enter())
        {
            var core = member.Core;
            var index = member.Group.Roster.MemberIdOf(asker);
            if (index >= 0)
            {
                core.Forget(index);
            }

            // Report the commit index only after hearing that the requester is passive. Until then, a delayed old acknowledgement could still count.
            var leads = index >= 0 && _heardPassive[index] && core is { Role: RaftRole.Leader, KnowsCommitted: true };
            return new TermReply(core.Term, leads ? core.Log.Committed : TermReply.NotLeading)
            {
                Loss = core is { IsPassive: true, Term: 0 } ? loss : GroupLoss.None,
            };
        }
    }

    /// <summary>The highest timestamp here, if all rows are present, undisputed and applied up to the index; otherwise null.</summary>
    public long? StampIfApplied(long index)
    {
        using (member.Gate.Enter())
        {
            return state.Applied >= index && !member.IsClosed && !member.IsOutvoted ? member.Stamps.Greatest : null;
        }
    }
}
