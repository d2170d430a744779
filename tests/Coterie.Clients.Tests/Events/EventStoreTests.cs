using Coterie.Clients.Events;

namespace Coterie.Clients.Tests.Events;

public sealed class LeaderlessEventStoreTests(Database database) : EventStoreTests(database, isLeaderBased: false);

public sealed class LeaderBasedEventStoreTests(Database database) : EventStoreTests(database, isLeaderBased: true);

public abstract class EventStoreTests(Database database, bool isLeaderBased) : EventFixture(database, isLeaderBased)
{
    [Fact]
    public async Task Events_are_read_forwards_and_backwards_and_folded()
    {
        Assert.Equal(2, await Store.AppendAsync("a", [new Paid(5), new Paid(7)], expectedVersion: 0));
        Assert.Equal(3, await Store.AppendAsync("a", [new Closed()], expectedVersion: 2));

        Assert.Equal([new Paid(7), new Closed()], await Store.ReadAsync("a", from: 2).Select(static one => one.Data).ToListAsync());
        Assert.Equal([3, 2, 1], await Store.ReadBackwardsAsync("a").Select(static one => one.Version).ToListAsync());
        Assert.Equal([2, 1], await Store.ReadBackwardsAsync("a", from: 2).Select(static one => one.Version).ToListAsync());
        Assert.Equal((12, 3), await Store.FoldAsync("a", 0, Add));
        Assert.Equal((107, 3), await Store.FoldAsync("a", 100, Add, after: 1));
        Assert.Equal((0, 0), await Store.FoldAsync("none", 0, Add));
        Assert.Empty(await Store.ReadBackwardsAsync("none").ToListAsync());

        static int Add(int sum, AccountEvent next) => sum + ((next as Paid)?.Amount ?? 0);
    }

    [Theory]
    [InlineData("a", 0, 2)]
    [InlineData("a", 1, 2)]
    [InlineData("a", 3, 2)]
    [InlineData("none", 1, 0)]
    public async Task A_wrong_version_is_a_conflict_that_has_the_current_one(string stream, long expected, long current)
    {
        await PayAsync("a", 1, 2);

        var conflict = await Assert.ThrowsAsync<VersionConflictException>(() => Store.AppendAsync(stream, [new Closed()], expected));
        Assert.Equal((current, current), (conflict.CurrentVersion, await Store.VersionAsync(stream)));
    }

    [Theory]
    [InlineData(1L)]
    [InlineData(null)]
    public async Task A_repeated_append_stores_nothing_and_has_the_same_result(long? expected)
    {
        var id = Guid.NewGuid();
        await PayAsync("a", 1);
        Assert.Equal(3, await Store.AppendAsync("a", [new Paid(2), new Paid(3)], expected, id));
        await PayAsync("a", 4);

        Assert.Equal(3, await Store.AppendAsync("a", [new Paid(2), new Paid(3)], expected, id));
        Assert.Equal([false, true, true, false], await Store.ReadAsync("a").Select(one => one.AppendId == id).ToListAsync());
    }

    [Fact]
    public async Task Concurrent_appends_without_a_version_or_a_timeout_all_succeed()
    {
        var options = new RequestOptions { Timeout = Timeout.InfiniteTimeSpan };
        var patient = new EventStore<AccountEvent>(Db, AccountJson.Default.AccountEvent, "events", options);
        var versions = await Task.WhenAll(Enumerable.Range(1, 20).Select(amount => patient.AppendAsync("a", [new Paid(amount)])));

        var stored = await Store.ReadAsync("a").ToListAsync();
        Assert.Equal(Enumerable.Range(1, 20), versions.Select(version => ((Paid)stored[(int)version - 1].Data).Amount));
    }

    [Fact]
    public async Task A_caller_learns_of_a_repeat_and_can_look_an_id_up()
    {
        var id = Guid.NewGuid();
        AccountEvent[] events = [.. Enumerable.Range(1, 40).Select(static amount => new Paid(amount))];
        await PayAsync("a", 1);
        Assert.Null(await Store.FindAsync("a", id));
        Assert.False((await Store.WriteAsync("a", events, id: id)).IsRepeat);
        await PayAsync("a", 2);

        foreach (var result in new[] { await Store.WriteAsync("a", [new Closed()], id: id), await Store.FindAsync("a", id) })
        {
            Assert.Equal((41, true), (result!.Version, result.IsRepeat));
            Assert.Equal(events, result.Events);
        }
    }

