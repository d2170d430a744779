using Coterie.Model.Deletes;
using Coterie.Replica.Deletes;
using Coterie.Replica.Merkle;
using Coterie.Storage;
using Coterie.Storage.Merkle;
using Coterie.Storage.Writer;
using static Coterie.Replica.Tests.Merkle.TreeFixture;

namespace Coterie.Replica.Tests.Merkle;

/// <summary>
/// Tests that writes update the hashes of Merkle leaves incrementally, and that these stay equal to the hashes from a scan.
/// </summary>
public sealed class LeafTrackingTests
{
    private const int Rows = 10_000;

    [Fact]
    public async Task A_scattered_write_costs_two_row_reads_and_none_after_a_restart()
    {
        await using var replica = await HashedAsync();
        var before = replica.Counters.RowsRead.Value;
        await OverwriteAsync(replica, Enumerable.Range(0, 200), timestamp: 2);
        await OverwriteAsync(replica, Enumerable.Range(0, 200), timestamp: 3);

        AssertHashIsTrue(replica);
        await CleanAsync(replica);
        Assert.Equal(2 * 200, replica.Counters.RowsRead.Value - before);

        await using var again = new TreeFixture(replica.Disk);
        AssertHashIsTrue(again);
        Assert.Equal(0, again.Counters.RowsRead.Value);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_background_update_pauses_for_clients_until_it_is_awaited_or_late(bool isAwaited)
    {
        await using var replica = await HashedAsync();
        await OverwriteAsync(replica, Enumerable.Range(0, 500), timestamp: 2);
        var (before, served) = (replica.Counters.RowsRead.Value, 0);
        var busy = new ClientsFirst(replica.Time, () =>
        {
            replica.Time.Advance(TimeSpan.FromMilliseconds(1));
            return ++served;
        });

        var update = replica.Hasher.TryUpdateAsync(static () => [], budget: 0, busy);
        Assert.Equal(2 * 64, replica.Counters.RowsRead.Value - before);

        var comparison = isAwaited ? replica.Hasher.TryUpdateAsync(static () => [], budget: 0) : Task.CompletedTask;
        replica.Time.Advance(TimeSpan.FromMilliseconds(isAwaited ? 10 : 250));
        await Task.WhenAll(update, comparison).WaitAsync(TimeSpan.FromMinutes(1), TestContext.Current.CancellationToken);
        Assert.Equal(2 * 500, replica.Counters.RowsRead.Value - before);
        AssertHashIsTrue(replica);
    }

    /// <summary>Leaves are handed out once, so none may be left unread.</summary>
    [Fact]
    public async Task An_update_reads_its_leaves_although_a_later_one_has_applied_its_keys()
    {
        await using var replica = await HashedAsync();
        await OverwriteAsync(replica, Enumerable.Range(0, 500), timestamp: 2);
        var served = 0;
        var busy = new ClientsFirst(replica.Time, () =>
        {
            replica.Time.Advance(TimeSpan.FromMilliseconds(1));
            return ++served;
        });
        var paused = replica.Hasher.TryUpdateAsync(static () => [], budget: 0, busy);
        await OverwriteAsync(replica, [7], timestamp: 3);

        var applying = replica.Hasher.TryUpdateAsync(static () => [], budget: 0);
        var reading = replica.Hasher.TryUpdateAsync(() => [LeafOf(replica, 7)], long.MaxValue);
        replica.Time.Advance(TimeSpan.FromMilliseconds(10));
        await Task.WhenAll(paused, applying, reading).WaitAsync(TimeSpan.FromMinutes(1), TestContext.Current.CancellationToken);

        Assert.Equal(1, (await reading)?.Tried);
    }

    [Fact]
    public async Task After_a_crash_only_leaves_with_unsaved_hashes_are_read()
    {
        await using var replica = await HashedAsync();
        await OverwriteAsync(replica, [7], timestamp: 2);
        AssertHashIsTrue(replica);

        await using var again = new TreeFixture(replica.Disk);
        AssertHashIsTrue(again);
        Assert.Equal(LeafOf(again, 7).Count, again.Counters.RowsRead.Value);
    }

    [Fact]
    public async Task A_hash_is_not_saved_if_its_leaf_was_written_to_again()
    {
        await using var replica = await HashedAsync();
        await OverwriteAsync(replica, [7], timestamp: 2);
        AssertHashIsTrue(replica);
        var save = new LeafSave(replica.Leaves, [Assert.Single(replica.Leaves.Tracker.Unsaved())]);

        await OverwriteAsync(replica, [7], timestamp: 3);
        await WriteAsync(replica, save);

        await using var again = new TreeFixture(replica.Disk);
        AssertHashIsTrue(again);
    }

    [Fact]
    public async Task A_burst_over_a_whole_table_is_not_read_row_by_row()
    {
        await using var replica = await HashedAsync(rows: 30_000);
        var before = replica.Counters.RowsRead.Value;
        await OverwriteAsync(replica, Enumerable.Range(0, 5_000), timestamp: 2);

        Assert.NotNull(await replica.Hasher.TryUpdateAsync(static () => [], budget: 0));

        Assert.InRange(replica.Counters.RowsRead.Value - before, 0, 1_000);
        AssertHashIsTrue(replica);
    }

    [Fact]
    public async Task A_full_log_makes_further_leaves_be_read_whole()
    {
        await using var replica = await HashedAsync(new MerkleLeavesOptions { LoggedBytesMax = 200 });
        await OverwriteAsync(replica, Enumerable.Range(0, 200), timestamp: 2);

        Assert.NotEmpty(replica.Leaves.Survey.Unknown(Whole.Lower, Whole.Upper));
        AssertHashIsTrue(replica);
    }

    [Fact]
    public async Task A_row_that_was_swept_after_the_logs_snapshot_is_not_subtracted_twice()
    {
        await using var replica = await HashedAsync();
        await OverwriteAsync(replica, [Enumerable.Range(0, Rows).First(id => LeafOf(replica, id).Leaf != LeafOf(replica, 7).Leaf)], 2);

        await WriteAsync(replica, new Sweep(replica, 7));
        Assert.True(LeafOf(replica, 7).IsClean);
        await OverwriteAsync(replica, [7], timestamp: 2);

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

    /// <summary>A stale hash could equal that of a replica which lacks the writes.</summary>
    [Fact]
    public async Task An_update_that_finds_the_read_pool_full_reports_that_and_is_continued_later()
    {
        await using var replica = await HashedAsync();
        await OverwriteAsync(replica, Enumerable.Range(0, 200), timestamp: 2);
        replica.Pool.PoolIsFull = true;

        // The first update takes the written keys, and the second finds them left over.
        Assert.Null(await replica.Hasher.TryUpdateAsync(static () => [], budget: 0));
        Assert.Null(await replica.Hasher.TryUpdateAsync(static () => [], budget: 0));

        replica.Pool.PoolIsFull = false;
        AssertHashIsTrue(replica);
    }

    [Fact]
    public async Task A_write_that_a_full_disk_refused_changes_no_hash()
    {
        await using var replica = await HashedAsync();
        await OverwriteAsync(replica, Enumerable.Range(0, 20), timestamp: 2);
        replica.Disk.NoSpace = true;
        Assert.Equal(WriteResult.Full, await OverwriteAsync(replica, Enumerable.Range(0, 200), timestamp: 3));
        AssertHashIsTrue(replica);

        replica.Disk.NoSpace = false;
        await CleanAsync(replica);
        AssertHashIsTrue(replica);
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
    public async Task A_slow_disk_does_not_make_an_update_read_the_whole_log()
    {
        await using var replica = await HashedAsync();
        await OverwriteAsync(replica, Enumerable.Range(0, 500), timestamp: 2);
        var before = replica.Counters.RowsRead.Value;
        replica.Disk.IsDamaged = (_, _) =>
        {
            replica.Time.Advance(TimeSpan.FromMilliseconds(50));
            return false;
        };

        Assert.NotNull(await replica.Hasher.TryUpdateAsync(static () => [], budget: 0));

        Assert.InRange(replica.Counters.RowsRead.Value - before, 1, 300);
        replica.Disk.IsDamaged = null;
        AssertHashIsTrue(replica);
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
        await CleanAsync(replica);

        var leaf = Assert.Single(replica.Leaves.Survey.Unswept(Whole.Lower, Whole.Upper, long.MaxValue, max: 100));
        Assert.Equal((RowPurge.OldestPurgeable(tombstone), 1), (leaf.OldestPurgeable, leaf.Tombstones));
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
        AssertHashIsTrue(replica);
    }

    [Fact]
    public async Task Too_many_leaves_are_joined_without_reading_their_rows()
    {
        await using var replica = await HashedAsync(rows: 30_000);
        await using var small = new TreeFixture(replica.Disk, new MerkleLeavesOptions { LeavesMax = 10 });
        Assert.InRange(Described(small).Leaves, 80, 160);

        await small.KeepUntilAsync(() => Described(small).Leaves <= 15);

        AssertHashIsTrue(small);
        Assert.Equal(0, small.Counters.RowsRead.Value);
        await using var again = new TreeFixture(replica.Disk);
        Assert.Equal(Described(small), Described(again));
        AssertHashIsTrue(again);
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

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public async Task Hashes_stay_true_when_writes_sweeps_joins_saves_and_updates_overlap(int seed)
    {
        const int Few = 3_000;
        var random = new Random(seed);
        await using var replica = await HashedAsync(rows: Few);
        for (var round = 2; round < 150; round++)
        {
            await Task.WhenAll([.. Enumerable.Range(0, 20).Select(_ => StepAsync(replica, random, random.Next(Few + 500), round))]);
            AssertHashIsTrue(replica);
            replica.Settle();
        }

        await using var again = new TreeFixture(replica.Disk);
        AssertHashIsTrue(again);
    }

    private static Task StepAsync(TreeFixture replica, Random random, int id, long timestamp)
    {
        var (leaves, key) = (replica.Leaves, Key(id));
        return random.Next(16) switch
        {
            0 => WriteAsync(replica, new Change(batch => batch.Delete(StorageArea.Data, key))),
            1 => WriteAsync(replica, new Change(batch => batch.DeleteRange(StorageArea.Data, key, [.. key, 0]))),
            2 => WriteAsync(replica, new LeafJoin(leaves, leaves.Survey.From(key, 2).ConvertAll(static view => view.Leaf))),
            3 or 4 => WriteAsync(replica, new LeafSave(leaves, leaves.Tracker.Unsaved())),
            5 or 6 => WriteAsync(replica, new Sweep(replica, id)),
            7 or 8 => replica.Hasher.TryUpdateAsync(() => leaves.TakeDirty(1_000, static _ => true), budget: 500),
            _ => OverwriteAsync(replica, [id], timestamp),
        };
    }

    private static async Task<TreeFixture> HashedAsync(MerkleLeavesOptions? options = null, int rows = Rows)
    {
        var replica = new TreeFixture(options: options);
        replica.Write(Enumerable.Range(0, rows));
        await CleanAsync(replica);
        replica.Settle();
        replica.Settle();
        return replica;
    }

    private static TableLeaves Described(TreeFixture replica) => replica.Leaves.Survey.Describe(Table.Value);

    private static LeafView LeafOf(TreeFixture replica, int id) => replica.Leaves.Survey.From(Key(id), 1)[0];

    private static Task CleanAsync(TreeFixture replica) => replica.KeepUntilAsync(() => Described(replica).Dirty == 0);

    private static LeafReading Scan(TreeFixture replica) =>
        LeafReading.Of(replica.Engine, Whole.Lower, Whole.Upper, default, long.MaxValue);

    private static void AssertHashIsTrue(TreeFixture replica)
    {
        var scanned = Scan(replica).Contents.Aggregate(LeafSum.Empty, static (sum, content) => sum.Plus(content.Sum));
        var answered = replica.Hash();
        Assert.Equal((scanned.Count, scanned.Hash), (answered.Count, answered.Hash));
    }

    private static Task<WriteResult> OverwriteAsync(TreeFixture replica, IEnumerable<int> ids, long timestamp) => WriteAsync(
        replica, new Change(batch => ids.ToList().ForEach(id => batch.Merge(StorageArea.Data, Key(id), TestData.Value(timestamp, "new")))));

    private static Task<WriteResult> WriteAsync(TreeFixture replica, AwaitedWrite write)
    {
        Assert.True(replica.Writer.TryEnqueue(write));
        return write.Done;
    }

    private sealed class Change(Action<StorageBatch> append) : AwaitedWrite
    {
        public override int Bytes => 1;

        public override void AppendTo(StorageBatch batch) => append(batch);
    }

    /// <summary>Removes a row and, like a sweep, supplies its leaf's new hash.</summary>
    /// <param name="view">
    /// The row's leaf. The write's precondition and the new hash both come from this one view, since the leaf may be joined
    /// with a neighbour at any time.
    /// </param>
    private sealed class Sweep(TreeFixture replica, int id, LeafView view)
        : OptimisticWrite(replica.Leaves, new LeafBasis([(view.Leaf, view.LastBatch)]))
    {
        public Sweep(TreeFixture replica, int id)
            : this(replica, id, LeafOf(replica, id))
        {
        }

        public override int Bytes => 1;

        protected override void AppendUnchanged(StorageBatch batch)
        {
            var row = new System.Buffers.ArrayBufferWriter<byte>();
            if (StoredRows.TryGet(replica.Engine, Key(id), row))
            {
                var remainder = new LeafRemainder(view.Leaf);
                remainder.Replace(Key(id), row.WrittenSpan, []);
                batch.Delete(StorageArea.Data, Key(id));
                LeafAfter = remainder.ToLeaf();
            }
        }
    }
}
