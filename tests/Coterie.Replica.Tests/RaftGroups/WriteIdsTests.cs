using Coterie.Model.Messages;
using Coterie.Replica.RaftGroups.StateMachine;

namespace Coterie.Replica.Tests.RaftGroups;

/// <summary>A retried write is applied once.</summary>
public sealed class WriteIdsTests
{
    private static readonly Guid Id = new(1, 0, 0, new byte[8]);
    private static readonly byte[] Mutation = ReplicaFixture.Mutation("first", ([(byte)Model.Keys.EntryKind.Row, 1], TestData.Value(1, "v")));

    private readonly TestGroup _group = new(1);

    [Fact]
    public void A_retry_before_the_commit_waits_for_the_first_attempt()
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
    public void A_later_leader_finds_a_retried_write_in_its_log()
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
    public void A_member_started_after_the_first_attempt_answers_a_retry_with_Unknown()
    {
        var leader = _group.Elect();
        var again = leader.Write(Mutation, Again());
        var first = leader.Write(Mutation, First());
        _group.Settle();
        Assert.Equal((LeaderVerdict.Unknown, LeaderVerdict.Done), (leader.AnswerTo(again), leader.AnswerTo(first)));
    }

    /// <summary>On the retry the rows reflect the first attempt, so they no longer match the expectation.</summary>
    [Fact]
    public void A_retried_comparison_is_not_refused_because_of_its_own_write()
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
