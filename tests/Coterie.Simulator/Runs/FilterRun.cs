using System.Buffers.Binary;
using System.Net;
using Coterie.Replica.Indexes;
using Coterie.Simulator.Client;
using Coterie.Simulator.Cluster;
using Coterie.Simulator.Faults;
using Coterie.Simulator.Kernel;
using Coterie.Simulator.Workloads;

namespace Coterie.Simulator.Runs;

/// <summary>Clients change jobs' states and query jobs by state. Results must be exact, although nodes crash and stale replicas are never repaired.</summary>
public sealed record FilterRun : ClusterRun
{
    private const int Jobs = 20;
    private const int Times = 150;
    private const int PageSize = 7;

    private static readonly string[] States = ["new", "open", "done"];
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(30);

    public FilterRun() => HasHints = false;

    /// <summary>Queries through an index whose stale entries are swept constantly. The results must still be exact.</summary>
    public static FilterRun Indexed { get; } = new()
    {
        HasIndex = true,
        Cluster = new()
        {
            Configure = static options => options with
            {
                Indexes = new IndexOptions { SweptEntriesMin = 1, RestInterval = TimeSpan.FromMilliseconds(20), Interval = TimeSpan.FromMilliseconds(20) },
            },
        },
    };

    /// <summary>Whether queries use an index on the state instead of ALLOW FILTERING.</summary>
    public bool HasIndex { get; init; }

    protected override void Run(SimulatedCluster cluster, FaultPlan faults, RunReport report)
    {
        var random = cluster.Simulation.RandomStream("filter run");
        var client = new SimulatedMachine(cluster.Simulation, "c1", 101, IPAddress.Parse("10.0.1.1"), new SimulatedClock()).Start();
        Ask("CREATE KEYSPACE s WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 3}");
        Ask("CREATE TABLE s.jobs (queue int, id int, state text, PRIMARY KEY (queue, id)) WITH read_repair = 'NONE'");
        if (HasIndex)
        {
            Ask("CREATE INDEX ON s.jobs (state)");
        }

        var states = new SortedDictionary<int, string>();
        for (var time = 0; time < Times; time++)
        {
            var absent = cluster.Nodes.FirstOrDefault(static node => node.Machine.Process is null);
            if (absent is not null && random.Chance(0.3))
            {
                absent.Start();
                cluster.AwaitServing(Limit);
            }
            else if (absent is null && random.Chance(0.3))
            {
                cluster.Nodes[random.Next(cluster.Nodes.Count)].Crash(silent: false);
            }

            var (job, state) = (random.Next(Jobs), States[random.Next(States.Length)]);

            // The client sets increasing timestamps, because the nodes' clocks differ.
            Ask($"INSERT INTO s.jobs (queue, id, state) VALUES ({job % 4}, {job}, '{state}') USING TIMESTAMP {time + 1}");
            states[job] = state;
            var sought = States[random.Next(States.Length)];
            var found = Find($"SELECT id FROM s.jobs WHERE state = '{sought}'{(HasIndex ? "" : " ALLOW FILTERING")}");
            var expected = states.Where(one => one.Value == sought).Select(static one => one.Key).ToList();
            if (!found.Order().SequenceEqual(expected))
            {
                report.Wrong = $"jobs that are {sought}: {string.Join(", ", expected)}; found: {string.Join(", ", found)}";
                return;
            }

            report.Succeeded++;
        }

        List<int> Find(string statement)
        {
            var (found, state) = (new List<int>(), (byte[]?)null);
            do
            {
                var page = Ask(statement, state);
                found.AddRange(page.Rows.Select(static row => BinaryPrimitives.ReadInt32BigEndian(row[0])));
                state = page.PagingState;
            }
            while (state is not null);
            return found;
        }

        CqlAnswer Ask(string statement, byte[]? state = null)
        {
            var request = new CqlRequest(statement, RegisterWorkloadOptions.Quorum) { PageSize = PageSize, PagingState = state };
            var answer = cluster.Simulation.Insist(client, cluster.CqlAddresses, request, Limit);
            return answer.Outcome == CqlOutcome.Ok ? answer : throw new SimulationViolationException($"{statement}: {answer.Text}");
        }
    }
}
