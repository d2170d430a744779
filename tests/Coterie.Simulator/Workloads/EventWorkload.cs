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
}

/// <summary>
/// Instances append numbered events to a few streams of an <see cref="EventStore{T}"/>, and share a subscription that copies them into
/// a projection. They crash and ask for rebuilds, and some events fail for a while.
/// </summary>
public sealed class EventWorkload(SimulatedCluster cluster, string keyspace, TimeSpan tick, bool isLeaderBased, EventMistake mistake)
{
    private const int Instances = 3;
    private const int FailingEvery = 23;

    private static readonly string[] Streams = ["a", "b", "c", "d"];
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(5);
    private static readonly TimeSpan FailingSpan = TimeSpan.FromSeconds(2);
    private static readonly JsonTypeInfo<int> Json = (JsonTypeInfo<int>)JsonSerializerOptions.Default.GetTypeInfo(typeof(int));

    private readonly DotNetClients _clients = new(cluster, ClientKind.DotNet, keyspace) { Settings = "Local Datacenter=dc1" };
    private readonly Random _random = cluster.Simulation.RandomStream("events");
    private readonly Dictionary<string, List<int>> _projection = Streams.ToDictionary(static name => name, static _ => new List<int>());
    private readonly Dictionary<int, (string Stream, long Version)> _acknowledged = [];
    private readonly Dictionary<int, TimeSpan> _firstFailed = [];
    private readonly HashSet<int> _refused = [];
    private readonly List<string> _violations = [];
    private readonly List<SimulatedMachine> _machines = [];
    private SimulatedProcess _supervisor = null!;
    private int _lastEvent;
    private bool _isStopping;

    public int Succeeded { get; private set; }

    public int Failed { get; private set; }

    public void Start(Replication replication)
    {
        _supervisor = MachineOf(0).Start();
        cluster.Simulation.Run(_supervisor, () => CreateAsync(replication), Limit);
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
        var places = stored.ToLookup(static one => one.Data, static one => (one.Stream, one.Version));
        cluster.Simulation.RunUntil(() => Streams.All(IsProjected), Limit);
        _machines.ForEach(static machine => machine.Crash(silent: false));
        string[] violations =
        [
            .. _violations,
            .. places.Where(static same => same.Count() > 1).Select(static same => $"event {same.Key} is stored twice"),
            .. _acknowledged.Where(one => !places[one.Key].Contains(one.Value)).Select(
                static one => $"event {one.Key} is not at {one.Value}"),
            .. _refused.Where(places.Contains).Select(static data => $"event {data} was refused, and is stored"),
            .. Streams.Where(stream => !IsProjected(stream)).Select(static stream => $"the projection of {stream} differs from its events"),
        ];
        return stored.Count == 0 ? "no event was stored" : violations.FirstOrDefault();

        bool IsProjected(string stream) =>
            _projection[stream].SequenceEqual(stored.Where(one => one.Stream == stream).Select(static one => one.Data));
    }

    private static Guid IdOf(int number) => new(number, 0, 0, new byte[8]);

    private SimulatedMachine MachineOf(int number) => new(
        cluster.Simulation, $"service {number}", 4200 + number, new IPAddress([10, 0, 42, (byte)(number + 1)]),
        new() { Offset = TimeSpan.FromSeconds(10 * number) });

    private EventStore<int> StoreOf(SimulatedProcess process, Consistency level = Consistency.Quorum) =>
        new(_clients.Of(process), Json, options: new() { Consistency = level, Timeout = TimeSpan.FromSeconds(3) }) { Shards = 2 };

    private EventSubscription<int> SubscriptionOf(SimulatedProcess process) => new(StoreOf(process), "copy")
    {
        Interval = TimeSpan.FromMilliseconds(500),
        LeaseDuration = TimeSpan.FromSeconds(3),
        ResumeInterval = TimeSpan.FromSeconds(1),
        MaxParked = 1,
        Reset = _ =>
        {
            Array.ForEach(Streams, stream => _projection[stream].Clear());
            return Task.CompletedTask;
        },
    };

