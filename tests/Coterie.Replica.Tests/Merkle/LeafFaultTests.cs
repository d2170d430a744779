using Coterie.Cluster.Transport;
using Coterie.Model.Messages;
using Coterie.Model.Time;
using Coterie.Model.Wire;
using Coterie.Replica.Merkle;
using Coterie.Replica.Trees;
using Coterie.Storage;
using Coterie.Storage.Merkle;
using static Coterie.Replica.Tests.Merkle.LeafSteps;
using static Coterie.Replica.Tests.Merkle.TreeFixture;

namespace Coterie.Replica.Tests.Merkle;

/// <summary>The upkeep of Merkle leaves keeps its limits, and loses nothing when the store refuses a step.</summary>
public sealed class LeafFaultTests
{
    private static readonly TimeSpan MaxWait = TimeSpan.FromSeconds(10);

    [Theory]
    [InlineData("budget", 1)]
    [InlineData("slow disk", 1)]
    [InlineData("full disk", 0)]
    [InlineData("stopped writer", 0)]
    [InlineData("stopped hasher", 0)]
    public async Task A_reading_of_all_leaves_hashes_only_what_it_can(string limit, int hashed)
    {
        await using var replica = await HashedAsync(rows: 2_000);
        replica.Disk.IsDamaged = (_, _) =>
        {
            replica.Time.Advance(TimeSpan.FromSeconds(limit == "slow disk" ? 2 : 0));
            replica.Disk.NoSpace = limit == "full disk";
            return false;
        };
        await (limit == "stopped writer" ? replica.Writer.StopAsync() : Task.CompletedTask);
        await (limit == "stopped hasher" ? replica.Hasher.DisposeAsync() : ValueTask.CompletedTask);

        var rehashed = await replica.Hasher.RehashAsync(() => Views(replica), limit == "budget" ? 1 : long.MaxValue).WaitAsync(MaxWait);

        Assert.Equal(hashed, rehashed.Hashed);
    }

    [Fact]
    public async Task Only_a_limited_number_of_readings_wait_for_their_turn()
    {
        await using var replica = await HashedAsync(rows: 10);
        var (waiting, turns) = (new List<Task>(), 0);
        await replica.Hasher.RehashAsync(
            () =>
            {
                waiting.AddRange(Enumerable.Range(0, 300).Select(_ => replica.Hasher.RehashAsync(Turn, budget: 1)));
                return [];
            },
            budget: 1);
        await Task.WhenAll(waiting);

        Assert.Equal(255, turns);

        IReadOnlyList<LeafView> Turn()
        {
            turns++;
            return [];
        }
    }

    [Fact]
    public async Task An_error_of_another_kind_is_not_counted_as_damage()
    {
        await using var replica = new TreeFixture();
        replica.Write([1]);
        replica.Disk.IsDamaged = static (_, _) => throw new IOException("Too many open files");

        Assert.Equal(ReplyStatus.Failed, replica.Ask(Verb.TreeHash, new TreeHashRequest(Head, [Whole]).ToBytes()).Status);
        Assert.Equal(0, replica.Counters.Corrupt.Value);
    }

    [Fact]
    public async Task A_pass_of_the_joiner_reaches_the_last_of_many_leaves_although_the_disk_was_full()
    {
        await using var replica = new TreeFixture();
        replica.Write(Enumerable.Range(0, int.MaxValue).Where(StartsLeaf).Take(600));
        var views = Views(replica);
        await WriteAsync(replica, new Change(batch =>
        {
            batch.Delete(StorageArea.Data, views[10].Start);
            batch.Delete(StorageArea.Data, views[^1].Start);
        }));
        var joiner = new LeafJoiner(replica.Engine, replica.Writer, replica.Leaves);
        replica.Disk.NoSpace = true;
        Assert.True(await joiner.StepAsync());
        replica.Disk.NoSpace = false;

        Assert.Equal((true, true, false), (await joiner.StepAsync(), await joiner.StepAsync(), await joiner.StepAsync()));
        Assert.Equal(views.Count - 2, Described(replica).Leaves);
    }

