using Coterie.Model.Rows;
using Coterie.Storage.Memory;
using Coterie.Storage.Merkle;
using Coterie.Storage.Writer;

namespace Coterie.Storage.Tests.Merkle;

/// <summary>One batch holds both a rehashed leaf and a write computed from that leaf, such as a sweep.</summary>
public sealed class OneBatchTests
{
    private static readonly TimeSpan MaxWait = TimeSpan.FromSeconds(30);
    private readonly MemoryDisk _disk = new();

    [Theory]
    [InlineData(true, new int[0])]
    [InlineData(false, new int[0])]
    [InlineData(true, new[] { 10 })]
    [InlineData(false, new[] { 10 })]
    [InlineData(true, new[] { 4, 10, 14 })]
    public async Task Removing_rows_dirties_the_leaf_in_either_order(bool readFirst, int[] cuts)
    {
        var store = new TreeStore(_disk);
        await FillAsync(store);
        var read = await store.ReadAsync(store.View(0), cuts);
        var removal = new Removal(store, TreeStore.Key(5), TreeStore.Key(6));

        await TogetherAsync(store, readFirst ? [read, removal] : [removal, read]);

        Assert.Equal(WriteResult.Durable, await removal.Done.WaitAsync(MaxWait));
        Assert.Equal(0, read.Hashed);
        var leaves = cuts.Length + 1;
        Assert.Equal((leaves, leaves), (store.Described.Leaves, store.Described.Dirty));
        await AssertTrueAsync(store);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_split_by_another_replicas_row_dirties_the_leaf_in_either_order(bool readFirst)
    {
        var store = new TreeStore(_disk);
        await FillAsync(store);
        var read = await store.ReadAsync(store.View(0), 10);
        var row = new TreeStore.RowWrite(TreeStore.Key(TreeStore.Starts[0]), 1, isSettled: true);

        await TogetherAsync(store, readFirst ? [read, row] : [row, read]);

        Assert.Equal(0, read.Hashed);
        Assert.Equal((2, 2), (store.Described.Leaves, store.Described.Dirty));
        await AssertTrueAsync(store);
    }

    [Fact]
    public async Task A_leaf_that_was_read_as_empty_stays_if_the_batch_writes_to_it()
    {
        var store = new TreeStore(_disk);
        await FillAsync(store);
        Assert.True(await store.CleanAsync(await store.ReadAsync(store.View(0), 10)));
        await TogetherAsync(store, new Removal(store, TreeStore.Key(10), TreeStore.Key(20)) { IsRange = true });
        var gone = await store.ReadAsync(store.View(15));

        await TogetherAsync(store, gone, new TreeStore.RowWrite(TreeStore.Key(15), 9, isSettled: false));

        Assert.Equal((2, 1), (store.Described.Leaves, store.Described.Dirty));
        await AssertTrueAsync(store);
    }

    [Fact]
    public async Task A_range_removal_dirties_all_replacement_leaves()
    {
        var store = new TreeStore(_disk);
        await FillAsync(store);
        var read = await store.ReadAsync(store.View(0), 10);
        var removal = new Removal(store, TreeStore.Key(8), TreeStore.Key(12)) { IsRange = true };

        await TogetherAsync(store, read, removal);

        Assert.Equal(WriteResult.Durable, await removal.Done.WaitAsync(MaxWait));
        Assert.Equal((2, 2), (store.Described.Leaves, store.Described.Dirty));
        await AssertTrueAsync(store);
    }

    [Fact]
    public async Task A_full_disk_leaves_the_leaf_unchanged()
    {
        var store = new TreeStore(_disk);
        await FillAsync(store);
        _disk.NoSpace = true;
        var removal = new Removal(store, TreeStore.Key(5));

        await TogetherAsync(store, await store.ReadAsync(store.View(0), 10), removal);

        Assert.Equal(WriteResult.Full, await removal.Done.WaitAsync(MaxWait));
        Assert.Equal((1, 1), (store.Described.Leaves, store.Described.Dirty));
        _disk.NoSpace = false;
        await AssertTrueAsync(store);
    }

    [Fact]
    public async Task A_removal_that_supplies_the_new_hash_keeps_the_leaf_clean()
    {
        var store = await CleanAsync();
        await TogetherAsync(store, new Removal(store, TreeStore.Key(5), TreeStore.Key(6)) { KnowsHash = true });
        Assert.Equal(new TableLeaves(2, 0, 18), store.Described);
        Assert.Equal(2, TreeStore.AssertRecordsAreTrue(store.Engine));

        // The next write marks the leaf dirty.
        await store.WriteAsync(5, value: 9);
        Assert.Equal(1, store.Described.Dirty);
        await AssertTrueAsync(store);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Concurrent_removals_dirty_the_leaf_despite_a_supplied_hash(bool otherKnows)
    {
        var store = await CleanAsync();
        await TogetherAsync(
            store, new Removal(store, TreeStore.Key(5)) { KnowsHash = true }, new Removal(store, TreeStore.Key(6)) { KnowsHash = otherKnows }, new Removal(store, TreeStore.Key(12)) { KnowsHash = true });
        Assert.Equal((2, 1), (store.Described.Leaves, store.Described.Dirty));
        await AssertTrueAsync(store);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_supplied_hash_is_ignored_if_the_leaf_was_split_or_written_to(bool isCut)
    {
        var store = await CleanAsync();
        var removal = new Removal(store, TreeStore.Key(5)) { KnowsHash = true };
        await (isCut ? (Task)store.CleanAsync(await store.ReadAsync(First(store), 3)) : store.WriteAsync(6, value: 9));
        await TogetherAsync(store, removal);

        Assert.False(removal.WasUnchanged);
        Assert.NotEqual(0, store.Described.Dirty);
        await AssertTrueAsync(store);
    }

    [Fact]
    public async Task A_hash_read_before_a_removal_does_not_replace_the_leaf()
    {
        var store = await CleanAsync();
        var before = await store.ReadAsync(First(store));
        await TogetherAsync(store, new Removal(store, TreeStore.Key(5)) { KnowsHash = true });
        Assert.False(await store.CleanAsync(before));
        var together = await store.ReadAsync(First(store));
        await TogetherAsync(store, new Removal(store, TreeStore.Key(6)) { KnowsHash = true }, together);
        Assert.Equal(0, together.Hashed);
        Assert.Equal(new TableLeaves(2, 0, 18), store.Described);
        await AssertTrueAsync(store);
    }

    [Fact]
    public async Task A_full_disk_keeps_the_leafs_old_hash()
    {
        var store = await CleanAsync();
        _disk.NoSpace = true;
        var removal = new Removal(store, TreeStore.Key(5)) { KnowsHash = true };
        await TogetherAsync(store, removal);
        Assert.Equal(WriteResult.Full, await removal.Done.WaitAsync(MaxWait));
        Assert.Equal(new TableLeaves(2, 0, 20), store.Described);
        _disk.NoSpace = false;
        Assert.Equal(2, TreeStore.AssertRecordsAreTrue(store.Engine));

        await TogetherAsync(store, new Removal(store, TreeStore.Key(5)) { KnowsHash = true });
        Assert.Equal(new TableLeaves(2, 0, 19), store.Described);
        await AssertTrueAsync(store);
    }

    /// <summary>The first leaf, which is clean.</summary>
    private static LeafView First(TreeStore store) => store.Leaves.Survey.HashedFrom(MerkleLeaves.EndOfTable(TreeStore.Table - 1), 1)[0];

    private async Task<TreeStore> CleanAsync()
    {
        var store = new TreeStore(_disk);
        await FillAsync(store);
        Assert.True(await store.CleanAsync(await store.ReadAsync(store.View(0), 10)));
        return store;
    }

    private static async Task FillAsync(TreeStore store)
    {
        for (var number = 0; number < 20; number++)
        {
            await store.WriteAsync(number);
        }
    }

    private static async Task TogetherAsync(TreeStore store, params IPendingWrite[] writes)
    {
        var gate = new Gate(() => Assert.All(writes, write => Assert.True(store.Writer.TryEnqueue(write))));
        Assert.True(store.Writer.TryEnqueue(gate));
        await gate.Done.WaitAsync(MaxWait);
    }

    /// <summary>Asserts that the leaf hashes on disk are correct, then rehashes dirty leaves and checks again, on disk and after reloading.</summary>
    private async Task AssertTrueAsync(TreeStore store)
    {
        TreeStore.AssertRecordsAreTrue(store.Engine);
        for (var turn = 0; store.Described.Dirty > 0; turn++)
        {
            Assert.True(turn < 10, "a dirty leaf does not become clean");
            store.Leaves.Tick();
            store.Time.Advance(TimeSpan.FromMinutes(1));
            foreach (var view in store.Leaves.TakeDirty(long.MaxValue))
            {
                Assert.True(await store.CleanAsync(await store.ReadAsync(view)));
            }
        }

        Assert.Equal(store.Described.Leaves, TreeStore.AssertRecordsAreTrue(store.Engine));
        Assert.Equal(store.Described, new TreeStore(_disk).Described);
    }

    /// <summary>An empty write that runs a callback when it is added to a batch. Writes that the callback enqueues join the same batch.</summary>
    private sealed class Gate(Action open) : IPendingWrite
    {
        private readonly TaskCompletionSource _done = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public Task Done => _done.Task;

        public int Bytes => 0;

        public void AppendTo(StorageBatch batch) => open();

        public void Completed(WriteResult result) => _done.SetResult();
    }

    /// <summary>Removes rows even if the leaf has changed since, like a sweep that has rechecked them.</summary>
    private sealed class Removal(TreeStore store, params byte[][] keys)
        : OptimisticWrite(store.Leaves, store.Leaves.Survey.BasisOf(keys[0], [.. keys[^1], 0]))
    {
        public bool IsRange { get; init; }

        /// <summary>Whether the removal supplies the leaf's new hash. The removed rows must all be in one leaf and have their initial value.</summary>
        public bool KnowsHash { get; init; }

        public override int Bytes => 64;

        protected override void AppendUnchanged(StorageBatch batch)
        {
            AppendChanged(batch);
            if (KnowsHash)
            {
                var leaf = Basis.Leaves[0].Leaf.Record;
                var hash = keys.Aggregate(leaf.Sum.Hash, static (hash, key) => hash - EntryHash.OfBytes(key, [1]));
                SumAfter = new LeafSum(hash, leaf.Sum.Count - keys.Length, long.MaxValue, 0);
            }
        }

        protected override void AppendChanged(StorageBatch batch)
        {
            if (IsRange)
            {
                batch.DeleteRange(StorageArea.Data, keys[0], keys[^1]);
                return;
            }

            foreach (var key in keys)
            {
                batch.Delete(StorageArea.Data, key);
            }
        }
    }
}
