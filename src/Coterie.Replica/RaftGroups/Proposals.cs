using Coterie.Cluster.Transport;
using Coterie.Model.Messages;
using Coterie.Model.Mutations;
using Coterie.Raft;

namespace Coterie.Replica.RaftGroups;

/// <summary>What a leader puts before its group for those who wait: writes, and the question whether it still leads. Guarded by the member's lock.</summary>
internal sealed class Proposals(MemberContext member, Waiters waiters)
{
    /// <summary>
    /// Answers a write that is in the log already, since another leader, or this one, has been asked for it before: when it is committed. False: it is not there, and may be done.
    /// </summary>
    /// <param name="once">Null: it is asked for once.</param>
    public bool TryFind(OnceWrite? once, long deadline, ReplyTo reply)
    {
        if (once is not { } write)
        {
            return false;
        }

        if (member.WriteIds.Find(write.Id) is { } position)
        {
            if (position.Index <= member.Core.Log.Committed)
            {
                Decide(reply, LeaderVerdict.Done);
            }
            else
            {
                waiters.AddWrite(position, deadline, reply);
            }

            return true;
        }

        if (member.WriteIds.WouldKnow(write))
        {
            return false;
        }

        Decide(reply, LeaderVerdict.Unknown);
        return true;
    }

    /// <summary>Answered when it has been committed.</summary>
    /// <param name="once">Null: it is asked for once.</param>
    public void Write(ReadOnlySpan<byte> mutation, OnceWrite? once, long deadline, ReplyTo reply)
    {
        if (TryFind(once, deadline, reply))
        {
            return;
        }

        if (HasMoved(mutation))
        {
            Decide(reply, LeaderVerdict.Moved);
            return;
        }

        var stamp = member.Stamps.Next();
        var command = GroupCommand.Encode(mutation, stamp, member.Parts.Tables.ListsOf(new MutationReader(mutation).Table), once?.Id);
        if (member.Core.Propose(command, out var position) == ProposeResult.Appended)
        {
            member.Stamps.Seen(stamp);
            waiters.AddWrite(position, deadline, reply);
        }
        else
        {
            Decide(reply, LeaderVerdict.Busy);
        }
    }

    /// <summary>
    /// Another group keeps the partition by now, or will in a moment: from then on nothing of it is proposed here. So whatever was, is in the log before the entry behind which that group begins.
    /// </summary>
    public bool HasMoved(ReadOnlySpan<byte> mutation)
    {
        var reader = new MutationReader(mutation);
        return member.Parts.Tables.Find(reader.Table) is { } table && !member.Parts.GroupTables.IsOf(member.Store.Group, table, reader.Token);
    }

    /// <summary>Answers when it is sure that this member still led after now, and has applied what was committed before.</summary>
    public void Confirm(long deadline, ReplyTo reply, LeaderReply answer)
    {
        if (!member.Core.TryRead(waiters.AddRead(deadline, reply, answer)))
        {
            waiters.RefuseLastRead(new LeaderReply(LeaderVerdict.Busy));
        }
    }

    /// <summary>A member that does not lead says who does.</summary>
    public void Decide(ReplyTo reply, LeaderVerdict verdict) =>
        waiters.Decide(reply, new LeaderReply(verdict, verdict == LeaderVerdict.NotLeader ? member.Leader : null));
}
