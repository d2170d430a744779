using System.Net;
using Coterie.Simulator.Client;
using Coterie.Simulator.Cluster;
using Coterie.Simulator.Faults;
using Coterie.Simulator.Kernel;
using Coterie.Simulator.Workloads;
using Coterie.Storage;

namespace Coterie.Simulator.Runs;

/// <summary>
/// A steady, fault-free load of carts that are filled and deleted, events that expire after a minute, and a job queue. The stores must stop
/// growing: deleted and expired data must be swept as fast as it is created.
/// </summary>
public sealed record SteadyRun : ClusterRun
{
    private const int Users = 50;
    private const int ItemsInCart = 10;
    private const int Devices = 10;

    /// <summary>The length of the queue: a job reaches the head after this many others.</summary>
    private const int JobsWaiting = 20;

    private const int Samples = 16;
    private const int AttemptsMax = 10;

    /// <summary>The allowed growth from the third to the last quarter of the run. It exceeds 1 because sweeps are periodic.</summary>
    private const double GrowthMax = 1.15;

    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(10);

    public SteadyRun()
    {
        Cluster = new() { Configure = Hurried.Repair };
        Span = TimeSpan.FromMinutes(20);
    }

    /// <summary>A whole day with default node options, under which a tombstone can be purged after half an hour.</summary>
    public static SteadyRun Day { get; } = new() { Cluster = new(), Span = TimeSpan.FromDays(1), Pace = TimeSpan.FromSeconds(5) };

    /// <summary>The interval between two simulated customers, which sets the rate of the load.</summary>
    public TimeSpan Pace { get; init; } = TimeSpan.FromMilliseconds(250);

    protected override void Run(SimulatedCluster cluster, FaultPlan faults, RunReport report)
    {
        var client = new SimulatedMachine(cluster.Simulation, "c1", 101, IPAddress.Parse("10.0.1.1"), new SimulatedClock()).Start();
        var connections = cluster.CqlAddresses.Select(node => new CqlClient(client, node)).ToList();
        var asked = 0;
        Ask("CREATE KEYSPACE s WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 3}");
        Ask("CREATE TABLE s.carts (user int PRIMARY KEY, items set<int>) WITH gc_grace_seconds = 0");
        Ask("CREATE TABLE s.events (device int, at int, PRIMARY KEY (device, at)) WITH default_time_to_live = 60 AND gc_grace_seconds = 0");
        Ask("CREATE TABLE s.queue (id int, at int, PRIMARY KEY (id, at)) WITH gc_grace_seconds = 0");
        var number = 0;
        var stored = new List<long>();
        for (var sample = 0; sample < Samples; sample++)
        {
            for (var until = cluster.Simulation.Now + (Span / Samples); cluster.Simulation.Now < until; number++)
            {
                Serve(number);
                cluster.Simulation.RunFor(Pace);
                report.Succeeded++;
            }

            stored.Add(cluster.Nodes.Max(static node => Entries(node.Engine!)));
        }

        cluster.Probes.Hit("entries in the fullest store at the end", stored[^1]);
        var (before, after) = (stored[^(Samples / 2)..^(Samples / 4)].Max(), stored[^(Samples / 4)..].Max());
        report.Wrong = after > before * GrowthMax ? $"the fullest store grows: {string.Join(", ", stored)} entries" : null;

        void Serve(int customer)
        {
            var (user, item) = (customer % Users, customer / Users % (ItemsInCart + 1));
            Ask(item == ItemsInCart ? $"DELETE FROM s.carts WHERE user = {user}" : $"UPDATE s.carts SET items = items + {{{item}}} WHERE user = {user}");
            Ask($"INSERT INTO s.events (device, at) VALUES ({customer % Devices}, {customer})");
            Ask($"INSERT INTO s.queue (id, at) VALUES (1, {customer})");
            if (customer < JobsWaiting)
            {
                return;
            }

            var head = System.Buffers.Binary.BinaryPrimitives.ReadInt32BigEndian(Ask("SELECT at FROM s.queue WHERE id = 1 LIMIT 1").Rows[0][0]);
            if (head != customer - JobsWaiting)
            {
                throw new SimulationViolationException($"the head of the queue is job {head}, and should be {customer - JobsWaiting}");
            }

            Ask($"DELETE FROM s.queue WHERE id = 1 AND at = {head}");
        }

        CqlAnswer Ask(string statement)
        {
            for (var attempt = 1; ; attempt++)
            {
                var connection = connections[asked++ % connections.Count];
                var answer = cluster.Simulation.Run(client, () => connection.QueryAsync(new CqlRequest(statement, RegisterWorkloadOptions.Quorum), Limit), Limit * 2);
                if (answer.Outcome == CqlOutcome.Ok)
                {
                    return answer;
                }

                // Connections are occasionally lost, so retry. The statement may then be applied twice.
                if (answer.Outcome == CqlOutcome.Refused || attempt == AttemptsMax)
                {
                    throw new SimulationViolationException($"{statement}: {answer.Text}");
                }
            }
        }
    }

    private static long Entries(IStorageEngine engine)
    {
        var entries = 0L;
        foreach (var area in Enum.GetValues<StorageArea>())
        {
            using var cursor = engine.Scan(area, [], [0xFF, 0xFF, 0xFF, 0xFF, 0xFF], reverse: false);
            while (cursor.MoveNext())
            {
                entries++;
            }
        }

        return entries;
    }
}
