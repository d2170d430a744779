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
    public void A_decree_is_accepted_only_after_the_one_that_is_known()
    {
        var state = PartitionState.Initial.Commit(Proposals.Of(0, 3));
        Assert.False(state.Accept(At(10), Proposals.Of(0, 5)).IsGranted);
        Assert.False(state.Accept(At(10), Proposals.Of(4, 5)).IsGranted);
        Assert.True(state.Accept(At(10), Proposals.Of(3, 5)).IsGranted);
    }

    [Fact]
    public void A_promise_outlives_the_decree_for_which_it_was_given()
    {
        var state = PartitionState.Initial.Prepare(At(10)).State.Commit(Proposals.Of(0, 3));
        Assert.False(state.Prepare(At(10)).IsGranted);
        Assert.False(state.Accept(At(8), Proposals.Of(3, 5)).IsGranted);
    }

    [Fact]
    public void Without_promises_nothing_takes_the_place_of_what_is_in_doubt()
    {
        var state = PartitionState.Initial.Accept(At(5), Proposals.Of(0, 1)).State;
        Assert.False(state.Accept(At(7), Proposals.Of(0, 2, Other)).IsGranted);
        Assert.True(state.Accept(At(8), Proposals.Of(0, 2, Other)).IsGranted);
    }

    [Fact]
    public void Who_asks_learns_what_became_of_a_decree_or_that_nobody_knows()
    {
        var state = PartitionState.Initial.Commit(Proposals.Of(0, 3)).Commit(Proposals.Of(5, 7, Other));
        Assert.True(state.HasDecided(Proposals.Request, after: 0));
        Assert.False(state.HasDecided(Unknown, after: 5));
        Assert.Null(state.HasDecided(Unknown, after: 3));

        // The commit of the proposal in between arrives late.
        Assert.False(state.Commit(Proposals.Of(3, 5, new Guid(5, 0, 0, new byte[8]))).HasDecided(Unknown, after: 3));
    }

    [Fact]
    public void What_was_decided_a_minute_before_the_last_one_is_forgotten()
    {
        const long Minute = 60_000_000;
        var state = PartitionState.Initial.Commit(Proposals.Of(0, 3)).Commit(Proposals.Of(3, Minute, Other)).Commit(Proposals.Of(Minute, Minute + 4, Unknown));
        Assert.Equal([Unknown, Other], state.Earlier.Select(static name => name.Id));
        Assert.Null(state.HasDecided(Proposals.Request, after: 0));
    }

    [Fact]
    public void Who_has_lost_what_it_remembered_goes_by_the_latest_that_others_know()
    {
        var recalled = PartitionState.Recovered([PartitionState.Initial.Commit(Proposals.Of(0, 3)), PartitionState.Initial.Prepare(At(10)).State]);
        Assert.Equal((3, 10, true), (recalled.CommittedStamp, recalled.Next.Promised.Round, recalled.HasDecided(Proposals.Request, after: 0)));
    }

    [Fact]
    public void What_all_present_replicas_have_accepted_is_recalled_although_one_that_joins_has_not()
    {
        var accepted = Accepted(At(5), Proposals.Of(0, 1));
        Assert.Equal(1, PartitionState.Recovered([accepted, accepted, PartitionState.Initial], present: 2).Pending?.Stamp);
        Assert.Null(PartitionState.Recovered([accepted, accepted, PartitionState.Initial], present: 3).Pending);
    }

    [Fact]
    public void What_all_have_accepted_without_promises_is_proposed_again_and_before_it_what_was_accepted_with_them()
    {
        var (one, two) = (Accepted(At(5), Proposals.Of(0, 1)), Accepted(At(7), Proposals.Of(0, 2, Other)));
        Assert.Equal(1, FastBallots.Pending([one, one])!.Pending!.Stamp);
        Assert.Null(FastBallots.Pending([one, two, one]));
        Assert.Null(FastBallots.Pending([one, PartitionState.Initial]));
        Assert.Equal(3, FastBallots.Pending([one, one, Accepted(At(2), Proposals.Of(0, 3))])!.Pending!.Stamp);
    }

    /// <summary>
    /// Its condition may never have held, so a proposer that finds it must not re-propose it, and must prevent others from doing so.
    /// </summary>
    [Fact]
    public void What_only_some_have_accepted_without_promises_is_left_over()
    {
        var tally = new PromiseTally(3);
        tally.Add(0, Granted(Accepted(At(5), Proposals.Of(0, 1))));
        Assert.Equal(PromiseOutcome.Clear, tally.Add(1, Granted(PartitionState.Initial)));
        Assert.Equal(1, tally.Leftover!.Stamp);
    }

    [Fact]
    public void A_majority_that_has_the_same_is_clear_and_who_is_behind_must_catch_up()
    {
        var (ahead, behind) = (PartitionState.Initial.Commit(Proposals.Of(0, 3)), PartitionState.Initial);
        var tally = new PromiseTally(3);
        Assert.Equal(PromiseOutcome.Pending, tally.Add(0, Granted(ahead)));
        Assert.Equal(PromiseOutcome.Behind, tally.Add(1, Granted(behind)));
        Assert.Equal(3, tally.Newest!.Stamp);
        Assert.Equal(PromiseOutcome.Refused, Refused());
    }

    [Fact]
    public void Names_are_kept_for_a_minute_and_that_of_the_decree_before_the_last_in_any_case()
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

    private static PartitionReply Granted(PartitionState state) => new(true, state, default);

    private static PartitionState Accepted(Ballot ballot, Proposal proposal) => PartitionState.Initial.Accept(ballot, proposal).State;

    /// <summary>Creates a ballot. Odd rounds are fast ballots, which skip the prepare phase.</summary>
    private static Ballot At(long round) => new(round, Proposer);
}
