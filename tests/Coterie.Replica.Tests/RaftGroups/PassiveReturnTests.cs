using Coterie.Cluster.Transport;
using Coterie.Model.Ids;
using Coterie.Replica.RaftGroups;
using Coterie.Replica.RaftGroups.Restore;

namespace Coterie.Replica.Tests.RaftGroups;

/// <summary>How a member that lost its disk queries its peers before it votes again.</summary>
public sealed class PassiveReturnTests
{
    private static readonly TermReply Silent = new(-9, 0);
    private readonly TestGroup _group = new(3);
    private readonly Dictionary<NodeId, TermReply> _answers = [];
    private readonly List<NodeId> _asked = [];

    private NodeId Second => _group[1].Self;

    private NodeId Third => _group[2].Self;

    [Fact]
    public async Task Each_peer_is_queried_until_it_answers()
    {
        (_answers[Second], _answers[Third]) = (new TermReply(4, TermReply.NotLeading), Silent);
        var back = Return();
        await AskAsync(back);
        Assert.False(back.HasAskedAll);
        Assert.Equal([Second, Third], Asked());
        _answers[Third] = new TermReply(7, TermReply.NotLeading);
        await AskAsync(back);
        Assert.Equal([Third], Asked());
        Assert.True(back.HasAskedAll);
        Assert.Equal(7, back.HighestTerm);
        Assert.Null(back.LossOfMajority);
        Assert.Null(back.Committed);
    }

    [Fact]
    public async Task Term_zero_on_all_peers_means_the_group_never_had_a_leader()
    {
        (_answers[Second], _answers[Third]) = (new TermReply(0, TermReply.NotLeading), new TermReply(0, TermReply.NotLeading));
        var back = Return();
        Assert.Null(back.LossOfMajority);
        await AskAsync(back);
        Assert.Equal(GroupLoss.None, back.LossOfMajority);
    }

    [Theory]
    [InlineData(GroupLoss.Rows, GroupLoss.None, GroupLoss.None)]
    [InlineData(GroupLoss.Rows, GroupLoss.Rows, GroupLoss.Rows)]
    [InlineData(GroupLoss.Rows, GroupLoss.GivenUp, GroupLoss.GivenUp)]
    public async Task Term_zero_on_all_peers_means_a_lost_group_if_a_majority_was_emptied(GroupLoss second, GroupLoss third, GroupLoss all)
    {
        (_answers[Second], _answers[Third]) = (Unled(second), Unled(third));
        var back = Return();

        await AskAsync(back);

        Assert.Equal(all, back.LossOfMajority);

        static TermReply Unled(GroupLoss loss) => new(0, TermReply.NotLeading) { Loss = loss };
    }

    [Fact]
    public async Task The_commit_index_is_requested_only_after_all_peers_report_their_terms()
    {
        (_answers[Second], _answers[Third]) = (new TermReply(4, 90), Silent);
        var back = Return();
        await AskAsync(back, leader: Second);
        await AskAsync(back, leader: Second);
        Assert.Null(back.Committed);
        _answers[Third] = new TermReply(4, TermReply.NotLeading);
        await AskAsync(back, leader: Second);
        Assert.Null(back.Committed);
        Asked();
        await AskAsync(back, leader: Second);
        Assert.Equal([Second], Asked());
        Assert.Equal(90, back.Committed);
    }

    [Fact]
    public async Task A_leader_with_a_stale_term_is_ignored()
    {
        (_answers[Second], _answers[Third]) = (new TermReply(4, 90), new TermReply(5, TermReply.NotLeading));
        var back = Return();
        await AskAsync(back, leader: Second);
        await AskAsync(back, leader: Second);
        Assert.Null(back.Committed);
        _answers[Second] = new TermReply(6, 95);
        await AskAsync(back, leader: Second);
        Assert.Equal((95L, 6L), (back.Committed, back.HighestTerm));
    }

    [Fact]
    public async Task Invalid_replies_are_ignored_and_non_leaders_give_no_commit_index()
    {
        (_answers[Second], _answers[Third]) = (new TermReply(4, TermReply.NotLeading), new TermReply(-1, 0));
        var back = Return();
        await AskAsync(back);
        Assert.False(back.HasAskedAll);
        _answers[Third] = new TermReply(4, TermReply.NotLeading);
        await AskAsync(back);
        await AskAsync(back, leader: Second);
        await AskAsync(back, leader: _group[0].Self);
        Assert.Null(back.Committed);
    }

    private List<NodeId> Asked()
    {
        var asked = _asked.ToList();
        _asked.Clear();
        return asked;
    }

    private static Task AskAsync(PassiveReturn back, NodeId? leader = null) =>
        back.AskAsync(leader, term: 0, TestContext.Current.CancellationToken);

    private PassiveReturn Return() => new(_group[0].Parts(new ScriptedMessenger(Answer)), () => _group.Group);

    private (ReplyStatus Status, byte[] Body) Answer(NodeId node, Verb verb, byte[] body)
    {
        Assert.Equal((Verb.GroupTerm, sizeof(ulong)), (verb, body.Length));
        _asked.Add(node);
        return _answers[node] == Silent ? (ReplyStatus.Unreachable, []) : (ReplyStatus.Ok, _answers[node].ToBytes());
    }
}
