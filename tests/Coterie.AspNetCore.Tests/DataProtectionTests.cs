using System.Security.Cryptography;
using Coterie.Testing;
using Microsoft.AspNetCore.DataProtection;
using Microsoft.AspNetCore.DataProtection.KeyManagement;
using Microsoft.Extensions.DependencyInjection;

namespace Coterie.AspNetCore.Tests;

public sealed class DataProtectionTests : IAsyncLifetime
{
    private readonly List<ServiceProvider> _instances = [];
    private CoterieCluster _cluster = null!;

    public async ValueTask InitializeAsync()
    {
        _cluster = await PatientCluster.StartAsync(new CoterieClusterOptions { Nodes = 1, InMemory = true, Keyspace = "k" });
        await _cluster.ExecuteScriptAsync("CREATE KEYSPACE k WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 1}");
    }

    public ValueTask DisposeAsync()
    {
        _instances.ForEach(static instance => instance.Dispose());
        return _cluster.DisposeAsync();
    }

    [Fact]
    public void Instances_that_start_together_agree_on_one_key()
    {
        var (first, second) = (Start("shop"), Start("shop"));
        Assert.Empty(KeysOf(first).GetAllKeys().Concat(KeysOf(second).GetAllKeys()));

        // Neither instance has found a key, so each creates one, as the framework does.
        var made = new[] { first, second }.Select(static one => NewKey(one, TimeSpan.Zero)).ToList();

        Assert.All([first, second, Start("shop")], one => Assert.Equal(made[0].KeyId, Assert.Single(KeysOf(one).GetAllKeys()).KeyId));
        Assert.Equal("tea", ProtectorOf(first).Unprotect(ProtectorOf(second).Protect("tea")));
    }

    [Fact]
    public void Later_keys_and_revocations_are_all_kept_and_other_applications_have_their_own()
    {
        var (first, second) = (Start("shop"), Start("shop"));
        var cookie = ProtectorOf(first).Protect("tea");
        Assert.Equal("tea", ProtectorOf(second).Unprotect(cookie));
        Assert.Throws<CryptographicException>(() => ProtectorOf(Start("bank")).Unprotect(cookie));

        var next = NewKey(first, TimeSpan.FromDays(2));
        NewKey(second, TimeSpan.FromDays(2));
        KeysOf(first).RevokeKey(next.KeyId);

        var keys = KeysOf(Start("shop")).GetAllKeys().OrderBy(static key => key.CreationDate);
        Assert.Equal([false, true, false], keys.Select(static key => key.IsRevoked));
    }

    [Fact]
    public async Task In_an_outage_only_a_key_that_is_needed_at_once_fails()
    {
        var instance = Start("shop", "Timeout=2");
        await Processes.Fixtures.Until.TrueAsync("the table exists", () => Record.Exception(KeysOf(instance).GetAllKeys) is null);
        await _cluster.Nodes[0].KillAsync();

        Assert.Null(Record.Exception(() => NewKey(instance, TimeSpan.FromDays(2))));
        Assert.ThrowsAny<Clients.CoterieException>(() => NewKey(instance, TimeSpan.Zero));
    }

    private static IKeyManager KeysOf(IServiceProvider instance) => instance.GetRequiredService<IKeyManager>();

    private static IDataProtector ProtectorOf(IServiceProvider instance) => instance.GetDataProtector("cookies");

    private static IKey NewKey(IServiceProvider instance, TimeSpan delay) =>
        KeysOf(instance).CreateNewKey(DateTimeOffset.UtcNow + delay, DateTimeOffset.UtcNow.AddDays(90));

    private ServiceProvider Start(string application, string settings = "Timeout=90")
    {
        var services = new ServiceCollection().AddSingleton(_ => new Clients.CoterieClient($"{_cluster.ConnectionString};{settings}"));
        services.AddDataProtection().PersistKeysToCoterie(application);
        _instances.Add(services.BuildServiceProvider());
        return _instances[^1];
    }
}
