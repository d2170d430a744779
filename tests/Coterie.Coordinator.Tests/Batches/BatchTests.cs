using Coterie.Cluster.Transport;
using Coterie.Coordinator.Batches;
using Coterie.Coordinator.Hints;
using Coterie.Coordinator.Tests.Hints;
using Coterie.Model;
using Coterie.Model.Consistency;
using Coterie.Model.Keys;
using Coterie.Model.Messages;
using Coterie.Model.Wire;
using Coterie.Storage;
using static Coterie.Coordinator.Tests.TestRows;

namespace Coterie.Coordinator.Tests.Batches;

/// <summary>Tests logged batches end to end: coordinator, messages and real stores.</summary>
public sealed class BatchTests
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(2);
    private static readonly HintOptions Ages = new() { Window = TimeSpan.FromDays(36_500) };

    [Fact]
    public async Task A_batch_is_logged_on_two_nodes_before_it_is_sent_and_removed_afterwards()
    {
        var cluster = new TestCluster(hints: Ages);
        var batches = cluster.CreateBatches(new TestIds());
        var outcome = await batches.WriteAsync(Two(cluster, ConsistencyLevel.Quorum), Timeout);
        Assert.True(outcome.Stored);
        Assert.All(outcome.Outcomes, one => Assert.True(one.Outcome.IsSuccess));
        Assert.Equal(2, cluster.Sent.TakeWhile(sent => sent.Verb == Verb.BatchStore).Count());
        Assert.Equal([0, 0, 0], Kept(cluster));
        Assert.Equal(2, cluster.Sent.Count(sent => sent.Verb == Verb.BatchForget));
    }

    [Fact]
    public async Task A_batch_is_logged_on_another_node_if_the_second_one_fails()
    {
        var cluster = new TestCluster(hints: Ages) { TroubledVerb = Verb.BatchStore };
        cluster.Troubles[1] = Trouble.Failing;
        Assert.True((await cluster.CreateBatches(new TestIds()).WriteAsync(Two(cluster, ConsistencyLevel.Quorum), Timeout)).Stored);
    }

    [Fact]
    public async Task A_batch_that_cannot_be_logged_is_not_sent()
    {
        var cluster = new TestCluster(hints: Ages) { TroubledVerb = Verb.BatchStore };
        cluster.Troubles[1] = cluster.Troubles[2] = Trouble.Failing;
        var outcome = await cluster.CreateBatches(new TestIds()).WriteAsync(Two(cluster, ConsistencyLevel.One), Timeout);
        Assert.False(outcome.Stored);
        Assert.DoesNotContain(cluster.Sent, sent => sent.Verb == Verb.Mutate);
        Assert.Equal([1, 0, 0], Kept(cluster));
        Assert.Equal(1, cluster.HintCounters.BatchesRefused.Value);
    }

    /// <summary>A coordinator that was paused learns only after the replay has begun that no second node has stored the batch.</summary>
    [Fact]
    public async Task A_batch_whose_replay_has_begun_is_finished_although_its_coordinator_gives_up()
    {
        var cluster = new TestCluster("aa", hints: Ages with { Window = TimeSpan.Zero });
        cluster.Troubles[1] = Trouble.Silent;
        var writing = cluster.CreateBatches(new TestIds()).WriteAsync(Two(cluster, ConsistencyLevel.One), Timeout);
        cluster.Troubles[1] = Trouble.Overloaded;
        await using var replayer = cluster.CreateBatchReplayer(0);
        replayer.Start(cluster.Time, static error => Assert.Fail(error.ToString()));
        await HandoffTests.UntilAsync(cluster, () => cluster.HintCounters.Dropped(HintDrop.Off) >= 2);

        cluster.Release();
        Assert.False((await writing).Stored);
        cluster.Troubles[1] = Trouble.None;

        await HandoffTests.UntilAsync(cluster, () => cluster.HintCounters.BatchesReplayed.Value > 0);
        Assert.NotNull(cluster.Look(1, "a"));
        Assert.NotNull(cluster.Look(1, "b"));
    }

    [Fact]
    public async Task A_coordinator_without_live_peers_logs_the_batch_alone()
    {
        var cluster = new TestCluster(hints: Ages);
        cluster.Troubles[1] = cluster.Troubles[2] = Trouble.Dead;
        Assert.True((await cluster.CreateBatches(new TestIds()).WriteAsync(Two(cluster, ConsistencyLevel.One), Timeout)).Stored);
    }

    [Fact]
    public async Task Unavailable_is_reported_before_the_batch_is_logged()
    {
        var cluster = new TestCluster(hints: Ages);
        cluster.Troubles[1] = cluster.Troubles[2] = Trouble.Dead;
        var outcome = await cluster.CreateBatches(new TestIds()).WriteAsync(Two(cluster, ConsistencyLevel.Quorum), Timeout);
        Assert.Null(outcome.Stored);
        Assert.Equal(new RequestOutcome(RequestResult.Unavailable, 2, 1, 0, false), Assert.Single(outcome.Outcomes).Outcome);
        Assert.Empty(cluster.Sent);
    }

    [Fact]
    public async Task A_batch_that_is_too_large_is_refused()
    {
        var cluster = new TestCluster(hints: Ages);
        var large = cluster.Request(ConsistencyLevel.One, "a", (RowKey(1), Value(1, new string('x', Limits.BatchRecordBytesMax / 2))));
        await Assert.ThrowsAsync<OverLimitException>(async () => await cluster.CreateBatches(new TestIds()).WriteAsync([large, large], Timeout));
        Assert.Empty(cluster.Sent);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    public async Task A_batch_whose_coordinator_died_is_replayed_by_either_batchlog_node(int holder)
    {
        var cluster = new TestCluster(hints: Ages);
        var mutations = Two(cluster, ConsistencyLevel.Quorum).Select(request => request.Mutation).ToList();
        var record = new BatchRecord(new TestIds().NextGuid(), [TestReplicas.Node(0), TestReplicas.Node(1)], mutations).ToBytes();
        Assert.Equal(ReplyStatus.Ok, cluster.Replica(0).Handle(Verb.BatchStore, record).Status);
        Assert.Equal(ReplyStatus.Ok, cluster.Replica(1).Handle(Verb.BatchStore, record).Status);
        cluster.From = holder;
        cluster.Troubles[2] = Trouble.Dead;
        cluster.AdvanceEpoch();
        await using var replayer = cluster.CreateBatchReplayer(holder);
        replayer.Start(cluster.Time, static error => Assert.Fail(error.ToString()));
        await HandoffTests.UntilAsync(cluster, () => Kept(cluster).Sum() == 0);
        foreach (var node in new[] { 0, 1 })
        {
            Assert.NotNull(cluster.Look(node, "a"));
            Assert.NotNull(cluster.Look(node, "b"));
        }

        Assert.Equal(2, Assert.Single(cluster.Hints.Waiting()).Count);
        Assert.Equal(1, cluster.HintCounters.BatchesReplayed.Value);
        Assert.Equal(Enumerable.Repeat((Verb.Replay, cluster.Current.Epoch), 4), cluster.Routed);
    }

    [Fact]
    public async Task A_backlog_of_several_chunks_is_replayed_without_a_pause()
    {
        const int Count = 3 * Limits.BatchesReplayedMax;
        var (cluster, ids) = (new TestCluster(hints: Ages), new TestIds());
        for (var i = 0; i < Count; i++)
        {
            var record = new BatchRecord(ids.NextGuid(), [TestReplicas.Node(0)], [TestCluster.Mutation("a", (RowKey(1), Value(10, "x")))]);
            Assert.Equal(ReplyStatus.Ok, cluster.Replica(0).Handle(Verb.BatchStore, record.ToBytes()).Status);
        }

        cluster.Time.Advance(2 * Timeout);
        await using var replayer = cluster.CreateBatchReplayer(0);
        replayer.Start(cluster.Time, static error => Assert.Fail(error.ToString()));

        await HandoffTests.UntilAsync(cluster, () => Kept(cluster).Sum() == 0, step: TimeSpan.Zero);
        Assert.Equal(Count, cluster.HintCounters.BatchesReplayed.Value);
    }

    [Fact]
    public async Task A_batch_with_an_expired_mutation_replays_the_rest_and_counts_as_too_late()
    {
        var cluster = new TestCluster(hints: Ages);
        var old = TestCluster.Mutation(TimeSpan.FromDays(11), "a", (RowKey(1), Value(10, "x")));
        var young = TestCluster.Mutation(TimeSpan.FromDays(9), "b", (RowKey(1), Value(10, "y")));
        var record = new BatchRecord(new TestIds().NextGuid(), [TestReplicas.Node(0)], [old, young]).ToBytes();
        Assert.Equal(ReplyStatus.Ok, cluster.Replica(0).Handle(Verb.BatchStore, record).Status);
        await using var replayer = cluster.CreateBatchReplayer(0);
        replayer.Start(cluster.Time, static error => Assert.Fail(error.ToString()));
        await HandoffTests.UntilAsync(cluster, () => Kept(cluster).Sum() == 0);
        Assert.Null(cluster.Look(0, "a"));
        Assert.NotNull(cluster.Look(0, "b"));
        var counters = cluster.HintCounters;
        Assert.Equal((1, 0, 0), (counters.BatchesTooLate.Value, counters.BatchesReplayed.Value, counters.BatchesDropped.Value));
    }

    [Fact]
    public void A_mutation_is_too_late_if_no_replica_applied_it_and_one_never_will()
    {
        Assert.True(BatchReplayCore.IsTooLate([ReplicaReplayResult.Gone, ReplicaReplayResult.Hinted]));
        Assert.False(BatchReplayCore.IsTooLate([ReplicaReplayResult.Gone, ReplicaReplayResult.Applied]));
        Assert.False(BatchReplayCore.IsTooLate([ReplicaReplayResult.Hinted, ReplicaReplayResult.Hinted]));
    }

    [Fact]
    public void A_mutation_is_done_if_applied_or_hinted_everywhere_or_on_two_disks_with_hints_over_their_limits()
    {
        Assert.True(BatchReplayCore.IsSettled([ReplicaReplayResult.Applied, ReplicaReplayResult.Hinted, ReplicaReplayResult.Gone]));
        Assert.True(BatchReplayCore.IsSettled([ReplicaReplayResult.Hinted, ReplicaReplayResult.Hinted]));
        Assert.True(BatchReplayCore.IsSettled([ReplicaReplayResult.Applied, ReplicaReplayResult.Applied, ReplicaReplayResult.Missed]));
        Assert.True(BatchReplayCore.IsSettled([ReplicaReplayResult.Applied, ReplicaReplayResult.Hinted, ReplicaReplayResult.Missed]));
        Assert.False(BatchReplayCore.IsSettled([ReplicaReplayResult.Applied, ReplicaReplayResult.Missed]));
        Assert.False(BatchReplayCore.IsSettled([ReplicaReplayResult.Hinted, ReplicaReplayResult.Hinted, ReplicaReplayResult.Missed]));
        Assert.False(BatchReplayCore.IsSettled([ReplicaReplayResult.Hinted, ReplicaReplayResult.Missed]));
        Assert.False(BatchReplayCore.IsSettled([ReplicaReplayResult.Refused, ReplicaReplayResult.Refused]));
        Assert.True(BatchReplayCore.IsHopeless([ReplicaReplayResult.Refused, ReplicaReplayResult.Refused], isTooOld: true));
        Assert.False(BatchReplayCore.IsHopeless([ReplicaReplayResult.Refused, ReplicaReplayResult.Refused], isTooOld: false));
        Assert.False(BatchReplayCore.IsHopeless([ReplicaReplayResult.Refused, ReplicaReplayResult.Missed], isTooOld: true));
    }

    private static Coordinator.Writes.WriteRequest[] Two(TestCluster cluster, ConsistencyLevel level) =>
        [cluster.Request(level, "a", (RowKey(1), Value(10, "x"))), cluster.Request(level, "b", (RowKey(1), Value(10, "y")))];

    private static int[] Kept(TestCluster cluster) => [.. Enumerable.Range(0, 3).Select(node =>
    {
        using var cursor = cluster.Replica(node).Engine.Scan(StorageArea.Hints, HintKey.BatchesLower, HintKey.BatchesUpper, reverse: false);
        var count = 0;
        while (cursor.MoveNext())
        {
            count++;
        }

        return count;
    })];
}
