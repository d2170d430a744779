namespace Coterie.Raft;

/// <summary>One round of vote requests and their replies (Raft §5.2): either a non-binding pre-vote (thesis §9.6) or an election.</summary>
/// <param name="term">The term in which the candidate would lead.</param>
internal sealed class Candidacy(int self, long term, bool isPreVote, RaftLog log, Outbox outbox)
{
    private readonly VoteTally _tally = new(log.Membership, self);

    public bool IsWon => _tally.IsWon;

    public bool IsLost => _tally.IsLost;

    /// <param name="isTransfer">True if the leader requested this election to transfer its leadership.</param>
    public void RequestVotes(bool isTransfer)
    {
        foreach (var member in log.Membership.Voters)
        {
            if (member != self)
            {
                // A candidate's term and its own vote must be durable before it requests votes.
                (isPreVote ? outbox.AtOnce : outbox.AfterWrite).Add(outbox.Message(isPreVote ? RaftMessageKind.PreVote : RaftMessageKind.Vote, member) with
                {
                    Term = term,
                    Position = log.Last,
                    IsTransfer = isTransfer,
                });
            }
        }
    }

    /// <summary>Counts a vote reply. Returns false if the reply belongs to another round.</summary>
    public bool TryCount(RaftMessage reply)
    {
        var isAwaited = isPreVote
            ? reply.Kind == RaftMessageKind.PreVoteReply && (reply.IsRejected || reply.Term == term)
            : reply.Kind == RaftMessageKind.VoteReply;
        if (isAwaited)
        {
            _tally.Count(reply.From, !reply.IsRejected);
        }

        return isAwaited;
    }
}
