using Coterie.Replica.Merkle;
using Coterie.Storage;
using Coterie.Storage.Merkle;
using Coterie.Storage.Writer;
using static Coterie.Replica.Tests.Merkle.LeafSteps;
using static Coterie.Replica.Tests.Merkle.TreeFixture;

namespace Coterie.Replica.Tests.Merkle;

/// <summary>A leaf that is written often has its sum only in memory, and its stored record is still true.</summary>
public sealed class HotLeafTests
{
    [Fact]
    public async Task A_hot_leaf_is_stored_as_dirty_and_read_after_a_crash()
    {
        await using var replica = await HashedAsync();
        var before = replica.Hash().Hash;
        await HeatAsync(replica, 7);
        await OverwriteAsync(replica, [7], timestamp: 4);

        Assert.Equal(before + HashOfWrites([7], 2) + HashOfWrites([7], 3) + HashOfWrites([7], 4), replica.Hash().Hash);
        await using var again = new TreeFixture(replica.Disk);
        Assert.Equal((1, LeafState.Unknown), (Described(again).Dirty, LeafOf(again, 7).State));
        AssertHashIsTrue(again);
    }

    [Fact]
    public async Task By_default_only_many_writes_without_a_pause_make_a_leaf_hot()
    {
        var defaults = new MerkleLeavesOptions();
        await using var replica = await HashedAsync(defaults);
        for (var write = 0; write < 2 * defaults.HotRepeats; write++)
        {
            if (write == defaults.HotRepeats)
            {
                replica.Settle();
            }

            await OverwriteAsync(replica, [7], timestamp: 2 + write);
            Assert.Equal(0, DirtyOnDisk(replica));
        }

        await OverwriteAsync(replica, [7], timestamp: 1_000);
        Assert.Equal(1, DirtyOnDisk(replica));
    }

    [Fact]
    public async Task The_sum_is_stored_once_the_writes_have_paused_and_not_before()
    {
        await using var replica = await HashedAsync();
        await HeatAsync(replica, 7);
        replica.Time.Advance(new MerkleLeavesOptions().RecentWindow);
        replica.Leaves.Tick();
        await OverwriteAsync(replica, [7], timestamp: 4);
        replica.Time.Advance(new MerkleLeavesOptions().RecentWindow);
        replica.Leaves.Tick();
        await WriteElsewhereAsync(replica);
        Assert.Equal(1, DirtyOnDisk(replica));

        replica.Settle();
        await WriteElsewhereAsync(replica);

        var hash = replica.Hash().Hash;
        await using var again = new TreeFixture(replica.Disk);
        Assert.Equal((hash, 0), (again.Hash().Hash, again.Counters.RowsRead.Value));
    }

    [Fact]
    public async Task A_stop_stores_all_sums_even_if_writes_go_on()
    {
        await using var replica = await HashedAsync();
        await OverwriteAsync(replica, Enumerable.Range(0, 200), timestamp: 2);
        await OverwriteAsync(replica, Enumerable.Range(0, 200), timestamp: 3);

        var end = new HotLeavesEnd(replica.Leaves);
        await WriteAsync(replica, new Change(batch =>
        {
            batch.Merge(StorageArea.Data, Key(7), TestData.Value(4, "new"));
            Assert.True(replica.Writer.TryEnqueue(end));
        }));
        await OverwriteAsync(replica, [8], timestamp: 5);

        var hash = replica.Hash().Hash;
        await using var again = new TreeFixture(replica.Disk);
        Assert.Equal((hash, 0), (again.Hash().Hash, again.Counters.RowsRead.Value));
    }

    [Fact]
    public async Task A_sum_is_still_stored_if_another_table_was_dropped()
    {
        await using var replica = await HashedAsync();
        await HeatAsync(replica, 7);
        await WriteAsync(replica, new TableRemoval(Table.Value + 1, replica.Engine.Format));

        replica.Settle();
        await WriteElsewhereAsync(replica);

        Assert.Equal(0, DirtyOnDisk(replica));
    }

    [Fact]
    public async Task A_leaf_counts_once_towards_the_limit()
    {
        await using var replica = await HashedAsync(SoonHot with { HotMax = 2 });
        await HeatAsync(replica, 7);
        await OverwriteAsync(replica, [7], timestamp: 4);
        await HeatAsync(replica, Enumerable.Range(0, Rows).First(id => LeafOf(replica, id).Leaf != LeafOf(replica, 7).Leaf));

        Assert.Equal(2, DirtyOnDisk(replica));
    }

    [Fact]
    public async Task Leaves_beyond_the_limit_are_stored_with_each_write()
    {
        await using var replica = await HashedAsync(SoonHot with { HotMax = 2 });
        await OverwriteAsync(replica, Enumerable.Range(0, 200), timestamp: 2);
        await OverwriteAsync(replica, Enumerable.Range(0, 200), timestamp: 3);

        Assert.Equal(2, DirtyOnDisk(replica));
    }

    [Fact]
    public async Task A_leaf_is_not_hot_if_the_disk_refused_the_write_that_made_it_so()
    {
        await using var replica = await HashedAsync();
        await OverwriteAsync(replica, [7], timestamp: 2);
        replica.Disk.NoSpace = true;
        Assert.Equal(WriteResult.Full, await OverwriteAsync(replica, [7], timestamp: 3));
        replica.Disk.NoSpace = false;

        await OverwriteAsync(replica, [7], timestamp: 4);

        Assert.Equal(1, DirtyOnDisk(replica));
    }

    [Fact]
    public async Task A_hot_leaf_that_was_joined_is_not_stored_again()
    {
        await using var replica = await HashedAsync();
        await HeatAsync(replica, 7);
        await WriteAsync(replica, new LeafJoin(replica.Leaves, Views(replica).ConvertAll(static view => view.Leaf)));

        replica.Settle();
        await WriteElsewhereAsync(replica);

        var hash = replica.Hash().Hash;
        await using var again = new TreeFixture(replica.Disk);
        Assert.Equal((1, hash), (Described(again).Leaves, again.Hash().Hash));
    }

    [Fact]
    public async Task A_hot_leaf_of_a_dropped_table_is_not_stored_again()
    {
        await using var replica = await HashedAsync();
        await HeatAsync(replica, 7);
        replica.Settle();

        await WriteAsync(replica, new TableRemoval(Table.Value, replica.Engine.Format));

        await using var again = new TreeFixture(replica.Disk);
        Assert.Empty(again.Leaves.Survey.Tables());
    }

    private static async Task HeatAsync(TreeFixture replica, int id)
    {
        await OverwriteAsync(replica, [id], timestamp: 2);
        await OverwriteAsync(replica, [id], timestamp: 3);
    }

    private static Task<WriteResult> WriteElsewhereAsync(TreeFixture replica) =>
        WriteAsync(replica, new Change(static batch => batch.Put(StorageArea.Hints, [1], [1])));

    private static int DirtyOnDisk(TreeFixture replica)
    {
        using var records = replica.Engine.Scan(StorageArea.Trees, [], MerkleLeaves.EndOfTable(Table.Value), reverse: false);
        var dirty = 0;
        while (records.MoveNext())
        {
            dirty += LeafRecord.Read(records.Value).HasHash ? 0 : 1;
        }

        return dirty;
    }
}
