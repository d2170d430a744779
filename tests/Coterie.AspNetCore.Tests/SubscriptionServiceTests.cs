using System.Collections.Concurrent;
using System.Diagnostics.Metrics;
using System.Text.Json;
using Coterie.Clients;
using Coterie.Clients.Events;
using Coterie.Processes.Fixtures;
using Coterie.Testing;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace Coterie.AspNetCore.Tests;

public sealed class SubscriptionServiceTests
{
    [Fact]
    public async Task Health_is_degraded_while_a_stream_is_parked()
    {
        await using var cluster = await PatientCluster.StartAsync(new CoterieClusterOptions { Nodes = 1, InMemory = true, Keyspace = "k" });
        await cluster.ExecuteScriptAsync("CREATE KEYSPACE k WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 1}");
        var (refused, often) = (new ConcurrentBag<int> { 13 }, TimeSpan.FromMilliseconds(25));
        var json = JsonSerializerOptions.Default.GetTypeInfo<int>();
        var builder = Microsoft.Extensions.Hosting.Host.CreateEmptyApplicationBuilder(null);
        builder.Configuration["ConnectionStrings:db"] = $"{cluster.ConnectionString};Timeout=90;Connection Timeout=60";
        builder.Services.AddCoterie("db").AddSingleton(refused)
            .AddSingleton(services => new EventStore<int>(services.GetRequiredService<CoterieClient>(), json, "events"))
            .AddCoterieSubscription<int, Handler>(
                "sums", (store, name) => new(store, name) { Interval = often, ResumeInterval = often, StartsFromNow = true });
        using var host = builder.Build();
        var events = host.Services.GetRequiredService<EventStore<int>>();
        await events.CreateTableAsync();
        await host.StartAsync();

        // This event counts as new, although the subscription is still creating its tables.
        await events.AppendAsync("a", [13]);
        await Until.TrueAsync("the stream is parked", async () =>
            (await CheckAsync()).Description?.EndsWith("parked streams: 1", StringComparison.Ordinal) == true);
        Assert.Equal(HealthStatus.Degraded, (await CheckAsync()).Status);

        refused.Clear();
        await host.Services.GetRequiredService<EventSubscription<int>>().WaitAsync("a", 1, TestContext.Current.CancellationToken);
        await Until.TrueAsync("the stream has resumed", async () => (await CheckAsync()).Status == HealthStatus.Healthy);
        await host.StopAsync();

        async Task<HealthReportEntry> CheckAsync() =>
            (await host.Services.GetRequiredService<HealthCheckService>().CheckHealthAsync()).Entries["coterie:subscription:sums"];
    }

    [Fact]
    public async Task A_configured_store_is_followed_and_a_hung_reset_or_handler_shows_in_health_and_metrics()
    {
        await using var cluster = await PatientCluster.StartAsync(new CoterieClusterOptions { Nodes = 1, InMemory = true, Keyspace = "k" });
        await cluster.ExecuteScriptAsync("CREATE KEYSPACE k WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 1}");
        var (handler, often) = (new Hanging(), TimeSpan.FromMilliseconds(25));
        var builder = Microsoft.Extensions.Hosting.Host.CreateEmptyApplicationBuilder(null);
        builder.Configuration["ConnectionStrings:db"] = $"{cluster.ConnectionString};Timeout=90;Connection Timeout=60";
        (builder.Configuration["Sums:Table"], builder.Configuration["Sums:Shards"]) = ("configured", "1");
        builder.Configuration["Sums:FormerNames:old"] = "new";
        builder.Services.AddCoterie("db").AddSingleton(handler)
            .AddCoterieSubscription<int, Hanging>("hangs", (store, name) => new(store, name) { Interval = often, MaxLag = often })
            .AddCoterieEventStore(JsonSerializerOptions.Default.GetTypeInfo<int>(), "t").BindConfiguration("Sums");
        using var host = builder.Build();
        var events = Assert.IsType<EventStore<int>>(host.Services.GetRequiredService<IEventStore<int>>());
        Assert.Equal((1, "new"), (events.Shards, events.FormerNames!["old"]));
        await events.CreateTableAsync();
        await host.StartAsync();

        await ReportsAsync(HealthStatus.Degraded, "has rebuilt 0% of its streams");
        handler.Reset.SetResult();
        await ReportsAsync(HealthStatus.Healthy, "");
        await events.AppendAsync("a", [1]);
        await ReportsAsync(HealthStatus.Degraded, "s behind");
        await Until.TrueAsync("the gauge shows the lag", static () => Task.FromResult(LagSecondsOf("configured") > 0));
        handler.Handled.SetResult();
        await ReportsAsync(HealthStatus.Healthy, "");

        await events.EraseAsync("a");
        await Until.TrueAsync("the handler gets the marker", () => Task.FromResult(handler.Marker is ("a", 2, MarkerKind.Erased)));
        await host.StopAsync();

        Task ReportsAsync(HealthStatus status, string ending) => Until.TrueAsync($"the check says {status} {ending}", async () =>
        {
            var report = await host.Services.GetRequiredService<HealthCheckService>().CheckHealthAsync();
            var entry = report.Entries["coterie:subscription:hangs"];
            return entry.Status == status && entry.Data.ContainsKey("lagSeconds")
                && (entry.Description ?? "").EndsWith(ending, StringComparison.Ordinal);
        });
    }

    private static double LagSecondsOf(string table)
    {
        var seconds = 0.0;
        using var listener = new MeterListener();
        listener.InstrumentPublished = static (instrument, own) =>
        {
            if (instrument.Name == "coterie.client.feed.lag.seconds")
            {
                own.EnableMeasurementEvents(instrument);
            }
        };
        listener.SetMeasurementEventCallback<double>((_, value, tags, _) =>
            seconds += tags.ToArray().Any(tag => table.Equals(tag.Value)) ? value : 0);
        listener.Start();
        listener.RecordObservableInstruments();
        return seconds;
    }

    private sealed class Hanging : IEventHandler<int>
    {
        public TaskCompletionSource Reset { get; } = new();

        public TaskCompletionSource Handled { get; } = new();

        public StreamMarker? Marker { get; private set; }

        public Task ResetAsync(CancellationToken cancellationToken) => Reset.Task.WaitAsync(cancellationToken);

        public Task HandleAsync(StoredEvent<int> stored, CancellationToken cancellationToken) => Handled.Task.WaitAsync(cancellationToken);

        public Task HandleMarkerAsync(StreamMarker marker, CancellationToken cancellationToken) => Task.FromResult(Marker = marker);
    }

    private sealed class Handler(ConcurrentBag<int> refused) : IEventHandler<int>
    {
        public Task HandleAsync(StoredEvent<int> stored, CancellationToken cancellationToken) =>
            refused.Contains(stored.Data) ? throw new FormatException() : Task.CompletedTask;
    }
}
