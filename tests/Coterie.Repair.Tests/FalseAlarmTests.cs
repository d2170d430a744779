using Coterie.Cluster.Transport;
using static Coterie.Repair.Tests.TestRows;

namespace Coterie.Repair.Tests;

/// <summary>Replicas with the same rows can have different summed hashes. That sends no row, and costs one reading of the leaf.</summary>
public sealed class FalseAlarmTests : IAsyncDisposable
{
    private const int Rows = 20_000;

    /// <summary>More than the range around one leaf that is read anew.</summary>
    private const int LeafRowsMax = 2_000;

    private readonly ReplicaPair _pair = new(hasThird: true);

    private TestReplica[] All => [_pair.Local, _pair.Peer, _pair.Third!];

    public ValueTask DisposeAsync() => _pair.DisposeAsync();

    [Fact]
    public async Task Replicas_that_got_the_same_writes_are_found_equal_without_a_read()
    {
        await FillAsync();
        Assert.Equal([0, 0, 0], await RowsReadAsync(CompareBothAsync));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task An_overwritten_write_that_one_replica_missed_has_its_leaf_read_once_on_all(bool dryRun)
    {
        await FillAsync();
        await RaiseAlarmAsync(7);

        Assert.All(await RowsReadAsync(() => _pair.CompareAsync(dryRun)), static read => Assert.InRange(read, 1, LeafRowsMax));

        await WriteToAllAsync([7], timestamp: 9);
        Assert.Equal([0, 0, 0], await RowsReadAsync(CompareBothAsync));
        Assert.Equal((0, 0, 0), (_pair.Figures.RowsDifferent, _pair.Figures.RowsSent, _pair.Figures.LeavesWrong));
    }

    [Fact]
    public async Task A_replica_that_was_down_for_the_reading_causes_one_more()
    {
        await FillAsync();
        await RaiseAlarmAsync(7);
        await RaiseAlarmAsync(8);
        var askedOfThird = 0;
        _pair.Before = (node, _) => askedOfThird += _pair.ReplicaOf(node) == _pair.Third ? 1 : 0;
        _pair.IsThirdDown = true;
        await _pair.CompareAsync();
        Assert.Equal(1, askedOfThird);

        _pair.IsThirdDown = false;
        Assert.InRange((await RowsReadAsync(CompareBothAsync))[2], 1, 2 * LeafRowsMax);

        Assert.Equal([0, 0, 0], await RowsReadAsync(CompareBothAsync));
        Assert.Equal(0, _pair.Figures.RowsSent);
    }

    [Fact]
    public async Task Among_false_alarms_in_all_leaves_only_the_missed_row_is_sent()
    {
        await FillAsync();
        await _pair.Local.WriteAsync(Enumerable.Range(0, 2_000).Select(static id => (Key(id), Value(1, "late"))));
        await _pair.Local.WriteAsync((Key(7), Value(5, "missed")));
        _pair.Settle();
        var resets = 0;
        _pair.Asked = (verb, _) => resets += verb == Verb.TreeRehash ? 1 : 0;

        Assert.All(await RowsReadAsync(() => _pair.CompareAsync()), static read => Assert.InRange(read, Rows * 0.9, Rows + LeafRowsMax));

        Assert.Equal((1, 0), (_pair.Figures.RowsSent, _pair.Figures.LeavesWrong));
        Assert.Equal(_pair.Local.Rows(), _pair.Peer.Rows());
        Assert.InRange(resets, 1, 20);
    }

    [Theory]
    [InlineData(0, 0)]
    [InlineData(1, 0)]
    [InlineData(2, 1)]
    public async Task A_row_that_has_rotted_in_a_summed_leaf_is_reported_and_repaired(int rotten, int checking)
    {
        await FillAsync();
        await All[rotten].LoseAsync(Key(7));
        await CompareBothAsync();
        Assert.Equal(0, _pair.Figures.RowsSent);

        All[checking].AwaitCheck(Key(7));
        await CompareBothAsync();

        Assert.Equal(1, _pair.Figures.LeavesWrong);
        Assert.Same(All[rotten], _pair.ReplicaOf(Assert.Single(_pair.Figures.Suspects)));
        Assert.All(All, replica => Assert.NotNull(replica.Row(Key(7))));
    }

    [Fact]
    public async Task Rot_is_reported_against_a_clean_leaf_and_without_a_majority_names_both()
    {
        await _pair.Local.WriteAsync((Key(1), Value(1, "v")), (Key(2), Value(1, "v")));
        await _pair.Peer.WriteAsync((Key(1), Value(1, "v")));
        await _pair.Peer.ReadLeavesAsync();
        await _pair.Peer.WriteAsync((Key(2), Value(1, "v")));
        await _pair.Peer.LoseAsync(Key(1));
        _pair.Peer.AwaitCheck(Key(1));
        _pair.IsThirdDown = true;
        _pair.Settle();

        await _pair.CompareAsync();

        Assert.Equal((1, 2), (_pair.Figures.LeavesWrong, _pair.Figures.Suspects.Count));
        Assert.Equal(_pair.Local.Rows(), _pair.Peer.Rows());
    }

    [Fact]
    public async Task A_refill_does_not_wait_for_checks()
    {
        await FillAsync();
        _pair.Local.AwaitCheck(Key(7));
        Assert.Equal([0, 0, 0], await RowsReadAsync(() => _pair.CompareAsync(withRecent: true)));
    }

    [Fact]
    public async Task An_inspection_shows_a_false_alarm_as_equal()
    {
        await FillAsync();
        await RaiseAlarmAsync(7);
        var inspection = _pair.Inspect();

        var look = await inspection.LookAsync(inspection.Whole, TestContext.Current.CancellationToken);

        Assert.All(look.Parts, static part => Assert.True(part.IsEqual));
        Assert.Equal((Rows, false), (look.Left.Count, look.Left.IsSummed));

        // The sums are as before: only the alarm's leaf differs from the third replica's.
        Assert.All(await RowsReadAsync(() => _pair.CompareAsync(withThird: true)), static read => Assert.InRange(read, 1, LeafRowsMax));
    }

    [Fact]
    public async Task An_inspection_of_a_large_range_shows_a_false_alarm_as_unknown_until_a_step_down()
    {
        await FillAsync(rows: 50_000);
        await RaiseAlarmAsync(7);
        var inspection = _pair.Inspect();

        var look = await inspection.LookAsync(inspection.Whole, TestContext.Current.CancellationToken);

        var part = Assert.Single(look.Parts, static part => !part.IsEqual);
        Assert.False(part.Left.IsKnown || part.Right.IsKnown);
        var below = await inspection.LookAsync(part.Range, TestContext.Current.CancellationToken);
        Assert.All(below.Parts, static one => Assert.True(one.IsEqual));
    }

    /// <summary>Fills all replicas, and overwrites rows in nearly all of their leaves.</summary>
    private async Task FillAsync(int rows = Rows)
    {
        await WriteToAllAsync(Enumerable.Range(0, rows), timestamp: 1);
        await CompareBothAsync();
        await WriteToAllAsync(Enumerable.Range(0, 2_000), timestamp: 2);
    }

    private async Task RaiseAlarmAsync(int id)
    {
        await _pair.Local.WriteAsync((Key(id), Value(3, "soon overwritten")));
        await WriteToAllAsync([id], timestamp: 4);
    }

    private async Task WriteToAllAsync(IEnumerable<int> ids, long timestamp)
    {
        foreach (var replica in All)
        {
            await replica.WriteAsync(ids.Select(id => (Key(id), Value(timestamp, "v"))));
        }

        _pair.Settle();
    }

    private async Task CompareBothAsync()
    {
        await _pair.CompareAsync();
        await _pair.CompareAsync(withThird: true);
    }

    private async Task<List<long>> RowsReadAsync(Func<Task> compare)
    {
        var before = Array.ConvertAll(All, static replica => replica.Counters.RowsRead.Value);
        await compare();
        return [.. All.Zip(before, static (replica, read) => replica.Counters.RowsRead.Value - read)];
    }
}
