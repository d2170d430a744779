using System.Text.Json;
using Coterie.Clients;
using Coterie.Clients.Events;

namespace Coterie.Bench;

/// <summary>Coterie's event store with its defaults, on three nodes.</summary>
internal sealed class CoterieStore(BenchCluster cluster, CoterieClient db) : IComparedStore
{
    private readonly EventStore<Deposited> _store =
        new(db, JsonSerializerOptions.Default.GetTypeInfo<Deposited>(), "events");

    public static async Task<IComparedStore> StartAsync(bool isLeaderBased)
    {
        var cluster = await BenchCluster.StartAsync();
        if (isLeaderBased)
        {
            await cluster.CreateLeaderBasedAsync("led");
        }

        var db = new CoterieClient($"Contact Points={cluster.Servers[0]};Default Keyspace={(isLeaderBased ? "led" : "k")}");
        var started = new CoterieStore(cluster, db);
        await started._store.CreateTableAsync();
        await started.Subscription().CreateTablesAsync();
        return started;
    }

    public double CpuSeconds() => cluster.CpuSeconds();

    public Task AppendAsync(string stream, long expectedVersion, Deposited deposit) =>
        _store.AppendAsync(stream, [deposit], expectedVersion);

    public async Task<int> LoadAsync(string stream) => await _store.ReadAsync(stream).CountAsync();

    public Task SubscribeAsync(Action<Deposited> handle, CancellationToken stop) => Subscription().RunAsync(
        (stored, _) =>
        {
            handle(stored.Data);
            return Task.CompletedTask;
        },
        stop);

    public async ValueTask DisposeAsync()
    {
        await db.DisposeAsync();
        await cluster.DisposeAsync();
    }

    private EventSubscription<Deposited> Subscription() => new(_store, "bench");
}
