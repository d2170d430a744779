using Coterie.Cluster.Consensus.Paxos;
using Coterie.Cluster.Tests.Ring;

namespace Coterie.Cluster.Tests.Paxos;

public sealed class ProposerTests
{
    private static readonly byte[] Own = [1];

    [Fact]
    public void Without_contention_a_proposer_prepares_accepts_and_decides_at_a_majority()
    {
        var proposer = New();
        Assert.Equal(ProposerOutput.SendPrepare, proposer.Begin());
        Assert.Equal(ProposerOutput.None, proposer.OnPrepareReply(0, Promise(proposer)));
        Assert.Equal(ProposerOutput.SendAccept, proposer.OnPrepareReply(2, Promise(proposer)));
        Assert.Equal(ProposerOutput.None, proposer.OnAcceptReply(1, Accepted(proposer)));
        Assert.Equal(ProposerOutput.Decided, proposer.OnAcceptReply(2, Accepted(proposer)));
        Assert.Equal(Own, proposer.Value.ToArray());
    }

    [Fact]
    public void A_proposer_adopts_the_value_of_the_highest_accepted_ballot()
    {
        var proposer = New();
        proposer.Begin();
        proposer.OnPrepareReply(0, Promise(proposer) with { Accepted = new Ballot(3, TestNodes.Id(8)), Value = new byte[] { 33 } });
        proposer.OnPrepareReply(1, Promise(proposer) with { Accepted = new Ballot(2, TestNodes.Id(9)), Value = new byte[] { 22 } });

        Assert.Equal([33], proposer.Value.ToArray());
    }

    [Theory]
    [InlineData(true, 33)]
    [InlineData(false, 1)]
    public void Where_all_must_agree_a_value_is_adopted_only_if_all_report_it(bool isReportedByAll, byte proposed)
    {
        var proposer = new Proposer(TestNodes.Id(5), 2, 2, Own, 0) { NeedsUnanimity = true };
        proposer.Begin();
        var reporting = Promise(proposer) with { Accepted = new Ballot(3, TestNodes.Id(8)), Value = new byte[] { 33 } };
        proposer.OnPrepareReply(0, isReportedByAll ? reporting : Promise(proposer));

        Assert.Equal(ProposerOutput.SendAccept, proposer.OnPrepareReply(1, reporting));
        Assert.Equal([proposed], proposer.Value.ToArray());
    }

    [Theory]
    [InlineData(2, 33, 33)]
    [InlineData(2, 44, 1)]
    [InlineData(4, 44, 1)]
    public void Where_all_must_agree_no_value_is_adopted_if_they_report_different_ones(long otherRound, byte other, byte proposed)
    {
        var proposer = new Proposer(TestNodes.Id(5), 2, 2, Own, 0) { NeedsUnanimity = true };
        proposer.Begin();

        proposer.OnPrepareReply(0, Promise(proposer) with { Accepted = new Ballot(3, TestNodes.Id(8)), Value = new byte[] { 33 } });
        var second = Promise(proposer) with { Accepted = new Ballot(otherRound, TestNodes.Id(8)), Value = new[] { other } };

        Assert.Equal(ProposerOutput.SendAccept, proposer.OnPrepareReply(1, second));
        Assert.Equal([proposed], proposer.Value.ToArray());
    }

    [Fact]
    public void An_acceptor_that_answers_twice_counts_once()
    {
        var proposer = New();
        proposer.Begin();
        Assert.Equal(ProposerOutput.None, proposer.OnPrepareReply(0, Promise(proposer)));
        Assert.Equal(ProposerOutput.None, proposer.OnPrepareReply(0, Promise(proposer)));
        proposer.OnPrepareReply(1, Promise(proposer));
        Assert.Equal(ProposerOutput.None, proposer.OnAcceptReply(0, Accepted(proposer)));
        Assert.Equal(ProposerOutput.None, proposer.OnAcceptReply(0, Accepted(proposer)));
    }

    [Fact]
    public void Replies_to_an_earlier_ballot_or_phase_are_ignored()
    {
        var proposer = New();
        proposer.Begin();
        var old = Promise(proposer);
        proposer.OnNoAnswer(0);
        Assert.Equal(ProposerOutput.Failed, proposer.OnNoAnswer(1));
        Assert.Equal(ProposerOutput.None, proposer.OnPrepareReply(0, old));

        proposer.Begin();
        Assert.Equal(ProposerOutput.None, proposer.OnPrepareReply(0, old));
        Assert.Equal(ProposerOutput.None, proposer.OnPrepareReply(1, old));
        Assert.Equal(ProposerOutput.None, proposer.OnAcceptReply(0, Accepted(proposer)));
        Assert.Equal(ProposerOutput.None, proposer.OnAcceptReply(1, Accepted(proposer)));
    }

    [Fact]
    public void A_proposer_fails_once_a_majority_is_impossible_and_retries_with_a_higher_ballot()
    {
        var proposer = New();
        proposer.Begin();
        var rival = new Ballot(41, TestNodes.Id(9));
        Assert.Equal(ProposerOutput.None, proposer.OnPrepareReply(0, Refusal(proposer, rival)));
        Assert.Equal(ProposerOutput.None, proposer.OnPrepareReply(1, Promise(proposer)));
        Assert.Equal(ProposerOutput.Failed, proposer.OnNoAnswer(2));

        proposer.Begin();
        Assert.Equal(42, proposer.Ballot.Round);
    }

    [Fact]
    public void A_promise_that_arrives_after_the_refusal_of_a_duplicate_prepare_still_counts()
    {
        var proposer = New();
        proposer.Begin();
        proposer.OnPrepareReply(0, Refusal(proposer, proposer.Ballot));
        proposer.OnPrepareReply(1, Promise(proposer));
        Assert.Equal(ProposerOutput.SendAccept, proposer.OnPrepareReply(0, Promise(proposer)));
    }

    [Fact]
    public void A_new_attempt_starts_from_its_own_value_again()
    {
        var proposer = New();
        proposer.Begin();
        proposer.OnPrepareReply(0, Promise(proposer) with { Accepted = new Ballot(1, TestNodes.Id(8)), Value = new byte[] { 9 } });
        proposer.OnNoAnswer(1);
        proposer.OnNoAnswer(2);
        proposer.Begin();
        proposer.OnPrepareReply(1, Promise(proposer));
        proposer.OnPrepareReply(2, Promise(proposer));

        Assert.Equal(Own, proposer.Value.ToArray());
    }

    private static Proposer New() => new(TestNodes.Id(5), 3, 2, Own, 0);

    private static PrepareReply Promise(Proposer proposer) => new(proposer.Ballot, true, proposer.Ballot, Ballot.None, default);

    private static PrepareReply Refusal(Proposer proposer, Ballot promised) => new(proposer.Ballot, false, promised, Ballot.None, default);

    private static AcceptReply Accepted(Proposer proposer) => new(proposer.Ballot, true, proposer.Ballot);
}
