using Coterie.Cluster.Transport;
using Coterie.Model.Messages;
using Coterie.Raft;

namespace Coterie.Replica.RaftGroups.StateMachine;

/// <summary>
/// Tracks coordinators' requests to a Raft leader, from arrival to reply: writes, compare-and-sets and read barriers. Guarded by the
/// member's lock, except <see cref="Answer"/>.
/// </summary>
internal sealed class GroupRequests
{
    private readonly MemberContext _member;
    private readonly Waiters _waiters;
    private readonly Proposals _proposals;
    private readonly Comparisons _comparisons;

    /// <param name="compared">Takes the lock to continue a compare-and-set whose read has finished.</param>
    public GroupRequests(MemberContext member, Action<Action> compared)
    {
        _member = member;
        _waiters = new Waiters(member.Parts.Time);
        _proposals = new Proposals(member, _waiters);
        _comparisons = new Comparisons(member, _proposals, compared);
    }

    private bool Leads => _member.Core.Role == RaftRole.Leader && !_member.IsStopped;

    /// <summary>Starts a write, which is answered once committed. Returns false if it was refused and nothing changed.</summary>
    /// <param name="mutation">A validated mutation for this group.</param>
    /// <param name="once">Identifies a retryable write; null if it is never retried.</param>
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

    /// <summary>Starts a compare-and-set, answered on commit or with the mismatching rows. Returns false if it was refused.</summary>
    /// <param name="request">A validated request for this group.</param>
    /// <param name="once">Identifies a retryable write; null if it is never retried.</param>
    public bool TryCompareAndSet(CompareAndSet.Parts request, OnceWrite? once, long deadline, ReplyTo reply)
    {
        if (Refuses(reply))
        {
            return false;
        }

        _comparisons.Add(request, once, _member.Core.Term, deadline, reply);
        return true;
    }

    /// <summary>A read barrier: replies once this member has confirmed its leadership and applied all earlier commits.</summary>
    public void Barrier(long deadline, ReplyTo reply)
    {
        if (!Leads)
        {
            _proposals.Decide(reply, LeaderVerdict.NotLeader);
        }
        else if (_member.IsClosed)
        {
            // This member leads, but is missing rows.
            _proposals.Decide(reply, LeaderVerdict.Busy);
        }
        else
        {
            _proposals.Confirm(deadline, reply, new LeaderReply(LeaderVerdict.Done));
        }
    }

    /// <summary>Reports newly committed entries, in log order.</summary>
    public void Committed(List<RaftEntry> entries)
    {
        foreach (var entry in entries)
        {
            _waiters.Committed(entry.Position);
        }
    }

    /// <summary>Reports that all entries up to the index are applied to the tables.</summary>
    public void Applied(long index) => _waiters.Applied(index);

    /// <summary>Handles the reads that the Raft core has confirmed or refused.</summary>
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

    /// <summary>Continues waiting compare-and-sets. Called when the Raft core has no more output.</summary>
    public void Advance(long applied) => _comparisons.Advance(_member.Core.Role == RaftRole.Leader ? _member.Core.Term : null, applied);

    public void DropExpired() => _waiters.DropExpired();

    /// <summary>Sends the queued replies and starts the reads that are ready. Must be called outside the lock.</summary>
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
