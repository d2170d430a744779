using Coterie.Clients.Events;

namespace Coterie.Clients.Tests.Events;

/// <summary>Tests how a subscription reads the table: in a rebuild, and after its records have expired.</summary>
public sealed class SubscriptionRebuildTests(Database database) : SubscriptionFixture(database, isLeaderBased: false)
{
    private const int Streams = 12;

    [Fact]
    public async Task An_interrupted_rebuild_continues_and_misses_no_event_of_the_streams_that_it_has_passed()
    {
        await InterruptRebuildAsync();
        Assert.True(await Subscription.StatusAsync() is { IsRebuilding: true, RebuildProgress: > 0 and < 1, Lag: not null });
        var passed = Handled.First().Stream;
        await PayAsync(passed, 2);
        await UntilAsync(() => Store.Feed.FollowAsync(0, 0, Stop).AnyAsync(static record => record.Row.Version == 2).AsTask());

        await StartAsync();
        await WaitAsync(passed, 2);

        Assert.Equal((1, Streams + 1), (Resets, Handled.Count));
        await UntilAsync(async () => await Subscription.StatusAsync() is { IsRebuilding: false, RebuildProgress: 1, Lag.Ticks: 0 });
    }

    [Theory]
    [InlineData("request")]
    [InlineData("break")]
    [InlineData("rebuild by 0.12.0")]
    public async Task An_interrupted_rebuild_starts_over_after(string cause)
    {
        await InterruptRebuildAsync();
        await (cause switch
        {
            "request" => Subscription.RequestRebuildAsync(),
            "break" => BreakAsync(truncates: false),
            _ => Db.ExecuteAsync($"UPDATE events_parked SET generation = 2 WHERE subscription = 's' IF generation = 1"),
        });

        await StartAsync();
        await UntilRebuiltAsync();

        Assert.Equal((2, Streams), (Resets, Handled.Count));
    }

    [Fact]
    public async Task A_rebuild_is_finished_although_a_former_one_has_stored_its_checkpoints_late()
    {
        await InterruptRebuildAsync();
        var (table, newest) = (await Store.Feed.KnownTableIdAsync(Stop), (await Store.Feed.ShardsAsync())[0].Newest);
        await Db.ExecuteAsync(
            $"UPDATE feed_leases SET checkpoint = {newest} WHERE processor = 's' AND table_id = {table} AND shard = 0 IF EXISTS");

        await StartAsync();
        await UntilRebuiltAsync();

        Assert.Equal((1, Streams), (Resets, Handled.Count));
    }

    [Fact]
    public async Task An_interrupted_reset_is_repeated()
    {
        await StartAsync(new(Reset: static stop => Task.Delay(Timeout.Infinite, stop)));
        await UntilAsync(() => Resets == 1);
        await StopAsync();

        await StartAsync();
        await UntilRebuiltAsync();
        Assert.Equal(2, Resets);
    }

    [Fact]
    public async Task A_rebuild_waits_at_the_limit_of_parked_streams_and_does_not_start_over()
    {
        Failing[1] = 0;
        await FillAsync();
        await StartAsync(new(MaxParked: 1));
        await UntilAsync(() => Failing[1] > 10 * Streams);

        Failing.Clear();
        await UntilAsync(async () => await Subscription.StatusAsync() is { IsRebuilding: false, ParkedStreams: 0 });
        Assert.Equal((1, Streams), (Resets, Handled.Count));
    }

    [Fact]
    public async Task After_its_records_have_expired_a_subscription_gets_only_what_it_has_missed()
    {
        // An earlier break, which the first rebuild has covered, does not count.
        await BreakAsync(truncates: false);
        await FillAsync();
        await RebuildAndStopAsync();
        await PayAsync("s0", 2);
        await PayAsync("new", 1);
        await PayAsync("s1", 2);
        await Store.EraseAsync("s1");
        await MaskAsync("s2", 1);
        await ExpireAsync();

        await StartAsync(new(BatchSize: 5));
        await Task.WhenAll(WaitAsync("s0", 2), WaitAsync("new", 1), WaitAsync("s1", 3), WaitAsync("s2", 2));

        Assert.Equal(1, Resets);
        Assert.Equal([("new", 1), ("s0", 2)], Handled.Skip(Streams).Where(static one => one.Stream != "s1").Order());
        Assert.Equal([MarkerKind.Erased, MarkerKind.Masked], Markers.Select(static marker => marker.Kind).Order());
    }

    [Fact]
    public async Task A_break_among_the_expired_records_still_causes_a_rebuild()
    {
        await PayAsync("a", 1, 2);
        await RebuildAndStopAsync();
        await PayAsync("a", 3);
        await BreakAsync(truncates: true);
        await PayAsync("a", 1);
        await ExpireAsync();

        await StartAsync();
        await UntilAsync(async () => await Subscription.StatusAsync() is { IsRebuilding: false, Lag.Ticks: 0 });

        Assert.Equal(2, Resets);
        Assert.Equal([("a", 1)], Handled);
    }

    [Fact]
    public async Task A_subscription_from_now_gets_no_earlier_event_from_the_feed_a_catch_up_or_a_rebuild()
    {
        await FillAsync();
        var filled = DateTimeOffset.UtcNow;
        await UntilAsync(() => DateTimeOffset.UtcNow > filled.AddMilliseconds(1));
        await StartAsync(new(StartsFromNow: true));
        await WaitAsync("s0", await PayAsync("s0", 2));
        await UntilRebuiltAsync();
        await WaitAsync("s1", await PayAsync("s1", 2));
        await StopAsync();
        await PayAsync("s2", 2);
        await ExpireAsync();

        await StartAsync(new(StartsFromNow: true));
        await WaitAsync("s2", 2);
        Assert.Equal([("s0", 2), ("s1", 2), ("s2", 2)], Handled);

        await Subscription.RequestRebuildAsync();
        await UntilRebuiltAsync();
        Assert.Equal([("s0", 2), ("s1", 2), ("s2", 2)], Handled.Order());
    }

    private Task<long[]> FillAsync() => Task.WhenAll(Enumerable.Range(0, Streams).Select(number => PayAsync($"s{number}", 1)));

    /// <summary>Stops the first rebuild when it has handled half of the streams.</summary>
    private async Task InterruptRebuildAsync()
    {
        var calls = 0;
        await FillAsync();
        await StartAsync(new(BatchSize: 2, Handle: (stored, stop) =>
            Interlocked.Increment(ref calls) > Streams / 2 ? Task.Delay(Timeout.Infinite, stop) : HandleAsync(stored, stop)));
        await UntilAsync(() => calls > Streams / 2);
        await StopAsync();
    }

    private async Task RebuildAndStopAsync()
    {
        await StartAsync();
        await UntilRebuiltAsync();
        await StopAsync();
    }

    private async Task BreakAsync(bool truncates)
    {
        await Db.ExecuteAsync($$"""ALTER TABLE events WITH feed = {}""");
        await (truncates ? Db.ExecuteAsync($"TRUNCATE events") : Task.CompletedTask);
        await Db.ExecuteAsync($$"""ALTER TABLE events WITH feed = {'shards': 1}""");
    }

    /// <summary>Waits until the feed refuses the subscription's checkpoint, and keeps no record.</summary>
    private async Task ExpireAsync()
    {
        await Db.ExecuteAsync($$"""ALTER TABLE events WITH feed = {'keep_seconds': 1}""");
        await UntilAsync(async () =>
            (await Subscription.StatusAsync()).Lag is null && await Store.Feed.ShardsAsync() is [var kept] && kept.Oldest > kept.Newest);
    }
}
