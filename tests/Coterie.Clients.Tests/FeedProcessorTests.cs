using Coterie.Clients.Feeds;
using Coterie.Testing;
using static Coterie.Clients.Tests.Database;

namespace Coterie.Clients.Tests;

/// <summary>Leases last a day unless a test is about their expiry, so a shard moves only if it is released.</summary>
public sealed class FeedProcessorTests(Database database) : ProcessorFixture(database)
{
    [Theory]
    [InlineData("")]
    [InlineData("AND consistency = 'global'")]
    public async Task Instances_share_the_shards_and_hand_them_over_without_loss_or_repeats(string kind)
    {
        await CreateAsync(shards: 4, kind);
        var first = Start();
        await InsertAsync(0, 20);
        await UntilAsync(() => first.Handled.Count == 20);

        var second = Start();
        await UntilAsync(async () => (await LeasesAsync()).CountBy(static lease => lease.Owner ?? Guid.Empty).ToList() is [{ Value: 2 } a, { Value: 2 } b]
            && a.Key != Guid.Empty && b.Key != Guid.Empty);
        await InsertAsync(20, 20);
        await UntilAsync(() => first.Handled.Count + second.Handled.Count >= 40);
        Assert.InRange(second.Handled.Count, 1, 19);

        await first.StopAsync();
        await InsertAsync(40, 20);
        await UntilAsync(() => first.Handled.Count + second.Handled.Count >= 60);
        await second.StopAsync();

        Assert.Equal(Enumerable.Range(0, 60), first.Handled.Concat(second.Handled).Order());
        Assert.Equal((await Feed.ShardsAsync(Cancel)).Select(static shard => ((Guid?)null, shard.Newest)), await LeasesAsync());
    }

    /// <summary>The first instance renews its lease once an hour, so to the second it looks like a paused process.</summary>
    [Theory]
    [InlineData("")]
    [InlineData("AND consistency = 'global'")]
    public async Task An_instance_that_has_lost_its_lease_cannot_move_the_checkpoint(string kind)
    {
        await CreateAsync(shards: 1, kind);
        var paused = Start(new(Feed, "p") { Interval = TimeSpan.FromHours(1), LeaseDuration = Day });
        await InsertAsync(0, 3);
        await UntilAsync(() => paused.Handled.Count == 3);
        var owner = (await LeasesAsync())[0].Owner;

        var next = Start(new(Feed, "p") { Interval = Often, LeaseDuration = 2 * Often }, static (_, stop) => Task.Delay(Timeout.Infinite, stop));
        await UntilAsync(async () => (await LeasesAsync())[0].Owner != owner);
        await paused.StopAsync();

        Assert.Equal(0, (await LeasesAsync())[0].Checkpoint);
        await next.StopAsync();
        var last = Start();
        await UntilAsync(() => last.Handled.Count == 3);
    }

    [Fact]
    public async Task An_instance_that_cannot_renew_its_leases_cancels_its_handler_and_can_still_be_stopped()
    {
        await using var cluster = await PatientCluster.StartAsync(new CoterieClusterOptions { Nodes = 1, InMemory = true });
        await cluster.ExecuteAsync("CREATE KEYSPACE k WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 1}", Cancel);
        await using var db = new CoterieClient(Patient($"{cluster.ConnectionString};Default Keyspace=k;Max Attempts=1"));
        await db.ExecuteAsync($$"""CREATE TABLE t (id int PRIMARY KEY) WITH feed = {'shards': 1}""", Cancel);
        await db.ExecuteAsync($"INSERT INTO t (id) VALUES (1)", Cancel);
        var processor = new FeedProcessor<Row>(new(db, "t"), "p") { Interval = Often, LeaseDuration = TimeSpan.FromSeconds(2) };
        await processor.CreateTableAsync(Cancel);
        var token = new TaskCompletionSource<CancellationToken>();
        var instance = Start(processor, (_, stop) =>
        {
            token.TrySetResult(stop);
            return Task.Delay(Timeout.Infinite, stop);
        });
        await UntilAsync(() => token.Task.IsCompleted);

        await cluster.Nodes[0].KillAsync();

        await UntilAsync(async () => (await token.Task).IsCancellationRequested);
        await instance.StopAsync();
    }

    [Fact]
    public async Task A_record_comes_again_after_an_outage_and_another_error_ends_the_run_before_it()
    {
        await CreateAsync(shards: 1);
        await InsertAsync(0, 2);
        var attempts = 0;
        var instance = Start(handle: (record, _) => record.Number == 1 ? Task.CompletedTask
            : throw (++attempts == 1 ? new NotAppliedException("Unavailable") : new FormatException()));

        await UntilAsync(() => instance.Run.IsCompleted, mayEnd: true);

        await Assert.ThrowsAsync<FormatException>(() => instance.Run);
        Assert.Equal((1, 2), (instance.Handled.Count, attempts));
        Assert.Equal([(null, 1)], await LeasesAsync());
    }

