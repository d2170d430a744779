using Coterie.Cluster.Consensus.Partitions;
using Coterie.Cluster.Consensus.Paxos;
using Coterie.Model.Ids;

namespace Coterie.Cluster.Tests.Consensus;

public sealed class PartitionStateTests
{
    private static readonly NodeId Proposer = new(new Guid(1, 0, 0, new byte[8]));
    private static readonly Guid Unknown = new(4, 0, 0, new byte[8]);
    private static readonly Guid Late = new(5, 0, 0, new byte[8]);
    private static readonly Guid Other = new(3, 0, 0, new byte[8]);

    [Fact]
    public void A_proposal_is_accepted_only_if_it_follows_the_last_known_commit()
    {
        var state = PartitionState.Initial.Commit(Proposals.Of(0, 3));
        Assert.False(state.Accept(At(10), Proposals.Of(0, 5)).IsGranted);
        Assert.False(state.Accept(At(10), Proposals.Of(4, 5)).IsGranted);
        Assert.True(state.Accept(At(10), Proposals.Of(3, 5)).IsGranted);
    }

    /// <summary>The arguments are the rounds of the pending proposals' ballots, or 0 for none.</summary>
    [Theory]
    [InlineData(10, 0, 10)]
    [InlineData(0, 10, 10)]
    [InlineData(12, 10, 12)]
    [InlineData(10, 12, 12)]
    [InlineData(10, 13, 10)]
    [InlineData(13, 10, 10)]
    [InlineData(0, 11, 11)]
    [InlineData(11, 13, 11)]
    public void An_outdated_state_gets_the_pending_proposal_that_a_proposer_would_choose(long own, long recalled, long kept)
    {
        var merged = With(own).Merged(With(recalled));
        Assert.Equal((At(kept), At(Math.Max(own, recalled))), (merged.Next.Accepted, merged.Next.Promised));

        static PartitionState With(long round) => round == 0 ? PartitionState.Initial : Accepted(At(round), Proposals.Of(0, 3));
    }

    [Fact]
    public void A_merge_keeps_the_later_commit_and_the_higher_promise_from_either_side()
    {
        var (behind, ahead) = (Accepted(At(10), Proposals.Of(0, 3)), PartitionState.Initial.Commit(Proposals.Of(3, 5)));
        Assert.All(
            [behind.Merged(ahead), ahead.Merged(behind)],
            static merged => Assert.Equal((5, false, At(10)), (merged.CommittedStamp, merged.HasPending, merged.Next.Promised)));
    }

    [Fact]
    public void A_promise_survives_a_commit()
    {
        var state = PartitionState.Initial.Prepare(At(10)).State.Commit(Proposals.Of(0, 3));
        Assert.False(state.Prepare(At(10)).IsGranted);
        Assert.False(state.Accept(At(8), Proposals.Of(3, 5)).IsGranted);
    }

    [Fact]
    public void A_fast_ballot_cannot_replace_a_pending_proposal()
    {
        var state = PartitionState.Initial.Accept(At(5), Proposals.Of(0, 1)).State;
        Assert.False(state.Accept(At(7), Proposals.Of(0, 2, Other)).IsGranted);
        Assert.True(state.Accept(At(8), Proposals.Of(0, 2, Other)).IsGranted);
    }

    [Fact]
    public void The_outcome_of_a_proposal_is_committed_not_committed_or_unknown()
    {
        var state = PartitionState.Initial.Commit(Proposals.Of(0, 3)).Commit(Proposals.Of(5, 7, Other));
        Assert.True(state.HasDecided(Proposals.Request, after: 0));
        Assert.False(state.HasDecided(Unknown, after: 5));
        Assert.Null(state.HasDecided(Unknown, after: 3));

        // The commit of the proposal in between arrives late.
        Assert.False(state.Commit(Proposals.Of(3, 5, new Guid(5, 0, 0, new byte[8]))).HasDecided(Unknown, after: 3));
    }

    [Fact]
    public void Commits_more_than_a_minute_before_the_latest_are_forgotten()
    {
        const long Minute = 60_000_000;
        var state = PartitionState.Initial.Commit(Proposals.Of(0, 3)).Commit(Proposals.Of(3, Minute, Other)).Commit(Proposals.Of(Minute, Minute + 4, Unknown));
        Assert.Equal([Unknown, Other], state.Earlier.Select(static name => name.Id));
        Assert.Null(state.HasDecided(Proposals.Request, after: 0));
    }

