using Coterie.Clients.Feeds;

namespace Coterie.Clients.Tests;

public sealed class FeedFailureTests(Database database) : ProcessorFixture(database)
{
    [Fact]
    public async Task A_retried_record_holds_up_only_its_shard_and_shows_as_lag()
    {
        using var gauges = new LagGauges(Feed.Keyspace);
        await CreateAsync(shards: 2);
        var isBroken = true;
        var instance = Start(
            With<Row>(FeedFailurePolicy.Retry),
            (record, _) => record.Shard == 0 && isBroken ? throw new TaskCanceledException() : Task.CompletedTask);
        await InsertAsync(0, 20);
        var held = await Feed.FollowAsync(static _ => 0).Take(20).CountAsync(static record => record.Shard == 0);

        await UntilAsync(() => instance.Handled.Count == 20 - held && gauges.Of(0) is (var records, > 0) && records == held);
        await UntilAsync(() => gauges.Of(1) == (0, 0));
        isBroken = false;

        await UntilAsync(() => instance.Handled.Count == 20 && gauges.Of(0) == (0, 0));
    }

    [Fact]
    public async Task A_rebuild_that_keeps_failing_shows_as_lag_until_it_succeeds()
    {
        using var gauges = new LagGauges(Feed.Keyspace);
        await CreateAsync(shards: 1);
        var (failures, isBroken) = (0, true);
        Start(new(Feed, "p")
        {
            Interval = Often, LeaseDuration = Day, RetryDelay = Often, OnFailure = FeedFailurePolicy.Retry,
            Rebuild = (_, _) => isBroken ? throw new FormatException($"{++failures}") : Task.CompletedTask,
        });

        await UntilAsync(() => failures > 1 && gauges.Of(shard: null).Seconds > 0);
        isBroken = false;

        await UntilAsync(() => gauges.Of(shard: null) == (-1, -1) && gauges.Of(0) == (0, 0));
    }

    [Theory]
    [InlineData("")]
    [InlineData("AND consistency = 'global'")]
    public async Task Only_the_failing_record_of_a_batch_is_set_aside_and_it_outlives_its_table(string kind)
    {
        await CreateAsync(shards: 1, kind);
        var (processor, handled, sizes) = (With<Row>(FeedFailurePolicy.DeadLetter), new List<long>(), new List<int>());
        await processor.CreateTableAsync();
        await InsertAsync(0, 20);
        var bad = (await Feed.FollowAsync(0, 0).Take(20).ToListAsync())[4];

        var instance = Run(stop => processor.RunBatchesAsync(HandleAsync, stop));
        await UntilAsync(async () => await LeasesAsync() is [(_, 20)]);
        await instance.StopAsync();
        await Db.ExecuteAsync($"DROP TABLE {Keyspace}.t");

        Assert.Equal(Enumerable.Sequence(1L, 20, 1).Except([5]), handled);
        Assert.Equal(8, sizes.Max());
        var letter = await processor.DeadLettersAsync().SingleAsync();
        Assert.Contains("FormatException", letter.Error);
        await Assert.ThrowsAsync<FormatException>(() => letter.ReplayAsync((record, stop) => HandleAsync([record], stop)));
        var replayed = default(FeedRecord<Row>);
        await (await processor.DeadLettersAsync().SingleAsync()).ReplayAsync((record, _) => Task.FromResult(replayed = record));
        Assert.Equal(bad, replayed);
        Assert.Empty(await processor.DeadLettersAsync().ToListAsync());

        Task HandleAsync(IReadOnlyList<FeedRecord<Row>> records, CancellationToken stop)
        {
            sizes.Add(records.Count);
            handled.AddRange(records.Contains(bad) ? throw new FormatException("\ud800") : records.Select(static record => record.Number));
            return Task.CompletedTask;
        }
    }

    [Fact]
    public async Task A_record_that_does_not_fit_its_type_is_set_aside_but_one_that_meets_an_outage_is_not()
    {
        await CreateAsync(shards: 1);
        var (narrow, calls) = (With<NarrowRow>(FeedFailurePolicy.DeadLetter), 0);
        await narrow.CreateTableAsync();
        await InsertAsync(255, 2);

        Run(stop => narrow.RunAsync((_, _) => ++calls < 5 ? throw new NotAppliedException("Unavailable") : Task.CompletedTask, stop));
        await UntilAsync(async () => await LeasesAsync() is [(_, 2)]);

        Assert.Equal(5, calls);
        Assert.Equal(256, (await With<Row>(FeedFailurePolicy.Stop).DeadLettersAsync().SingleAsync()).ReadRecord().Row.Id);
    }

    [Fact]
    public async Task A_record_that_cannot_be_set_aside_is_not_skipped()
    {
        await CreateAsync(shards: 1);
        await InsertAsync(0, 1);

        var instance = Start(With<Row>(FeedFailurePolicy.DeadLetter), static (_, _) => throw new FormatException());
        await UntilAsync(() => instance.Run.IsCompleted, mayEnd: true);

        Assert.Contains("feed_dead_letters", (await Assert.ThrowsAsync<InvalidRequestException>(() => instance.Run)).Message);
        Assert.Equal([(null, 0)], await LeasesAsync());
    }

    private FeedProcessor<T> With<T>(FeedFailurePolicy policy) => new(new(Db, "t", Feed.Keyspace), "p")
    {
        Interval = Often, LeaseDuration = Day, OnFailure = policy, RetryDelay = Often, MaxAttempts = 2, BatchSize = 8,
    };

    private sealed record NarrowRow(byte Id);
}