    [Fact]
    public async Task The_start_applies_only_to_shards_without_a_checkpoint()
    {
        await CreateAsync(shards: 1);
        await InsertAsync(0, 3);
        await Feed.FollowAsync(0, 0, Cancel).Take(3).CountAsync();
        var first = Start(new(Feed, "p") { Start = static shard => shard.Newest - 1, LeaseDuration = Day });
        await UntilAsync(() => !first.Handled.IsEmpty);
        await first.StopAsync();

        var second = Start();
        await InsertAsync(3, 1);
        await UntilAsync(() => second.Handled.Contains(3));

        Assert.Equal((1, 1), (first.Handled.Count, second.Handled.Count));
    }

    [Fact]
    public async Task A_start_that_is_not_valid_is_refused_and_not_stored()
    {
        await CreateAsync(shards: 2);
        var processor = new FeedProcessor<Row>(Feed, "p") { Start = static shard => shard.Shard };

        var error = await Assert.ThrowsAsync<FeedCursorException>(() => processor.RunAsync(static (_, _) => Task.CompletedTask, Cancel));

        Assert.Contains("cannot start at 1 in shard 1", error.Message, StringComparison.Ordinal);
        Assert.Empty(await LeasesAsync());
    }

    [Fact]
    public async Task Deleted_checkpoints_end_the_run()
    {
        await CreateAsync(shards: 1, "AND consistency = 'global'");
        var instance = Start();
        await UntilAsync(async () => await LeasesAsync() is [(not null, _)]);
        var tableId = await Db.QueryFirstOrDefaultAsync<Guid>($"SELECT table_id FROM {Keyspace}.feed_leases", Cancel);
        await Db.ExecuteAsync($"DELETE FROM {Keyspace}.feed_leases WHERE processor = 'p' AND table_id = {tableId}", Cancel);

        await UntilAsync(() => instance.Run.IsCompleted, mayEnd: true);
        Assert.Contains("checkpoints were deleted", (await Assert.ThrowsAsync<FeedCursorException>(() => instance.Run)).Message, StringComparison.Ordinal);
    }

    /// <summary>The handler waits, so the old instance is not reading while the table is replaced, and only the table's id can show that.</summary>
    [Fact]
    public async Task Checkpoints_do_not_apply_to_a_new_table_of_the_same_name()
    {
        await CreateAsync(shards: 1);
        await InsertAsync(0, 5);
        await Feed.FollowAsync(0, 0, Cancel).Take(5).CountAsync();
        var replaced = new TaskCompletionSource();
        var old = Start(
            new(new FeedReader<Row>(Db, "t", Feed.Keyspace, new RequestOptions { PageSize = 1 }), "p") { Interval = Often, LeaseDuration = Day },
            (record, stop) => record.Number < 3 ? Task.CompletedTask : replaced.Task.WaitAsync(stop));
        await UntilAsync(async () => await LeasesAsync() is [(_, 2)]);
        await Db.ExecuteAsync($"DROP TABLE {Keyspace}.t", Cancel);
        await CreateAsync(shards: 1);
        await InsertAsync(10, 6);
        await Feed.FollowAsync(0, 0, Cancel).Take(6).CountAsync();
        replaced.SetResult();

        await UntilAsync(() => old.Run.IsCompleted, mayEnd: true);
        await Assert.ThrowsAnyAsync<CoterieException>(() => old.Run);
        Assert.All(old.Handled, static id => Assert.InRange(id, 0, 4));
        Instances.Remove(old);
        var report = await FailureAsync(Start());
        await Db.ExecuteAsync(CqlStatement.FromText(report[report.IndexOf("DELETE", StringComparison.Ordinal)..]), Cancel);
        var fresh = Start();
        await UntilAsync(() => fresh.Handled.Count == 6);
    }

    [Fact]
    public async Task Checkpoints_for_a_dropped_table_of_another_name_are_not_reported()
    {
        await CreateAsync(shards: 1);
        await InsertAsync(0, 1);
        await Db.ExecuteAsync($$"""CREATE TABLE {{Keyspace}}.u (id int PRIMARY KEY) WITH feed = {'shards': 1}""", Cancel);
        var other = Start(new(new(Db, "u", Feed.Keyspace), "p"));
        await UntilAsync(async () => await LeasesAsync() is [(not null, _)]);
        await other.StopAsync();
        await Db.ExecuteAsync($"DROP TABLE {Keyspace}.u", Cancel);

        var instance = Start();
        await UntilAsync(() => instance.Handled.Count == 1);
    }

    [Theory]
    [InlineData(0, 10)]
    [InlineData(10, 19)]
    [InlineData(10, 86_401)]
    public Task Times_that_cannot_work_are_refused(int interval, int lease) => Assert.ThrowsAsync<ArgumentOutOfRangeException>(
        () => Start(new(Feed, "p") { Interval = TimeSpan.FromSeconds(interval), LeaseDuration = TimeSpan.FromSeconds(lease) }).Run);

    private async Task<string> FailureAsync(Instance instance)
    {
        await UntilAsync(() => instance.Run.IsCompleted, mayEnd: true);
        Instances.Remove(instance);
        return (await Assert.ThrowsAsync<FeedCursorException>(() => instance.Run)).Message;
    }
}
