using Coterie.Cluster.Transport;
using Coterie.Model.Deletes;
using Coterie.Model.Formats;
using Coterie.Model.Messages;
using Coterie.Replica.Trees;
using Coterie.Storage;
using Coterie.Storage.Merkle;
using Coterie.Storage.Writer;
using static Coterie.Replica.Tests.Merkle.LeafSteps;
using static Coterie.Replica.Tests.Merkle.TreeFixture;

namespace Coterie.Replica.Tests.Merkle;

/// <summary>Writes are added to the hashes of Merkle leaves without a read, and equal hashes still mean equal rows.</summary>
public sealed class SummedLeafTests
{
    [Fact]
    public async Task Overwrites_read_no_row_even_after_a_crash()
    {
        await using var replica = await HashedAsync();
        var (before, read) = (replica.Hash().Hash, replica.Counters.RowsRead.Value);
        await OverwriteAsync(replica, Enumerable.Range(0, 200), timestamp: 2);
        replica.Settle();
        await OverwriteAsync(replica, Enumerable.Range(0, 200), timestamp: 3);
        await CleanAsync(replica);

        var expected = before + HashOfWrites(Enumerable.Range(0, 200), 2) + HashOfWrites(Enumerable.Range(0, 200), 3);
        Assert.Equal((expected, true), (replica.Hash().Hash, replica.Hash().IsSummed));
        Assert.Equal(read, replica.Counters.RowsRead.Value);

        await using var again = new TreeFixture(replica.Disk);
        Assert.Equal((expected, true), (again.Hash().Hash, again.Hash().IsSummed));
        Assert.Equal(0, again.Counters.RowsRead.Value);
    }

