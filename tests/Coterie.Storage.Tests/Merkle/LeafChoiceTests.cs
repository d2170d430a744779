using Coterie.Storage.Memory;
using Coterie.Storage.Merkle;
using Coterie.Storage.Writer;
using static Coterie.Storage.Tests.Merkle.TreeStore;

namespace Coterie.Storage.Tests.Merkle;

/// <summary>Which leaves are offered for reading, and when.</summary>
public sealed class LeafChoiceTests
{
    private static readonly byte[] First = MerkleLeaves.EndOfTable(Table - 1);

    private readonly MemoryDisk _disk = new();
    private readonly TreeStore _store;
    private Action? _whileCommitting;

    public LeafChoiceTests() => _store = new TreeStore(_disk, latency: () =>
    {
        Interlocked.Exchange(ref _whileCommitting, null)?.Invoke();
        return TimeSpan.Zero;
    });

    [Fact]
    public async Task Copied_rows_of_one_batch_split_a_leaf_at_each_start_and_a_budget_takes_some_of_the_parts()
    {
        await WriteAsync(batch => Starts.ToList().ForEach(start => batch.MergeSettled(StorageArea.Data, Key(start), [1])));
        _store.Leaves.UpkeepOf = static _ => LeafUpkeep.Summing;

        Assert.Equal((2, 4), (_store.Leaves.TakeDirty(entriesMax: 300).Count, _store.Leaves.TakeDirty(long.MaxValue).Count));
        Assert.Equal([Table], new TreeStore(_disk).Leaves.Survey.Tables());
    }

    [Fact]
    public async Task A_leaf_whose_hash_is_not_needed_is_offered_only_once_it_is_far_too_large()
    {
        _store.Leaves.UpkeepOf = static _ => LeafUpkeep.None;
        await _store.WriteAsync(1);
        Rotate();
        Rotate();
        Assert.Empty(_store.Leaves.TakeDirty(long.MaxValue));

        await WriteAsync(
            static batch => Enumerable.Range(0, 2_048).ToList().ForEach(number => batch.Merge(StorageArea.Data, Key(number), [1])));
        Assert.Single(_store.Leaves.TakeDirty(long.MaxValue));
    }

    [Fact]
    public async Task A_batch_is_settled_by_time_and_not_by_ticks()
    {
        await _store.WriteAsync(1);
        _store.Leaves.Tick();
        _store.Leaves.Tick();
        Assert.Equal(0, _store.Leaves.SettledBatch);

        Rotate();
        Rotate();
        Assert.Equal(_store.Leaves.CommittedBatch, _store.Leaves.SettledBatch);
    }

    [Fact]
    public async Task A_pass_takes_leaves_with_a_hash_from_its_place_on_until_its_budget_is_used()
    {
        await FillAsync(10, 20, 30, 40);
        await _store.WriteAsync(25);
        Assert.Equal([Key(10), Key(30)], _store.Leaves.Survey.HashedFrom(Key(5), entriesMax: 15).Select(static view => view.Start));
    }

    [Fact]
    public async Task An_empty_range_overlaps_no_leaf()
    {
        await FillAsync(10);
        Assert.Empty(_store.Leaves.Survey.Overlapping(Key(10), Key(10)));
    }

    [Fact]
    public async Task No_scan_for_old_data_begins_before_the_leafs_last_write_is_visible_or_after_it_was_replaced()
    {
        await FillAsync();
        var (view, began) = (FirstView(), true);
        _whileCommitting = () => began = _store.Leaves.TryBeginAgeScan(view);
        await _store.WriteAsync(1);
        Assert.Equal((false, true), (began, _store.Leaves.TryBeginAgeScan(view)));

        await _store.CleanAsync(await _store.ReadAsync(view));
        Assert.False(_store.Leaves.TryBeginAgeScan(view));
    }

    [Fact]
    public async Task A_table_that_is_forgotten_while_its_leaf_is_split_offers_nothing()
    {
        _whileCommitting = () => _store.Leaves.Forget(Table);
        await _store.WriteAsync(Starts[0], isSettled: true);
        Assert.Empty(_store.Leaves.TakeDirty(long.MaxValue));
    }

    [Fact]
    public async Task Removing_all_rows_makes_the_leaves_dirty_even_if_the_batch_drops_another_table()
    {
        await FillAsync();
        await WriteAsync(static batch =>
        {
            batch.DeleteRange(StorageArea.Trees, MerkleLeaves.EndOfTable(Table), MerkleLeaves.EndOfTable(Table + 1));
            batch.DeleteRange(StorageArea.Data, First, MerkleLeaves.EndOfTable(Table));
        });
        Assert.Equal(1, _store.Described.Dirty);
    }

    [Theory]
    [InlineData(LeafState.Summed, 100, 5_000, 356)]
    [InlineData(LeafState.Unknown, 100, 5_000, 5_100)]
    [InlineData(LeafState.Unknown, 0, 0, 256)]
    public void The_size_of_a_leaf_is_estimated_from_its_count_and_its_writes(LeafState state, long count, long writes, long expected)
    {
        var leaf = new Leaf(First, new LeafRecord(state, LeafSum.Empty with { Count = count }, writes));
        Assert.Equal(expected, LeafView.Of(leaf, Key(1)).EstimatedEntries);
    }

    private LeafView FirstView() => _store.Leaves.Survey.From(First, 1)[0];

    private void Rotate()
    {
        _store.Time.Advance(new MerkleLeavesOptions().RecentWindow);
        _store.Leaves.Tick();
    }

    /// <summary>Writes 50 rows, and hashes them as leaves that start at these.</summary>
    private async Task FillAsync(params int[] cuts)
    {
        await WriteAsync(
            static batch => Enumerable.Range(0, 50).ToList().ForEach(number => batch.Merge(StorageArea.Data, Key(number), [1])));
        Assert.True(await _store.CleanAsync(await _store.ReadAsync(FirstView(), cuts)));
    }

    private async Task WriteAsync(Action<StorageBatch> append)
    {
        var write = new Change(append);
        Assert.True(_store.Writer.TryEnqueue(write));
        Assert.Equal(WriteResult.Durable, await write.Done);
    }

    private sealed class Change(Action<StorageBatch> append) : AwaitedWrite
    {
        public override int Bytes => 1;

        public override void AppendTo(StorageBatch batch) => append(batch);
    }
}
