using System.Collections.Concurrent;
using Coterie.Clients.Events;
using Coterie.Clients.Feeds;

namespace Coterie.Clients.Tests;

public sealed class LeaderlessSubscriptionTests(Database database) : EventSubscriptionTests(database, isLeaderBased: false);

public sealed class LeaderBasedSubscriptionTests(Database database) : EventSubscriptionTests(database, isLeaderBased: true);

public abstract class EventSubscriptionTests(Database database, bool isLeaderBased) : EventFixture(database, isLeaderBased)
{
    private static readonly TimeSpan Often = TimeSpan.FromMilliseconds(25);

    private readonly CancellationTokenSource _stop = new(TimeSpan.FromMinutes(3));
    private readonly ConcurrentQueue<(string Stream, long Version)> _handled = [];
    private readonly ConcurrentDictionary<int, int> _failing = [];
    private EventSubscription<AccountEvent> _subscription = null!;
    private Task _run = Task.CompletedTask;
    private int _resets;

    public override async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await _run;
        _stop.Dispose();
        await base.DisposeAsync();
        GC.SuppressFinalize(this);
    }

    [Fact]
    public async Task Earlier_and_later_events_come_in_order_and_a_rebuild_repeats_them()
    {
        await PayAsync("a", 1, 2);
        await StartAsync();
        await WaitAsync("a", 2);
        await WaitAsync("a", await PayAsync("a", 3));
        Assert.Equal([1, 2, 3], VersionsOf("a"));

        await _subscription.RequestRebuildAsync();
        await UntilAsync(() => _resets == 2);
        await WaitAsync("a", 3);
        Assert.Equal([1, 2, 3], VersionsOf("a"));
    }

    [Fact]
    public async Task A_failed_event_holds_back_only_its_own_stream_which_resumes_in_order()
    {
        await StartAsync();
        _failing[13] = 0;
        await PayAsync("a", 1, 13, 3);
        await UntilAsync(() => _failing[13] > 3);
        await PayAsync("a", 4);
        await WaitAsync("b", await PayAsync("b", 1));

        Assert.Equal([1], VersionsOf("a"));
        var parked = Assert.Single(await _subscription.ParkedAsync().ToListAsync());
        Assert.Equal(("a", 1), (parked.Stream, parked.Version));
        Assert.Contains("unlucky", parked.Error, StringComparison.Ordinal);

        _failing.Clear();
        await WaitAsync("a", 4);
        Assert.Equal([1, 2, 3, 4], VersionsOf("a"));
        await UntilAsync(async () => !await _subscription.ParkedAsync().AnyAsync());
    }

    [Fact]
    public async Task A_stream_that_is_no_longer_listed_as_parked_skips_no_record_although_the_answer_was_lost()
    {
        var link = new FaultyLink();
        await using var db = link.Connect(Options);
        var store = new EventStore<AccountEvent>(db, AccountJson.Default.AccountEvent);
        var subscription = new EventSubscription<AccountEvent>(store, "s") { MaxAttempts = 1 };
        await subscription.CreateTablesAsync();
        await subscription.Tables.TryBeginRebuildAsync(0, new RebuildRecord(default, 0, [0], null, true, null), _stop.Token);
        var delivery = new StreamDelivery<AccountEvent>(
            subscription, new(subscription, HandleAndLoseAnswerAsync, null, null), generation: 1, shards: 1);
        _failing[13] = 0;
        await DeliverAsync(await PayAsync("a", 13));
        Assert.Single(await subscription.ParkedAsync().ToListAsync());

        _failing.Clear();
        await Assert.ThrowsAsync<UnknownOutcomeException>(() => delivery.ResumeAsync("a", _stop.Token));
        Assert.False(await db.RetryAsync(async () => await subscription.ParkedAsync().AnyAsync(), _stop.Token));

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
            await Store.Table.ReadAsync(new("a", version), Store.Table.Serial, _stop.Token).ToListAsync(), _stop.Token);
    }

    [Fact]
    public async Task At_the_limit_the_shard_waits_until_a_parked_stream_has_resumed()
    {
        await StartAsync(parkedMax: 1);
        await WaitAsync("c", await PayAsync("c", 1));
        (_failing[13], _failing[14]) = (0, 0);
        await PayAsync("a", 13);
        await UntilAsync(async () => await _subscription.ParkedAsync().AnyAsync());
        await PayAsync("b", 14);
        await UntilAsync(() => _failing[14] > 6);
        Assert.Equal("a", Assert.Single(await _subscription.ParkedAsync().ToListAsync()).Stream);

        _failing.TryRemove(13, out _);
        await WaitAsync("c", await PayAsync("c", 2));
        Assert.Equal([1], VersionsOf("a"));
        Assert.Equal("b", Assert.Single(await _subscription.ParkedAsync().ToListAsync()).Stream);
    }

    [Fact]
    public async Task An_unknown_type_of_event_parks_its_stream_until_a_rebuild()
    {
        await PayAsync("a", 1);
        var id = (await Store.ReadAsync("a").SingleAsync()).AppendId;
        await SetDataAsync("""{"$type": "later"}""");
        await StartAsync(resumeInterval: TimeSpan.FromDays(1));
        await UntilAsync(async () => await _subscription.ParkedAsync().AnyAsync());
        await UntilAsync(async () => await Db.QueryFirstOrDefaultAsync<long>($"SELECT checkpoint FROM feed_leases") >= 0);

        await SetDataAsync("""{"$type": "closed"}""");
        await _subscription.RequestRebuildAsync();
        await UntilAsync(() => _resets == 2);
        await WaitAsync("a", 1);
        Assert.Empty(await _subscription.ParkedAsync().ToListAsync());

        Task SetDataAsync(string data) =>
            Db.ExecuteAsync($"UPDATE events SET data = {data} WHERE stream = 'a' AND version = 1 AND append_id = {id} IF EXISTS");
    }

    private async Task StartAsync(int parkedMax = 10, TimeSpan? resumeInterval = null)
    {
        _subscription = new EventSubscription<AccountEvent>(Store, "s")
        {
            Interval = Often,
            LeaseDuration = TimeSpan.FromDays(1),
            RetryDelay = TimeSpan.FromMilliseconds(1),
            ResumeInterval = resumeInterval ?? Often,
            MaxParked = parkedMax,
            Reset = _ =>
            {
                _handled.Clear();
                return Task.FromResult(Interlocked.Increment(ref _resets));
            },
        };
        await _subscription.CreateTablesAsync();
        _run = _subscription.RunAsync(HandleAsync, _stop.Token);
    }

    private Task HandleAsync(StoredEvent<AccountEvent> stored, CancellationToken stop)
    {
        if (stored.Data is Paid { Amount: var amount } && _failing.TryGetValue(amount, out var failures))
        {
            _failing.TryUpdate(amount, failures + 1, failures);
            throw new FormatException("unlucky");
        }

        _handled.Enqueue((stored.Stream, stored.Version));
        return Task.CompletedTask;
    }

    private IEnumerable<long> VersionsOf(string stream) => _handled.Where(one => one.Stream == stream).Select(static one => one.Version);

    private async Task WaitAsync(string stream, long version) =>
        await await Task.WhenAny(_subscription.WaitAsync(stream, version, _stop.Token), _run);

    private Task UntilAsync(Func<bool> condition) => UntilAsync(() => Task.FromResult(condition()));

    private async Task UntilAsync(Func<Task<bool>> condition)
    {
        while (!await condition())
        {
            await await Task.WhenAny(Task.Delay(Often, _stop.Token), _run);
            _stop.Token.ThrowIfCancellationRequested();
        }
    }
}
