using Coterie.Model.Messages;
using Coterie.Replica.RaftGroups;
using Coterie.Replica.RaftGroups.Store;

namespace Coterie.Replica.Tests.RaftGroups;

/// <summary>Tests when a Raft member may sweep tombstones: only those of entries that were applied in order and will not be applied again.</summary>
public sealed class SweepPermitTests
{
    private static readonly byte[] First = ReplicaFixture.Mutation("first", (TestData.RowKey(1), TestData.Value(1, "v")));
    private static readonly byte[] Second = ReplicaFixture.Mutation("second", (TestData.RowKey(1), TestData.Value(2, "v")));
    private readonly TestGroup _group = new(1);

    private TestMember Alone => _group[0];

    [Fact]
    public void The_permit_starts_empty_and_follows_the_last_applied_write()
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

    /// <summary>The second entry reaches the tables before the first. Its tombstones must stay until the first is applied.</summary>
    [Fact]
    public void The_permit_does_not_pass_an_unapplied_entry()
    {
        _group.Elect();

        // A leader's first tick appends a timestamp entry, which must not be counted below.
        _group.Tick(1);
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
    public async Task Entries_marked_as_applied_are_not_reapplied_after_a_restart()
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
    public async Task Marking_reports_failure_when_the_disk_is_full()
    {
        _group.Elect();
        Alone.IsFull = true;
        var marking = Alone.Member.State.SweepPermits.MarkAsync(Alone.Member.State.SweepPermits.TryGetPermit()!.Value);
        _group.Settle();
        Assert.False(await marking);
    }

    [Fact]
    public void Missing_rows_block_new_permits_and_invalidate_old_ones()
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

    [Fact]
    public void A_change_of_the_ring_ends_a_sweep_although_its_permit_holds()
    {
        _group.Elect();
        Alone.Write(First);
        _group.Settle();
        var (permits, isRingUnchanged) = (Alone.Member.State.SweepPermits, true);
        var rule = new AppliedRule(permits, permits.TryGetPermit()!.Value, new(1), () => isRingUnchanged);
        Assert.NotNull(rule.Limit);

        isRingUnchanged = false;
        Assert.False(rule.Holds);
        Assert.Null(rule.Limit);
        Assert.True(rule.BeginAsync().IsCompletedSuccessfully, "The rule waits to store an index of a group that it may have left.");
    }

    /// <summary>Applying the entry failed on a full disk while the member's rows were being removed for a snapshot. The fetched rows already include the entry,
    /// so applying it again could undo a later deletion whose tombstone the source has swept.</summary>
    [Fact]
    public void An_entry_that_failed_before_the_rows_were_removed_is_not_applied_to_fetched_rows()
    {
        _group.Elect();
        var write = Alone.Write(First);
        var before = Alone.Status.Committed;
        while (Alone.Status.Committed == before)
        {
            _group.Step();
        }

        // The entry is queued at the writer but not yet written.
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
