using Coterie.Model.Deletes;
using Coterie.Model.Keys;
using Coterie.Model.Time;
using Coterie.Replica.Deletes;
using Coterie.Replica.Merkle;
using Coterie.Replica.Tests.Merkle;
using Coterie.Storage;
using Coterie.Storage.Merkle;
using Coterie.Storage.Writer;
using static Coterie.Replica.Tests.TestData;

namespace Coterie.Replica.Tests.Deletes;

/// <summary>Tests sweeps of a table with many Merkle tree leaves, which are read in several passes.</summary>
public sealed class LeafSweepTests : IAsyncLifetime, IStorageWriter
{
    private const int Rows = 30_000;
    private static readonly CreationTime Horizon = new(1_000);
    private static readonly CreationTime Old = new(999);
    private readonly TreeFixture _replica = new();
    private readonly MerkleCounters _counters = new();
    private Action? _beforeSweep;

    public ValueTask InitializeAsync() => ValueTask.CompletedTask;

    public ValueTask DisposeAsync() => _replica.DisposeAsync();

    [Fact]
    public async Task Old_tombstones_are_swept_and_leaf_hashes_stay_correct()
    {
        await FillAsync(IsOld);
        Assert.True(await SweepAsync(new FixedRule(Horizon)));
        Assert.Equal(KeysWhere(static id => !IsOld(id)), Keys());
        Assert.Equal(0, _replica.Leaves.Survey.Describe(TreeFixture.Table.Value).Dirty);
        await AssertHashesAreTrueAsync();

        // Leaves without old tombstones were not read.
        var read = _counters.RowsRead.Value;
        Assert.InRange(read, Rows / 8, Rows * 3 / 4);
        Assert.True(await SweepAsync(new FixedRule(Horizon)));
        Assert.Equal(read, _counters.RowsRead.Value);
    }

    /// <summary>A sum that kept or lost the wrong rows could equal that of a replica on which a late write has survived the sweep.</summary>
    [Fact]
    public async Task A_sweep_gives_summed_leaves_the_hashes_of_their_remaining_rows_without_another_reading()
    {
        await FillAsync(static _ => false);
        var deletes = Enumerable.Range(0, Rows).Where(static id => id % 10 == 0)
            .Select(static id => new TreeFixture.ClientWrite(TreeFixture.Key(id), Tombstone(6, Old))).ToList();
        foreach (var some in deletes.Chunk(500))
        {
            Assert.All(some, write => Assert.True(_replica.Writer.TryEnqueue(write)));
            await some[^1].Result;
        }

        Assert.True(_replica.Hash().IsSummed);
        var read = _replica.Counters.RowsRead.Value;

        Assert.True(await SweepAsync(new FixedRule(Horizon)));

        Assert.Equal(KeysWhere(static id => id % 10 != 0), Keys());
        var rows = LeafReading.Of(_replica.Engine, TreeFixture.Whole.Lower, TreeFixture.Whole.Upper, Horizon, long.MaxValue).Total;
        Assert.Equal((rows.Hash, rows.Count, false), _replica.Hash() is var hash ? (hash.Hash, hash.Count, hash.IsSummed) : default);
        Assert.InRange(_replica.Counters.RowsRead.Value - read, 0, Rows / 20);
        await AssertHashesAreTrueAsync();
    }

    [Fact]
    public async Task A_sweep_of_a_part_of_a_summed_leaf_does_not_give_it_the_hash_of_that_part()
    {
        await FillAsync(static _ => false);
        var leaf = LeafSteps.LeafOf(_replica, 7);
        var keys = Enumerable.Range(0, Rows).Select(static id => TreeFixture.Key(id))
            .Where(key => new KeyRange(leaf.Start, leaf.End).Contains(key))
            .Order(ByteOrder.Instance).ToList();
        await LeafSteps.WriteAsync(_replica, new LeafSteps.Change(batch => batch.Merge(StorageArea.Data, keys[0], Tombstone(6, Old))));

        Assert.True(await SweepAsync(new FixedRule(Horizon), new KeyRange(leaf.Start, keys[^1])));

        Assert.Equal(Rows - 1, Keys().Count);
        LeafSteps.AssertHashIsTrue(_replica);
    }

    [Fact]
    public async Task A_write_between_the_sweeps_read_and_its_removal_survives()
    {
        await FillAsync(IsOld);
        var old = Enumerable.Range(0, Rows).Where(IsOld).ToList();
        var written = new HashSet<int>();
        _beforeSweep = () =>
        {
            foreach (var id in old.Where((_, i) => i % 50 == written.Count % 50).Take(20).Where(written.Add).ToList())
            {
                Assert.True(_replica.Writer.TryEnqueue(new TreeFixture.ClientWrite(TreeFixture.Key(id), Value(9, "new"))));
            }
        };
        Assert.True(await SweepAsync(new FixedRule(Horizon)));
        Assert.InRange(written.Count, 100, old.Count);
        Assert.Equal(KeysWhere(id => !IsOld(id) || written.Contains(id)), Keys());
        await AssertHashesAreTrueAsync();
    }

    [Fact]
    public async Task A_sweep_uses_the_horizon_it_began_with()
    {
        await FillAsync(static id => id % 2 == 0);

        // The replica refuses stale repairs only up to the horizon at which the sweep began, so the sweep must not use the later horizon.
        Assert.True(await SweepAsync(new FixedRule(Horizon) { Begun = Old }));
        Assert.Equal(Rows, Keys().Count);
    }

