using Coterie.Clients.Events;

namespace Coterie.Clients.Tests.Events;

public sealed class LeaderlessErasureTests(Database database) : ErasureTests(database, isLeaderBased: false);

public sealed class LeaderBasedErasureTests(Database database) : ErasureTests(database, isLeaderBased: true);

public abstract class ErasureTests(Database database, bool isLeaderBased) : EventFixture(database, isLeaderBased)
{
    [Theory]
    [InlineData(0)]
    [InlineData(12)]
    public async Task An_erased_stream_keeps_only_its_marker_and_refuses_every_call(int thousands)
    {
        for (var i = 0; i < thousands; i++)
        {
            await PayAsync("a", new int[1_000]);
        }

        var marker = (await Store.LoadAsync("a", StoredBalance)).Version + 1;
        Assert.Equal((marker, marker), (await Store.EraseAsync("a"), await Store.EraseAsync("a")));

        Func<Task>[] calls =
        [
            () => PayAsync("a", 1),
            () => Store.AppendAsync("a", [new Closed()], expectedVersion: 0),
            () => Store.AppendAsync("a", [new Closed()], marker - 1),
            () => Store.AppendAsync("a", [new Closed()], marker),
            () => Store.ExecuteAsync("a", StoredBalance, _ => [new Closed()]),
            () => Store.FindAsync("a", Guid.NewGuid()),
            () => Store.VersionAsync("a"),
            () => Store.FoldAsync("a", 0, Balance.Apply),
            () => Store.FoldAsync("a", 0, Balance.Apply, after: marker - 1),
            () => Store.ReadAsync("a").ToListAsync().AsTask(),
            () => Store.ReadBackwardsAsync("a").ToListAsync().AsTask(),
            () => Store.ReadBackwardsAsync("a", from: 1).ToListAsync().AsTask(),
            () => MaskAsync("a", 0),
        ];
        await Assert.AllAsync(calls, call => Assert.ThrowsAsync<StreamErasedException>(call));
        Assert.Equal([(marker, "#erased")], await Db.QueryAsync<(long, string)>($"SELECT version, data FROM events").ToListAsync());
    }

    [Fact]
    public async Task Masking_rewrites_data_and_metadata_in_place_deletes_snapshots_and_is_safe_to_repeat()
    {
        await Store.WriteAsync("a", [new Paid(1), new Paid(13)], metadata: new() { CorrelationId = "ann" });
        await Store.LoadAsync("a", StoredBalance);
        var before = await Store.ReadAsync("a").ToListAsync();

        Assert.Equal((3, 3), (await Store.MaskAsync("a", Mask), await Store.MaskAsync("a", Mask)));

        Assert.Equal(0, await CountSnapshotsAsync("a"));
        Assert.Equal([before[0], Mask(before[1])!], await Store.ReadAsync("a").ToListAsync());
        Assert.Equal(((1, 3L), (1, 3L)), (await Store.LoadAsync("a", StoredBalance), await Store.FoldAsync("a", 0, Balance.Apply)));
        Assert.Equal(0, await Store.MaskAsync("none", Mask));

        static StoredEvent<AccountEvent>? Mask(StoredEvent<AccountEvent> stored) =>
            stored.Version == 2 ? stored with { Data = new Paid(0), Metadata = EventMetadata.Empty } : null;
    }

    [Fact]
    public async Task A_long_stream_is_masked_in_steps()
    {
        await PayAsync("a", [.. Enumerable.Repeat(13, 1_000)]);
        await PayAsync("a", 13, 1);

        Assert.Equal(1_004, await MaskAsync("a", 13));
        Assert.Equal((1, 1_004), await Store.LoadAsync("a", Balance));
    }

    [Fact]
    public async Task A_fold_does_not_continue_from_a_state_that_has_data_which_was_masked_since()
    {
        await PayAsync("a", 1, 13);
        await MaskAsync("a", 13);

        await Assert.ThrowsAsync<InvalidOperationException>(() => Store.FoldAsync("a", 14, Balance.Apply, after: 2));
        Assert.Equal((1, 3), await Store.FoldAsync("a", 1, Balance.Apply, after: 1));
    }

    [Theory]
    [InlineData(3, 1)]
    [InlineData(1_000, 500)]
    public async Task A_load_that_races_with_a_masking_stores_no_snapshot(int events, int pageSize)
    {
        await PayAsync("a", [13, 2, .. new int[events - 2]]);
        var paged = new EventStore<AccountEvent>(Db, AccountJson.Default.AccountEvent, "events", new() { PageSize = pageSize });

        Assert.Equal((15, events), await paged.LoadAsync("a", StoredBalance with { Apply = MaskAndApply }));
        Assert.Equal((2, events + 1), await Store.LoadAsync("a", StoredBalance));

        int MaskAndApply(int sum, AccountEvent next)
        {
            (next is Paid(13) ? MaskAsync("a", 13) : Task.CompletedTask).Wait();
            return Balance.Apply(sum, next);
        }
    }
}
