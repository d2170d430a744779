using Coterie.Model;
using Coterie.Model.Ids;
using Coterie.Model.Messages;
using Coterie.Model.Metadata.Ring;
using Coterie.Raft;
using Coterie.Replica.RaftGroups.Store;
using Coterie.Storage;
using Coterie.Storage.Memory;

namespace Coterie.Replica.Tests.RaftGroups;

/// <summary>Raft group members without a node: single-member groups, and writes to a table that only some members know.</summary>
public sealed class GroupMemberTests
{
    private static readonly byte[] First = ReplicaFixture.Mutation("first", ([(byte)Model.Keys.EntryKind.Row, 1], TestData.Value(1, "v")));
    private static readonly byte[] Second = ReplicaFixture.Mutation("second", ([(byte)Model.Keys.EntryKind.Row, 1], TestData.Value(2, "v")));

    [Fact]
    public void A_group_of_one_commits_reads_and_has_everything_after_a_restart()
    {
        var group = new TestGroup(1);
        var alone = group.Elect();
        var write = alone.Write(First);
        Assert.Null(alone.AnswerTo(write));
        group.Settle();
        Assert.Equal(LeaderVerdict.Done, alone.AnswerTo(write));
        var read = alone.Barrier();
        group.Settle();
        Assert.Equal(LeaderVerdict.Done, alone.AnswerTo(read));

        group[0] = alone.Restarted();
        alone = group.Elect();
        Assert.Equal(1, alone.Rows);
        Assert.True(alone.Status.Term > 1);
        write = alone.Write(Second);
        read = alone.Barrier();
        group.Settle();
        Assert.Equal((LeaderVerdict.Done, LeaderVerdict.Done), (alone.AnswerTo(write), alone.AnswerTo(read)));
        Assert.Equal(2, alone.Rows);
        Assert.Equal(alone.Status.Committed, alone.Status.Applied);
    }

    /// <summary>The stored applied index must not be ahead of the durable log, or after a restart it would refer to missing entries.</summary>
    [Fact]
    public void Entries_applied_before_they_are_durable_in_the_log_allow_no_sweep()
    {
        var (group, leader, behind) = ElectedOfThree();
        Assert.NotNull(behind.Member.State.SweepPermits.TryGetPermit());
        behind.RefusesLog = true;
        leader.Write(First);
        group.Settle();
        leader.Write(Second);
        group.Settle();
        group.Tick(3);
        Assert.True(behind.Rows > 0, "nothing was applied before it was in the log");
        Assert.Null(behind.Member.State.SweepPermits.TryGetPermit());

        behind.RefusesLog = false;
        group.Tick(3);
        Assert.NotNull(behind.Member.State.SweepPermits.TryGetPermit());
    }

    [Fact]
    public async Task A_log_is_dropped_on_request_only_when_no_member_needs_it_and_the_disk_has_recorded_that()
    {
        var (group, leader, behind) = ElectedOfThree();
        behind.RefusesLog = true;
        leader.Write(First);
        group.Tick(3);
        Assert.Equal(1, leader.Rows);
        Assert.False(await DropAsync(leader));
        Assert.False(await DropAsync(behind));

        behind.RefusesLog = false;
        group.Tick(5);
        leader.IsFull = true;
        Assert.False(await DropAsync(leader));
        leader.IsFull = false;
        for (var index = 0; index < 3; index++)
        {
            Assert.True(await DropAsync(group[index]));
            group[index] = group[index].Restarted();
            Assert.Equal(0, group[index].Status.LogBytes);
        }

        group.Elect().Write(Second);
        group.Tick(5);
        Assert.All(Enumerable.Range(0, 3), index => Assert.Equal(2, group[index].Rows));

        Task<bool> DropAsync(TestMember member)
        {
            var dropping = member.Member.TryDropLogAsync(long.MaxValue);
            group.Settle();
            return dropping;
        }
    }

