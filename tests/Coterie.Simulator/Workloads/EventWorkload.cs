using System.Net;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Coterie.Clients;
using Coterie.Clients.Events;
using Coterie.Clients.Feeds;
using Coterie.Simulator.Client;
using Coterie.Simulator.Cluster;
using Coterie.Simulator.Kernel;

namespace Coterie.Simulator.Workloads;

public enum EventMistake
{
    None,

    /// <summary>After an UnknownOutcomeException, the writer retries with a new append id instead of the same one.</summary>
    RepeatsWithNewId,

    /// <summary>A snapshot from before a masking is stored again after it.</summary>
    SnapshotOutlivesMasking,

    /// <summary>An erased stream keeps its marker's version, so that an append can follow.</summary>
    ErasedStreamStaysOpen,
}

/// <summary>
/// Instances write to a few streams of an <see cref="EventStore{T}"/>, and share a subscription that copies them into a projection. They
/// crash and ask for rebuilds. In odd seeds, the subscription also pauses for longer than the feed keeps its records.
/// </summary>
public sealed class EventWorkload(SimulatedCluster cluster, string keyspace, TimeSpan tick, bool isLeaderBased, EventMistake mistake)
{
    private const int Instances = 3;

    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(5);
    private static readonly TimeSpan RunningSpan = TimeSpan.FromSeconds(12);
    private static readonly TimeSpan PausedSpan = TimeSpan.FromSeconds(6);
    private static readonly JsonTypeInfo<int> Json = JsonSerializerOptions.Default.GetTypeInfo<int>();

    private readonly DotNetClients _clients = new(cluster, ClientKind.DotNet, keyspace) { Settings = "Local Datacenter=dc1" };
    private readonly Random _random = cluster.Simulation.RandomStream("events");
    private readonly bool _pauses = cluster.Simulation.Seed % 2 == 1;
    private readonly List<string> _violations = [];
    private readonly List<SimulatedMachine> _machines = [];
    private SimulatedProcess _supervisor = null!;
    private bool _isStopping;

    public int Succeeded { get; private set; }

    public int Failed { get; private set; }

    private EventWriters Writers => field ??= new(cluster, _random, mistake, _violations);

    private EventProjection Projection => field ??= new(cluster, _violations);

    public void Start(Replication replication)
    {
        _supervisor = MachineOf(0).Start();
        _clients.Prepare(_supervisor, () => CreateAsync(replication), Limit);
        _machines.AddRange(Enumerable.Range(1, Instances).Select(MachineOf));
        _machines.ForEach(StartInstance);
    }

    /// <summary>Ends the appends and the crashes. The subscription goes on.</summary>
    public void Stop() => _isStopping = true;

    /// <summary>Waits for the subscription to catch up, and ends it.</summary>
    /// <returns>The first violation; null if there is none.</returns>
    public string? Check()
    {
        var stored = cluster.Simulation.Run(_supervisor, () => _clients.Of(_supervisor).RetryAsync(ReadAllAsync, default), Limit);
        cluster.Simulation.RunUntil(() => _violations.Count > 0 || !Unprojected().Any(), Limit);
        _machines.ForEach(static machine => machine.Crash(silent: false));
        return stored.Values.Sum(static events => events?.Count) == 0
            ? "no event was stored"
            : _violations.Concat(Writers.ViolationsIn(stored)).Concat(Unprojected()).FirstOrDefault();

        IEnumerable<string> Unprojected() => stored.Where(stream => !Projection.Matches(stream.Key, stream.Value))
            .Select(static stream => $"the projection of {stream.Key} differs from its events");
    }

    private SimulatedMachine MachineOf(int number) => new(
        cluster.Simulation, $"service {number}", 4200 + number, new IPAddress([10, 0, 42, (byte)(number + 1)]),
        new() { Offset = TimeSpan.FromSeconds(10 * number) });

    private EventStore<int> StoreOf(SimulatedProcess process, Consistency level = Consistency.Quorum) =>
        new(_clients.Of(process), Json, "events", new() { Consistency = level, Timeout = TimeSpan.FromSeconds(3) }) { Shards = 2 };