    [Fact]
    public void Recovery_takes_the_latest_commit_and_promise_of_the_other_replicas()
    {
        var recalled = PartitionState.Recovered([PartitionState.Initial.Commit(Proposals.Of(0, 3)), PartitionState.Initial.Prepare(At(10)).State]);
        Assert.Equal((3, 10, true), (recalled.CommittedStamp, recalled.Next.Promised.Round, recalled.HasDecided(Proposals.Request, after: 0)));
    }

    [Fact]
    public void Recovery_keeps_a_proposal_accepted_by_all_replicas_except_a_joining_one()
    {
        var accepted = Accepted(At(5), Proposals.Of(0, 1));
        Assert.Equal(1, PartitionState.Recovered([accepted, accepted, PartitionState.Initial], present: 2).Pending?.Stamp);
        Assert.Null(PartitionState.Recovered([accepted, accepted, PartitionState.Initial], present: 3).Pending);
    }

    [Fact]
    public void A_fast_proposal_is_reproposed_only_if_all_accepted_it_and_no_classic_one_is_pending()
    {
        var (one, two) = (Accepted(At(5), Proposals.Of(0, 1)), Accepted(At(7), Proposals.Of(0, 2, Other)));
        Assert.Equal(1, FastBallots.Pending([one, one])!.Pending!.Stamp);
        Assert.Null(FastBallots.Pending([one, two, one]));
        Assert.Null(FastBallots.Pending([one, PartitionState.Initial]));
        Assert.Equal(3, FastBallots.Pending([one, one, Accepted(At(2), Proposals.Of(0, 3))])!.Pending!.Stamp);
    }

    /// <summary>
    /// The fast proposal's condition may never have held. A proposer that finds it must not re-propose it, and must prevent others from doing so.
    /// </summary>
    [Fact]
    public void A_fast_proposal_accepted_by_only_some_replicas_is_a_leftover()
    {
        var tally = new PromiseTally(3);
        tally.Add(0, Granted(Accepted(At(5), Proposals.Of(0, 1))));
        Assert.Equal(PromiseOutcome.Clear, tally.Add(1, Granted(PartitionState.Initial)));
        Assert.Equal(1, tally.Leftover!.Stamp);
    }

    [Fact]
    public void A_majority_of_promises_is_not_clear_while_a_replica_is_behind()
    {
        var (ahead, behind) = (PartitionState.Initial.Commit(Proposals.Of(0, 3)), PartitionState.Initial);
        var tally = new PromiseTally(3);
        Assert.Equal(PromiseOutcome.Pending, tally.Add(0, Granted(ahead)));
        Assert.Equal(PromiseOutcome.Behind, tally.Add(1, Granted(behind)));
        Assert.Equal(3, tally.Newest!.Stamp);
        Assert.Equal(PromiseOutcome.Refused, Refused());
    }

    [Fact]
    public void Commit_ids_are_kept_for_a_minute_and_the_second_latest_always()
    {
        const long Minute = 60_000_000;
        var state = PartitionState.Initial.Commit(Proposals.Of(0, 2 * Minute)).Commit(Proposals.Of(2 * Minute, (2 * Minute) + 1, Other));
        Assert.True(state.Commit(Proposals.Of(5, Minute, Late)).HasCommitted(Other));
        var ahead = state.Commit(Proposals.Of((2 * Minute) + 1, 9 * Minute, Late));
        Assert.Equal((true, true, false), (ahead.HasCommitted(Late), ahead.HasCommitted(Other), ahead.HasCommitted(Proposals.Request)));
    }

    private static PromiseOutcome Refused()
    {
        var tally = new PromiseTally(3);
        tally.Add(0, null);
        return tally.Add(2, Granted(PartitionState.Initial) with { IsGranted = false });
    }

    private static PartitionReply Granted(PartitionState state) => new(true, new(state), default);

    private static PartitionState Accepted(Ballot ballot, Proposal proposal) => PartitionState.Initial.Accept(ballot, proposal).State;

    /// <summary>Creates a ballot. Odd rounds are fast ballots, which skip the prepare phase.</summary>
    private static Ballot At(long round) => new(round, Proposer);
}
