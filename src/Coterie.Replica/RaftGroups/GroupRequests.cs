using Coterie.Cluster.Transport;
using Coterie.Model;
using Coterie.Model.Messages;
using Coterie.Raft;

namespace Coterie.Replica.RaftGroups;

/// <summary>
/// What coordinators ask of a member that leads, from when it comes until it is answered: writes, compare-and-sets, barriers. Guarded by the member's lock, but
/// for <see cref="Answer"/>.
/// </summary>
internal sealed class GroupRequests
{
    private readonly MemberContext _member;
    private readonly Waiters _waiters;
    private readonly Proposals _proposals;
    private readonly Comparisons _comparisons;

    /// <param name="compared">Takes the lock to go on with a comparison whose read has ended.</param>
    public GroupRequests(MemberContext member, Action<Action> compared)
    {
        _member = member;
        _waiters = new Waiters(member.Parts.Time);
        _proposals = new Proposals(member, _waiters);
        _comparisons = new Comparisons(member, _proposals, compared);
    }

    private bool Leads => _member.Core.Role == RaftRole.Leader && !_member.IsStopped;

    /// <summary>Answered when it has been committed. False: refused, and nothing has changed.</summary>
    /// <param name="mutation">Valid, and of this group.</param>
    /// <param name="once">Null: it is asked for once.</param>
    public bool TryWrite(ReadOnlySpan<byte> mutation, OnceWrite? once, long deadline, ReplyTo reply)
    {
        if (Refuses(reply))
        {
            return false;
        }

        if (!_comparisons.TryHold(mutation, once, deadline, reply))
        {
            _proposals.Write(mutation, once, deadline, reply);
        }

        return true;
    }

    /// <summary>A write that is done if rows are as expected. Answered when it has been committed, or with the rows. False: refused, and nothing has changed.</summary>
    /// <param name="request">Valid, and of this group.</param>
    /// <param name="once">Null: it is asked for once.</param>
    public bool TryCompareAndSet(CompareAndSet.Parts request, OnceWrite? once, long deadline, ReplyTo reply)
    {
        if (Refuses(reply))
        {
            return false;
        }

        _comparisons.Add(request, once, _member.Core.Term, deadline, reply);
        return true;
    }

    /// <summary>Answered when this member was the leader after the request came, and has applied all that was committed before.</summary>
    public void Barrier(long deadline, ReplyTo reply)
    {
        if (!Leads)
        {
            _proposals.Decide(reply, LeaderVerdict.NotLeader);
        }
        else if (_member.IsClosed)
        {
            // It leads, and has not all the rows.
            _proposals.Decide(reply, LeaderVerdict.Busy);
        }
        else
        {
            _proposals.Confirm(deadline, reply, new LeaderReply(LeaderVerdict.Done));
        }
    }

    /// <summary>These entries are committed, in the order of the log.</summary>
    public void Committed(List<RaftEntry> entries)
    {
        foreach (var entry in entries)
        {
            _waiters.Committed(entry.Position);
        }
    }

    /// <summary>Everything up to the index is in the tables.</summary>
    public void Applied(long index) => _waiters.Applied(index);

    /// <summary>Reads of which the core now knows whether this member still led.</summary>
    public void Confirmed(List<ConfirmedRead> reads, List<long> refused, long applied)
    {
        foreach (var read in reads)
        {
            _waiters.Confirmed(read, applied);
        }

        foreach (var read in refused)
        {
            _waiters.RefuseRead(read, new LeaderReply(LeaderVerdict.NotLeader, _member.Leader));
        }
    }

    /// <summary>The core wants nothing more for now: comparisons that have waited for it go on.</summary>
    public void Advance(long applied) => _comparisons.Advance(_member.Core.Role == RaftRole.Leader ? _member.Core.Term : null, applied);

    public void DropExpired() => _waiters.DropExpired();

    /// <summary>Outside of the lock: sends what has been decided, and begins the reads that may begin.</summary>
    public void Answer()
    {
        _waiters.Answer();
        _comparisons.Read();
    }

    private bool Refuses(ReplyTo reply)
    {
        if (!Leads)
        {
            _proposals.Decide(reply, LeaderVerdict.NotLeader);
            return true;
        }

        if (_waiters.Count + _comparisons.Count >= Limits.LeaderRequestsMax || _comparisons.Bytes >= Limits.LeaderHeldBytesMax)
        {
            _proposals.Decide(reply, LeaderVerdict.Busy);
            return true;
        }

        return false;
    }
}
