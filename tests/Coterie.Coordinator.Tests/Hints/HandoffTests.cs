using Coterie.Cluster.Transport;
using Coterie.Coordinator.Hints;
using Coterie.Model.Consistency;
using Coterie.Model.Keys;
using Coterie.Model.Mutations;
using Coterie.Storage;
using Coterie.Storage.Writer;
using static Coterie.Coordinator.Tests.TestRows;

namespace Coterie.Coordinator.Tests.Hints;

/// <summary>Tests hinted handoff end to end: coordinator, messages, and the real store of the coordinator's replica (node 0).</summary>
public sealed class HandoffTests
{
    /// <summary>A very long hint window, because the mutations in these tests have creation times in 1970.</summary>
    private static readonly HintOptions Ages = new() { Window = TimeSpan.FromDays(36_500) };

    [Fact]
    public async Task A_returning_replica_gets_its_hints_in_order_and_none_are_left()
    {
        var cluster = new TestCluster(hints: Ages);
        cluster.Troubles[2] = Trouble.Dead;
        for (byte i = 0; i < 100; i++)
        {
            Assert.True((await cluster.WriteAsync(ConsistencyLevel.Quorum, $"k{i}", (RowKey(1), Value(10 + i, "x")))).Outcome.IsSuccess);
        }

        Assert.Equal(100, Assert.Single(cluster.Hints.Waiting()).Count);
        await using var replayer = cluster.CreateReplayer();
        replayer.Start(cluster.Time, static error => Assert.Fail(error.ToString()));
        cluster.Revive(2);
        await UntilAsync(cluster, () => cluster.Hints.Waiting().Count == 0);
        for (byte i = 0; i < 100; i++)
        {
            Assert.Equal(Value(10 + i, "x"), Assert.Single(cluster.Look(2, $"k{i}")!.Rows).Row.ToArray());
        }

        Assert.Equal((100, 100), (cluster.HintCounters.Stored.Value, cluster.HintCounters.Replayed.Value));
        Assert.Equal(0, HintsOnDisk(cluster));
    }

    /// <summary>A write that began before the node left may end afterwards, when no event announces the node any more.</summary>
    [Fact]
    public async Task Hints_that_are_stored_after_their_replica_has_left_go_to_the_current_replicas()
    {
        var cluster = new TestCluster(hints: Ages);
        cluster.Leave(2);
        await using var replayer = cluster.CreateReplayer();
        replayer.Start(cluster.Time, static error => Assert.Fail(error.ToString()));
        foreach (var key in new[] { "a", "b", "c" })
        {
            var mutation = TestCluster.Mutation(key, (RowKey(1), Value(10, "x")));
            Assert.True(await AwaitedHint.StoreAsync(cluster.Hints, TestReplicas.Node(2), mutation));
            await UntilAsync(cluster, () => cluster.Hints.Waiting().Count == 0);
            Assert.NotNull(cluster.Look(1, key));
        }
    }

    /// <summary>If a chunk were passed on only as a whole, a store that often refuses would get the same copies for ever.</summary>
    [Fact]
    public async Task Hints_that_were_passed_on_are_deleted_although_later_ones_cannot_be()
    {
        var cluster = new TestCluster(hints: Ages with { BytesPerTargetMax = 2_000 });
        cluster.Troubles[1] = Trouble.Dead;
        cluster.Leave(2);
        var mutation = Enumerable.Range(0, 100).Select(static key => TestCluster.Mutation($"{key}", (RowKey(1), Value(10, "x"))))
            .First(one => cluster.Maps.For("ks")!.LookupForWrite(new MutationReader(one).Token).Nodes[0] == TestReplicas.Node(0));
        Assert.True(await AwaitedHint.StoreAsync(cluster.Hints, TestReplicas.Node(1), mutation));
        var stored = 0;
        while (await AwaitedHint.StoreAsync(cluster.Hints, TestReplicas.Node(2), mutation))
        {
            stored++;
        }

        await using var replayer = cluster.CreateReplayer();
        replayer.Start(cluster.Time, static error => Assert.Fail(error.ToString()));

        // Node 1 has room for all but one.
        await UntilAsync(cluster, () => CountFor(2) == 1);
        Assert.Equal(stored, CountFor(1));

        // The last hint is tried again and again, but node 0, its first replica, gets only one copy of it.
        await UntilAsync(cluster, () => cluster.HintCounters.Dropped(HintDrop.Full) >= 10);
        Assert.Equal(3 * stored, cluster.HintCounters.Stored.Value);

        long CountFor(int node) => cluster.Hints.Waiting().FirstOrDefault(one => one.Target == TestReplicas.Node(node)).Count;
    }

