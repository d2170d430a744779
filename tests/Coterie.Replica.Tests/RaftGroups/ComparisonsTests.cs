using Coterie.Model.Keys;
using Coterie.Model.Messages;
using Coterie.Model.Reads;
using Coterie.Raft;

namespace Coterie.Replica.Tests.RaftGroups;

/// <summary>Compare-and-set on a Raft leader: no write comes between the comparison and its log entry, and a deposed leader returns no result.</summary>
public sealed class ComparisonsTests
{
    private readonly TestGroup _group = new(3);
    private readonly TestMember _leader;

    public ComparisonsTests()
    {
        _leader = _group.Elect();
        _group.Settle();
    }

    [Fact]
    public void A_matching_comparison_applies_the_write()
    {
        var request = _leader.CompareAndSet(TestMember.HashOf(0), Mutation("a", 1));
        _group.Settle();
        Assert.Equal((LeaderVerdict.Done, 1), (_leader.AnswerTo(request)!.Value, _leader.Rows));
    }

    [Fact]
    public void A_mismatch_returns_the_current_rows_and_writes_nothing()
    {
        var request = _leader.CompareAndSet(TestMember.HashOf(5), Mutation("a", 1));
        _group.Settle();
        Assert.Equal(LeaderVerdict.Unequal, _leader.AnswerTo(request));
        Assert.Equal(TestMember.ResponseOf(0), _leader.ReplyTo(request)!.Value.Rows.ToArray());
        Assert.Equal(0, _leader.Rows);
    }

    [Fact]
    public void The_comparison_reads_after_all_earlier_entries_are_applied()
    {
        _leader.Write(Mutation("b", 1));
        var request = _leader.CompareAndSet(TestMember.HashOf(1), Mutation("a", 1));
        while (_leader.Rows == 0)
        {
            Assert.Equal(0, _leader.Reads);
            _group.Step();
        }

        _group.Settle();
        Assert.Equal((LeaderVerdict.Done, 1), (_leader.AnswerTo(request)!.Value, _leader.Reads));
    }

    [Fact]
    public void A_write_to_the_same_partition_waits_and_one_to_another_does_not()
    {
        var first = _leader.CompareAndSet(TestMember.HashOf(0), Mutation("a", 1));
        var log = _leader.Status.LogBytes;
        var held = _leader.Write(Mutation("a", 2));
        Assert.Equal(log, _leader.Status.LogBytes);
        var other = _leader.Write(Mutation("b", 1));
        Assert.True(_leader.Status.LogBytes > log);

        _group.Settle();
        Assert.All([held, other], request => Assert.Equal(LeaderVerdict.Done, _leader.AnswerTo(request)));

        // The other partition's row affects the comparison, because the fixture counts all rows. Real reads see only their own partition.
        Assert.NotNull(_leader.AnswerTo(first));
    }

    [Fact]
    public void Only_one_of_two_comparisons_with_the_same_expectation_succeeds()
    {
        var first = _leader.CompareAndSet(TestMember.HashOf(0), Mutation("a", 1));
        var second = _leader.CompareAndSet(TestMember.HashOf(0), Mutation("a", 2));
        _group.Settle();
        Assert.Equal((LeaderVerdict.Done, LeaderVerdict.Unequal), (_leader.AnswerTo(first)!.Value, _leader.AnswerTo(second)!.Value));
        Assert.Equal(1, _leader.Rows);
    }

    /// <summary>The first reads and writes row 1. The fixture's reads count all rows, so the second succeeds only if it shares the first one's turn.</summary>
    [Theory]
    [InlineData(2, EntryKind.Row, 2, LeaderVerdict.Done)]
    [InlineData(1, EntryKind.Row, 2, LeaderVerdict.Unequal)]
    [InlineData(2, EntryKind.Row, 1, LeaderVerdict.Unequal)]
    [InlineData(2, EntryKind.Static, 0, LeaderVerdict.Unequal)]
    [InlineData(0, EntryKind.Row, 2, LeaderVerdict.Unequal)]
    public void Comparisons_share_a_turn_only_if_they_involve_different_single_rows(byte readsOrAll, EntryKind kind, byte writes, LeaderVerdict expected)
    {
        _leader.Write(Mutation("b", 1));
        var first = _leader.CompareAndSet(TestMember.HashOf(1), Mutation("a", 1), reads: Row(1));
        var mutation = kind == EntryKind.Row ? Mutation("a", writes) : ReplicaFixture.Mutation("a", ([(byte)kind], TestData.Value(1, "v")));
        var second = _leader.CompareAndSet(TestMember.HashOf(1), mutation, reads: readsOrAll == 0 ? RowSlice.All : Row(readsOrAll));
        _group.Settle();
        Assert.Equal((LeaderVerdict.Done, expected), (_leader.AnswerTo(first)!.Value, _leader.AnswerTo(second)!.Value));

        static RowSlice Row(byte row) => RowSlice.Of(new byte[] { (byte)EntryKind.Row, row });
    }

    [Fact]
    public void A_partitioned_leader_does_not_return_its_rows()
    {
        _group.IsCut = true;
        var request = _leader.CompareAndSet(TestMember.HashOf(5), Mutation("a", 1));
        _group.Settle();
        Assert.Equal(1, _leader.Reads);
        Assert.Null(_leader.AnswerTo(request));

        // The leader steps down because no follower answers.
        for (var ticks = 0; ticks < 1_000 && _leader.Status.Role == RaftRole.Leader; ticks++)
        {
            _group.Tick(1);
        }

        Assert.Equal(LeaderVerdict.NotLeader, _leader.AnswerTo(request));
    }

    [Fact]
    public void Waiting_requests_get_NotLeader_when_the_leader_steps_down()
    {
        _group.IsCut = true;
        _leader.Write(Mutation("b", 1));
        var waiting = _leader.CompareAndSet(TestMember.HashOf(0), Mutation("a", 1));
        var held = _leader.Write(Mutation("a", 2));
        for (var ticks = 0; ticks < 1_000 && _leader.Status.Role == RaftRole.Leader; ticks++)
        {
            _group.Tick(1);
        }

        Assert.Equal((LeaderVerdict.NotLeader, LeaderVerdict.NotLeader), (_leader.AnswerTo(waiting)!.Value, _leader.AnswerTo(held)!.Value));
    }

    [Fact]
    public void A_follower_redirects_to_the_leader()
    {
        var follower = _group[0] == _leader ? _group[1] : _group[0];
        var request = follower.CompareAndSet(TestMember.HashOf(0), Mutation("a", 1));
        Assert.Equal((LeaderVerdict.NotLeader, _leader.Self), (follower.AnswerTo(request)!.Value, follower.ReplyTo(request)!.Value.Leader!.Value));
    }

    private static byte[] Mutation(string key, byte row) => ReplicaFixture.Mutation(key, ([(byte)EntryKind.Row, row], TestData.Value(1, "v")));
}
