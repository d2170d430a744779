using Coterie.Model.Keys;
using Coterie.Replica.Deletes;
using Coterie.Storage.Merkle;
using static Coterie.Replica.Tests.ReplicaFixture;
using static Coterie.Replica.Tests.TestData;

namespace Coterie.Replica.Tests.Deletes;

/// <summary>Tests what a sweep reads, how much at a time, and what it concludes about the rest.</summary>
public sealed class SweepReadingTests : SweepFixture
{
    private List<LeafView> Leaves => _leaves.Survey.Unswept(KeyRange.Of(Table).Lower, KeyRange.Of(Table).Upper, long.MaxValue, 1_000);

    private LeafView Leaf => Assert.Single(Leaves);

    [Theory]
    [InlineData(18_000, 1, false)]
    [InlineData(18_000, 1, true)]
    [InlineData(12, 400_000, false)]
    [InlineData(2_000, 1_500, true)]
    public async Task Many_or_large_rows_are_all_swept_but_not_read_at_once(int rows, int bytes, bool isHashed)
    {
        var (prefix, left) = (Prefix("a"), Value(9, new string('x', bytes), column: 2));
        byte[][] keys = [.. Enumerable.Range(0, rows).Select(i => (byte[])[.. prefix, .. WideRowKey(i)])];
        await WriteAsync(keys.Select(key => (key, left)));
        await WriteAsync(keys.Where((_, i) => bytes > 1 || i % 100 == 99).Select(static key => (key, Tombstone(5, Old))));
        if (isHashed)
        {
            await HashAsync();
        }

        // A pass must end by itself, however many leaves it is given.
        Pass().Read(KeyRange.Of(Table), Leaves);
        Assert.True(await SweepLeavesAsync());

        Assert.InRange(_engine.LongestScan, 1, rows - 1);
        Assert.Equal(left, Row("a", WideRowKey(rows - 1)));
    }

    [Theory]
    [InlineData(1)]
    [InlineData(3)]
    public async Task A_pass_takes_leaves_after_the_last_row(byte last)
    {
        await PutAsync("a", (RowKey(0), Tombstone(5, Old)), (RowKey(last), Value(1, "x")));
        LeafView[] views = [Between(0, 2), Between(5, 7), Between(7, 9)];

        var passed = Pass().Read(KeyRange.Of(Table), views);

        Assert.Equal([1, 0, 0], passed.Select(static leaf => leaf.Reading!.Entries.Count));
    }

    [Fact]
    public async Task A_pass_ends_after_the_leaf_in_which_it_reaches_its_limit()
    {
        await PutAsync("a", (RowKey(0), Value(1, "x")), (RowKey(2), Value(1, "x")), (RowKey(4), Value(1, "x")));
        Assert.Equal(2, Pass(rowsMax: 2).Read(KeyRange.Of(Table), [Between(0, 2), Between(2, 4), Between(4, 6)]).Count);
    }

    [Fact]
    public async Task A_partition_is_found_once_and_may_be_gone_when_its_turn_comes()
    {
        await PutAsync("a", (EntryKey.Header.ToArray(), Deletion(5, Old, hasRanges: true)), (RangeKey(1, 3), Deletion(6, Old)));
        var reading = Pass().Read(KeyRange.Of(Table), [Leaf])[0].Reading!;
        Assert.Single(reading.Partitions);

        var first = await SweepAllAsync();
        Assert.Equal((2, long.MaxValue), (first.Swept, first.OldestLeft));

        var second = await _sweeper.SweepPartitionsAsync(reading, new SweepScope(_sweeper.RuleOf(Table, Group), Cut), default);
        Assert.Equal((0, true), (second.Swept, second.IsDone));
    }

    [Fact]
    public async Task A_row_that_keeps_a_recent_tombstone_stays_in_its_leafs_count_of_tombstones()
    {
        await PutAsync("a", (RowKey(1), Deletion(5, Old)), (RowKey(1), Tombstone(6, Cut)));
        await HashAsync();

        Assert.True(await SweepLeavesAsync());

        Assert.Equal(Tombstone(6, Cut), Row("a", RowKey(1)));
        Assert.Equal((true, 1), (Leaf.State == LeafState.Clean, Leaf.Sum.Tombstones));
    }

    [Fact]
    public async Task Only_a_sweep_limits_the_range_tombstones_that_it_handles()
    {
        const int Last = PartitionDeletions.RangesMax;
        await PutAsync("a", (EntryKey.Header.ToArray(), HasRanges()), (WideRangeKey(Last + 1), Deletion(5, Cut)));
        var prefix = Prefix("a");
        await WriteAsync(Enumerable.Range(0, Last + 1).Select(i => ((byte[])[.. prefix, .. WideRangeKey(i)], Deletion(5, Old))));
        Assert.Equal([true, false, false], Shadowed(isSweep: true));
        Assert.Equal([true, true, true], Shadowed(isSweep: false));

        // All of them could go with a newer partition tombstone, but one write takes only the header and that many.
        await PutAsync("a", (EntryKey.Header.ToArray(), Deletion(9, Old)));
        var writes = new List<SweepWrite>();
        _enqueue = write =>
        {
            writes.Add((SweepWrite)write);
            return _writer.TryEnqueue(write);
        };
        await SweepAllAsync();
        Assert.Equal(Last + 1, writes.Max(static write => write.Settled));

        bool[] Shadowed(bool isSweep)
        {
            var deletions = new PartitionDeletions(_engine, Cut);
            deletions.MoveTo([.. Prefix("a"), .. WideRowKey(0)], purgeableOnly: isSweep);
            return [.. Enumerable.Range(Last - 1, 3).Select(i => !deletions.Purge.Over(WideRowKey(i)).IsNone)];
        }
    }

    private LeafPass Pass(int? rowsMax = null) => new(_engine, _leaves, Cut, rowsMax ?? StepSizes.Default.SweptPassEntries, Now);

    private LeafView Between(byte start, byte end) =>
        Leaf with { Start = [.. Prefix("a"), .. RowKey(start)], End = [.. Prefix("a"), .. RowKey(end)] };
}
