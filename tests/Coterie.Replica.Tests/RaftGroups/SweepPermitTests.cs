using Coterie.Model.Messages;
using Coterie.Replica.RaftGroups;
using Coterie.Replica.RaftGroups.Restore;

namespace Coterie.Replica.Tests.RaftGroups;

/// <summary>When a member of a leader-based group may sweep, and what of: everything that has been applied in order, and is not applied again.</summary>
public sealed class SweepPermitTests
{
    private static readonly byte[] First = ReplicaFixture.Mutation("first", (TestData.RowKey(1), TestData.Value(1, "v")));
    private static readonly byte[] Second = ReplicaFixture.Mutation("second", (TestData.RowKey(1), TestData.Value(2, "v")));
    private readonly TestGroup _group = new(1);

    private TestMember Alone => _group[0];

    [Fact]
    public void Nothing_before_the_first_write_and_then_up_to_the_last_that_is_applied()
    {
        _group.Elect();
        Assert.Equal(0, Alone.Member.State.SweepPermits.TryGetPermit()!.Value.Stamp);
        Alone.Write(First);
        _group.Settle();
        var first = Alone.Member.State.SweepPermits.TryGetPermit()!.Value;
        Alone.Write(Second);
        Assert.Equal(first, Alone.Member.State.SweepPermits.TryGetPermit());
        _group.Settle();
        var second = Alone.Member.State.SweepPermits.TryGetPermit()!.Value;
        Assert.True(second.Stamp >= first.Stamp + GroupCommand.StampStep && second.Index == first.Index + 1);
        Assert.True(first.Stamp > 0);
    }

    /// <summary>The second entry is in the tables before the first: what it deleted must not go before that has come.</summary>
    [Fact]
    public void Not_beyond_an_entry_that_waits()
    {
        _group.Elect();
        Alone.Write(First);
        _group.Settle();
        var before = Alone.Member.State.SweepPermits.TryGetPermit();
        Alone.Write(Second);
        Alone.IsFull = true;
        while (Alone.Status.Committed == before!.Value.Index)
        {
            Alone.IsFull = false;
            _group.Step();
        }

        Alone.IsFull = true;
        _group.Settle();
        Alone.IsFull = false;
        Assert.Equal(1, Alone.Rows);
        Alone.Write(First);
        _group.Settle();
        Assert.Equal(before, Alone.Member.State.SweepPermits.TryGetPermit());
        _group.Tick(1);
        Assert.Equal(before.Value.Index + 2, Alone.Member.State.SweepPermits.TryGetPermit()!.Value.Index);
    }

    [Fact]
    public async Task What_was_marked_is_not_applied_again_after_a_restart()
    {
        _group.Elect();
        Alone.Write(First);
        _group.Settle();
        Assert.Equal(0, Alone.Restarted().Status.Applied);

        _group[0] = Alone.Restarted();
        _group.Elect();
        _group.Tick(2);
        var permit = Alone.Member.State.SweepPermits.TryGetPermit()!.Value;
        var marking = Alone.Member.State.SweepPermits.MarkAsync(permit);
        _group.Settle();
        Assert.True(await marking);
        var restarted = Alone.Restarted();
        Assert.Equal(permit.Index, restarted.Status.Applied);
        Assert.Equal(permit.Stamp, restarted.Member.State.SweepPermits.TryGetPermit()!.Value.Stamp);
    }

    [Fact]
    public async Task A_mark_that_the_disk_does_not_take_is_told()
    {
        _group.Elect();
        Alone.IsFull = true;
        var marking = Alone.Member.State.SweepPermits.MarkAsync(Alone.Member.State.SweepPermits.TryGetPermit()!.Value);
        _group.Settle();
        Assert.False(await marking);
    }

    [Fact]
    public void None_while_rows_are_missing_and_none_that_was_given_before_holds()
    {
        _group.Elect();
        Alone.Write(First);
        _group.Settle();
        var permit = Alone.Member.State.SweepPermits.TryGetPermit()!.Value;
        Assert.True(Alone.Member.State.SweepPermits.Holds(permit));
        Assert.True(Alone.Member.State.TryRemove(Removal()));

        Assert.False(Alone.Member.State.SweepPermits.Holds(permit));
        _group.Settle();
        _group[0] = Alone.Restarted();
        Assert.Null(Alone.Member.State.SweepPermits.TryGetPermit());
    }

    /// <summary>It was on its way when the rows were removed, and there was no room for it: what is fetched includes it, and perhaps what deleted it, which was swept there.</summary>
    [Fact]
    public void An_entry_that_the_disk_did_not_take_before_the_rows_were_removed_is_not_applied_to_those_that_are_fetched()
    {
        _group.Elect();
        var write = Alone.Write(First);
        var before = Alone.Status.Committed;
        while (Alone.Status.Committed == before)
        {
            _group.Step();
        }

        // Given to the writer, which has not come to it yet.
        Assert.True(Alone.Member.State.TryRemove(Removal()));

        Alone.IsFull = true;
        _group.Step();
        Alone.IsFull = false;
        _group.Tick(3);
        Assert.Equal(0, Alone.Rows);
        Assert.Equal(LeaderVerdict.Done, Alone.AnswerTo(write));
    }

    private RowsRemoval Removal() => RowsRemoval.ToFetch(Alone.Parts(), new GroupStore(_group.Group.Id));
}
