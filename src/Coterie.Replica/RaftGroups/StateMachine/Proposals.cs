using Coterie.Cluster.Transport;
using Coterie.Model.Items;
using Coterie.Model.Messages;
using Coterie.Model.Metadata;
using Coterie.Model.Mutations;
using Coterie.Raft;
using Coterie.Replica.RaftGroups.Store;

namespace Coterie.Replica.RaftGroups.StateMachine;

/// <summary>Submits a leader's writes and leadership confirmations to its Raft group. Guarded by the member's lock.</summary>
internal sealed class Proposals(MemberContext member, Waiters waiters)
{
    /// <summary>
    /// Deduplicates a retried write: if it is already in the log, replies when that entry is committed. Returns false if the write is new
    /// and may be proposed.
    /// </summary>
    /// <param name="once">Identifies a retryable write; null if it is never retried.</param>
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

    /// <summary>Proposes a write, and replies when it is committed.</summary>
    /// <param name="once">Identifies a retryable write; null if it is never retried.</param>
    public void Write(ReadOnlySpan<byte> mutation, OnceWrite? once, long deadline, ReplyTo reply)
    {
        if (TryFind(once, deadline, reply))
        {
            return;
        }

        if (RefusalOf(mutation) is { } refusal)
        {
            Decide(reply, refusal);
            return;
        }

        // A restored row gets a new timestamp, so a late one would overwrite what clients have written to the finished table.
        if (once is { IsOfRestore: true } && member.Parts.Tables.Find(new MutationReader(mutation).Table) is { } table
            && !RestoreMark.IsFilling(table))
        {
            Decide(reply, LeaderVerdict.Stale);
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

    /// <summary>Why the write must not be proposed; null if it may be.</summary>
    /// <returns>
    /// Moved if another group owns the partition or is about to, so that all writes to the partition precede the split entry in the log.
    /// Stale if the write was built before its table's stream was turned on or off, so that a stream has an unbroken part of the log.
    /// </returns>
    public LeaderVerdict? RefusalOf(ReadOnlySpan<byte> mutation)
    {
        var reader = new MutationReader(mutation);
        return member.Parts.Tables.Find(reader.Table) is not { } table ? null
            : !member.Parts.GroupTables.Owns(member.Store.Group, table, reader.Token) ? LeaderVerdict.Moved
            : table.Options.Items is ItemTable items && items.OpenStream?.Feed.Id != reader.Mark?.Feed ? LeaderVerdict.Stale
            : null;
    }

    /// <summary>Replies once this member has confirmed that it still leads, and has applied all earlier commits.</summary>
    public void Confirm(long deadline, ReplyTo reply, LeaderReply answer)
    {
        if (!member.Core.TryRead(waiters.AddRead(deadline, reply, answer)))
        {
            waiters.RefuseLastRead(new LeaderReply(LeaderVerdict.Busy));
        }
    }

    /// <summary>Queues a reply. A member that does not lead includes the current leader.</summary>
    public void Decide(ReplyTo reply, LeaderVerdict verdict) =>
        waiters.Decide(reply, new LeaderReply(verdict, verdict == LeaderVerdict.NotLeader ? member.Leader : null));
}
