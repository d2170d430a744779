using System.Collections.Concurrent;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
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
        var json = (JsonTypeInfo<int>)JsonSerializerOptions.Default.GetTypeInfo(typeof(int));
        var builder = Microsoft.Extensions.Hosting.Host.CreateEmptyApplicationBuilder(null);
        builder.Configuration["ConnectionStrings:db"] = $"{cluster.ConnectionString};Timeout=90;Connection Timeout=60";
        builder.Services.AddCoterie("db").AddSingleton(refused)
            .AddSingleton(services => new EventStore<int>(services.GetRequiredService<CoterieClient>(), json))
            .AddCoterieSubscription<int, Handler>("sums", (store, name) => new(store, name) { Interval = often, ResumeInterval = often });
        using var host = builder.Build();
        var events = host.Services.GetRequiredService<EventStore<int>>();
        await events.CreateTableAsync();
        await host.StartAsync();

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

    private sealed class Handler(ConcurrentBag<int> refused) : IEventHandler<int>
    {
        public Task HandleAsync(StoredEvent<int> stored, CancellationToken cancellationToken) =>
            refused.Contains(stored.Data) ? throw new FormatException() : Task.CompletedTask;
    }
}
