using Coterie.Clients.Events;
using Coterie.Clients.Feeds;

namespace Coterie.Clients.Tests.Events;

public sealed class LeaderlessSubscriptionTests(Database database) : EventSubscriptionTests(database, isLeaderBased: false);

public sealed class LeaderBasedSubscriptionTests(Database database) : EventSubscriptionTests(database, isLeaderBased: true);

public abstract class EventSubscriptionTests(Database database, bool isLeaderBased) : SubscriptionFixture(database, isLeaderBased)
{
    [Fact]
    public async Task Earlier_and_later_events_come_in_order_and_a_rebuild_repeats_them()
    {
        await PayAsync("a", 1, 2);
        await StartAsync();
        await WaitAsync("a", 2);
        await WaitAsync("a", await PayAsync("a", 3));
        Assert.Equal([1, 2, 3], VersionsOf("a"));

        await Subscription.RequestRebuildAsync();
        await UntilAsync(() => Resets == 2);
        await WaitAsync("a", 3);
        Assert.Equal([1, 2, 3], VersionsOf("a"));
    }

    [Fact]
    public async Task A_failed_event_holds_back_only_its_own_stream_which_resumes_in_order()
    {
        await StartAsync();
        Failing[13] = 0;
        await PayAsync("a", 1, 13, 3);
        await UntilAsync(() => Failing[13] > 3);
        await PayAsync("a", 4);
        await WaitAsync("b", await PayAsync("b", 1));

        Assert.Equal([1], VersionsOf("a"));
        var parked = Assert.Single(await Subscription.ParkedAsync().ToListAsync());
        Assert.Equal(("a", 1), (parked.Stream, parked.Version));
        Assert.Contains("unlucky", parked.Error, StringComparison.Ordinal);

        Failing.Clear();
        await WaitAsync("a", 4);
        Assert.Equal([1, 2, 3, 4], VersionsOf("a"));
        await UntilAsync(async () => !await Subscription.ParkedAsync().AnyAsync());
    }

    [Fact]
    public async Task A_stream_that_is_no_longer_listed_as_parked_skips_no_record_although_the_answer_was_lost()
    {
        var link = new FaultyLink();
        await using var db = link.Connect(Options);
        var store = new EventStore<AccountEvent>(db, AccountJson.Default.AccountEvent, "events");
        var subscription = new EventSubscription<AccountEvent>(store, "s") { MaxAttempts = 1 };
        await subscription.CreateTablesAsync();
        await subscription.Tables.TryBeginRebuildAsync(0, new RebuildRecord(default, 0, [0], null, true, null), Stop);
        var delivery = new StreamDelivery<AccountEvent>(
            subscription, new(subscription, HandleAndLoseAnswerAsync, null, null), generation: 1, shards: 1);
        Failing[13] = 0;
        await DeliverAsync(await PayAsync("a", 13));
        Assert.Single(await subscription.ParkedAsync().ToListAsync());

        Failing.Clear();
        await Assert.ThrowsAsync<UnknownOutcomeException>(() => delivery.ResumeAsync("a", Stop));
        Assert.False(await db.RetryAsync(async () => await subscription.ParkedAsync().AnyAsync(), Stop));

        // This event must be handled now. The checkpoint moves past its record, and the entry of the parked stream is gone, so the
        // shard's next holder would not resume the stream.
        await DeliverAsync(await PayAsync("a", 2));
        Assert.Equal([1, 2], VersionsOf("a"));

        async Task HandleAndLoseAnswerAsync(StoredEvent<AccountEvent> stored, CancellationToken stop)
        {
            await HandleAsync(stored, stop);
            if (stored.Version == 1)
            {
                // Let the next request store the position. Lose the answer to the one after it, which unparks the stream.
                link.ReplaceNext(answer =>
                {
                    link.ReplaceNext(static _ => null);
                    return answer;
                });
            }
        }

        async Task DeliverAsync(long version) => await delivery.DeliverAsync(
            await Store.Table.ReadAsync(new("a", version), Store.Table.Serial, Stop).ToListAsync(), Stop);
    }

    [Fact]
    public async Task At_the_limit_the_shard_waits_until_a_parked_stream_has_resumed()
    {
        await StartAsync(new(MaxParked: 1));
        await WaitAsync("c", await PayAsync("c", 1));
        (Failing[13], Failing[14]) = (0, 0);
        await PayAsync("a", 13);
        await UntilAsync(async () => await Subscription.ParkedAsync().AnyAsync());
        await PayAsync("b", 14);
        await UntilAsync(() => Failing[14] > 6);
        Assert.Equal("a", Assert.Single(await Subscription.ParkedAsync().ToListAsync()).Stream);

        Failing.TryRemove(13, out _);
        await WaitAsync("c", await PayAsync("c", 2));
        Assert.Equal([1], VersionsOf("a"));
        Assert.Equal("b", Assert.Single(await Subscription.ParkedAsync().ToListAsync()).Stream);
    }

    [Fact]
    public async Task An_unknown_type_of_event_parks_its_stream_until_a_rebuild()
    {
        await PayAsync("a", 1);
        var id = (await Store.ReadAsync("a").SingleAsync()).AppendId;
        await SetDataAsync("""{"$type": "later"}""");
        await StartAsync(new(RetryDelay: TimeSpan.FromDays(1)));
        await UntilAsync(async () => await Subscription.ParkedAsync().AnyAsync());
        await UntilAsync(async () => await Db.QueryFirstOrDefaultAsync<long>($"SELECT checkpoint FROM feed_leases") >= 0);

        await SetDataAsync("""{"$type": "closed"}""");
        await Subscription.RequestRebuildAsync();
        await UntilAsync(() => Resets == 2);
        await WaitAsync("a", 1);
        Assert.Empty(await Subscription.ParkedAsync().ToListAsync());

        Task SetDataAsync(string data) =>
            Db.ExecuteAsync($"UPDATE events SET data = {data} WHERE stream = 'a' AND version = 1 AND append_id = {id} IF EXISTS");
    }

    [Fact]
    public async Task Markers_come_in_order_from_the_feed_and_in_a_rebuild()
    {
        await StartAsync();
        await UntilRebuiltAsync();
        await WaitAsync("a", await PayAsync("a", 13, 2, 13));
        await Store.LoadAsync("a", StoredBalance);
        await WaitAsync("a", await MaskAsync("a", 13));
        await WaitAsync("a", await Store.EraseAsync("a"));
        Assert.Equal([1, 2, 3], VersionsOf("a"));
        Assert.True(Markers.ToArray() is [("a", 4, MarkerKind.Masked) { MaskedVersions: [1, 3] }, ("a", 5, MarkerKind.Erased)]);

        await Subscription.RequestRebuildAsync();
        await UntilRebuiltAsync();
        Assert.Empty(Handled);
        Assert.True(Markers.ToArray() is [_, _, ("a", 5, MarkerKind.Erased)]);
    }
}
