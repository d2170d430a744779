using Coterie.Model.Keys;
using Coterie.Model.Reads;
using Coterie.Replica.Deletes;
using Coterie.Replica.Mutations;
using Coterie.Replica.Merkle;
using Coterie.Storage.Merkle;
using Coterie.Storage.Writer;
using Microsoft.Extensions.Logging.Abstractions;
using static Coterie.Replica.Tests.ReplicaFixture;
using static Coterie.Replica.Tests.TestData;

namespace Coterie.Replica.Tests.Deletes;

/// <summary>Tests the sweeper on the memory engine, with the real writer and real Merkle tree leaves.</summary>
public sealed class SweeperTests : SweepFixture
{
    [Fact]
    public async Task Only_tombstones_from_before_the_horizon_are_swept()
    {
        await PutAsync("a", (RowKey(1), Tombstone(5, Old)), (RowKey(2), Tombstone(5, Cut)), (RowKey(3), Value(1, "x")));
        await PutAsync("a", (EntryKey.Static.ToArray(), Tombstone(5, Old)));

        var result = await SweepAllAsync();
        Assert.Equal(new SweepResult(2, 4, IsDone: true, OldestLeft: Cut.Milliseconds), result);
        Assert.Equal([(byte)2, (byte)3], Keys("a").Select(key => key[1]));
        Assert.True(_replica.Refuses(RowOrigin.ReadRepair(Old, default)));
        Assert.Equal(0, (await SweepAllAsync()).Swept);
    }

    [Fact]
    public async Task While_sweeps_are_held_none_begins()
    {
        await PutAsync("a", (RowKey(1), Tombstone(5, Old)));
        await using var sweeps = new Sweeps(new LeafSweep(_sweeper, _leaves, new MerkleCounters()), _replica.Time, NullLogger<Sweeps>.Instance);
        sweeps.Hold(TimeSpan.FromMinutes(1));

        Assert.False(await sweeps.IsSweptAsync(Table, Group, Cut));
        Assert.Single(Keys("a"));

        _replica.Time.Advance(TimeSpan.FromMinutes(1));
        Assert.True(await sweeps.IsSweptAsync(Table, Group, Cut));
        Assert.Empty(Keys("a"));
    }

    [Fact]
    public async Task A_partition_tombstone_is_swept_when_no_row_is_left()
    {
        await PutAsync("a", (EntryKey.Header.ToArray(), Deletion(5, Old)));
        await PutAsync("b", (EntryKey.Header.ToArray(), Deletion(5, Old)), (RowKey(1), Value(4, "gone")));
        Assert.True((await SweepAllAsync()).IsDone);
        Assert.Empty(Keys("a").Concat(Keys("b")));
    }

    [Fact]
    public async Task A_large_partition_is_swept_in_steps_and_its_tombstone_last()
    {
        const int Rows = 2_000;
        await PutAsync("p", (EntryKey.Header.ToArray(), Deletion(5, Old)));
        for (var i = 0; i < Rows; i++)
        {
            await PutAsync("p", ([(byte)EntryKind.Row, (byte)(i >> 8), (byte)i], Value(i % 10 == 0 ? 9 : 4, "v")));
        }

        var hadHeader = true;
        _beforeSweep = () =>
        {
            var keys = Keys("p");
            Assert.True(hadHeader || keys.Count == Rows / 10, "the deletion went before what it shadows");
            hadHeader = keys.Exists(key => key[0] == (byte)EntryKind.Header);
            Assert.True(hadHeader);
        };
        var result = await SweepAllAsync();

        Assert.True(result.IsDone);
        Assert.Equal(Rows - (Rows / 10) + 1, result.Swept);
        Assert.Equal(Rows / 10, Keys("p").Count);
        Assert.DoesNotContain(Keys("p"), key => key[0] == (byte)EntryKind.Header);
    }

