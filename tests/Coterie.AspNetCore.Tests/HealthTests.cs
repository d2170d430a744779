using Coterie.Clients;
using Coterie.Testing;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace Coterie.AspNetCore.Tests;

public sealed class HealthTests
{
    /// <summary>The client reaches all three nodes throughout, and two of them keep their majority.</summary>
    [Fact]
    public async Task The_check_follows_the_clients_level_and_the_copies_of_its_keyspaces()
    {
        await using var cluster = await PatientCluster.StartAsync(new CoterieClusterOptions { InMemory = true });
        await cluster.ExecuteScriptAsync("""
            CREATE KEYSPACE three WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 3};
            CREATE KEYSPACE two WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 2};
            CREATE KEYSPACE led WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 2} AND consistency = 'global';
            CREATE TABLE three.t ("B" int, a text, PRIMARY KEY ((a, "B")));
            CREATE TABLE two.t (id int PRIMARY KEY);
            CREATE TABLE led.t (id int PRIMARY KEY);
            """);
        await UntilAsync("Consistency=All", HealthStatus.Healthy, "3 of 3");

        await cluster.Nodes[2].CutOffAsync();
        await cluster.WaitUntilSettledAsync();

        await Task.WhenAll(
            UntilAsync("Keyspace=three", HealthStatus.Healthy, "3 of 3"),
            UntilAsync("Keyspace=three;Consistency=All", HealthStatus.Degraded, "requests at All to three fail"),
            UntilAsync("Keyspace=two;Consistency=One", HealthStatus.Healthy, "3 of 3"),
            UntilAsync("Keyspace=led", HealthStatus.Degraded, "to led fail"),
            UntilAsync("Keyspace=three", HealthStatus.Degraded, "to two fail", uses: $"SELECT * FROM two.t"));

        async Task UntilAsync(string settings, HealthStatus status, string text, CqlStatement? uses = null)
        {
            var configuration = new ConfigurationManager { ["ConnectionStrings:db"] = $"{cluster.ConnectionString};{settings}" };
            await using var services = new ServiceCollection().AddLogging().AddSingleton<IConfiguration>(configuration)
                .AddCoterie("db").BuildServiceProvider();
            if (uses is not null)
            {
                await Assert.ThrowsAsync<NotAppliedException>(() => services.GetRequiredService<CoterieClient>().ExecuteAsync(uses));
            }

            using var limit = new CancellationTokenSource(TimeSpan.FromMinutes(2));
            var entry = default(HealthReportEntry);
            while (entry.Status != status || !entry.Description!.Contains(text, StringComparison.Ordinal))
            {
                Assert.False(limit.IsCancellationRequested, $"{settings}: {entry.Description}");
                entry = (await services.GetRequiredService<HealthCheckService>().CheckHealthAsync()).Entries["coterie:db"];
            }
        }
    }
}
