using Coterie.Testing;

[assembly: AssemblyFixture(typeof(Coterie.Clients.Tests.Database))]

namespace Coterie.Clients.Tests;

/// <summary>One node for all tests, each of which has its own tables.</summary>
/// <remarks>If COTERIE_TEST_SERVER has a connection string, the tests use that cluster instead, such as a Cassandra. They drop nothing there.</remarks>
public sealed class Database : IAsyncLifetime
{
    private readonly string _keyspace = $"clients_{Guid.NewGuid():N}";
    private CoterieCluster? _cluster;
    private string _connectionString = "";
    private int _tables;

    public static CancellationToken Cancel => TestContext.Current.CancellationToken;

    public CoterieClient Client { get; private set; } = null!;

    public bool IsCoterie => Client.Runner.Topology.IsCoterie;

    /// <summary>Options with timeouts that a busy machine does not reach.</summary>
    public static CoterieClientOptions Patient(string connectionString) => CoterieClientOptions.Parse($"{connectionString};Timeout=90;Connection Timeout=60");

    public CoterieClientOptions Options() => Patient($"{_connectionString};Default Keyspace={_keyspace}");

    public async Task<CqlName> TableAsync(string definition)
    {
        var name = new CqlName($"t{Interlocked.Increment(ref _tables)}");
        await Client.ExecuteAsync($"CREATE TABLE {name} {CqlStatement.FromText(definition)}", Cancel);
        return name;
    }

    public async ValueTask InitializeAsync()
    {
        _connectionString = Environment.GetEnvironmentVariable("COTERIE_TEST_SERVER")
            ?? (_cluster = await PatientCluster.StartAsync(new CoterieClusterOptions { Nodes = 1, InMemory = true })).ConnectionString;
        Client = new CoterieClient(Options());
        await Client.ExecuteAsync($$"""CREATE KEYSPACE {{new CqlName(_keyspace)}} WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 1}""", Cancel);
        await Client.ExecuteAsync($"CREATE TYPE address (street text, zip_code int, tags set<text>)", Cancel);
    }

    public async ValueTask DisposeAsync()
    {
        await Client.DisposeAsync();
        await (_cluster?.DisposeAsync() ?? ValueTask.CompletedTask);
    }
}
