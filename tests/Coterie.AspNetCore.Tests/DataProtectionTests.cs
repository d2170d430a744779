using System.Security.Cryptography;
using System.Xml.Linq;
using Coterie.Testing;
using Microsoft.AspNetCore.DataProtection;
using Microsoft.AspNetCore.DataProtection.KeyManagement;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Hosting.Internal;
using Microsoft.Extensions.Logging;

namespace Coterie.AspNetCore.Tests;

public sealed class DataProtectionTests : IAsyncLifetime
{
    private readonly List<ServiceProvider> _instances = [];
    private readonly Warnings _warnings = new();
    private CoterieCluster _cluster = null!;

    public async ValueTask InitializeAsync()
    {
        _cluster = await PatientCluster.StartAsync(new CoterieClusterOptions { Nodes = 1, InMemory = true, Keyspace = "k" });
        await _cluster.ExecuteScriptAsync("CREATE KEYSPACE k WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 1}");
    }

    public ValueTask DisposeAsync()
    {
        _instances.ForEach(static instance => instance.Dispose());
        _warnings.Dispose();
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
        var earlier = Start(static keys => keys.PersistKeysToCoterie("shop"), $"{pair.ConnectionString};Timeout=90");
        KeysOf(earlier).CreateNewKey(DateTimeOffset.UtcNow, DateTimeOffset.UtcNow.AddDays(1));
        await pair.Nodes[1].KillAsync();
        await pair.WaitUntilSettledAsync();

        var (connection, triedNext) = ($"{pair.ConnectionString};Timeout=2;Consistency=One", false);
        var shop = Start(keys => keys.PersistKeysToCoterie("shop").AddKeyEscrowSink(new BeforeStore(() => triedNext = true)), connection);
        var bank = Start(static keys => keys.PersistKeysToCoterie("bank"), connection);

        await Processes.Fixtures.Until.TrueAsync("it has a key", () => Record.Exception(() => ProtectorOf(shop).Protect("tea")) is null);
        Assert.True(triedNext);
        var failure = Assert.Throws<CryptographicException>(() => ProtectorOf(bank).Protect("tea"));
        Assert.IsAssignableFrom<Clients.CoterieException>(failure.InnerException);
    }

    [Theory]
    [InlineData(null, 0)]
    [InlineData("shop", 0)]
    [InlineData("store", 1)]
    public void PersistKeysToCoterie_sets_the_name_and_warns_if_another_was_set(string? name, int warnings)
    {
        var cookie = ProtectorOf(Start("shop")).Protect("tea");

        var instance = Start(keys => (name is null ? keys : keys.SetApplicationName(name)).PersistKeysToCoterie("shop"));

        Assert.Equal("tea", ProtectorOf(instance).Unprotect(cookie));
        Assert.Equal(warnings, _warnings.Lines.Count);
        Assert.All(_warnings.Lines, static line => Assert.Matches("'store'.*'shop'.*PersistKeyRingToCoterie", line));
    }

    [Fact]
    public void PersistKeyRingToCoterie_keeps_the_name()
    {
        var cookie = ProtectorOf(Start(static keys => keys.PersistKeysToCoterie("shop").SetApplicationName("store"))).Protect("tea");

        var instance = Start(static keys => keys.SetApplicationName("store").PersistKeyRingToCoterie("shop"));

        Assert.Equal("tea", ProtectorOf(instance).Unprotect(cookie));
        Assert.Empty(_warnings.Lines);
    }

    private static IKeyManager KeysOf(IServiceProvider instance) => instance.GetRequiredService<IKeyManager>();

    private static IDataProtector ProtectorOf(IServiceProvider instance) => instance.GetDataProtector("cookies");

    private static IKey NewKey(IServiceProvider instance, TimeSpan delay) =>
        KeysOf(instance).CreateNewKey(DateTimeOffset.UtcNow + delay, DateTimeOffset.UtcNow.AddDays(90));

    /// <summary>Starts an instance that runs the action after it has found no key, and before it stores its own.</summary>
    private ServiceProvider StartWithRace(Action action) =>
        Start(keys => keys.PersistKeysToCoterie("shop").AddKeyEscrowSink(new BeforeStore(action)));

    private ServiceProvider Start(string application, string settings = "Timeout=90") =>
        Start(keys => keys.PersistKeysToCoterie(application), $"{_cluster.ConnectionString};{settings}");

    private ServiceProvider Start(Action<IDataProtectionBuilder> configure, string? connection = null)
    {
        var services = new ServiceCollection()
            .AddSingleton(_ => new Clients.CoterieClient(connection ?? $"{_cluster.ConnectionString};Timeout=90"))
            .AddSingleton<IHostEnvironment>(new HostingEnvironment { ContentRootPath = "/app" })
            .AddLogging(logging => logging.AddProvider(_warnings).AddFilter("Microsoft", LogLevel.None));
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

    private sealed class Warnings : ILoggerProvider, ILogger
    {
        public List<string> Lines { get; } = [];

        public ILogger CreateLogger(string categoryName) => this;

        public IDisposable? BeginScope<TState>(TState state) where TState : notnull => null;

        public bool IsEnabled(LogLevel logLevel) => logLevel == LogLevel.Warning;

        public void Log<TState>(LogLevel level, EventId id, TState state, Exception? error, Func<TState, Exception?, string> format) =>
            Lines.Add(format(state, error));

        public void Dispose()
        {
        }
    }
}
