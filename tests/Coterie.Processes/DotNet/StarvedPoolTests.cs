using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography.X509Certificates;
using System.Text.Json.Nodes;
using Coterie.Clients;
using Coterie.Host.Certificates;
using Coterie.Processes.Fixtures;
using Microsoft.Extensions.Caching.Distributed;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;

namespace Coterie.Processes.DotNet;

/// <summary>Tests that the cache's blocking methods work while this process's thread pool can run nothing at all.</summary>
[Collection(nameof(Alone))]
public sealed class StarvedPoolTests
{
    private static readonly DistributedCacheEntryOptions Sliding = new() { SlidingExpiration = TimeSpan.FromMinutes(20) };

    [Fact]
    [Quick]
    public async Task A_thousand_callers_connect_over_TLS_create_the_table_and_get_their_own_entries()
    {
        using var directory = new TemporaryDirectory();
        var (node, maker) = (NodeConfiguration.Cluster(directory.Path, 1)[0], new CertificateMaker(TimeProvider.System));
        using var authority = maker.MakeAuthority("one", TimeSpan.FromDays(2));
        using var own = maker.MakeNode(authority, [node.Address.ToString()], TimeSpan.FromDays(1));
        using var key = own.GetECDsaPrivateKey()!;
        await File.WriteAllTextAsync(directory["root"], authority.ExportCertificatePem());
        await File.WriteAllTextAsync(directory["own"], own.ExportCertificatePem());
        await File.WriteAllTextAsync(directory["key"], key.ExportPkcs8PrivateKeyPem());
        node.Settings["Cql"]!["Tls"] = "Required";
        node.Settings["Tls"] = new JsonObject
        {
            ["Certificate"] = directory["own"], ["Key"] = directory["key"], ["Authorities"] = directory["root"],
        };
        await using var process = node.Start();
        await using var services = Services(
            $"Contact Points={node.Cql};Root Certificate={directory["root"]};Timeout=150;Max Attempts=200;Max Requests=100");
        await services.GetRequiredService<CoterieClient>().ExecuteAsync(
            $$"""CREATE KEYSPACE IF NOT EXISTS k WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 1}""");
        var cache = services.GetRequiredService<IDistributedCache>();

        WhileStarved(1_000, user =>
        {
            cache.SetString(user, user, Sliding);
            Assert.Equal(user, cache.GetString(user));
            cache.Remove(user);
            Assert.Null(cache.Get(user));

            // ASP.NET Core stores a session asynchronously, however it was read.
            cache.SetAsync(user, [1], Sliding).Wait();
            Assert.Equal([1], cache.Get(user)!);
        });
    }

    [Fact]
    public void Resolving_timing_out_and_backing_off_need_no_pool()
    {
        using var silent = new TcpListener(IPAddress.Loopback, 0);
        silent.Start();
        using var services = Services(
            $"Contact Points=localhost:{((IPEndPoint)silent.LocalEndpoint).Port};TLS=true;Connection Timeout=0.2;Max Attempts=3");
        var cache = services.GetRequiredService<IDistributedCache>();

        WhileStarved(2, user => Assert.Throws<NotAppliedException>(() => cache.Get(user)));
    }

    private static ServiceProvider Services(string settings) => new ServiceCollection()
        .AddSingleton<IConfiguration>(
            new ConfigurationManager { ["ConnectionStrings:db"] = $"Keyspace=k;Connection Timeout=60;{settings}" })
        .AddCoterie("db").AddCoterieCache().BuildServiceProvider();

    private static void WhileStarved(int users, Action<string> visit)
    {
        var end = new TaskCompletionSource();
        ThreadPool.GetMinThreads(out var least, out _);
        ThreadPool.GetMaxThreads(out var most, out var ports);
        try
        {
            Assert.True(ThreadPool.SetMaxThreads(least, ports));
            for (var blocked = 0; blocked < least + ThreadPool.ThreadCount; blocked++)
            {
                ThreadPool.QueueUserWorkItem(_ => end.Task.Wait());
            }

            var canary = Task.Factory.StartNew(static () => { }, default, TaskCreationOptions.PreferFairness, TaskScheduler.Default);
            var threads = new TaskFactory(default, TaskCreationOptions.LongRunning, default, TaskScheduler.Default);
            Task[] visits = [.. Enumerable.Range(0, users).Select(user => threads.StartNew(() => visit($"{user}")))];

            Assert.True(Task.WaitAll(visits, TimeSpan.FromMinutes(3)));
            Assert.False(canary.IsCompleted);
        }
        finally
        {
            ThreadPool.SetMaxThreads(most, ports);
            end.SetResult();
        }
    }
}
