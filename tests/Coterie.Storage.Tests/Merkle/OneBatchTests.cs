using Coterie.Model.Rows;
using Coterie.Storage.Memory;
using Coterie.Storage.Merkle;
using Coterie.Storage.Writer;

namespace Coterie.Storage.Tests.Merkle;

/// <summary>A leaf that was read and a write that was worked out from it, as a sweep is, in one and the same batch.</summary>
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
    public async Task A_leaf_of_which_rows_go_is_not_clean_whichever_comes_first(bool readFirst, int[] cuts)
    {
        var store = new TreeStore(_disk);
        await FillAsync(store);
        var read = store.Read(store.View(0), cuts);
        var removal = new Removal(store, TreeStore.Key(5), TreeStore.Key(6));

        await TogetherAsync(store, readFirst ? [read, removal] : [removal, read]);

        Assert.Equal(WriteResult.Durable, await removal.Done.WaitAsync(MaxWait));
        Assert.Equal(readFirst, read.WasUnchanged);

        // The other way round nothing is put in its place: it stays one leaf.
        var leaves = readFirst ? cuts.Length + 1 : 1;
        Assert.Equal((leaves, leaves), (store.Described.Leaves, store.Described.Dirty));
        await AssertTrueAsync(store);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_leaf_that_is_cut_by_a_row_of_another_replica_is_not_clean_whichever_comes_first(bool readFirst)
    {
        var store = new TreeStore(_disk);
        await FillAsync(store);
        var read = store.Read(store.View(0), 10);
        var row = new TreeStore.RowWrite(TreeStore.Key(TreeStore.Starts[0]), 1, isSettled: true);

        await TogetherAsync(store, readFirst ? [read, row] : [row, read]);

        Assert.False(read.WasUnchanged);
        Assert.Equal((2, 2), (store.Described.Leaves, store.Described.Dirty));
        await AssertTrueAsync(store);
    }

    [Fact]
    public async Task A_leaf_that_was_removed_as_empty_comes_back_for_what_is_written_to_it()
    {
        var store = new TreeStore(_disk);
        await FillAsync(store);
        Assert.True(await store.CleanAsync(store.Read(store.View(0), 10)));
        await store.WriteAsync(15, value: 9);
        var gone = new CleanWrite(store.Leaves, store.View(15), []);
        var removal = new Removal(store, TreeStore.Key(5), TreeStore.Key(15));

        await TogetherAsync(store, gone, removal);

        Assert.Equal(WriteResult.Durable, await removal.Done.WaitAsync(MaxWait));
        Assert.Equal((2, 2), (store.Described.Leaves, store.Described.Dirty));
        await AssertTrueAsync(store);
    }

    [Fact]
    public async Task A_range_that_goes_marks_all_that_was_put_in_its_place()
    {
        var store = new TreeStore(_disk);
        await FillAsync(store);
        var read = store.Read(store.View(0), 10);
        var removal = new Removal(store, TreeStore.Key(8), TreeStore.Key(12)) { IsRange = true };

        await TogetherAsync(store, read, removal);

        Assert.Equal(WriteResult.Durable, await removal.Done.WaitAsync(MaxWait));
        Assert.Equal((2, 2), (store.Described.Leaves, store.Described.Dirty));
        await AssertTrueAsync(store);
    }

    [Fact]
    public async Task A_disk_that_is_full_leaves_the_leaf_as_it_was()
    {
        var store = new TreeStore(_disk);
        await FillAsync(store);
        _disk.NoSpace = true;
        var removal = new Removal(store, TreeStore.Key(5));

        await TogetherAsync(store, store.Read(store.View(0), 10), removal);

        Assert.Equal(WriteResult.Full, await removal.Done.WaitAsync(MaxWait));
        Assert.Equal((1, 1), (store.Described.Leaves, store.Described.Dirty));
        _disk.NoSpace = false;
        await AssertTrueAsync(store);
    }

    [Fact]
    public async Task A_leaf_stays_clean_if_who_removes_its_rows_knows_its_hash()
    {
        var store = await CleanAsync();
        await TogetherAsync(store, new Removal(store, TreeStore.Key(5), TreeStore.Key(6)) { KnowsHash = true });
        Assert.Equal(new TableLeaves(2, 0, 18), store.Described);
        Assert.Equal(2, TreeStore.AssertRecordsAreTrue(store.Engine));

        // And the next write marks it.
        await store.WriteAsync(5, value: 9);
        Assert.Equal(1, store.Described.Dirty);
        await AssertTrueAsync(store);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Not_if_another_removes_rows_of_it_at_the_same_time(bool otherKnows)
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
    public async Task Nor_if_the_leaf_was_cut_or_written_to(bool isCut)
    {
        var store = await CleanAsync();
        var removal = new Removal(store, TreeStore.Key(5)) { KnowsHash = true };
        if (isCut)
        {
            await TogetherAsync(store, store.Read(First(store), 3), removal);
        }
        else
        {
            await store.WriteAsync(6, value: 9);
            await TogetherAsync(store, removal);
        }

        Assert.False(removal.WasUnchanged);
        Assert.NotEqual(0, store.Described.Dirty);
        await AssertTrueAsync(store);
    }

    [Fact]
    public async Task What_was_read_before_rows_went_does_not_take_the_leafs_place()
    {
        var store = await CleanAsync();
        var before = store.Read(First(store));
        await TogetherAsync(store, new Removal(store, TreeStore.Key(5)) { KnowsHash = true });
        Assert.False(await store.CleanAsync(before));
        var together = store.Read(First(store));
        await TogetherAsync(store, new Removal(store, TreeStore.Key(6)) { KnowsHash = true }, together);
        Assert.False(together.WasUnchanged);
        Assert.Equal(new TableLeaves(2, 0, 18), store.Described);
        await AssertTrueAsync(store);
    }

    [Fact]
    public async Task A_disk_that_is_full_leaves_the_hash_that_the_leaf_had()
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
    private static LeafView First(TreeStore store) => store.Leaves.Survey.CleanFrom(MerkleLeaves.EndOfTable(TreeStore.Table - 1), 1)[0];

    private async Task<TreeStore> CleanAsync()
    {
        var store = new TreeStore(_disk);
        await FillAsync(store);
        Assert.True(await store.CleanAsync(store.Read(store.View(0), 10)));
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

    /// <summary>Now, and when everything has been read: on disk, and in memory as after a restart.</summary>
    private async Task AssertTrueAsync(TreeStore store)
    {
        TreeStore.AssertRecordsAreTrue(store.Engine);
        for (var turn = 0; store.Described.Dirty > 0; turn++)
        {
            Assert.True(turn < 10, "a dirty leaf does not become clean");
            store.Leaves.Tick();
            store.Time.Advance(TimeSpan.FromMinutes(1));
            foreach (var view in store.Leaves.TakeDirty(long.MaxValue, static _ => true))
            {
                Assert.True(await store.CleanAsync(store.Read(view)));
            }
        }

        Assert.Equal(store.Described.Leaves, TreeStore.AssertRecordsAreTrue(store.Engine));
        Assert.Equal(store.Described, new TreeStore(_disk).Described);
    }

    /// <summary>Filled into a batch, it has the others follow it there: the loop drains the queue before it commits.</summary>
    private sealed class Gate(Action open) : IPendingWrite
    {
        private readonly TaskCompletionSource _done = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public Task Done => _done.Task;

        public int Bytes => 0;

        public void AppendTo(StorageBatch batch) => open();

        public void Completed(WriteResult result) => _done.SetResult();
    }

    /// <summary>Removes rows whether anybody has written since or not, as a sweep that has looked again.</summary>
    private sealed class Removal(TreeStore store, params byte[][] keys)
        : OptimisticWrite(store.Leaves, store.Leaves.Survey.BasisOf(keys[0], [.. keys[^1], 0]))
    {
        public bool IsRange { get; init; }

        /// <summary>All rows are as they were first written, and lie in one leaf.</summary>
        public bool KnowsHash { get; init; }

        public override int Bytes => 64;

        protected override void AppendUnchanged(StorageBatch batch)
        {
            AppendChanged(batch);
            if (KnowsHash)
            {
                var leaf = Basis.Leaves[0].Leaf;
                var hash = keys.Aggregate(leaf.Hash, static (hash, key) => EntryHash.TryOf(DigestForm.Encoding, key, [1], out var row) ? hash - row : hash);
                LeafAfter = Leaf.Clean(leaf.Start, DigestForm.Encoding, hash, leaf.Count - keys.Length, long.MaxValue);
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