    [Fact]
    public async Task The_joiner_does_not_wait_for_a_write_that_was_not_queued()
    {
        await using var replica = await HashedAsync(rows: 30_000);
        await using var small = new TreeFixture(replica.Disk, new MerkleLeavesOptions { LeavesMax = 10 });
        await small.Writer.StopAsync();

        Assert.True(await new LeafJoiner(small.Engine, small.Writer, small.Leaves).StepAsync().WaitAsync(MaxWait));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_dropped_table_is_remembered_while_its_rows_cannot_be_deleted(bool isWriterStopped)
    {
        await using var replica = await HashedAsync(rows: 10);
        replica.Disk.FailNextSync = true;
        await (isWriterStopped ? replica.Writer.StopAsync() : Task.CompletedTask);
        replica.Truncate();

        var turns = 0;
        await replica.KeepUntilAsync(() => isWriterStopped ? ++turns > 1_000 : !replica.Disk.FailNextSync).WaitAsync(MaxWait);

        Assert.Equal([Table.Value], replica.Leaves.Survey.Tables());
    }

    [Fact]
    public async Task A_rate_of_zero_turns_the_verification_off()
    {
        await using var replica = await HashedAsync(rows: 10);
        var options = new TreeOptions { CleanRowsPerSecond = 0, CleanPassMin = TimeSpan.Zero };
        var checks = new LeafChecks(replica.Leaves, replica.Hasher, options, replica.Time, replica.Counters);
        for (var step = 0; step < 5; step++)
        {
            await checks.StepAsync(TestContext.Current.CancellationToken);
        }

        Assert.Equal(0, replica.Counters.CleanLeavesRead.Value);
    }

    /// <summary>Sweeps would otherwise skip the leaf for ever.</summary>
    [Fact]
    public async Task The_verification_corrects_a_leaf_that_does_not_know_its_oldest_tombstone()
    {
        await using var replica = new TreeFixture();
        await WriteAsync(
            replica, new Change(static batch => batch.Merge(StorageArea.Data, Key(1), TestData.Tombstone(5, new CreationTime(1)))));
        await CleanAsync(replica);
        var oldest = LeafOf(replica, 1).Sum.OldestPurgeable;
        Assert.True(replica.Leaves.TryBeginAgeScan(LeafOf(replica, 1)));
        replica.Leaves.EndAgeScan(LeafOf(replica, 1).Leaf, long.MaxValue);

        await replica.KeepUntilAsync(
            () => LeafOf(replica, 1).Sum.OldestPurgeable == oldest, new TreeOptions { CleanPassMin = TimeSpan.Zero });
    }

    [Fact]
    public async Task A_dirty_leaf_that_is_written_while_it_is_read_stays_dirty_until_the_reading_is_stored()
    {
        await using var replica = new TreeFixture();
        await OverwriteAsync(replica, Enumerable.Range(0, 2_000), timestamp: 1);
        var starting = Enumerable.Range(0, 2_000).First(StartsLeaf);
        using var snapshot = await OpenAsync(replica, 7);
        await OverwriteAsync(replica, [7], timestamp: 2);
        Assert.Equal(LeafState.Unknown, LeafOf(replica, 7).State);

        await WriteAsync(replica, new Change(batch => batch.Merge(StorageArea.Data, Key(starting), TestData.Value(2, "new", column: 2))));
        await WriteAsync(replica, RewriteOf(replica, snapshot));

        Assert.Equal(Key(starting), LeafOf(replica, starting).Start);
        Assert.Equal((LeafState.Summed, 0), (LeafOf(replica, starting).State, Described(replica).Dirty));
    }

    /// <summary>
    /// Other replicas may lack such an entry, and would then have different leaf boundaries. Each write of it must still invalidate a sweep
    /// that has already read the leaf.
    /// </summary>
    [Fact]
    public async Task An_entry_without_content_starts_no_leaf()
    {
        await using var replica = await HashedAsync(rows: 10);
        var (id, leaves) = (Enumerable.Range(10, 10_000).First(StartsLeaf), Described(replica).Leaves);
        for (var write = 0; write < 2; write++)
        {
            await WriteAsync(replica, new Change(batch => batch.Merge(StorageArea.Data, Key(id), TestData.HasRanges())));
            Assert.Equal((LeafState.Summed, replica.Leaves.CommittedBatch), (LeafOf(replica, id).State, LeafOf(replica, id).LastBatch));
        }

        Assert.Equal(leaves, Scan(replica).Contents.Count);
    }

    [Fact]
    public async Task Leaves_that_are_no_longer_neighbours_are_not_joined()
    {
        await using var replica = await HashedAsync(rows: 2_000);
        var views = Views(replica);
        await WriteAsync(replica, new LeafJoin(replica.Leaves, [views[0].Leaf, views[2].Leaf]));
        Assert.Equal(views.Count, Described(replica).Leaves);
    }
}
