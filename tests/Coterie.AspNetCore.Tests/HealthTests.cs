using System.Net;
using System.Net.Sockets;
using Coterie.Clients;
using Coterie.Testing;
using Microsoft.Extensions.Caching.Distributed;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace Coterie.AspNetCore.Tests;

public sealed class HealthTests
{
    private const string TwoCopies = "replication = {'class': 'SimpleStrategy', 'replication_factor': 2}";

    /// <summary>Clients still reach the node that is cut off, and the other two keep their majority.</summary>
    [Fact]
    public async Task The_check_follows_the_clients_level_and_the_copies_of_its_keyspaces()
    {
        await using var cluster = await PatientCluster.StartAsync(new CoterieClusterOptions { InMemory = true });
        await cluster.ExecuteScriptAsync($$"""
            CREATE KEYSPACE three WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 3};
            CREATE KEYSPACE two WITH {{TwoCopies}};
            CREATE KEYSPACE led WITH {{TwoCopies}} AND consistency = 'global';
            CREATE TABLE three.t ("B" int, a text, PRIMARY KEY ((a, "B")));
            CREATE TABLE two.t (id int PRIMARY KEY);
            CREATE TABLE led.t (id int PRIMARY KEY);
            """);
        await using var withCache = Services($"{cluster.ConnectionString};Keyspace=three;Timeout=90;Connection Timeout=60");
        await Task.Run(() => withCache.GetRequiredService<IDistributedCache>().Get("k"));
        await ExpectAsync("Consistency=All", HealthStatus.Healthy, "3 of 3");

        // As through a forwarded port, only the contact point can be reached.
        using var closed = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        closed.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        var forwarded = $"Contact Points={cluster.ContactPoints[0]};Address Map=*={closed.LocalEndPoint}";
        await ExpectAsync(forwarded, HealthStatus.Healthy, "1 of 2");

        await cluster.Nodes[2].CutOffAsync();
        await cluster.WaitUntilSettledAsync();

        await Task.WhenAll(
            ExpectAsync("Keyspace=three", HealthStatus.Healthy, "3 of 3"),
            ExpectAsync("Keyspace=three;Consistency=All", HealthStatus.Degraded, "requests at All to three fail"),
            ExpectAsync("Keyspace=two;Consistency=One", HealthStatus.Healthy, "3 of 3"),
            ExpectAsync("Keyspace=led", HealthStatus.Degraded, "to led fail"),
            ExpectAsync("Keyspace=led;Consistency=One", HealthStatus.Degraded, "to led fail"),
            ExpectAsync("Keyspace=three", HealthStatus.Degraded, "to two fail", uses: $"SELECT * FROM two.t"),
            UntilAsync(withCache, HealthStatus.Degraded, "to two fail"));

        async Task ExpectAsync(string settings, HealthStatus status, string text, CqlStatement? uses = null)
        {
            await using var services = Services($"{cluster.ConnectionString};{settings}");
            if (uses is not null)
            {
                await Assert.ThrowsAsync<NotAppliedException>(() => services.GetRequiredService<CoterieClient>().ExecuteAsync(uses));
            }

            await UntilAsync(services, status, text);
        }
    }

    [Fact]
    [Integration]
    public async Task A_role_that_may_only_write_learns_that_replicas_are_missing()
    {
        var file = Path.GetTempFileName();
        await File.WriteAllTextAsync(file, "admin\npassword-of-admin\n");
        await using var cluster = await PatientCluster.StartAsync(new CoterieClusterOptions
        {
            InMemory = true,
            Settings = new Dictionary<string, string>
            {
                ["Authentication:Enabled"] = "true", ["Authentication:FirstRoleFile"] = file,
            },
        });
        var connection = $"{cluster.ConnectionString};Timeout=90;Connection Timeout=60;Max Attempts=100";
        await using var admin = new CoterieClient($"{connection};Username=admin;Password=password-of-admin");

        // The first role is created after the nodes have started.
        using var limit = new CancellationTokenSource(TimeSpan.FromMinutes(2));
        while (await Record.ExceptionAsync(() => admin.ExecuteAsync($"SELECT key FROM system.local")) is not null)
        {
            await Task.Delay(100, limit.Token);
        }

        File.Delete(file);
        await admin.ExecuteAsync($"CREATE KEYSPACE two WITH {CqlStatement.FromText(TwoCopies)}");
        await admin.ExecuteAsync($"CREATE TABLE two.t (id int PRIMARY KEY)");
        await admin.ExecuteAsync($"CREATE ROLE writer WITH LOGIN = true AND PASSWORD = 'password-of-writer'");
        await admin.ExecuteAsync($"GRANT MODIFY ON KEYSPACE two TO writer");
        await using var services = Services($"{connection};Username=writer;Password=password-of-writer;Keyspace=two");
        await UntilAsync(services, HealthStatus.Healthy, "3 of 3");

        await cluster.Nodes[2].KillAsync();

        await UntilAsync(services, HealthStatus.Degraded, "to two fail: too few replicas");
    }

    [Fact]
    [Integration]
    public async Task A_client_whose_requests_wait_for_its_own_limit_is_degraded_and_not_unhealthy()
    {
        await using var cluster = await PatientCluster.StartAsync(new CoterieClusterOptions { Nodes = 1, InMemory = true });
        await using var services = Services($"{cluster.ConnectionString};Timeout=90;Connection Timeout=60;Max Requests=1");
        var db = services.GetRequiredService<CoterieClient>();
        var held = Task.Run(() => db.QueryFirstOrDefaultAsync<Held>($"SELECT key FROM system.local"));
        try
        {
            await UntilAsync(services, HealthStatus.Degraded, "The nodes answer, but requests fail. Nothing was applied: 1 other requests");
        }
        finally
        {
            Held.Release.SetResult();
            await held;
        }
    }

    private static ServiceProvider Services(string connection) => new ServiceCollection().AddLogging()
        .AddSingleton<IConfiguration>(new ConfigurationManager { ["ConnectionStrings:db"] = connection })
        .AddCoterie("db").AddCoterieCache(keyspace: "two").BuildServiceProvider();

    private static async Task UntilAsync(ServiceProvider services, HealthStatus status, string text)
    {
        using var limit = new CancellationTokenSource(TimeSpan.FromMinutes(2));
        var entry = default(HealthReportEntry);
        while (entry.Status != status || !entry.Description!.Contains(text, StringComparison.Ordinal))
        {
            Assert.False(limit.IsCancellationRequested, $"{entry.Status}: {entry.Description}, instead of {text}");
            entry = (await services.GetRequiredService<HealthCheckService>().CheckHealthAsync()).Entries["coterie:db"];
        }
    }

    /// <summary>A row type whose constructor blocks until the test releases it, which keeps its request in flight.</summary>
    private sealed class Held
    {
        public Held(string key) => Release.Task.Wait();

        public static TaskCompletionSource Release { get; } = new();
    }
}