    [Fact]
    public async Task A_write_that_is_repeated_soon_is_added_once()
    {
        await using var replica = await HashedAsync();
        var before = replica.Hash().Hash;
        await OverwriteAsync(replica, [7, 7], timestamp: 2);
        replica.Time.Advance(new MerkleLeavesOptions().RecentWindow);
        replica.Leaves.Tick();
        await OverwriteAsync(replica, [7], timestamp: 2);
        Assert.Equal(before + HashOfWrites([7], 2), replica.Hash().Hash);

        replica.Settle();
        await OverwriteAsync(replica, [7], timestamp: 2);
        Assert.Equal(before + HashOfWrites([7, 7], 2), replica.Hash().Hash);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_write_that_is_repeated_after_its_row_was_removed_is_added_again(bool isHashSupplied)
    {
        await using var replica = await HashedAsync();
        await OverwriteAsync(replica, [7], timestamp: 2);
        replica.Hashes(Verb.TreeRehash);
        var removal = new Change(static batch => batch.Delete(StorageArea.Data, Key(7)));
        await WriteAsync(replica, isHashSupplied ? new Sweep(replica, 7) : removal);
        AssertHashIsTrue(replica);

        await OverwriteAsync(replica, [7], timestamp: 2);

        Assert.Equal(Scan(replica).Total.Hash, replica.Hash().Hash);
    }

    [Fact]
    public async Task A_request_to_rehash_reads_only_summed_leaves_and_reports_what_they_had()
    {
        await using var replica = await HashedAsync();
        var plain = LeafOf(replica, 7);
        await OverwriteAsync(replica, [7], timestamp: 2);
        var summed = LeafOf(replica, 7).Sum.Hash;

        var answer = replica.Hashes(Verb.TreeRehash);

        Assert.Equal((plain.Sum.Count, false), (answer.RowsRead, answer.Hashes[0].IsSummed));
        Assert.Equal([new ReplacedSum(summed, LeafOf(replica, 7).Sum.Hash)], answer.Replaced);
        AssertHashIsTrue(replica);
    }

    /// <summary>0.13.0 can read neither the record nor the answer.</summary>
    [Fact]
    public async Task Below_format_level_13_a_written_leaf_is_read_whole_once_its_writes_pause()
    {
        await using var replica = await HashedAsync();
        replica.SetFormatLevel(new FormatLevel(12));
        await OverwriteAsync(replica, [7], timestamp: 2);
        Assert.Equal(LeafState.Unknown, LeafOf(replica, 7).State);
        Assert.Empty(replica.Leaves.TakeDirty(long.MaxValue));

        await CleanAsync(replica);

        Assert.Equal(LeafState.Clean, LeafOf(replica, 7).State);
        AssertHashIsTrue(replica);
    }

    [Fact]
    public async Task Writes_to_a_leader_based_table_are_not_summed()
    {
        await using var replica = new TreeFixture { IsLeaderBased = true };
        await OverwriteAsync(replica, [7], timestamp: 2);
        AssertHashIsTrue(replica);

        await OverwriteAsync(replica, [7], timestamp: 3);

        Assert.Equal(LeafState.Unknown, LeafOf(replica, 7).State);
    }

    /// <summary>The engine may store them after the leaf's record, and a crash in between would leave a hash without its rows.</summary>
    [Fact]
    public async Task Copied_rows_are_not_summed()
    {
        await using var replica = await HashedAsync();
        replica.Write([7], timestamp: 2);

        Assert.Equal(LeafState.Unknown, LeafOf(replica, 7).State);
        AssertHashIsTrue(replica);
    }

    [Fact]
    public async Task An_operand_that_cannot_be_decoded_makes_its_leaf_dirty_and_does_not_stop_the_writer()
    {
        await using var replica = await HashedAsync();
        var result = await WriteAsync(replica, new Change(static batch => batch.Merge(StorageArea.Data, Key(Rows + 1), [0xFF, 0xFF])));

        Assert.Equal((WriteResult.Durable, LeafState.Unknown), (result, LeafOf(replica, Rows + 1).State));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Writes_while_a_leaf_is_read_are_added_to_the_leaves_that_replace_it(bool isSameBatch)
    {
        await using var replica = new TreeFixture();
        await OverwriteAsync(replica, Enumerable.Range(0, 2_000), timestamp: 1);
        using var snapshot = await OpenAsync(replica, 7);
        var rewrite = RewriteOf(replica, snapshot);
        var later = Enumerable.Range(2_000, 500).Where(static id => !StartsLeaf(id)).ToList();

        await (isSameBatch
            ? WriteAsync(replica, new Change(batch =>
            {
                later.ForEach(id => batch.Merge(StorageArea.Data, Key(id), TestData.Value(2, "new")));
                Assert.True(replica.Writer.TryEnqueue(rewrite));
            }))
            : OverwriteAsync(replica, later, timestamp: 2));
        await (isSameBatch ? rewrite.Done : WriteAsync(replica, rewrite));

        AssertLeavesAreTrue(replica);
        await using var again = new TreeFixture(replica.Disk);
        AssertLeavesAreTrue(again);

        static void AssertLeavesAreTrue(TreeFixture one)
        {
            Assert.Equal((Scan(one).Contents.Count, 0), (Described(one).Leaves, Described(one).Dirty));
            Assert.Equal(Scan(one).Contents.Select(static leaf => leaf.Sum.Hash), Views(one).Select(static view => view.Sum.Hash));
        }
    }

    [Fact]
    public async Task A_write_that_splits_a_leaf_while_it_is_read_makes_only_its_part_dirty()
    {
        await using var replica = new TreeFixture();
        await OverwriteAsync(replica, Enumerable.Range(0, 2_000), timestamp: 1);
        var starting = Enumerable.Range(2_000, 10_000).First(StartsLeaf);
        using (var snapshot = await OpenAsync(replica, 7))
        {
            await OverwriteAsync(replica, [starting], timestamp: 2);
            await WriteAsync(replica, RewriteOf(replica, snapshot));
        }

        Assert.Equal((1, LeafState.Unknown), (Described(replica).Dirty, LeafOf(replica, starting).State));
        await CleanAsync(replica);
        AssertHashIsTrue(replica);
    }

    [Theory]
    [InlineData("too many writes")]
    [InlineData("a refused write")]
    [InlineData("a copied row")]
    [InlineData("a sweep")]
    public async Task A_reading_is_not_used_if_a_later_change_cannot_be_added(string change)
    {
        await using var replica = await HashedAsync(new MerkleLeavesOptions { LaterBytesMax = 200 });
        var before = replica.Hash().Hash;
        var neighbours = Enumerable.Range(0, Rows).Where(id => LeafOf(replica, id).Leaf == LeafOf(replica, 7).Leaf).Take(3).ToList();
        using (var snapshot = await OpenAsync(replica, 7))
        {
            var rewrite = RewriteOf(replica, snapshot);
            replica.Disk.NoSpace = change == "a refused write";
            await (change switch
            {
                "a copied row" => WriteAsync(
                    replica, new Change(static batch => batch.MergeSettled(StorageArea.Data, Key(7), TestData.Value(2, "")))),
                "a sweep" => WriteAsync(replica, new Sweep(replica, 7)),
                _ => OverwriteAsync(replica, change == "too many writes" ? neighbours : [7], timestamp: 2),
            });
            replica.Disk.NoSpace = false;
            await WriteAsync(replica, rewrite);
            Assert.Equal(0, rewrite.Hashed);
        }

        Assert.Equal(change == "too many writes" ? before + HashOfWrites(neighbours, 2) : Scan(replica).Total.Hash, replica.Hash().Hash);
    }

    /// <summary>The batch that was being written when the sweep chose the leaf is in the rows, but not in the hash that it saw.</summary>
    [Fact]
    public async Task A_sweep_does_not_subtract_from_a_leaf_that_has_become_summed()
    {
        await using var replica = await HashedAsync();
        var clean = LeafOf(replica, 7);
        await OverwriteAsync(replica, [7], timestamp: 2);

        var sweep = new Sweep(replica, 7, clean with { LastBatch = LeafOf(replica, 7).LastBatch });
        await WriteAsync(replica, sweep);

        Assert.Equal((true, LeafState.Unknown), (sweep.WasUnchanged, LeafOf(replica, 7).State));
        AssertHashIsTrue(replica);
    }

    [Fact]
    public async Task A_sweep_supplies_no_hash_for_a_leaf_that_was_joined_since_it_was_chosen()
    {
        await using var replica = await HashedAsync();
        var views = replica.Leaves.Survey.From(Key(7), 2);
        await WriteAsync(replica, new LeafJoin(replica.Leaves, [views[0].Leaf, views[1].Leaf]));

        var sweep = new Sweep(replica, 7, views[0]);
        await WriteAsync(replica, sweep);

        AssertHashIsTrue(replica);
        Assert.False(sweep.WasUnchanged);
    }

    [Fact]
    public async Task Leaves_that_a_full_read_pool_leaves_unread_are_read_later()
    {
        await using var replica = await HashedAsync();
        replica.Write([7], timestamp: 2);
        replica.Pool.PoolIsFull = true;
        Assert.Equal(0, (await replica.Hasher.RehashAsync(() => replica.Leaves.TakeDirty(1), long.MaxValue)).Hashed);

        replica.Pool.PoolIsFull = false;
        await CleanAsync(replica);
        AssertHashIsTrue(replica);
    }

    [Fact]
    public async Task A_write_that_a_full_disk_refused_changes_no_hash()
    {
        await using var replica = await HashedAsync();
        var before = replica.Hash().Hash;
        replica.Disk.NoSpace = true;
        Assert.Equal(WriteResult.Full, await OverwriteAsync(replica, Enumerable.Range(0, 200), timestamp: 3));
        Assert.Equal(before, replica.Hash().Hash);

        replica.Disk.NoSpace = false;
        await OverwriteAsync(replica, Enumerable.Range(0, 200), timestamp: 3);
        Assert.Equal(before + HashOfWrites(Enumerable.Range(0, 200), 3), replica.Hash().Hash);
    }

    [Fact]
    public async Task A_small_table_is_counted_again_after_its_writes_and_keeps_its_hashes()
    {
        await using var replica = await HashedAsync(rows: 100);
        var added = Enumerable.Range(90, 40).Where(static id => !StartsLeaf(id)).ToList();
        await OverwriteAsync(replica, added, timestamp: 2);
        var summed = replica.Hash();

        await replica.KeepUntilAsync(() => Described(replica).Writes == 0);

        Assert.Equal(Scan(replica).Total.Count, replica.Leaves.EstimateEntries(Table.Value));
        Assert.Equal((summed.Hash, false), (replica.Hash().Hash, replica.Hash().AwaitsCheck));
    }

    [Fact]
    public async Task A_small_table_is_counted_while_a_pass_runs()
    {
        await using var replica = await HashedAsync();
        var pass = new TreeOptions { CleanPassMin = TimeSpan.Zero, CleanRowsPerSecond = 40 };
        var (isWritten, verified) = (false, 0L);

        await replica.KeepUntilAsync(
            () =>
            {
                if (!isWritten && (verified = replica.Counters.CleanLeavesRead.Value) > 0)
                {
                    isWritten = replica.Writer.TryEnqueue(new ClientWrite(Views(replica)[1].Start, TestData.Value(2, "new")));
                }

                return Views(replica)[1].Record is { State: LeafState.Summed, Writes: 0 };
            },
            pass);

        Assert.InRange(replica.Counters.CleanLeavesRead.Value - verified, 0, Described(replica).Leaves / 4);
    }

    /// <summary>With a single copy, nothing else could find later rot in it.</summary>
    [Fact]
    public async Task A_summed_leaf_that_only_got_new_rows_becomes_clean_when_it_is_counted()
    {
        await using var replica = await HashedAsync();
        var inserted = Enumerable.Range(Rows, 100).First(static id => !StartsLeaf(id));
        await OverwriteAsync(replica, [inserted], timestamp: 2);

        await replica.KeepUntilAsync(() => Described(replica).Writes == 0);

        Assert.Equal(LeafState.Clean, LeafOf(replica, inserted).State);
        AssertHashIsTrue(replica);
    }

    [Fact]
    public async Task Deletes_are_counted_at_once_but_not_beyond_the_rows()
    {
        await using var replica = await HashedAsync(rows: 3);
        var now = new Model.Time.CreationTime(replica.Time.GetUtcNow().ToUnixTimeMilliseconds());
        for (var deletes = 1; deletes <= 5; deletes++)
        {
            await WriteAsync(replica, new Change(batch => batch.Merge(StorageArea.Data, Key(1), TestData.Tombstone(1 + deletes, now))));
            Assert.Equal(Math.Min(deletes, 3), Described(replica).Tombstones);
        }
    }

    [Theory]
    [InlineData(0, 30_000)]
    [InlineData(30_000, 60_000)]
    public async Task The_entries_of_a_large_table_are_estimated_whether_writes_add_rows_or_not(int firstWritten, int rows)
    {
        await using var replica = await HashedAsync(rows: 30_000);
        foreach (var some in Enumerable.Range(firstWritten, 30_000).Chunk(500))
        {
            await OverwriteAsync(replica, some, timestamp: 2);
            await replica.Hasher.RehashAsync(() => replica.Leaves.TakeDirty(long.MaxValue), long.MaxValue);
        }

        Assert.InRange(replica.Leaves.EstimateEntries(Table.Value), rows * 0.88, rows * 1.12);
    }

    [Fact]
    public async Task The_slow_pass_asks_for_a_check_of_a_summed_leaf_and_rehashes_it_alone_if_none_comes()
    {
        await using var replica = await HashedAsync();
        await OverwriteAsync(replica, [7], timestamp: 2);
        var inserted = Enumerable.Range(Rows, 100).First(id => !StartsLeaf(id) && LeafOf(replica, id).Leaf != LeafOf(replica, 7).Leaf);
        await OverwriteAsync(replica, [inserted], timestamp: 2);
        replica.Settle();
        var (summed, mark) = (replica.Hash().Hash, replica.Leaves.Marks().Tables[Table.Value]);

        await replica.KeepUntilAsync(
            () => replica.Counters.CleanLeavesRead.Value >= Described(replica).Leaves && LeafOf(replica, 7).AwaitsCheck);

        Assert.Equal((summed, true), (replica.Hash().Hash, replica.Hash().AwaitsCheck));
        Assert.Equal(LeafOf(replica, 7).Start, Assert.Single(Views(replica), static view => view.AwaitsCheck).Start);
        Assert.NotEqual(mark, replica.Leaves.Marks().Tables[Table.Value]);

        await replica.KeepUntilAsync(() => LeafOf(replica, 7).State == LeafState.Clean);
        Assert.Equal((Scan(replica).Total.Hash, 0), (replica.Hash().Hash, replica.Counters.LeavesWrong.Value));
    }

    [Fact]
    public async Task A_node_that_gives_up_the_whole_ring_no_longer_reports_its_rows()
    {
        await using var replica = await HashedAsync();
        await OverwriteAsync(replica, [7], timestamp: 2);

        await WriteAsync(replica, new Change(static batch => batch.DeleteRange(StorageArea.Data, Whole.Lower, Whole.Upper)));

        Assert.True(replica.Hash().IsEmpty);
    }

    [Fact]
    public async Task Stored_hashes_of_a_table_without_rows_are_not_trusted()
    {
        await using var replica = await HashedAsync();
        var unmarked = new StorageBatch();
        unmarked.DeleteRange(StorageArea.Data, Whole.Lower, Whole.Upper);
        await replica.Engine.CommitAsync(unmarked);

        await using var again = new TreeFixture(replica.Disk);
        Assert.True(again.Hash().IsEmpty);
    }

    [Fact]
    public async Task A_sweep_cannot_date_a_leaf_that_has_grown_since_it_was_chosen()
    {
        await using var replica = await HashedAsync();
        var views = replica.Leaves.Survey.From(Whole.Lower, 2);
        await WriteAsync(replica, new Change(batch => batch.DeleteRange(StorageArea.Data, views[1].Start, views[1].End)));
        Assert.True(replica.Leaves.TryBeginAgeScan(views[0]));

        await CleanAsync(replica);

        Assert.False(replica.Leaves.TryBeginAgeScan(views[0]));
    }

    [Fact]
    public async Task A_plain_overwrite_gives_sweeps_no_reason_to_read_the_leaf_but_a_tombstone_does()
    {
        await using var replica = await HashedAsync();
        await OverwriteAsync(replica, Enumerable.Range(0, 200), timestamp: 2);
        var tombstone = TestData.Tombstone(5, new(1_000));
        await WriteAsync(replica, new Change(batch => batch.Merge(StorageArea.Data, Key(7), tombstone)));
        await replica.KeepUntilAsync(() => Described(replica).Writes == 0);

        var leaf = Assert.Single(replica.Leaves.Survey.Unswept(Whole.Lower, Whole.Upper, long.MaxValue, max: 100));
        Assert.Equal((RowPurge.OldestPurgeable(tombstone), 1), (leaf.Sum.OldestPurgeable, leaf.Sum.Tombstones));
    }

    [Fact]
    public async Task Inserted_rows_split_leaves_as_a_scan_would()
    {
        await using var replica = await HashedAsync();
        foreach (var some in Enumerable.Range(Rows, 2_000).Chunk(200))
        {
            await OverwriteAsync(replica, some, timestamp: 2);
            await CleanAsync(replica);
        }

        Assert.Equal(Scan(replica).Contents.Count, Described(replica).Leaves);
        Assert.Equal(Scan(replica).Total.Hash, replica.Hash().Hash);
    }

    [Fact]
    public async Task Too_many_leaves_are_joined_without_reading_their_rows()
    {
        await using var replica = await HashedAsync(rows: 30_000);
        await OverwriteAsync(replica, Enumerable.Range(0, 30), timestamp: 2);
        var hash = replica.Hash().Hash;
        await using var small = new TreeFixture(replica.Disk, new MerkleLeavesOptions { LeavesMax = 10 });
        Assert.InRange(Described(small).Leaves, 80, 160);

        await small.KeepUntilAsync(() => Described(small).Leaves <= 15);

        Assert.Equal((hash, 0), (small.Hash().Hash, small.Counters.RowsRead.Value));
        await using var again = new TreeFixture(replica.Disk);
        Assert.Equal((Described(small).Leaves, hash, true), (Described(again).Leaves, again.Hash().Hash, again.Hash().IsSummed));
    }

    [Fact]
    public async Task Leaves_whose_first_rows_are_gone_are_joined()
    {
        await using var replica = await HashedAsync(rows: 30_000);
        var gone = Enumerable.Range(0, 27_000).ToList();
        await WriteAsync(replica, new Change(batch => gone.ForEach(id => batch.Delete(StorageArea.Data, Key(id)))));
        AssertHashIsTrue(replica);
        var leaves = Scan(replica).Contents.Count;
        Assert.True(Described(replica).Leaves > 4 * leaves);

        await replica.KeepUntilAsync(() => Described(replica).Leaves == leaves);
        AssertHashIsTrue(replica);
    }

    /// <summary>Each write adds a column of its own, so that none is overwritten, and every hash must be that of the rows.</summary>
    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public async Task Hashes_stay_true_when_writes_sweeps_joins_and_readings_overlap(int seed)
    {
        const int Few = 3_000;
        var random = new Random(seed);
        await using var replica = await HashedAsync(rows: Few);
        var column = 1;
        for (var round = 2; round < 150; round++)
        {
            await Task.WhenAll([.. Enumerable.Range(0, 20).Select(_ => StepAsync(replica, random, random.Next(Few + 500), ++column))]);
            Assert.Equal(Scan(replica).Total.Hash, replica.Hash().Hash);
            replica.Settle();
        }

        await using var again = new TreeFixture(replica.Disk);
        Assert.Equal(Scan(again).Total.Hash, again.Hash().Hash);
        Assert.Equal(0, replica.Counters.LeavesWrong.Value);
    }

    private static Task StepAsync(TreeFixture replica, Random random, int id, int column)
    {
        var (leaves, key) = (replica.Leaves, Key(id));
        return random.Next(16) switch
        {
            0 => WriteAsync(replica, new Change(batch => batch.Delete(StorageArea.Data, key))),
            1 => WriteAsync(replica, new Change(batch => batch.DeleteRange(StorageArea.Data, key, [.. key, 0]))),
            2 => WriteAsync(replica, new LeafJoin(leaves, leaves.Survey.From(key, 2).ConvertAll(static view => view.Leaf))),
            3 or 4 => replica.Hasher.RehashAsync(() => leaves.Survey.From(key, 3), budget: 500),
            5 or 6 => WriteAsync(replica, new Sweep(replica, id)),
            7 or 8 => replica.Hasher.RehashAsync(() => leaves.TakeDirty(1_000), budget: 500),
            _ => WriteAsync(replica, new Change(batch => batch.Merge(StorageArea.Data, key, TestData.Value(2, "new", column)))),
        };
    }
}
