using JasperFx.Events;
using JasperFx.Events.Daemon;
using JasperFx.Events.Projections;
using Marten;
using Marten.Subscriptions;

namespace Coterie.Bench;

/// <summary>Marten with its defaults, except that streams have names.</summary>
internal sealed class MartenStore : IComparedStore
{
    private readonly PostgresCluster _cluster;
    private readonly DocumentStore _store;
    private readonly Subscriber _subscriber = new();

    private MartenStore(PostgresCluster cluster, TimeSpan? polling)
    {
        _cluster = cluster;
        _store = DocumentStore.For(options =>
        {
            options.Connection(cluster.ConnectionString);
            options.Events.StreamIdentity = StreamIdentity.AsString;
            options.Events.AddEventType<Deposited>();
            options.Events.Subscribe(_subscriber);
            if (polling is { } pause)
            {
                (options.Projections.FastPollingTime, options.Projections.SlowPollingTime) = (pause, pause);
            }
        });
    }

    /// <param name="polling">The pause between the subscriber's polls; null for Marten's default.</param>
    public static async Task<IComparedStore> StartAsync(TimeSpan? polling)
    {
        var cluster = new PostgresCluster();
        try
        {
            await cluster.StartAsync();
            var started = new MartenStore(cluster, polling);
            await started._store.Storage.ApplyAllConfiguredChangesToDatabaseAsync();
            return started;
        }
        catch
        {
            await cluster.DisposeAsync();
            throw;
        }
    }

    public double CpuSeconds() => _cluster.CpuSeconds();

    public async Task AppendAsync(string stream, long expectedVersion, Deposited deposit)
    {
        await using var session = _store.LightweightSession();

        // Marten expects the version after the append.
        _ = expectedVersion == 0
            ? session.Events.StartStream(stream, deposit)
            : session.Events.Append(stream, expectedVersion + 1, deposit);
        await session.SaveChangesAsync();
    }

    public async Task<int> LoadAsync(string stream)
    {
        await using var session = _store.QuerySession();
        return (await session.Events.FetchStreamAsync(stream)).Count;
    }

    public async Task SubscribeAsync(Action<Deposited> handle, CancellationToken stop)
    {
        _subscriber.Handle = handle;
        using var daemon = await _store.BuildProjectionDaemonAsync();
        await daemon.StartAllAsync();
        await Task.Delay(Timeout.Infinite, stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await daemon.StopAllAsync();
    }

    public async ValueTask DisposeAsync()
    {
        await _store.DisposeAsync();
        await _cluster.DisposeAsync();
    }

    private sealed class Subscriber : SubscriptionBase
    {
        public Action<Deposited>? Handle { get; set; }

        public override Task<IChangeListener> ProcessEventsAsync(
            EventRange page, ISubscriptionController controller, IDocumentOperations operations, CancellationToken cancellationToken)
        {
            foreach (var stored in page.Events)
            {
                Handle!((Deposited)stored.Data);
            }

            return Task.FromResult<IChangeListener>(NullChangeListener.Instance);
        }
    }
}