    [Fact]
    public async Task A_log_is_not_dropped_while_applied_entries_are_missing_from_it_on_disk()
    {
        var (group, leader, behind) = ElectedOfThree();
        behind.RefusesLog = true;
        leader.Write(First);
        group.Settle();
        leader.Write(Second);
        group.Tick(3);
        Assert.True(behind.Rows > 0, "nothing was applied before it was in the log");

        var dropping = behind.Member.TryDropLogAsync(1);
        group.Settle();

        Assert.False(await dropping);
    }

    /// <summary>The log may hold this node's only copy of the missing rows.</summary>
    [Fact]
    public async Task A_log_is_not_dropped_while_rows_are_being_fetched()
    {
        var (group, leader, follower) = ElectedOfThree();
        leader.Write(First);
        group.Tick(3);
        var batch = new StorageBatch();
        new GroupStore(group.Group.Id).BeginFetch(batch);
        batch.RequireSync();
        await follower.Engine.CommitAsync(batch);
        var fetching = follower.Restarted().Member;

        var dropping = fetching.TryDropLogAsync(fetching.Status.Applied);
        group.Settle();

        Assert.False(await dropping);
    }

    /// <summary>A member that lags can start its part of the new group only from the split's entry.</summary>
    [Fact]
    public async Task A_log_is_not_dropped_while_a_split_is_pending()
    {
        var group = new TestGroup(1);
        var alone = group.Elect();
        alone.Write(First);
        group.Tick(3);
        var (layout, since) = (LeaderLayout.Of(alone.Current), alone.Current.Epoch);
        var part = group.Group.Roster with { Parent = new GroupPart(group.Group.Id, since) };
        layout = layout with { Groups = layout.Groups.Add(GroupId.Of([new NodeId(Guid.AllBitsSet)]), part) };
        alone.Current = alone.Current with { Ring = alone.Current.Ring with { Leaders = layout } };

        var dropping = alone.Member.TryDropLogAsync(long.MaxValue);
        group.Settle();

        Assert.False(await dropping);
    }