    [Fact]
    public async Task Range_tombstones_are_swept_with_their_shadowed_rows_and_the_flag_with_the_last()
    {
        await PutAsync("r", (EntryKey.Header.ToArray(), HasRanges()), (RangeKey(1, 3), Deletion(5, Old)), (RangeKey(2, 9), Deletion(5, Cut)));
        await PutAsync("r", (RowKey(1), Value(4, "gone")), (RowKey(2), Value(6, "x")), (RowKey(7), Value(4, "hidden")));

        Assert.True((await SweepAllAsync()).IsDone);
        var keys = Keys("r");
        Assert.Equal([EntryKey.Header.ToArray(), RangeKey(2, 9), RowKey(2), RowKey(7)], keys);
    }

    [Fact]
    public async Task A_leaf_of_rows_far_from_the_header_is_swept_under_the_partitions_deletion()
    {
        await PutAsync("a", (EntryKey.Header.ToArray(), Deletion(5, Old)), (RowKey(1), Value(4, "gone")), (RowKey(8), Value(4, "gone")));
        var prefix = Prefix("a");
        await _sweeper.SweepAsync(Table, Group, [.. prefix, .. RowKey(5)], [.. prefix, 0xFF], CancellationToken.None);
        Assert.Equal([EntryKey.Header.ToArray(), RowKey(1)], Keys("a"));
    }

    [Fact]
    public async Task A_write_during_a_sweep_is_not_lost()
    {
        await PutAsync("a", (RowKey(1), Tombstone(5, Old)));
        var written = false;
        _beforeSweep = () =>
        {
            if (!written)
            {
                written = true;
                Assert.True(_writer.TryEnqueue(new Merge([.. Prefix("a"), .. RowKey(1)], Value(9, "new"))));
            }
        };

        Assert.True((await SweepAllAsync()).IsDone);
        Assert.True(written);
        var row = Assert.Single(_replica.Read(Single("a", RowSlice.All)).Partitions).Rows.Single();
        Assert.Equal(Value(9, "new"), row.Row.ToArray());
    }

    [Fact]
    public async Task A_leaf_that_is_written_to_all_the_time_is_swept()
    {
        await PutAsync("a", (RowKey(1), Tombstone(5, Old)), (RowKey(2), Value(1, "x")));
        var timestamp = 10L;
        _beforeSweep = () => Assert.True(_writer.TryEnqueue(new Merge([.. Prefix("a"), .. RowKey(2)], Value(timestamp++, "y"))));
        Assert.Equal((1, true), await SweptAsync());
        Assert.Equal([RowKey(2)], Keys("a"));
    }

    [Fact]
    public async Task A_constantly_written_row_is_swept()
    {
        await PutAsync("a", (RowKey(1), Tombstone(5, Old)));
        var last = Value(0, "");
        var timestamp = 10L;
        _beforeSweep = () =>
        {
            last = Value(timestamp++, "y", column: 2);
            Assert.True(_writer.TryEnqueue(new Merge([.. Prefix("a"), .. RowKey(1)], last)));
        };
        Assert.Equal((1, true), await SweptAsync());
        Assert.Equal(last, Row("a", RowKey(1)));
    }

    [Fact]
    public async Task Many_rows_and_their_partition_tombstone_are_swept_under_constant_writes()
    {
        const int Rows = 1_000;
        await PutAsync("a", (EntryKey.Header.ToArray(), Deletion(5, Old)));
        for (var i = 0; i < Rows; i++)
        {
            await PutAsync("a", ([(byte)EntryKind.Row, (byte)(i >> 8), (byte)i], Value(4, "gone")));
        }

        var written = 0;
        _beforeSweep = () =>
        {
            byte[] key = [(byte)EntryKind.Row, (byte)(written >> 8), (byte)written];
            Assert.True(_writer.TryEnqueue(new Merge([.. Prefix("a"), .. key], Value(9, "kept"))));
            written++;
        };
        Assert.True((await SweptAsync()).IsDone);
        Assert.Equal(written, Keys("a").Count);
        Assert.All(Keys("a"), key => Assert.Equal(Value(9, "kept"), Row("a", key)));
    }