    private EventSubscription<int> SubscriptionOf(SimulatedProcess process) => new(StoreOf(process), "copy")
    {
        Interval = TimeSpan.FromMilliseconds(500),
        LeaseDuration = TimeSpan.FromSeconds(3),
        ResumeInterval = TimeSpan.FromSeconds(1),
        MaxParked = 1,
        BatchSize = _random.Next(2) == 0 ? 2 : 300,
        Reset = Projection.ResetAsync,
        OnMarker = Projection.HandleAsync,
    };

    private async Task CreateAsync(Replication replication)
    {
        var statement = $"CREATE KEYSPACE IF NOT EXISTS {keyspace} WITH replication = {replication}"
            + (isLeaderBased ? " AND consistency = 'global'" : "");
        await _clients.Of(_supervisor).ExecuteAsync(CqlStatement.FromText(statement));
        await StoreOf(_supervisor).CreateTableAsync();
        await SubscriptionOf(_supervisor).CreateTablesAsync();
        if (_pauses)
        {
            await _clients.Of(_supervisor).ExecuteAsync($$"""ALTER TABLE events WITH feed = {'keep_seconds': 3}""");
        }
    }

    private async Task<Dictionary<string, List<StoredEvent<int>>?>> ReadAllAsync()
    {
        var stored = new Dictionary<string, List<StoredEvent<int>>?>();
        foreach (var stream in Writers.Streams)
        {
            stored[stream] = await Writers.ReadAsync(_clients.Of(_supervisor), StoreOf(_supervisor, Consistency.Serial), stream);
        }

        return stored;
    }

    private void StartInstance(SimulatedMachine machine)
    {
        var process = machine.Start();
        process.Post(async () => await SubscribeAsync(process));
        process.Post(async () =>
        {
            while (!_isStopping)
            {
                try
                {
                    await WorkAsync(machine, process);
                    Succeeded++;
                }
                catch (StreamErasedException)
                {
                    Succeeded++;
                }
                catch (CoterieException e) when (e is NotAppliedException or UnknownOutcomeException)
                {
                    Failed++;
                }
            }
        });
    }

    private async Task WorkAsync(SimulatedMachine machine, SimulatedProcess process)
    {
        var (store, stream) = (StoreOf(process), Writers.ChooseStream());
        long? expected = _random.Next(2) == 0 ? null : await store.VersionAsync(stream);

        // All instances act at the same ticks, so that they race.
        var sinceStart = (long)cluster.Simulation.Now.TotalMilliseconds;
        await Task.Delay(TimeSpan.FromMilliseconds(tick.TotalMilliseconds - (sinceStart % tick.TotalMilliseconds)), process.Time);
        if (_random.Next(60) == 0)
        {
            _supervisor.Post(async () => await CrashSoonAsync(machine));
        }

        await Writers.WriteAsync(_clients.Of(process), store, stream, expected);
        if (_random.Next(150) == 0)
        {
            cluster.Probes.Hit("rebuild requested");
            await SubscriptionOf(process).RequestRebuildAsync();
        }
    }

    private async Task SubscribeAsync(SimulatedProcess process)
    {
        while (_pauses && !_isStopping)
        {
            // All instances pause at the same times.
            var left = RunningSpan - TimeSpan.FromTicks(cluster.Simulation.Now.Ticks % (RunningSpan + PausedSpan).Ticks);
            if (left > TimeSpan.Zero)
            {
                using var pause = new CancellationTokenSource(left, process.Time);
                await SubscriptionOf(process).RunAsync(Projection.HandleAsync, pause.Token);
            }

            await Task.Delay(tick, process.Time);
        }

        await SubscriptionOf(process).RunAsync(Projection.HandleAsync, CancellationToken.None);
    }

    private async Task CrashSoonAsync(SimulatedMachine machine)
    {
        await Task.Delay(TimeSpan.FromMilliseconds(_random.Next(30)), _supervisor.Time);
        if (!_isStopping)
        {
            machine.Crash(silent: false);
            StartInstance(machine);
        }
    }
}