    [Fact]
    public async Task An_append_whose_answer_was_lost_is_no_repeat()
    {
        var link = new FaultyLink();
        await using var db = link.Connect(Options);
        var store = new EventStore<AccountEvent>(db, AccountJson.Default.AccountEvent, "events");
        await store.AppendAsync("a", [new Paid(1)]);
        link.ReplaceNext(static _ => null);

        Assert.True(await store.WriteAsync("a", [new Closed()], expectedVersion: 1) is { Version: 2, Events: [Closed], IsRepeat: false });
    }

    [Fact]
    public async Task One_client_queues_its_appends_to_a_stream_and_a_cancelled_one_leaves_the_queue()
    {
        var link = new FaultyLink();
        await using var db = link.Connect(Options);
        using var cancel = new CancellationTokenSource();
        Task<long>[] appends;
        using (await StreamTurn.TakeAsync(db, "events", "a", Timeout.InfiniteTimeSpan, default))
        {
            var cancelled = AppendAsync(cancel.Token);
            appends = [.. Enumerable.Range(0, 100).Select(_ => AppendAsync(default))];
            await cancel.CancelAsync();
            await Assert.ThrowsAnyAsync<OperationCanceledException>(() => cancelled);
            await Assert.ThrowsAsync<NotAppliedException>(() => StreamTurn.TakeAsync(db, "events", "a", TimeSpan.Zero, default));
            Assert.Equal(0, link.Requests);
        }

        // Without conflicts, an append takes one write, and at most one read.
        Assert.Equal(100, (await Task.WhenAll(appends)).Max());
        Assert.InRange(link.Requests, 101, 200);

        Task<long> AppendAsync(CancellationToken token) =>
            new EventStore<AccountEvent>(db, AccountJson.Default.AccountEvent, "events")
                .AppendAsync("a", [new Closed()], cancellationToken: token);
    }

    [Fact]
    public async Task A_count_limits_the_events_and_markers_do_not_use_it_up()
    {
        await PayAsync("a", 1, 2);
        await MaskAsync("a", 1);
        await PayAsync("a", 4, 5);
        await MaskAsync("a", 4);

        Assert.Equal([1, 2, 4], await Store.ReadAsync("a", count: 3).Select(static one => one.Version).ToListAsync());
        Assert.Equal([4, 5], await Store.ReadAsync("a", 3, 9).Select(static one => one.Version).ToListAsync());
        Assert.Equal([5], await Store.ReadBackwardsAsync("a", count: 1).Select(static one => one.Version).ToListAsync());
        Assert.Equal([4, 2, 1], await Store.ReadBackwardsAsync("a", 4, 4).Select(static one => one.Version).ToListAsync());
        Assert.Empty(await Store.ReadAsync("a", count: 0).ToListAsync());
        await Assert.ThrowsAsync<ArgumentOutOfRangeException>(() => Store.ReadAsync("a", count: -1).ToListAsync().AsTask());
    }

    [Fact]
    public async Task An_append_has_from_one_to_a_thousand_events()
    {
        await Assert.ThrowsAsync<ArgumentException>(() => PayAsync("a"));
        await Assert.ThrowsAsync<ArgumentException>(() => PayAsync("a", new int[1_001]));
        await Assert.ThrowsAsync<ArgumentException>(() => PayAsync("", 1));
        await Assert.ThrowsAsync<ArgumentOutOfRangeException>(() => PayAsync(new string('x', 1_025), 1));
        Assert.Equal((1_000, 2_000), (await PayAsync("a", new int[1_000]), await PayAsync("a", new int[1_000])));
        Assert.Equal(2_000, await Store.ReadBackwardsAsync("a").CountAsync());
    }

    [Fact]
    public async Task A_deleted_event_is_an_error_and_no_silent_gap()
    {
        await PayAsync("a", 1, 2, 3);
        await Db.ExecuteAsync($"DELETE FROM events WHERE stream = 'a' AND version = 1");

        await Assert.ThrowsAsync<InvalidDataException>(() => Store.ReadAsync("a").ToListAsync().AsTask());
        await Assert.ThrowsAsync<InvalidDataException>(() => Store.ReadBackwardsAsync("a").ToListAsync().AsTask());
    }
}
