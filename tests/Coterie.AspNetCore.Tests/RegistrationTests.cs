using System.Collections.Concurrent;
using System.Diagnostics;
using Coterie.Clients;
using Coterie.Testing;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using OpenTelemetry;
using OpenTelemetry.Trace;

namespace Coterie.AspNetCore.Tests;

public sealed class RegistrationTests
{
    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task The_health_check_tolerates_one_dead_node_of_three()
    {
        await using var cluster = await PatientCluster.StartAsync(new CoterieClusterOptions { InMemory = true });

        // The form that Coterie.Aspire.Hosting gives.
        var first = cluster.ContactPoints[0];
        await using var services = Services($"Contact Points={first.Address};Port={first.Port}").AddCoterie("db").BuildServiceProvider();
        await UntilAsync(HealthStatus.Healthy, "3 of 3");
        await cluster.Nodes[0].KillAsync();
        await UntilAsync(HealthStatus.Healthy, "2 of 3");
        await cluster.Nodes[1].CutOffAsync();
        await UntilAsync(HealthStatus.Degraded, "cannot reach a majority");
        await cluster.Nodes[1].KillAsync();
        await UntilAsync(HealthStatus.Degraded, "1 of 3");
        await cluster.Nodes[2].KillAsync();
        await UntilAsync(HealthStatus.Unhealthy, "No node can be reached");

        async Task UntilAsync(HealthStatus status, string text)
        {
            using var limit = new CancellationTokenSource(TimeSpan.FromMinutes(1));
            HealthReportEntry entry;
            do
            {
                entry = (await services.GetRequiredService<HealthCheckService>().CheckHealthAsync(limit.Token)).Entries["coterie:db"];
            }
            while (!entry.Description!.Contains(text, StringComparison.Ordinal));
            Assert.Equal(status, entry.Status);
        }
    }

    [Fact]
    public void A_missing_connection_string_is_named()
    {
        using var services = Services("Contact Points=127.0.0.1").AddCoterie("other").BuildServiceProvider();
        Assert.Contains("ConnectionStrings:other", Assert.Throws<InvalidOperationException>(services.GetRequiredService<CoterieClient>).Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task OpenTelemetry_gets_the_spans_of_the_client()
    {
        await using var cluster = await PatientCluster.StartAsync(new CoterieClusterOptions { Nodes = 1, InMemory = true });
        var spans = new Collector();
        using var tracing = Sdk.CreateTracerProviderBuilder().ConfigureServices(static services => services.AddCoterie("db")).AddProcessor(spans).Build();
        await using var services = Services($"{cluster.ConnectionString};Timeout=60").AddCoterie("db").BuildServiceProvider();

        await services.GetRequiredKeyedService<CoterieClient>("db").ExecuteAsync($"SELECT * FROM system.peers", Cancel);

        Assert.Contains("SELECT system.peers", spans.Names);
    }

    private static IServiceCollection Services(string connectionString) => new ServiceCollection().AddLogging()
        .AddSingleton<IConfiguration>(new ConfigurationBuilder().AddInMemoryCollection([new("ConnectionStrings:db", connectionString)]).Build());

    private sealed class Collector : BaseProcessor<Activity>
    {
        public ConcurrentBag<string> Names { get; } = [];

        public override void OnEnd(Activity data) => Names.Add(data.DisplayName);
    }
}