    /// <summary>Copies load the store, so repeating them could keep it from ever accepting the deletion.</summary>
    [Fact]
    public async Task A_hint_whose_deletion_fails_is_passed_on_only_once()
    {
        var cluster = await WithUndeletableHintAsync();
        cluster.Leave(2);
        await using var replayer = cluster.CreateReplayer();
        replayer.Start(cluster.Time, static error => Assert.Fail(error.ToString()));
        await UntilAsync(cluster, () => DeletionsOf(cluster) >= 20);
        cluster.Troubles[0] = Trouble.None;
        await UntilAsync(cluster, () => cluster.Hints.Waiting().Count == 0);

        Assert.Equal(1 + 2, cluster.HintCounters.Stored.Value);
        Assert.NotNull(cluster.Look(1, "a"));
    }

    [Fact]
    public async Task A_hint_that_needed_no_copies_is_passed_on_after_its_replica_has_left()
    {
        var cluster = await WithUndeletableHintAsync();
        await using var replayer = cluster.CreateReplayer();
        replayer.Start(cluster.Time, static error => Assert.Fail(error.ToString()));
        await UntilAsync(cluster, () => DeletionsOf(cluster) > 0);
        Assert.Null(cluster.Look(1, "a"));

        cluster.Leave(2);

        await UntilAsync(cluster, () => cluster.HintCounters.Stored.Value >= 1 + 2);
    }

    /// <summary>The replica must be able to refuse it if the row has begun to move since.</summary>
    [Fact]
    public async Task A_hint_is_sent_with_the_epoch_by_which_it_was_routed()
    {
        var cluster = new TestCluster(hints: Ages);
        cluster.Troubles[2] = Trouble.Dead;
        await cluster.WriteAsync(ConsistencyLevel.Quorum, "a", (RowKey(1), Value(10, "x")));
        cluster.AdvanceEpoch();
        await using var replayer = cluster.CreateReplayer();
        replayer.Start(cluster.Time, static error => Assert.Fail(error.ToString()));
        cluster.Revive(2);
        await UntilAsync(cluster, () => cluster.Hints.Waiting().Count == 0);

        Assert.Contains((Verb.Replay, cluster.Current.Epoch), cluster.Routed);
    }

    [Theory]
    [InlineData(Trouble.Silent)]
    [InlineData(Trouble.Failing)]
    [InlineData(Trouble.Overloaded)]
    [InlineData(Trouble.Unreachable)]
    public async Task A_replica_that_did_not_acknowledge_gets_a_hint_also_after_the_client_was_answered(Trouble trouble)
    {
        var cluster = new TestCluster(hints: Ages) { TroubledVerb = Verb.Mutate };
        cluster.Troubles[2] = trouble;
        var mutation = cluster.Request(ConsistencyLevel.Quorum, "a", (RowKey(1), Value(10, "x")));
        Assert.True((await cluster.Writes.WriteAsync(mutation)).Outcome.IsSuccess);

        // The caller owns its buffer again and may overwrite it.
        System.Runtime.InteropServices.MemoryMarshal.AsMemory(mutation.Mutation).Span.Fill(0xEE);
        cluster.Release();
        Assert.Equal(1, Assert.Single(cluster.Hints.Waiting()).Count);
        cluster.Troubles.Clear();
        await using var replayer = cluster.CreateReplayer();
        replayer.Start(cluster.Time, static error => Assert.Fail(error.ToString()));
        await UntilAsync(cluster, () => cluster.Hints.Waiting().Count == 0);
        Assert.Equal(Value(10, "x"), Assert.Single(cluster.Look(2, "a")!.Rows).Row.ToArray());
        await UntilAsync(cluster, () => cluster.Writes.Held == 0);
    }

