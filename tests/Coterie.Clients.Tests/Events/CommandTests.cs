using Coterie.Clients.Events;

namespace Coterie.Clients.Tests.Events;

public sealed class CommandTests(Database database) : EventFixture(database, isLeaderBased: false)
{
    [Fact]
    public async Task A_repeated_command_gets_its_first_outcome_also_if_that_had_no_events()
    {
        var (early, paid, refused) = (Guid.NewGuid(), Guid.NewGuid(), Guid.NewGuid());
        Assert.True(await WithdrawAsync(Store, early) is { Version: 0, Events: [], IsRepeat: false });
        await Store.AppendAsync("a", [new Paid(15)], expectedVersion: 0);
        Assert.True(await WithdrawAsync(Store, paid) is { Version: 2, Events: [Paid(-10)], IsRepeat: false });
        Assert.True(await WithdrawAsync(Store, refused) is { Version: 2, Events: [], IsRepeat: false });
        Assert.True(await Store.ExecuteAsync("a", Balance, _ => throw new FormatException(), paid) is { Events: [Paid(-10)] });
        await PayAsync("a", 100);

        Assert.True(await WithdrawAsync(Store, early) is { Version: 0, Events: [], IsRepeat: true });
        Assert.True(await WithdrawAsync(Store, paid) is { Version: 2, Events: [Paid(-10)], IsRepeat: true });
        Assert.True(await WithdrawAsync(Store, refused) is { Version: 2, Events: [], IsRepeat: true });
        Assert.Equal((105, 3), await Store.LoadAsync("a", Balance));
    }

    [Fact]
    public async Task Commands_of_two_clients_are_decided_again_after_conflicts_and_count_once()
    {
        await using var db = new CoterieClient(Options);
        var other = new EventStore<AccountEvent>(db, AccountJson.Default.AccountEvent, "events");
        var ids = Enumerable.Range(0, 20).Select(static _ => Guid.NewGuid()).ToArray();
        await PayAsync("a", 155);

        var results = await Task.WhenAll(
            Task.WhenAll(ids.Select(id => WithdrawAsync(Store, id))),
            Task.WhenAll(Enumerable.Reverse(ids).Select(id => WithdrawAsync(other, id))));

        Assert.Equal((5, 16), await Store.LoadAsync("a", Balance));
        Assert.Equal(
            results[0].Select(static one => (one.Version, one.Events.Count, one.IsRepeat)),
            results[1].Select(static one => (one.Version, one.Events.Count, !one.IsRepeat)).Reverse());
    }

    [Fact]
    public async Task An_exception_of_the_decision_reaches_the_caller_and_is_not_recorded()
    {
        var id = Guid.NewGuid();
        await Assert.ThrowsAsync<VersionConflictException>(() =>
            Store.ExecuteAsync("a", Balance, _ => throw new VersionConflictException("a", 1, 0), id));
        Assert.Null(await Store.FindAsync("a", id));
    }

    [Fact]
    public async Task A_snapshot_saves_the_earlier_events_unless_it_has_another_shape_is_unreadable_or_was_discarded()
    {
        await PayAsync("a", 1, 2, 3);
        await Store.LoadAsync("a", StoredBalance);
        await PayAsync("a", 4);
        Assert.Equal(1, await AppliedAsync(shape: 1));
        Assert.Equal((4, 0, 1), (await AppliedAsync(shape: 2), await AppliedAsync(shape: 2), await AppliedAsync(shape: 1)));

        var key = StoredBalance.Snapshots!.Key;
        await Db.ExecuteAsync($"UPDATE events SET data = '[]' WHERE stream = 'a' AND version = -1 AND append_id = {key} IF EXISTS");
        Assert.Equal(4, await AppliedAsync(shape: 1));

        await Store.DiscardSnapshotsAsync("a");
        Assert.Equal((0, 4), (await CountSnapshotsAsync("a"), await AppliedAsync(shape: 2)));

        async Task<int> AppliedAsync(int shape)
        {
            var applied = 0;
            var counted = Balance with { Apply = Apply, Snapshots = StoredBalance.Snapshots! with { Shape = shape } };
            Assert.Equal((10, 4), await Store.LoadAsync("a", counted));
            return applied;

            int Apply(int sum, AccountEvent next)
            {
                applied++;
                return Balance.Apply(sum, next);
            }
        }
    }

    [Fact]
    public async Task A_command_on_a_long_stream_succeeds_although_another_client_appends_during_each_load()
    {
        await using var db = new CoterieClient(Options);
        var (other, loads) = (new EventStore<AccountEvent>(db, AccountJson.Default.AccountEvent, "events"), 0);
        await PayAsync("a", [13, .. new int[999]]);

        var result = await Store.ExecuteAsync("a", StoredBalance with { Apply = AppendAndApply }, static sum => [new Paid(-sum)]);

        Assert.True(result is { Version: 1_002, Events: [Paid(-14)] });
        Assert.Equal((1, 1), (loads, await CountSnapshotsAsync("a")));

        int AppendAndApply(int sum, AccountEvent next)
        {
            if (next is Paid(13) && ++loads < 5)
            {
                other.AppendAsync("a", [new Paid(1)]).Wait();
            }

            return Balance.Apply(sum, next);
        }
    }

    [Fact]
    public async Task A_state_that_would_not_come_back_whole_gets_no_snapshot()
    {
        await PayAsync("a", 1, 2);
        await LoadAsync(static () => new Counted(), static (state, _) => state.Raise());
        await LoadAsync(static () => (0, 0), static (state, _) => (state.Item1 + 1, 0));
        await LoadAsync(static () => new Stack<int>([1, 2]), static (state, _) => state);
        await LoadAsync(static () => new[] { (1, 2) }, static (state, _) => state);
        await LoadAsync(static () => new HashSet<string>(StringComparer.OrdinalIgnoreCase), static (state, _) => state);
        await LoadAsync(static () => "", static (state, _) => state + new string('x', 600_000));
        Assert.Equal(0, await CountSnapshotsAsync("a"));

        Task LoadAsync<T>(Func<T> create, Func<T, AccountEvent, T> apply) =>
            Store.LoadAsync("a", new Aggregate<T, AccountEvent>(create, apply) { Snapshots = new("s", 1, JsonOf<T>()) { Every = 1 } });
    }

    [Fact]
    public async Task A_command_is_not_decided_on_a_stream_whose_last_event_was_deleted()
    {
        await PayAsync("a", 10, -10);
        await Db.ExecuteAsync($"DELETE FROM events WHERE stream = 'a' AND version = 2");

        await Assert.ThrowsAsync<InvalidDataException>(() => WithdrawAsync(Store, Guid.NewGuid()));
    }

    private static Task<AppendResult<AccountEvent>> WithdrawAsync(EventStore<AccountEvent> store, Guid id) =>
        store.ExecuteAsync("a", StoredBalance, static balance => balance >= 10 ? [new Paid(-10)] : [], id);

    private sealed class Counted
    {
        public int Count { get; private set; }

        public Counted Raise() => new() { Count = Count + 1 };
    }
}
