using System.Net;
using Coterie.Clients.Feeds;
using Coterie.Simulator.Client;
using Coterie.Simulator.Cluster;
using Coterie.Simulator.Kernel;

namespace Coterie.Simulator.Workloads;

/// <summary>Instances of the .NET client's processor share the feed of table <c>t</c>, and are killed in turn. Together they must skip no record.</summary>
public sealed class FeedProcessors(SimulatedCluster cluster, string keyspace, int shards)
{
    private const int Instances = 3;

    private static readonly TimeSpan KilledEvery = TimeSpan.FromSeconds(7);

    /// <summary>Long enough that instances are often killed while they handle a record.</summary>
    private static readonly TimeSpan HandlingTime = TimeSpan.FromMilliseconds(30);

    private readonly DotNetClients _clients = new(cluster, ClientKind.DotNet);
    private readonly long[] _handled = new long[shards];

    /// <summary>The first violation; null if there is none.</summary>
    public string? Wrong { get; private set; }

    /// <summary>The number up to which all records of the shard have been handled.</summary>
    public long HandledOf(int shard) => _handled[shard];

    public void Start()
    {
        var supervisor = MachineOf(0).Start();
        _clients.Prepare(supervisor, () => ProcessorOf(supervisor).CreateTableAsync(), TimeSpan.FromSeconds(30));
        var machines = Enumerable.Range(1, Instances).Select(MachineOf).ToList();
        machines.ForEach(StartInstance);
        supervisor.Post(async () =>
        {
            foreach (var machine in machines)
            {
                await Task.Delay(KilledEvery, supervisor.Time);
                machine.Crash(silent: false);
                StartInstance(machine);
            }
        });
    }

    private SimulatedMachine MachineOf(int number) =>
        new(cluster.Simulation, $"processor {number}", 2800 + number, new IPAddress([10, 0, 28, (byte)(number + 1)]), new() { Offset = TimeSpan.FromHours(number) });

    private FeedProcessor<Row> ProcessorOf(SimulatedProcess process) => new(new FeedReader<Row>(_clients.Of(process), "t", keyspace), "check")
    {
        Interval = TimeSpan.FromMilliseconds(500),
        LeaseDuration = TimeSpan.FromSeconds(3),
    };

    private void StartInstance(SimulatedMachine machine)
    {
        var process = machine.Start();
        process.Post(async () =>
        {
            try
            {
                await ProcessorOf(process).RunAsync(HandleAsync, CancellationToken.None);
            }
            catch (Exception e)
            {
                Wrong ??= $"{machine.Name} failed: {e}";
            }
        });

        async Task HandleAsync(FeedRecord<Row> record, CancellationToken stop)
        {
            await Task.Delay(HandlingTime, process.Time, stop);
            var before = _handled[record.Shard];
            Wrong ??= record.Number > before + 1 ? $"{machine.Name} has skipped from {before} to {record.Number} in shard {record.Shard}" : null;
            _handled[record.Shard] = Math.Max(before, record.Number);
            cluster.Probes.Hit(record.Number > before ? "record processed" : "record processed again");
        }
    }

    private sealed record Row(int P);
}