    [Fact]
    public async Task Leaves_within_one_partition_are_swept_under_its_deletion_which_goes_last()
    {
        await FillAsync(IsOld);
        var partition = TreeFixture.Key(1)[..^2];
        var entries = new List<(byte[] Key, byte[] Row)> { ([.. partition, .. EntryKey.Header], Deletion(5, Old)) };
        for (var i = 0; i < 5_000; i++)
        {
            entries.Add(([.. partition, (byte)EntryKind.Row, 9, (byte)(i >> 8), (byte)i], i % 3 == 0 ? Tombstone(6, Old) : Value(i % 3 == 1 ? 4 : 6, "v")));
        }

        Write(entries);
        await CleanAsync();
        Assert.True(await SweepAsync(new FixedRule(Horizon)));
        var left = Keys().Where(key => key.StartsWith(Convert.ToHexString(partition), StringComparison.Ordinal)).ToList();
        Assert.Equal(entries.Skip(1).Where((_, i) => i % 3 == 2).Select(static entry => Convert.ToHexString(entry.Key)), left);
        await AssertHashesAreTrueAsync();
    }

    [Fact]
    public async Task A_leaf_after_skipped_leaves_is_swept_under_its_partitions_deletion()
    {
        await FillAsync(IsOld);
        var partition = TreeFixture.Key(Enumerable.Range(0, Rows).First(static id => (TreeFixture.Key(id)[4] & 0x3F) == 0x30))[..^2];
        var rows = Enumerable.Range(0, 5_000).Select(i => (Key: (byte[])[.. partition, (byte)EntryKind.Row, 9, (byte)(i >> 8), (byte)i], Row: Value(i % 2 == 0 ? 4 : 6, "v"))).ToList();
        Write([([.. partition, .. EntryKey.Header], Deletion(5, Horizon)), .. rows]);
        Write(rows.Where(static (_, i) => i > 2_500 && i % 2 == 1).Select(static row => (row.Key, Tombstone(7, Old))));
        await CleanAsync();
        Assert.True(await SweepAsync(new FixedRule(Horizon)));

        // Only leaves with old tombstones were read.
        var left = Keys().ToHashSet();
        Assert.Contains(Convert.ToHexString(rows[0].Key), left);
        Assert.DoesNotContain(rows.Skip(2_501), row => left.Contains(Convert.ToHexString(row.Key)));
        await AssertHashesAreTrueAsync();
    }

    bool IStorageWriter.TryEnqueue(IPendingWrite write)
    {
        _beforeSweep?.Invoke();
        return _replica.Writer.TryEnqueue(write);
    }

    /// <summary>Whether the row is an old tombstone: true for every fourth row in one half of the token ring, and for no other row.</summary>
    private static bool IsOld(int id) => id % 4 == 0 && (TreeFixture.Key(id)[4] & 0x20) == 0;

    private static List<string> KeysWhere(Func<int, bool> isThere) =>
        [.. Enumerable.Range(0, Rows).Where(isThere).Select(static id => Convert.ToHexString(TreeFixture.Key(id))).Order(StringComparer.Ordinal)];

    private async Task FillAsync(Func<int, bool> isOld)
    {
        Write(Enumerable.Range(0, Rows).Select(id => (TreeFixture.Key(id), isOld(id) ? Tombstone(5, Old) : Value(5, $"v{id}"))));
        await CleanAsync();
        Assert.True(_replica.Leaves.Survey.Describe(TreeFixture.Table.Value).Leaves > 70);
    }

    private void Write(IEnumerable<(byte[] Key, byte[] Row)> entries)
    {
        foreach (var some in entries.Chunk(1_000))
        {
            Assert.Equal(Cluster.Transport.ReplyStatus.Ok, _replica.Ask(Cluster.Transport.Verb.TreeRepair, TreeFixture.Repair(some)).Status);
        }
    }

    private Task CleanAsync() => _replica.KeepUntilAsync(() => _replica.Leaves.Survey.Describe(TreeFixture.Table.Value).Dirty == 0);

    private Task<bool> SweepAsync(SweepRule rule, KeyRange? range = null) =>
        new LeafSweep(new Sweeper(_replica.Engine, this, _replica.Leaves, _replica.Horizons), _replica.Leaves, _counters)
            .SweepAsync(rule, range ?? TreeFixture.Whole, CancellationToken.None);

    private List<string> Keys()
    {
        var keys = new List<string>();
        using var cursor = _replica.Engine.Scan(StorageArea.Data, TreeFixture.Whole.Lower, TreeFixture.Whole.Upper, reverse: false);
        while (cursor.MoveNext())
        {
            keys.Add(Convert.ToHexString(cursor.Key));
        }

        return keys;
    }

    private async Task AssertHashesAreTrueAsync()
    {
        foreach (var view in _replica.Leaves.Survey.HashedFrom(TreeFixture.Whole.Lower, long.MaxValue).Where(view => view.State == LeafState.Clean))
        {
            var content = Assert.Single(LeafReading.Of(_replica.Engine, view.Start, view.End, Horizon, long.MaxValue).Contents).Sum;
            Assert.Equal((content.Hash, content.Count), (view.Sum.Hash, view.Sum.Count));
            Assert.True(content.OldestPurgeable >= Horizon.Milliseconds && view.Sum.OldestPurgeable <= content.OldestPurgeable);
        }

        await CleanAsync();
    }

    private sealed class FixedRule(CreationTime horizon) : SweepRule
    {
        public CreationTime? Begun { get; init; }

        public override PurgeLimit? Limit => horizon;

        protected override Task<PurgeLimit> SecureAsync() => Task.FromResult<PurgeLimit>(Begun ?? horizon);
    }
}
