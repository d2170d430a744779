using Coterie.Model.Ids;
using Coterie.Model.Keys;
using Coterie.Replica.Deletes;
using Coterie.Replica.Merkle;
using Coterie.Replica.Mutations;
using Coterie.Replica.Tests.Merkle;
using Coterie.Storage.Writer;
using Microsoft.Extensions.Logging.Abstractions;
using static Coterie.Replica.Tests.ReplicaFixture;
using static Coterie.Replica.Tests.TestData;

namespace Coterie.Replica.Tests.Deletes;

/// <summary>Tests sweeps that fail, are stopped, or cover a part of a leaf. What they leave must stay hidden, and be swept later.</summary>
public sealed class PartialSweepTests : SweepFixture
{
    [Fact]
    public async Task A_partition_tombstone_stays_while_a_row_that_it_shadows_is_left()
    {
        // The range ends before the rows. The writer has no room for their first step, but takes the second.
        var prefix = Prefix("a");
        await PutAsync("a", (EntryKey.Header.ToArray(), Deletion(5, Old)));
        await WriteAsync(Enumerable.Range(0, 520).Select(i => ((byte[])[.. prefix, .. WideRowKey(i)], Value(4, "deleted"))));
        _enqueue = write => write.Bytes < 100 * prefix.Length && _writer.TryEnqueue(write);

        var result = await _sweeper.SweepAsync(Table, Group, prefix, [.. prefix, .. EntryKey.Static], CancellationToken.None);

        Assert.Equal((8, false), (result.Swept, result.IsDone));
        Assert.Equal(Deletion(5, Old), Row("a", EntryKey.Header.ToArray()));
    }

    [Theory]
    [InlineData("queue")]
    [InlineData("disk")]
    [InlineData("pool")]
    public async Task A_sweep_that_found_no_room_does_not_count_and_is_repeated(string full)
    {
        await PutAsync("a", (RowKey(1), Tombstone(5, Old)));
        await _replica.Horizons.BeginSweepAsync(Table, Group);
        await using var sweeps = NewSweeps();
        Fill(full);
        Assert.False(await sweeps.IsSweptAsync(Table, Group, Cut));
        Assert.False(await SweepLeavesAsync());

        Fill("nothing");
        Assert.True(await sweeps.IsSweptAsync(Table, Group, Cut));
        Assert.Empty(Keys("a"));

        void Fill(string what)
        {
            _enqueue = write => what != "queue" && _writer.TryEnqueue(write);
            (_replica.Disk.NoSpace, _engine.PoolIsFull) = (what == "disk", what == "pool");
        }
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_reset_of_floors_stops_a_sweep_that_has_read_its_rows(bool isLeafWritten)
    {
        await PutAsync("a", (RowKey(1), Tombstone(5, Old)));
        _beforeSweep = () =>
        {
            _beforeSweep = null;
            _replica.ResetFloors(Now);
            Assert.True(!isLeafWritten || _writer.TryEnqueue(new Merge([.. Prefix("b"), .. RowKey(1)], Value(9, "x"))));
        };

        Assert.False((await SweepAllAsync()).IsDone);
        Assert.Single(Keys("a"));
    }

    [Fact]
    public void A_sweep_from_before_a_reset_does_not_take_a_later_horizon()
    {
        var earlier = _sweeper.RuleOf(Table, Group);
        _replica.ResetFloors(Now);
        _replica.Horizons.Exchanges.Learn(Table, new Token(5), Cut, _replica.Current.Epoch);

        Assert.Equal(Cut, _sweeper.RuleOf(Table, Group).Limit?.Horizon);
        Assert.Null(earlier.Limit);
    }

    [Theory]
    [InlineData(false, false)]
    [InlineData(false, true)]
    [InlineData(true, false)]
    [InlineData(true, true)]
    public async Task Sweeping_one_end_of_a_leaf_leaves_the_other_to_be_swept(bool isHashed, bool isLowerEnd)
    {
        await PutAsync("a", (RowKey(1), Tombstone(5, Old)), (RowKey(5), Value(1, "x")), (RowKey(9), Tombstone(5, Old)));
        if (isHashed)
        {
            await HashAsync();
        }

        var leaf = Assert.Single(_leaves.Survey.Unswept(KeyRange.Of(Table).Lower, KeyRange.Of(Table).Upper, long.MaxValue, 9));
        byte[] middle = [.. Prefix("a"), .. RowKey(5)];
        Assert.True(await SweepLeavesAsync(isLowerEnd ? new KeyRange(leaf.Start, middle) : new KeyRange(middle, leaf.End)));
        Assert.Equal(2, Keys("a").Count);

        Assert.True(await SweepLeavesAsync());
        Assert.Equal([RowKey(5)], Keys("a"));
    }

    [Fact]
    public async Task A_sweep_that_finds_nothing_old_refuses_no_repair()
    {
        // This write does not tell the age of its row, so the leaf has to be read.
        var write = new TreeFixture.ClientWrite([.. Prefix("a"), .. EntryKey.Header], Deletion(5, Cut));
        Assert.True(_writer.TryEnqueue(write));
        await write.Result;

        Assert.True((await SweepAllAsync()).IsDone);
        Assert.True(await SweepLeavesAsync());
        Assert.False(_replica.Refuses(RowOrigin.ReadRepair(Old, default)));
    }

    [Fact]
    public async Task Only_a_horizon_that_was_swept_counts_as_swept()
    {
        await using var sweeps = NewSweeps();
        Assert.True(await sweeps.IsSweptAsync(Table, Group, Old));

        sweeps.Hold(TimeSpan.FromMinutes(1));
        Assert.True(await sweeps.IsSweptAsync(Table, Group, Old));
        Assert.False(await sweeps.IsSweptAsync(Table, Group, Cut));
        Assert.True(await sweeps.IsSweptAsync(new(8), Group, horizon: default));
    }

    [Fact]
    public async Task A_running_sweep_does_not_count_for_a_later_horizon()
    {
        await PutAsync("a", (RowKey(1), Tombstone(5, Old)));
        await using var sweeps = NewSweeps();
        var queued = new TaskCompletionSource<IPendingWrite>(TaskCreationOptions.RunContinuationsAsynchronously);
        _enqueue = write => queued.TrySetResult(write) || _writer.TryEnqueue(write);
        var running = sweeps.IsSweptAsync(Table, Group, Old);
        var held = await queued.Task;

        var later = sweeps.IsSweptAsync(Table, Group, Cut);
        Assert.True(_writer.TryEnqueue(held));

        Assert.Equal((true, false), (await running, await later));
    }

    private Sweeps NewSweeps() => new(new LeafSweep(_sweeper, _leaves, new MerkleCounters()), _replica.Time, NullLogger<Sweeps>.Instance);
}