    [Fact]
    public async Task A_range_tombstone_written_during_a_sweep_keeps_its_header()
    {
        await PutAsync("r", (EntryKey.Header.ToArray(), HasRanges()), (RangeKey(1, 3), Deletion(5, Old)));
        _beforeSweep = () => Assert.True(_writer.TryEnqueue(new Merge([.. Prefix("r"), .. RangeKey(4, 6)], Deletion(9, Now))));
        Assert.True((await SweptAsync()).IsDone);
        Assert.Equal([EntryKey.Header.ToArray(), RangeKey(4, 6)], Keys("r"));
    }

    [Fact]
    public async Task More_range_tombstones_than_fit_in_one_pass_are_all_swept()
    {
        const int Ranges = (2 * PartitionDeletions.RangesMax) + 500;
        await PutAsync("r", (EntryKey.Header.ToArray(), HasRanges()));
        await WriteAsync(Enumerable.Range(0, Ranges).Select(static i => ((byte[])[.. Prefix("r"), .. WideRangeKey(i)], Deletion(5, Old))));
        await WriteAsync(Enumerable.Range(0, Ranges).Where(static i => i % 10 == 0).Select(static i => ((byte[])[.. Prefix("r"), .. WideRowKey(i)], Value(4, "gone"))));

        var swept = new List<long>();
        do
        {
            var result = await SweepAllAsync();
            Assert.True(result.IsDone);
            swept.Add(result.Swept);
        }
        while (swept[^1] > 0 && swept.Count < 5);

        // The header's range tombstone flag is removed together with the last range tombstone.
        Assert.Equal(0, swept[^1]);
        Assert.Equal(Ranges + (Ranges / 10) + 1, swept.Sum());
        Assert.Empty(Keys("r"));
    }

    [Fact]
    public async Task A_recheck_that_would_block_the_writer_loop_is_deferred()
    {
        await PutAsync("a", (RowKey(1), Tombstone(5, Old)), (RowKey(2), Value(1, "x")));
        _replica.Disk.IsCold = static () => true;
        var timestamp = 10L;
        _beforeSweep = () => Assert.True(_writer.TryEnqueue(new Merge([.. Prefix("a"), .. RowKey(2)], Value(timestamp++, "y"))));
        Assert.Equal((0, false), await SweptAsync());
        Assert.Equal(2, Keys("a").Count);
    }

    [Fact]
    public async Task The_writer_loop_rechecks_a_few_large_rows_and_defers_the_rest()
    {
        const int Rows = 20;
        var large = Value(9, new string('x', 400_000), column: 2);
        for (byte i = 0; i < Rows; i++)
        {
            await PutAsync("a", (RowKey(i), Tombstone(5, Old)), (RowKey(i), large));
        }

        var entries = Enumerable.Range(0, Rows).Select(i => new SweptEntry([.. Prefix("a"), .. RowKey((byte)i)], large)).ToList();
        var basis = new LeafBasis([.. _leaves.Survey.BasisOf(entries[0].Key, entries[^1].Key).Leaves.Select(static leaf => leaf with { LastBatch = leaf.LastBatch - 1 })]);
        var write = new SweepWrite(_replica.Engine, _leaves, basis, isVisible: true, new SweepScope(_sweeper.RuleOf(Table, Group), Cut), entries);

        Assert.True(_writer.TryEnqueue(write));
        Assert.Equal(WriteResult.Durable, await write.Done);

        // The third row takes the total past one megabyte.
        Assert.Equal((false, 3), (write.WasUnchanged, write.Settled));
        Assert.Equal(large, Row("a", RowKey(2)));
        Assert.NotEqual(large, Row("a", RowKey(3)));
    }

