using System.Security.Cryptography;
using System.Xml.Linq;
using Coterie.Testing;
using Microsoft.AspNetCore.DataProtection;
using Microsoft.AspNetCore.DataProtection.KeyManagement;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Hosting.Internal;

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
        var (first, cookie) = (Start("shop"), "");
        var second = StartWithRace(() => cookie = ProtectorOf(first).Protect("coffee"));

        Assert.Equal("tea", ProtectorOf(first).Unprotect(ProtectorOf(second).Protect("tea")));
        Assert.Equal("coffee", ProtectorOf(second).Unprotect(cookie));
        var agreed = Assert.Single(KeysOf(first).GetAllKeys());
        Assert.All([second, Start("shop")], one => Assert.Equal(agreed.KeyId, Assert.Single(KeysOf(one).GetAllKeys()).KeyId));
    }

    [Fact]
    public void An_instance_that_loses_to_a_revoked_key_uses_a_stored_one()
    {
        var first = Start("shop");
        var second = StartWithRace(() => KeysOf(first).RevokeKey(NewKey(first, TimeSpan.Zero).KeyId));

        var cookie = ProtectorOf(second).Protect("tea");

        Assert.Equal("tea", ProtectorOf(Start("shop")).Unprotect(cookie));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void CreateNewKey_stores_its_key_although_another_instance_has_added_one(bool hasKey)
    {
        var (first, second) = (Start("shop"), Start("shop"));
        if (hasKey)
        {
            ProtectorOf(second).Protect("tea");
        }

        var before = KeysOf(second).GetAllKeys();

        IKey[] all = [.. before, NewKey(first, TimeSpan.Zero), NewKey(second, TimeSpan.Zero)];

        var stored = KeysOf(Start("shop")).GetAllKeys();
        Assert.Equal(all.Select(static key => key.KeyId).Order(), stored.Select(static key => key.KeyId).Order());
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
    public async Task In_an_outage_CreateNewKey_fails()
    {
        var instance = Start("shop", "Timeout=2");
        await Processes.Fixtures.Until.TrueAsync("the table exists", () => Record.Exception(KeysOf(instance).GetAllKeys) is null);
        await _cluster.Nodes[0].KillAsync();

        Assert.ThrowsAny<Clients.CoterieException>(() => NewKey(instance, TimeSpan.FromDays(2)));
        Assert.ThrowsAny<Clients.CoterieException>(() => NewKey(instance, TimeSpan.Zero));
    }

    [Fact]
    public async Task Without_a_majority_an_instance_starts_unless_it_needs_a_key_at_once()
    {
        await using var pair = await PatientCluster.StartAsync(new CoterieClusterOptions { Nodes = 2, InMemory = true, Keyspace = "k" });
        await pair.ExecuteScriptAsync("CREATE KEYSPACE k WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 2}");
        var earlier = Start(static keys => keys.PersistKeyRingToCoterie("shop"), $"{pair.ConnectionString};Timeout=90");
        KeysOf(earlier).CreateNewKey(DateTimeOffset.UtcNow, DateTimeOffset.UtcNow.AddDays(1));
        await pair.Nodes[1].KillAsync();
        await pair.WaitUntilSettledAsync();

        var (connection, triedNext) = ($"{pair.ConnectionString};Timeout=2;Consistency=One", false);
        var shop = Start(
            keys => keys.PersistKeyRingToCoterie("shop").AddKeyEscrowSink(new BeforeStore(() => triedNext = true)), connection);
        var bank = Start(static keys => keys.PersistKeyRingToCoterie("bank"), connection);

        await Processes.Fixtures.Until.TrueAsync("it has a key", () => Record.Exception(() => ProtectorOf(shop).Protect("tea")) is null);
        Assert.True(triedNext);
        var failure = Assert.Throws<CryptographicException>(() => ProtectorOf(bank).Protect("tea"));
        Assert.IsAssignableFrom<Clients.CoterieException>(failure.InnerException);
    }

    [Fact]
    public void Applications_that_share_a_ring_do_not_accept_the_cookies_of_each_other()
    {
        var cookie = ProtectorOf(Named("store")).Protect("tea");

        Assert.Equal("tea", ProtectorOf(Named("store")).Unprotect(cookie));
        Assert.Throws<CryptographicException>(() => ProtectorOf(Named("admin")).Unprotect(cookie));

        ServiceProvider Named(string name) => Start(keys => keys.SetApplicationName(name).PersistKeyRingToCoterie("shop"));
    }

    private static IKeyManager KeysOf(IServiceProvider instance) => instance.GetRequiredService<IKeyManager>();

    private static IDataProtector ProtectorOf(IServiceProvider instance) => instance.GetDataProtector("cookies");

    private static IKey NewKey(IServiceProvider instance, TimeSpan delay) =>
        KeysOf(instance).CreateNewKey(DateTimeOffset.UtcNow + delay, DateTimeOffset.UtcNow.AddDays(90));

    /// <summary>Starts an instance that runs the action after it has found no key, and before it stores its own.</summary>
    private ServiceProvider StartWithRace(Action action) =>
        Start(keys => keys.SetApplicationName("shop").PersistKeyRingToCoterie("shop").AddKeyEscrowSink(new BeforeStore(action)));

    private ServiceProvider Start(string application, string settings = "Timeout=90") =>
        Start(keys => keys.SetApplicationName(application).PersistKeyRingToCoterie(application), $"{_cluster.ConnectionString};{settings}");

    private ServiceProvider Start(Action<IDataProtectionBuilder> configure, string? connection = null)
    {
        var services = new ServiceCollection()
            .AddSingleton(_ => new Clients.CoterieClient(connection ?? $"{_cluster.ConnectionString};Timeout=90"))
            .AddSingleton<IHostEnvironment>(new HostingEnvironment { ContentRootPath = "/app" });
        configure(services.AddDataProtection());
        _instances.Add(services.BuildServiceProvider());
        return _instances[^1];
    }

    /// <summary>Runs an action on another thread, just before an instance stores its first key.</summary>
    private sealed class BeforeStore(Action action) : IKeyEscrowSink
    {
        private Task? _run;

        public void Store(Guid keyId, XElement element) =>
            (_run ??= Task.Factory.StartNew(action, default, TaskCreationOptions.LongRunning, TaskScheduler.Default))
                .GetAwaiter().GetResult();
    }
}
