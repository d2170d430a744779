using Coterie.Model.Messages;
using Coterie.Replica.RaftGroups;

namespace Coterie.Replica.Tests.RaftGroups;

/// <summary>A write that is asked for more than once is done once.</summary>
public sealed class WriteIdsTests
{
    private static readonly Guid Id = new(1, 0, 0, new byte[8]);
    private static readonly byte[] Mutation = ReplicaFixture.Mutation("first", ([(byte)Model.Keys.EntryKind.Row, 1], TestData.Value(1, "v")));

    private readonly TestGroup _group = new(1);

    [Fact]
    public void Asked_again_before_it_is_committed_it_is_waited_for()
    {
        var leader = _group.Elect();
        var entries = leader.Status.Committed;
        leader.Write(Mutation, First());
        var again = leader.Write(Mutation, Again());
        Assert.Null(leader.AnswerTo(again));
        _group.Settle();
        Assert.Equal(LeaderVerdict.Done, leader.AnswerTo(again));
        Assert.Equal(entries + 1, leader.Status.Committed);
    }

    [Fact]
    public void A_later_leader_finds_it_in_its_log()
    {
        var leader = _group.Elect();
        leader.Write(Mutation, First());
        _group.Settle();
        _group[0] = leader.Restarted();
        leader = _group.Elect();
        var entries = leader.Status.Committed;
        var again = leader.Write(Mutation, Again());
        _group.Settle();
        Assert.Equal(LeaderVerdict.Done, leader.AnswerTo(again));
        Assert.Equal(entries, leader.Status.Committed);
    }

    [Fact]
    public void Who_has_come_since_it_was_asked_for_first_cannot_know_that_it_was_not_done()
    {
        var leader = _group.Elect();
        var again = leader.Write(Mutation, Again());
        var first = leader.Write(Mutation, First());
        _group.Settle();
        Assert.Equal((LeaderVerdict.Unknown, LeaderVerdict.Done), (leader.AnswerTo(again), leader.AnswerTo(first)));
    }

    /// <summary>The rows are as it has made them, and not as they were expected.</summary>
    [Fact]
    public void A_comparison_that_is_asked_for_again_is_not_refused_for_what_it_has_changed_itself()
    {
        var leader = _group.Elect();
        leader.CompareAndSet(TestMember.HashOf(0), Mutation, First());
        var again = leader.CompareAndSet(TestMember.HashOf(0), Mutation, Again());
        _group.Settle();
        Assert.Equal(LeaderVerdict.Done, leader.AnswerTo(again));
        Assert.Equal(1, leader.Rows);
    }

    private static OnceWrite First() => new(Id, Since: 0, IsAskedAgain: false);

    private static OnceWrite Again() => new(Id, Since: 0, IsAskedAgain: true);
}