    [Fact]
    public async Task A_slow_replica_that_acknowledges_before_the_timeout_gets_no_hint()
    {
        var cluster = new TestCluster(hints: Ages);
        cluster.Troubles[2] = Trouble.Slow;
        Assert.True((await cluster.WriteAsync(ConsistencyLevel.Quorum, "a", (RowKey(1), Value(10, "x")))).Outcome.IsSuccess);
        cluster.Release();
        Assert.Empty(cluster.Hints.Waiting());
    }

    [Fact]
    public async Task A_hint_for_a_dropped_table_is_discarded()
    {
        var cluster = new TestCluster(hints: Ages);
        cluster.Troubles[2] = Trouble.Dead;
        await cluster.WriteAsync(ConsistencyLevel.Quorum, "a", (RowKey(1), Value(10, "x")));
        cluster.DropTable();
        cluster.Revive(2);
        await using var replayer = cluster.CreateReplayer();
        replayer.Start(cluster.Time, static error => Assert.Fail(error.ToString()));
        await UntilAsync(cluster, () => cluster.Hints.Waiting().Count == 0);
        Assert.Equal(1, cluster.HintCounters.Dropped(HintDrop.Stale));
        Assert.DoesNotContain(cluster.Sent, sent => sent.Verb == Verb.Replay);
    }

    [Fact]
    public async Task A_corrupt_hint_is_skipped_and_counted_and_the_rest_are_delivered()
    {
        var cluster = new TestCluster(hints: Ages);
        cluster.Troubles[2] = Trouble.Dead;
        await cluster.WriteAsync(ConsistencyLevel.Quorum, "a", (RowKey(1), Value(10, "x")));
        await cluster.WriteAsync(ConsistencyLevel.Quorum, "b", (RowKey(1), Value(10, "y")));
        await DamageFirstAsync(cluster);
        cluster.Revive(2);
        await using var replayer = cluster.CreateReplayer();
        replayer.Start(cluster.Time, static error => Assert.Fail(error.ToString()));
        await UntilAsync(cluster, () => cluster.Hints.Waiting().Count == 0);
        Assert.Equal(1, cluster.HintCounters.Dropped(HintDrop.Corrupt));
        Assert.Null(cluster.Look(2, "a"));
        Assert.NotNull(cluster.Look(2, "b"));
    }

    [Fact]
    public async Task Pending_hint_counts_are_exact_after_a_restart()
    {
        var cluster = new TestCluster(hints: Ages);
        cluster.Troubles[1] = Trouble.Dead;
        cluster.Troubles[2] = Trouble.Dead;
        await cluster.WriteAsync(ConsistencyLevel.One, "a", (RowKey(1), Value(10, "x")));
        await cluster.WriteAsync(ConsistencyLevel.One, "bb", (RowKey(1), Value(10, "y")));
        var again = cluster.KeeperAfterRestart(Ages, new HintCounters());
        await again.LoadAsync(TimeSpan.FromSeconds(1));
        Assert.Equal(2, again.Waiting().Count);
        Assert.Equal(cluster.Hints.Waiting(), again.Waiting());
    }

    [Fact]
    public async Task At_ANY_a_durable_hint_is_enough_and_nothing_less_is()
    {
        var cluster = new TestCluster(hints: Ages);
        for (var node = 1; node < 3; node++)
        {
            cluster.Troubles[node] = Trouble.Dead;
        }

        // The coordinator's own replica rejects mutations, but its store accepts hints.
        cluster.TroubledVerb = Verb.Mutate;
        cluster.Troubles[0] = Trouble.Failing;
        var any = await cluster.WriteAsync(ConsistencyLevel.Any, "a", (RowKey(1), Value(10, "x")));
        Assert.Equal((RequestResult.Success, 0), (any.Outcome.Result, any.Outcome.Answered));
        Assert.Equal(3, cluster.Hints.Waiting().Count);
        var one = await cluster.WriteAsync(ConsistencyLevel.One, "b", (RowKey(1), Value(10, "x")));
        Assert.Equal(RequestResult.Failure, one.Outcome.Result);

        cluster.Replica(0).WritesEnd = WriteResult.Full;
        Assert.False((await cluster.WriteAsync(ConsistencyLevel.Any, "c", (RowKey(1), Value(10, "x")))).Outcome.IsSuccess);
    }