    [Fact]
    public void A_split_that_meets_a_full_disk_is_tried_again_only_at_the_next_tick()
    {
        var group = new TestGroup(1);
        var alone = group.Elect();
        group.Tick(3);
        (alone.Current, alone.RefusesSplit) = (alone.Current with { Epoch = alone.Current.Epoch.Next }, true);

        alone.Member.Regroup(group.Group, dividedAt: alone.Current.Epoch);
        group.Tick(1);
        Assert.True(alone.Status.Applied < alone.Status.Committed);

        alone.RefusesSplit = false;
        group.Tick(1);
        Assert.Equal(alone.Status.Committed, alone.Status.Applied);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_member_that_is_overloaded_or_stopped_refuses_at_once_to_drop_its_log(bool isStopped)
    {
        var group = new TestGroup(1);
        var alone = group.Elect();
        alone.Write(First);
        group.Tick(3);
        alone.IsOverloaded = !isStopped;
        await (isStopped ? alone.Member.DisposeAsync() : default);

        var dropping = alone.Member.TryDropLogAsync(long.MaxValue);

        Assert.True(dropping.IsCompleted);
        Assert.False(await dropping);
    }

    /// <summary>A member that was away can then catch up without fetching all rows.</summary>
    [Fact]
    public void A_small_log_is_kept_whole()
    {
        var group = new TestGroup(1);
        var alone = group.Elect();
        for (var i = 0; i < 20; i++)
        {
            alone.Write(First);
            group.Tick(2);
        }

        Assert.InRange(alone.Status.LogBytes, 20 * First.Length, long.MaxValue);
    }

    [Fact]
    public void A_message_with_a_member_id_other_than_the_senders_is_rejected()
    {
        var group = new TestGroup(3);
        group.Elect();
        foreach (var memberId in new[] { 2, 3 })
        {
            var body = new System.Buffers.ArrayBufferWriter<byte>();
            RaftMessageCodec.Write(new RaftMessage { Kind = RaftMessageKind.Vote, From = memberId, To = 0, Term = 9 }, body);
            Assert.Throws<MalformedDataException>(() => group[0].Member.Receive(group[1].Self, body.WrittenSpan));
        }

        Assert.Equal(1, group[0].Status.Term);
    }

    /// <summary>The member has no peer to ask for its lost state, and no peer relies on its earlier votes.</summary>
    [Fact]
    public async Task A_group_of_one_that_lost_its_latest_writes_becomes_active_by_itself()
    {
        var group = new TestGroup(1);
        group.Elect();
        group[0] = new TestMember(group, group[0].Self, new MemoryDisk(), group[0].Current) { LastLoss = 5 };
        while (group[0].Status.IsPassive)
        {
            group.Tick(1);
            await Task.Yield();
        }

        var alone = group.Elect();
        Assert.False(alone.Status.IsPassive || alone.Status.IsClosed);
        var write = alone.Write(First);
        group.Settle();
        Assert.Equal(LeaderVerdict.Done, alone.AnswerTo(write));
    }

    [Fact]
    public void A_write_to_a_table_that_was_dropped_before_it_is_applied_leaves_nothing()
    {
        var group = new TestGroup(3);
        var leader = group.Elect();
        var write = leader.Write(First);
        leader.Current = group.Bootstrapped with { NextStorageId = ReplicaFixture.Table.Value + 1 };
        group.Tick(5);
        Assert.Equal(LeaderVerdict.Done, leader.AnswerTo(write));
        Assert.Equal(0, leader.Rows);
        Assert.Equal(leader.Status.Committed, leader.Status.Applied);
    }

    [Fact]
    public void A_recreated_table_has_none_of_the_old_tables_writes_even_after_a_restart()
    {
        var group = new TestGroup(1);
        var alone = group.Elect();
        alone.Write(First);
        alone.Current = group.With(new StorageId(ReplicaFixture.Table.Value + 1));
        group.Settle();
        Assert.Equal(0, alone.Rows);
        group[0] = alone.Restarted();
        alone = group.Elect();
        Assert.Equal(0, alone.Rows);
        Assert.Equal(alone.Status.Committed, alone.Status.Applied);
    }

    /// <summary>Leader-based tables have no anti-entropy: a member that skips a write would miss it forever, and may become leader.</summary>
    [Fact]
    public void A_member_defers_a_write_until_it_knows_the_table()
    {
        var group = new TestGroup(3);
        var leader = group.Elect();
        var behind = Enumerable.Range(0, 3).Select(i => group[i]).First(member => member != leader);
        var known = behind.Current;
        behind.Current = group.Bootstrapped with { NextStorageId = ReplicaFixture.Table.Value };
        var write = leader.Write(First);
        group.Tick(5);
        Assert.Equal(LeaderVerdict.Done, leader.AnswerTo(write));
        Assert.True(behind.Status.Applied < behind.Status.Committed);

        behind.Current = known;
        group.Tick(1);
        Assert.Equal(behind.Status.Committed, behind.Status.Applied);
        Assert.Equal(1, behind.Rows);
    }

    [Fact]
    public void A_write_to_an_unknown_table_stays_deferred_across_a_restart()
    {
        var group = new TestGroup(1);
        var alone = group.Elect();
        alone.Write(First);
        group.Settle();
        group[0] = new TestMember(group, alone.Self, alone.Disk, group.Bootstrapped with { NextStorageId = ReplicaFixture.Table.Value });
        alone = group.Elect();
        var read = alone.Barrier();
        group.Tick(5);
        Assert.Null(alone.AnswerTo(read));
        alone.Current = group.With(ReplicaFixture.Table);
        group.Tick(5);
        Assert.Equal(LeaderVerdict.Done, alone.AnswerTo(read));
        Assert.Equal(RaftRole.Leader, alone.Status.Role);
    }

    private static (TestGroup Group, TestMember Leader, TestMember Follower) ElectedOfThree()
    {
        var group = new TestGroup(3);
        var leader = group.Elect();
        group.Tick(5);
        return (group, leader, group.Followers[0]);
    }
}
