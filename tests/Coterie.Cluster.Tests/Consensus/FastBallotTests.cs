using Coterie.Cluster.Consensus.Partitions;
using Coterie.Cluster.Consensus.Paxos;
using Coterie.Model.Ids;

namespace Coterie.Cluster.Tests.Consensus;

/// <summary>Tests fast-ballot proposals (which skip the prepare phase) against contending proposals that have promises.</summary>
public sealed class FastBallotTests
{
    /// <summary>All replicas but one accept a fast proposal. Then a proposer with promises for an earlier ballot sends its proposal to all.</summary>
    [Theory]
    [InlineData(3)]
    [InlineData(4)]
    [InlineData(5)]
    [InlineData(6)]
    public void A_later_ballot_recovers_the_chosen_proposal_when_a_fast_ballot_competes(int replicas)
    {
        var states = Enumerable.Repeat(PartitionState.Initial, replicas).ToArray();
        var majority = (replicas / 2) + 1;
        var (early, fast) = (TestProposals.New(0, 11, 1), TestProposals.New(0, 22, 2));

        Assert.Equal(PromiseOutcome.Clear, Prepare(states, BallotOf(10, 1), majority).Outcome);
        Accept(states, BallotOf(21, 2), fast, Enumerable.Range(0, replicas - 1));
        Accept(states, BallotOf(10, 1), early, Enumerable.Range(0, replicas));

        var (outcome, found) = Prepare(states, BallotOf(30, 3), majority);
        Assert.Equal(PromiseOutcome.HasPending, outcome);
        Assert.Equal(early.Id, found!.Id);
    }

    /// <summary>Runs the prepare phase on the last <paramref name="count"/> replicas.</summary>
    private static (PromiseOutcome Outcome, Proposal? Pending) Prepare(PartitionState[] states, Ballot ballot, int count)
    {
        var tally = new PromiseTally(states.Length);
        var outcome = PromiseOutcome.Pending;
        for (var slot = states.Length - count; slot < states.Length; slot++)
        {
            (states[slot], var isGranted) = states[slot].Prepare(ballot);
            outcome = tally.Add(slot, new PartitionReply(isGranted, new(states[slot]), default));
        }

        return (outcome, tally.Pending);
    }

    private static int Accept(PartitionState[] states, Ballot ballot, Proposal proposal, IEnumerable<int> slots)
    {
        var accepted = 0;
        foreach (var slot in slots)
        {
            (states[slot], var isGranted) = states[slot].Accept(ballot, proposal);
            accepted += isGranted ? 1 : 0;
        }

        return accepted;
    }

    private static Ballot BallotOf(long round, int proposer) => new(round, new NodeId(new Guid(proposer, 0, 0, new byte[8])));
}
