using System.Collections.Immutable;
using Coterie.Model.Metadata.Ring;
using static Coterie.Cluster.Tests.Ring.TestNodes;

namespace Coterie.Cluster.Tests.Ring;

/// <summary>Tests which member proposes changes of the ring, and what becomes of a proposal.</summary>
public sealed class RingProposalsTests
{
    private readonly TestCluster _cluster = new TestCluster().Form(3);

    [Fact]
    public void The_first_live_member_proposes_and_no_other()
    {
        Assert.Equal([1], Proposers());
        _cluster.Down.Add(Id(1));
        Assert.Equal([2], Proposers());
    }

    [Fact]
    public void A_member_without_tokens_does_not_propose()
    {
        _cluster.Apply(new AddNode(Node(0)));
        Assert.Equal([1], Proposers());
    }

    [Fact]
    public void A_member_that_was_removed_for_good_does_not_propose_even_if_it_runs()
    {
        _cluster.Apply(new RemoveNode(Id(1), IsGone: true));
        Assert.Equal([2], Proposers());
    }

    [Fact]
    public async Task A_change_that_would_be_refused_is_not_sent_to_the_log()
    {
        await ProposeAsync(new StepRingChange(_cluster.Current.Ring.Epoch, RingMove.Finish));
        Assert.Empty(_cluster.Proposed);
        Assert.Equal(["The ring could not be changed, trying again: The ring has changed meanwhile"], _cluster.Logged);
    }

    [Fact]
    public async Task A_step_that_another_node_took_first_is_logged_as_refused()
    {
        var tokens = _cluster.Current.Nodes.ToImmutableSortedDictionary(static pair => pair.Key, static pair => pair.Value.Tokens);
        var begin = new BeginRingChange(_cluster.Current.Ring.Epoch, tokens);
        _cluster.Rival = begin;
        await ProposeAsync(begin);
        Assert.Equal(["The ring could not be changed, trying again: The ring has changed meanwhile"], _cluster.Logged);
    }

    [Fact]
    public async Task A_change_that_leaves_nothing_to_do_is_not_logged()
    {
        _cluster.Rival = new ChangeRack(Id(1), "r2");
        await ProposeAsync(new ChangeRack(Id(1), "r2"));
        Assert.Single(_cluster.Proposed);
        Assert.Empty(_cluster.Logged);
    }

    private Task ProposeAsync(MembershipChange change) => _cluster.ProposalsOf(1).TryAsync(change, TestContext.Current.CancellationToken);

    private List<int> Proposers() => [.. Enumerable.Range(0, 4).Where(node => _cluster.ProposalsOf(node).IsFirst(_cluster.Current))];
}