    [Fact]
    public async Task A_swept_clean_leaf_has_the_hash_of_its_remaining_rows()
    {
        await PutAsync("a", (RowKey(1), Tombstone(5, Old)), (RowKey(2), Tombstone(5, Cut)), (RowKey(3), Value(1, "x")));
        await PutAsync("a", (RowKey(4), Tombstone(5, Old)), (RowKey(4), Value(6, "x", column: 2)));
        await HashAsync();

        Assert.True(await SweepLeavesAsync());
        var leaf = AssertHashIsTrue(isClean: true);
        Assert.Equal((3, 1), (leaf.Sum.Count, leaf.Sum.Tombstones));

        // The leaf records that nothing purgeable at the horizon is left.
        Assert.Equal(Cut.Milliseconds, leaf.Sum.OldestPurgeable);
    }

    [Fact]
    public async Task A_leaf_written_to_during_a_sweep_becomes_dirty()
    {
        await PutAsync("a", (RowKey(1), Tombstone(5, Old)), (RowKey(3), Value(1, "x")));
        await HashAsync();
        _beforeSweep = () => Assert.True(_writer.TryEnqueue(new Merge([.. Prefix("a"), .. RowKey(3)], Value(9, "new"))));

        Assert.True(await SweepLeavesAsync());
        AssertHashIsTrue(isClean: false);
    }

    [Fact]
    public async Task A_leaf_emptied_by_a_sweep_becomes_dirty_so_it_can_be_merged()
    {
        await PutAsync("a", (RowKey(1), Tombstone(5, Old)));
        await HashAsync();
        Assert.True(await SweepLeavesAsync());
        AssertHashIsTrue(isClean: false);
    }

    [Fact]
    public async Task A_partition_tombstone_not_yet_swept_keeps_its_leaf_purgeable()
    {
        await PutAsync("a", (EntryKey.Header.ToArray(), Deletion(5, Old)), (RowKey(1), Value(4, "gone")), (RowKey(3), Value(9, "x")));
        await HashAsync();
        var isFirst = true;
        _beforeSweep = () =>
        {
            // Checks the leaf between the step that removes the rows and the step that removes the partition tombstone.
            Assert.True(isFirst || AssertHashIsTrue(isClean: true).Sum.OldestPurgeable < Cut.Milliseconds);
            isFirst = false;
        };
        Assert.True(await SweepLeavesAsync());
        Assert.Equal([RowKey(3)], Keys("a"));
        AssertHashIsTrue(isClean: true);
    }

    [Fact]
    public async Task Without_a_horizon_nothing_is_read()
    {
        var fresh = new ReplicaFixture { IsBootstrapped = true };
        var sweeper = new Sweeper(fresh.Engine, fresh, _leaves, fresh.Horizons);
        Assert.Equal(new SweepResult(0, 0, IsDone: true, long.MinValue), await sweeper.SweepAsync(Table, fresh.Group, [0], [0xFF], CancellationToken.None));
    }

    /// <summary>Checks the state and hash of the table's only leaf, in memory and on disk.</summary>
    /// <returns>The leaf on disk.</returns>
    private LeafView AssertHashIsTrue(bool isClean)
    {
        var loaded = new MerkleLeaves(_replica.Engine, _replica.Time, new MerkleLeavesOptions(), NullLogger<MerkleLeaves>.Instance);
        loaded.Load();
        LeafView view = default;
        foreach (var leaves in new[] { _leaves, loaded })
        {
            view = leaves.Survey.HashedFrom(KeyRange.Of(Table).Lower, 1).SingleOrDefault(static one => one.State == LeafState.Clean);
            Assert.Equal((1, isClean), (leaves.Survey.Describe(Table.Value).Leaves, view.State == LeafState.Clean));
            if (isClean)
            {
                var content = Assert.Single(Read(view).Contents).Sum;
                Assert.Equal((content.Hash, content.Count), (view.Sum.Hash, view.Sum.Count));
            }
        }

        return view;
    }

    private async Task<(long Swept, bool IsDone)> SweptAsync()
    {
        var result = await SweepAllAsync();
        return (result.Swept, result.IsDone);
    }
}
