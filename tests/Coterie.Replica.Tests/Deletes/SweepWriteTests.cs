using Coterie.Model.Keys;
using Coterie.Replica.Deletes;
using Coterie.Storage;
using Coterie.Storage.Writer;
using static Coterie.Replica.Tests.ReplicaFixture;
using static Coterie.Replica.Tests.TestData;

namespace Coterie.Replica.Tests.Deletes;

/// <summary>Tests a sweep's write against changes that its read did not see, also in its own batch.</summary>
public sealed class SweepWriteTests : SweepFixture
{
    private static readonly byte[] Live = Value(9, "live", column: 2);

    [Fact]
    public async Task A_write_that_was_not_yet_visible_to_the_read_is_kept()
    {
        await PutAsync("a", (RowKey(1), Tombstone(5, Old)), (RowKey(1), Live));
        Assert.Equal(1, await SettleAsync(static _ => { }, [new(KeyOf(1), null)], isVisible: false));
        Assert.Equal(Live, Row("a", RowKey(1)));
    }

    [Theory]
    [InlineData(3)]
    [InlineData(9)]
    public async Task Rows_of_a_range_that_the_same_batch_removes_are_not_written_back(byte end)
    {
        byte[] rows = [1, 2, 3];
        await WriteAsync(rows.SelectMany(static row => new[] { (KeyOf(row), Tombstone(5, Old)), (KeyOf(row), Live) }));

        await SettleAsync(
            batch => batch.DeleteRange(StorageArea.Data, [.. KeyOf(1), 0], KeyOf(end)),
            [.. rows.Select(static row => new SweptEntry(KeyOf(row), Live))]);

        Assert.Equal([Live, null, end == 3 ? Live : null], rows.Select(row => Row("a", RowKey(row))));
    }

    [Fact]
    public async Task A_removal_of_the_same_keys_in_another_area_does_not_affect_the_rows()
    {
        await PutAsync("a", (RowKey(1), Tombstone(5, Old)), (RowKey(1), Live));

        // Only a write that is not yet visible makes the sweep look at the rest of its batch.
        await SettleAsync(
            static batch => batch.DeleteRange(StorageArea.Hints, KeyOf(1), KeyOf(2)), [new(KeyOf(1), Live)], isVisible: false);
        Assert.Equal(Live, Row("a", RowKey(1)));
    }

    [Fact]
    public async Task A_row_that_is_not_cached_is_not_judged_by_its_latest_change_alone()
    {
        await PutAsync("a", (RowKey(1), Tombstone(5, Old)), (RowKey(1), Live));
        _replica.Disk.IsCold = static () => true;

        var key = KeyOf(1);
        Assert.Equal(0, await SettleAsync(batch => batch.Merge(StorageArea.Data, key, Tombstone(6, Old)), [new(key, Live)]));

        await SweepAllAsync();
        Assert.Equal(Live, Row("a", RowKey(1)));
    }

    [Fact]
    public async Task Entries_that_another_sweep_removed_are_settled()
    {
        await PutAsync("a", (RowKey(2), Live));
        SweptEntry[] gone = [Header(Deletion(5, Old)), new(KeyOf(1), null)];
        Assert.Equal(2, await SettleAsync(static batch => batch.Merge(StorageArea.Data, KeyOf(1), Live), gone));
        Assert.Equal(Live, Row("a", RowKey(1)));
    }

    [Fact]
    public async Task A_partition_tombstone_that_changed_since_its_rows_were_swept_stays()
    {
        await PutAsync("a", (EntryKey.Header.ToArray(), Deletion(5, Old)), (RowKey(1), Value(6, "deleted later")));
        var read = Header(Deletion(5, Old));

        Assert.Equal(0, await SettleAsync(batch => batch.Merge(StorageArea.Data, read.Key, Deletion(7, Old)), [read]));

        Assert.Equal(Deletion(7, Old), Row("a", EntryKey.Header.ToArray()));
    }

    private static byte[] KeyOf(byte row) => [.. Prefix("a"), .. RowKey(row)];

    private static SweptEntry Header(byte[] seen) => new([.. Prefix("a"), .. EntryKey.Header], null) { Last = new LastEntry(seen, null) };

    /// <summary>Writes the entries in one batch with other changes, and returns how many of them are settled.</summary>
    private async Task<int> SettleAsync(Action<StorageBatch> others, SweptEntry[] entries, bool isVisible = true)
    {
        var basis = _leaves.Survey.BasisOf(KeyRange.Of(Table).Lower, KeyRange.Of(Table).Upper);
        var sweep = new SweepWrite(_engine, _leaves, basis, isVisible, new SweepScope(_sweeper.RuleOf(Table, Group), Cut), entries);
        var both = new Together(others, sweep);
        Assert.True(_writer.TryEnqueue(both));
        Assert.Equal(WriteResult.Durable, await both.Done);
        return sweep.Settled;
    }

    private sealed class Together(Action<StorageBatch> others, SweepWrite sweep) : AwaitedWrite
    {
        public override int Bytes => sweep.Bytes;

        public override void AppendTo(StorageBatch batch)
        {
            others(batch);
            sweep.AppendTo(batch);
        }
    }
}