    [Fact]
    public async Task A_write_at_ANY_is_unavailable_without_live_replicas_or_hints()
    {
        var cluster = new TestCluster("bb", hints: Ages with { Window = TimeSpan.Zero });
        cluster.Troubles[0] = cluster.Troubles[1] = Trouble.Dead;
        var any = await cluster.WriteAsync(ConsistencyLevel.Any, "a", (RowKey(1), Value(10, "x")));
        Assert.Equal(new RequestOutcome(RequestResult.Unavailable, 1, 0, 0, false), any.Outcome);
        Assert.Equal(2, cluster.HintCounters.Dropped(HintDrop.Off));
    }

    [Fact]
    public async Task Over_the_cap_hints_are_dropped_and_counted_and_writes_go_on()
    {
        var cluster = new TestCluster(hints: Ages with { BytesPerTargetMax = 500 });
        cluster.Troubles[2] = Trouble.Dead;
        for (var i = 0; i < 20; i++)
        {
            Assert.True((await cluster.WriteAsync(ConsistencyLevel.Quorum, $"k{i}", (RowKey(1), Value(10, "x")))).Outcome.IsSuccess);
        }

        var waiting = Assert.Single(cluster.Hints.Waiting());
        Assert.InRange(waiting.Bytes, 400, 500);
        Assert.Equal(20, waiting.Count + cluster.HintCounters.Dropped(HintDrop.Full));
    }

    internal static async Task UntilAsync(TestCluster cluster, Func<bool> condition, TimeSpan? step = null)
    {
        using var maxWait = new CancellationTokenSource(TimeSpan.FromSeconds(30));
        while (!condition())
        {
            Assert.False(maxWait.IsCancellationRequested, "not within 30 s");
            cluster.Time.Advance(step ?? TimeSpan.FromMilliseconds(100));
            await Task.Yield();
        }
    }

    /// <summary>Returns a cluster with one hint for node 2, whose store refuses to delete hints.</summary>
    private static async Task<TestCluster> WithUndeletableHintAsync()
    {
        var cluster = new TestCluster(hints: Ages) { TroubledVerb = Verb.HintForget };
        (cluster.Troubles[0], cluster.Troubles[2]) = (Trouble.Overloaded, Trouble.None);
        var mutation = TestCluster.Mutation("a", (RowKey(1), Value(10, "x")));
        Assert.True(await AwaitedHint.StoreAsync(cluster.Hints, TestReplicas.Node(2), mutation));
        return cluster;
    }

    private static int DeletionsOf(TestCluster cluster)
    {
        lock (cluster.Sent)
        {
            return cluster.Sent.Count(static sent => sent.Verb == Verb.HintForget);
        }
    }

    private static int HintsOnDisk(TestCluster cluster)
    {
        using var cursor = cluster.Replica(0).Engine.Scan(StorageArea.Hints, HintKey.HintsLower, HintKey.BatchesUpper, reverse: false);
        var count = 0;
        while (cursor.MoveNext())
        {
            count++;
        }

        return count;
    }

    private static async Task DamageFirstAsync(TestCluster cluster)
    {
        var engine = cluster.Replica(0).Engine;
        byte[] key;
        byte[] value;
        using (var cursor = engine.Scan(StorageArea.Hints, HintKey.HintsLower, HintKey.HintsUpper, reverse: false))
        {
            Assert.True(cursor.MoveNext());
            (key, value) = (cursor.Key.ToArray(), cursor.Value.ToArray());
        }

        value[^3] ^= 0xFF;
        value[8] ^= 0xFF;
        var batch = new StorageBatch();
        batch.Put(StorageArea.Hints, key, value);
        await engine.CommitAsync(batch);
    }
}
