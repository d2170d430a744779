using System.Diagnostics;
using Coterie.Clients.Events;

namespace Coterie.Clients.Tests.Events;

/// <summary>Tests what a subscription passes over, and what an operator can do about a parked stream.</summary>
public sealed class SubscriptionControlTests(Database database) : SubscriptionFixture(database, isLeaderBased: false)
{
    private static readonly TimeSpan Day = TimeSpan.FromDays(1);

    [Fact]
    public async Task Filters_pass_over_other_streams_and_other_types_even_unknown_ones()
    {
        await AppendJsonAsync("other", """{"$type": "paid", "Amount": "unreadable"}""");
        await StartAsync();
        await ParkedAsync("other", 1);
        await StopAsync();

        await StartAsync(new(Streams: static stream => stream != "other", Types: [typeof(Paid)]));
        await PayAsync("other", 1);
        await AppendJsonAsync("a", """{"$type": "unknown"}""");
        await WaitAsync("a", await Store.AppendAsync("a", [new Paid(1), new Closed()]));

        Assert.Equal([("a", 2)], Handled);
        await UntilAsync(async () => (await Subscription.StatusAsync()).ParkedStreams == 0);
        await Assert.ThrowsAsync<ArgumentException>(() => WaitAsync("other", 1));
        await Assert.ThrowsAsync<ArgumentException>(() => StartAsync(new(Types: [typeof(string)])));
    }

    [Fact]
    public async Task A_marker_parks_its_stream_until_the_subscription_handles_markers()
    {
        await PayAsync("a", 13);
        await MaskAsync("a", 13);
        await StartAsync(new(TakesMarkers: false));
        Assert.Contains("OnMarker", (await ParkedAsync("a", 2)).Error, StringComparison.Ordinal);
        await Assert.ThrowsAsync<ArgumentException>(() => Subscription.SkipAsync("a", 2));

        await StopAsync();
        await StartAsync();
        await WaitAsync("a", 2);
        Assert.Equal(MarkerKind.Masked, Assert.Single(Markers).Kind);
    }

    [Fact]
    public async Task A_masking_does_not_wait_behind_a_parked_event()
    {
        Failing[7] = 0;
        await StartAsync();
        await ParkedAsync("a", await PayAsync("a", 13, 1, 7, 13));

        await MaskAsync("a", 13);
        await UntilAsync(() => !Markers.IsEmpty);
        var failures = Failing[7];
        await UntilAsync(() => Failing[7] > failures + 1);
        Failing.Clear();
        await WaitAsync("a", 5);

        Assert.Equal(["2: 1", "5: 1 4"], Markers.Select(static one => $"{one.Version}: {string.Join(' ', one.MaskedVersions)}"));
        Assert.Equal([1, 2, 3, 4], VersionsOf("a"));
    }

    [Fact]
    public async Task Records_that_are_old_or_come_with_a_marker_do_not_deliver_erased_data()
    {
        await Task.WhenAll(PayAsync("old", 13), PayAsync("fresh", 13));
        var (old, fresh) = (await RowOfAsync("old") with { Time = DateTimeOffset.UtcNow.AddMinutes(-1) }, await RowOfAsync("fresh"));
        await Task.WhenAll(Store.EraseAsync("old"), Store.EraseAsync("fresh"));
        var (subscription, markers) = (new EventSubscription<AccountEvent>(Store, "s"), 0);
        await subscription.CreateTablesAsync();
        var handlers = new EventHandlers<AccountEvent>(
            subscription, HandleAsync, (_, _) => Task.FromResult(Interlocked.Increment(ref markers)), null);

        await new StreamDelivery<AccountEvent>(subscription, handlers, 1, 1).DeliverAsync([old, fresh, await RowOfAsync("fresh")], Stop);

        Assert.Equal((0, 2), (Handled.Count, markers));

        ValueTask<EventRow> RowOfAsync(string stream) => Store.Table.ReadAsync(new(stream, 1), Store.Table.Serial, Stop).SingleAsync();
    }

    [Fact]
    public async Task A_parked_stream_is_retried_on_request_and_a_skip_holds_in_later_rebuilds()
    {
        (Failing[13], Failing[14]) = (0, 0);
        await StartAsync(new(RetryDelay: Day));
        await UntilRebuiltAsync();
        await PayAsync("a", 13, 14, 3);
        Assert.Equal(0, (await ParkedAsync("a", 3)).Version);

        var elsewhere = new EventSubscription<AccountEvent>(Store, "s");
        Failing.TryRemove(13, out _);
        await elsewhere.RetryParkedAsync();
        await WaitAsync("a", 1);
        var parked = await ParkedAsync("a", 3);
        await Assert.ThrowsAsync<ArgumentException>(() => elsewhere.SkipAsync("a", parked.Version));
        await elsewhere.SkipAsync("a", parked.Version + 1);
        await WaitAsync("a", 3);
        Assert.True(Markers.ToArray() is [("a", 2, MarkerKind.Skipped)]);

        await elsewhere.RequestRebuildAsync();
        await UntilRebuiltAsync();
        Assert.Equal([1, 3], VersionsOf("a"));
    }

    [Fact]
    public async Task A_short_failure_does_not_wait_for_the_resume_interval_even_without_the_table_of_skips()
    {
        Failing[13] = 0;
        await StartAsync(new(ResumeInterval: Day));
        await UntilRebuiltAsync();
        await Db.ExecuteAsync($"DROP TABLE events_skips");
        await ParkedAsync("a", await PayAsync("a", 13));

        Failing.Clear();
        await WaitAsync("a", 1);
        Assert.Equal([1], VersionsOf("a"));
    }

    [Fact]
    public async Task The_lag_is_unknown_while_the_feed_is_off()
    {
        await StartAsync();
        await UntilAsync(async () => await Subscription.StatusAsync() is { IsRebuilding: false, Lag.Ticks: 0 });

        await Db.ExecuteAsync($$"""ALTER TABLE events WITH feed = {}""");

        Assert.Null((await Subscription.StatusAsync()).Lag);
    }

    [Fact]
    public async Task The_handler_gets_the_metadata_and_runs_in_the_trace_of_the_append()
    {
        var trace = ActivityTraceId.CreateRandom();
        using var listener = new ActivityListener
        {
            ShouldListenTo = static source => source.Name == CoterieClient.TelemetryName,
            Sample = (ref options) => options.Parent.TraceId == trace ? ActivitySamplingResult.AllData : ActivitySamplingResult.None,
        };
        ActivitySource.AddActivityListener(listener);
        (ActivityTraceId?, string?) seen = default;
        await StartAsync(new(Handle: (stored, _) => Task.FromResult(seen = (Activity.Current?.TraceId, stored.Metadata.CausationId))));
        await UntilRebuiltAsync();

        using (new Activity("request").SetParentId(trace, ActivitySpanId.CreateRandom()).Start())
        {
            await Store.ExecuteAsync("a", Balance, _ => [new Closed()], metadata: new() { CausationId = "c" });
        }

        await WaitAsync("a", 1);
        Assert.Equal((trace, "c"), seen);
    }

    private async Task<ParkedStream> ParkedAsync(string stream, long version) =>
        (await Assert.ThrowsAsync<StreamParkedException>(() => Subscription.WaitAsync(stream, version, throwIfParked: true, Stop))).Parked;
}