    private async Task CreateAsync(Replication replication)
    {
        var statement = $"CREATE KEYSPACE IF NOT EXISTS {keyspace} WITH replication = {replication}"
            + (isLeaderBased ? " AND consistency = 'global'" : "");
        await _clients.Of(_supervisor).ExecuteAsync(CqlStatement.FromText(statement));
        await StoreOf(_supervisor).CreateTableAsync();
        await SubscriptionOf(_supervisor).CreateTablesAsync();
    }

    /// <summary>
    /// Reads the events of all streams at SERIAL, which completes any pending proposal. The event store itself checks
    /// that versions have no gaps.
    /// </summary>
    private async Task<List<StoredEvent<int>>> ReadAllAsync()
    {
        var stored = new List<StoredEvent<int>>();
        foreach (var stream in Streams)
        {
            await foreach (var one in StoreOf(_supervisor, Consistency.Serial).ReadAsync(stream))
            {
                stored.Add(one);
            }
        }

        return stored;
    }

    private void StartInstance(SimulatedMachine machine)
    {
        var process = machine.Start();
        process.Post(async () => await SubscriptionOf(process).RunAsync(ProjectAsync, CancellationToken.None));
        process.Post(async () =>
        {
            while (!_isStopping)
            {
                try
                {
                    await WorkAsync(machine, process);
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
        var (store, stream) = (StoreOf(process), Streams[_random.Next(Streams.Length)]);
        long? expected = _random.Next(2) == 0 ? null : await store.VersionAsync(stream);

        // All instances act at the same ticks, so that they race.
        var sinceStart = (long)cluster.Simulation.Now.TotalMilliseconds;
        await Task.Delay(TimeSpan.FromMilliseconds(tick.TotalMilliseconds - (sinceStart % tick.TotalMilliseconds)), process.Time);
        if (_random.Next(60) == 0)
        {
            _supervisor.Post(async () => await CrashSoonAsync(machine));
        }

        await AppendAsync(store, stream, expected);
        if (_random.Next(150) == 0)
        {
            cluster.Probes.Hit("rebuild requested");
            await SubscriptionOf(process).RequestRebuildAsync();
        }
    }

    private async Task AppendAsync(EventStore<int> store, string stream, long? expected)
    {
        int[] events = [.. Enumerable.Range(0, _random.Next(1, 4)).Select(_ => ++_lastEvent)];
        for (var (id, isFirst) = (IdOf(events[0]), true); ; isFirst = false)
        {
            try
            {
                var last = await store.AppendAsync(stream, events, expected, id);
                events.Index().ToList().ForEach(one => _acknowledged[one.Item] = (stream, last - events.Length + 1 + one.Index));
                return;
            }
            catch (Exception e) when (e is VersionConflictException || (isFirst && e is NotAppliedException))
            {
                cluster.Probes.Hit(e is VersionConflictException ? "version conflict" : "append refused");
                _refused.UnionWith(events);
                return;
            }
            catch (UnknownOutcomeException)
            {
                cluster.Probes.Hit("append repeated by its caller");
                id = mistake == EventMistake.RepeatsWithNewId ? IdOf(++_lastEvent) : id;
            }
        }
    }

    private Task ProjectAsync(StoredEvent<int> stored, CancellationToken stop)
    {
        var (now, events) = (cluster.Simulation.Now, _projection[stored.Stream]);
        if (stored.Data % FailingEvery == 0 && (_firstFailed.TryAdd(stored.Data, now) || now - _firstFailed[stored.Data] < FailingSpan))
        {
            throw new PassingException();
        }

        if (stored.Version > events.Count + 1)
        {
            _violations.Add($"version {stored.Version} of {stored.Stream} was handled after version {events.Count}");
        }
        else if (stored.Version > events.Count)
        {
            events.Add(stored.Data);
        }

        return Task.CompletedTask;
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

    /// <summary>Has no stack trace in its text. A parked stream stores that text, and its line numbers vary with the JIT's tiers.</summary>
    private sealed class PassingException() : Exception("This event fails for a while")
    {
        public override string ToString() => Message;
    }
}
