using Coterie.Model.Time;
using Coterie.Replica.Local;
using Coterie.Replica.Mutations;
using Coterie.Storage;
using static Coterie.Replica.Tests.TestData;

namespace Coterie.Replica.Tests;

/// <summary>Tests how a replica tells a coordinator that it already has a newer clock-assigned timestamp than the write's.</summary>
public sealed class ClockStampsTests
{
    private const long Step = 3_000_000;

    private readonly ReplicaFixture _replica = new();
    private readonly StorageBatch _batch = new();

    [Fact]
    public void A_later_write_with_an_older_stamp_returns_the_newer_stamp()
    {
        Assert.Null(Take("a", (RowKey(1), Value(100, "first"))));
        Assert.Equal(100, Take("a", (RowKey(1), Value(90, "second"))));
        Assert.Equal(100, Take("a", (RowKey(1), Value(100, "as old"))));
        Assert.Null(Take("a", (RowKey(1), Value(101, "newer"))));
    }

    [Fact]
    public void Stamps_are_tracked_per_row_and_multi_row_deletions_per_partition()
    {
        Assert.Null(Take("a", (RowKey(1), Value(100, "x"))));
        Assert.Null(Take("a", (RowKey(2), Value(90, "x"))));
        Assert.Null(Take("b", (RowKey(1), Value(90, "x"))));
        Assert.Equal(100, Take("a", (RangeKey(5, 6), Deletion(95))));
        Assert.Null(Take("a", ([0x10], Deletion(110))));
        Assert.Equal(110, Take("a", (RowKey(9), Value(105, "x"))));
        Assert.Null(Take("a", (RowKey(9), Value(120, "x")), (RangeKey(5, 6), Deletion(120))));
    }

    [Fact]
    public void After_a_restart_nothing_that_was_acknowledged_is_forgotten()
    {
        Take("a", (RowKey(1), Value(100, "x")));
        Restart();
        Assert.True(_replica.Stamps.AreKnown);
        Assert.Equal(100 + Step, Take(Restart(), "b", (RowKey(1), Value(90, "x"))));
        Assert.Null(Take(Restart(), "b", (RowKey(1), Value(101 + Step, "x"))));
    }

    /// <summary>After a write from a clock that is far ahead, writes from other clocks must not lower the ceiling.</summary>
    [Fact]
    public void The_ceiling_only_rises()
    {
        Take("a", (RowKey(1), Value(9 * Step, "x")));
        Take("a", (RowKey(2), Value(100, "x")));
        Assert.Equal(10 * Step, new LocalState(_replica.Engine, _replica).StampCeiling());
    }

    /// <summary>A ceiling that did not reach the disk is written again with the next timestamp.</summary>
    [Fact]
    public void A_ceiling_is_rewritten_until_it_is_durable()
    {
        _batch.Clear();
        _replica.Stamps.Take(ReplicaFixture.Mutation("a", (RowKey(1), Value(100, "x"))), _batch, out _);
        Assert.Equal(1, _batch.Count);
        _replica.Stamps.Take(ReplicaFixture.Mutation("a", (RowKey(1), Value(101, "x"))), _batch, out var ceiling);
        Assert.Equal(2, _batch.Count);
        ceiling.MadeDurable();
        _replica.Stamps.Take(ReplicaFixture.Mutation("a", (RowKey(1), Value(102, "x"))), _batch, out _);
        Assert.Equal(2, _batch.Count);
    }

    [Fact]
    public void A_lost_ceiling_write_is_not_treated_as_durable()
    {
        Take("a", (RowKey(1), Value(100, "x")));
        _batch.Clear();
        _replica.Stamps.Take(ReplicaFixture.Mutation("a", (RowKey(1), Value(9 * Step, "lost"))), _batch, out _);
        Take("a", (RowKey(2), Value(101, "x")));
        _batch.Clear();
        _replica.Stamps.Take(ReplicaFixture.Mutation("a", (RowKey(1), Value((9 * Step) + 1, "x"))), _batch, out _);
        Assert.Equal(1, _batch.Count);
    }

    [Fact]
    public void A_new_store_has_unknown_stamps_until_it_learns_them_from_peers()
    {
        var stamps = new ClockStamps(new LocalState(new ReplicaFixture().Engine, _replica));
        stamps.Load();
        Assert.False(stamps.AreKnown);
        stamps.Learn(new WriteTimestamp(500));
        Assert.True(stamps.AreKnown);
        Assert.Equal(500, Take(stamps, "a", (RowKey(1), Value(100, "x"))));
    }

    [Fact]
    public void A_range_deletion_counts_for_every_row_of_its_partition()
    {
        Take("a", (RangeKey(5, 6), Deletion(100)));
        Assert.Equal(100, Take("a", (RowKey(5), Value(90, "x"))));
    }

    [Fact]
    public void Neither_a_stamp_below_a_known_ceiling_nor_a_peers_ceiling_raises_it()
    {
        Take("a", (RowKey(1), Value(100, "x")));
        Take("a", (RowKey(1), Value(101, "x")));
        _replica.Stamps.Learn(new WriteTimestamp(9 * Step));
        Assert.Equal(100 + Step, _replica.Stamps.Ceiling.Microseconds);
    }

    private ClockStamps Restart()
    {
        var stamps = new ClockStamps(new LocalState(_replica.Engine, _replica));
        stamps.Load();
        return stamps;
    }

    private long? Take(string key, params (byte[] Key, byte[] Row)[] entries) => Take(_replica.Stamps, key, entries);

    private long? Take(ClockStamps stamps, string key, params (byte[] Key, byte[] Row)[] entries)
    {
        _batch.Clear();
        var newer = stamps.Take(ReplicaFixture.Mutation(key, entries), _batch, out var ceiling);
        var commit = _replica.Engine.CommitAsync(_batch);
        Assert.True(commit.IsCompletedSuccessfully);
        ceiling.MadeDurable();
        return newer?.Microseconds;
    }
}
